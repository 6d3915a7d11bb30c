package io.ridgeline.engine.group.leader;

import io.ridgeline.engine.group.Attempts;
import java.util.List;

/// The leader's state of one hash range of a group.
final class HashRange {
    /// The order of the constants is stored.
    enum Hold {
        /// No member has the range.
        FREE,
        /// Its owner gets batches of it.
        HELD,
        /// Its owner answers the batches that it has, and then releases it (G5).
        REVOKED,
        /// The same after a reset, so the owner's progress does not count.
        VOID
    }

    /// The checkpoint.
    long after;

    Hold hold = Hold.FREE;

    /// The session of the owner; 0 if there is none.
    long owner;

    long generation;

    /// Events above the checkpoint that the last owner has handled. They are not stored: losing
    /// them only repeats events.
    List<Long> handled = List.of();

    /// Whether the owner's own position has replaced the checkpoint.
    boolean isResumed;

    Attempts attempts = Attempts.NONE;

    /// {@return the checkpoint without the streams that are failing}
    long clearUpTo() {
        return Math.max(after, attempts.clearUpTo());
    }

    void assign(long session, long revision) {
        hold = Hold.HELD;
        owner = session;
        generation = revision;
        isResumed = false;
    }

    void free() {
        hold = Hold.FREE;
        owner = 0;
        generation = 0;
    }
}
