package io.ridgeline.engine.group;

import org.jspecify.annotations.Nullable;

/// A message from the leader to a dispatcher. It never shows an assignment that is not stored.
public sealed interface Directive {
    /// {@return the id of the session}
    long session();

    /// Asks for a complete report in a new term.
    record NewTerm(long session, long term) implements Directive {}

    /// Renews the lease of a member.
    ///
    /// @param sentAtNanos that of its last report, at which the lease begins
    /// @param confirmed the sequence of the last report whose content the leader has taken
    /// @param assignment null if that report had this revision already
    record Lease(
            long session,
            long term,
            long sentAtNanos,
            long confirmed,
            long revision,
            @Nullable Assignment assignment)
            implements Directive {}

    /// The session is not a member of the group.
    ///
    /// @param isGroupFull whether it was refused because the group has too many members
    record Removed(long session, boolean isGroupFull) implements Directive {}
}
