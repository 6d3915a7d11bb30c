package io.ridgeline.runtime.access;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.runtime.refusal.RefusedException;

/// Keeps a user who is limited to some streams from using up a quota of the cluster. Its streams
/// may never hold more than is left for all others, so one user gets at most half, and the next
/// half of the rest. That needs no record of owners.
public final class FairShare {
    private FairShare() {}

    /// Checks that a limited user may add one more.
    ///
    /// @param subject the things that are counted, such as `groups`
    /// @param own the number of those that lie within the user's prefixes
    /// @param free the number that the cluster has room for
    /// @throws RefusedException if not
    public static void requireRoom(String subject, long own, long free) {
        if (own + 1 > free - 1) {
            throw RefusedException.of(
                    ErrorCode.COMMAND_REFUSED,
                    "this user's streams have %,d %s, and the remaining %,d are kept for others; delete unused ones, or ask a user without a limit to streams"
                            .formatted(own, subject, free));
        }
    }
}
