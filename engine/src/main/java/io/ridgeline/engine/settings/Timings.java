package io.ridgeline.engine.settings;

/// The intervals and timeouts of a shard. They decide when something is tried, never whether it is
/// safe.
///
/// @param heartbeatNanos the time between two heartbeats to a peer
/// @param detectorNanos the silence after which a peer counts as down; also the time that a node
///   listens after its start or a pause before it suspects others
/// @param lostNanos the same while there is no connection to the peer, because a process that ends
///   closes its connections
/// @param stepNanos the time between the takeover attempts of two replicas; longer than a takeover
/// @param takeoverNanos the time after which a candidate without progress gives up
/// @param resendNanos the first delay before unacknowledged entries are sent again; it doubles
/// @param resendMaxNanos the longest such delay
/// @param bufferAgeNanos the longest time that a write stays in the write buffer
/// @param transferHoldNanos the time that an older replica must have kept up before it gets its
///   partition back; it doubles with each failback. 0 turns failback off
/// @param transferNanos the longest time that a transfer holds writes
/// @param syncLateNanos a coordinator whose sync takes longer hands its partitions over
/// @param readIndexNanos the time that a replica waits for the coordinator's answer about a read
/// @param finishUpgradeNanos the time for which all members must speak a newer log version before
///   the log uses it without a command; the largest number for never
public record Timings(
        long heartbeatNanos,
        long detectorNanos,
        long lostNanos,
        long stepNanos,
        long takeoverNanos,
        long resendNanos,
        long resendMaxNanos,
        long bufferAgeNanos,
        long transferHoldNanos,
        long transferNanos,
        long syncLateNanos,
        long readIndexNanos,
        long finishUpgradeNanos) {

    private static final long MILLI = 1_000_000;

    /// Timings for a local network.
    public static final Timings DEFAULT =
            new Timings(
                    100 * MILLI,
                    1_500 * MILLI,
                    300 * MILLI,
                    400 * MILLI,
                    3_000 * MILLI,
                    150 * MILLI,
                    3_000 * MILLI,
                    5_000 * MILLI,
                    30_000 * MILLI,
                    2_000 * MILLI,
                    2_000 * MILLI,
                    1_000 * MILLI,
                    Long.MAX_VALUE);
}
