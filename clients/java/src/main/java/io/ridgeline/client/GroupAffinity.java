package io.ridgeline.client;

/// The rule by which a [work queue][Group#byEvent] keeps related events with one member.
///
/// This type may grow in later releases.
public enum GroupAffinity {
    /// No affinity: even the events of one stream are spread evenly over all members.
    NONE,
    /// The events of each stream go to one member.
    STREAM,
    /// All events go to one member, and the other members stand by.
    ALL
}
