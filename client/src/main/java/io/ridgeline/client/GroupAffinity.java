package io.ridgeline.client;

/// The events that a [group by event][Group#byEvent] keeps with one member.
///
/// This type may grow in later releases.
public enum GroupAffinity {
    /// None: even the events of one stream are spread evenly over all members.
    NONE,
    /// Those of each stream.
    STREAM,
    /// All events. The other members stand by.
    ALL
}
