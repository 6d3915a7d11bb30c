package io.ridgeline.engine.request;

/// Whether a write has happened, as far as its result tells.
public enum Certainty {
    /// The write was decided: appended, or refused because of the state of the partition.
    DECIDED,
    /// The write did not happen and never will.
    NOTHING_HAPPENED,
    /// The write may have happened, or may still happen. Repeat it with the same event ids.
    UNKNOWN
}
