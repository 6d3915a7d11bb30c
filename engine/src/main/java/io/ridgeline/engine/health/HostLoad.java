package io.ridgeline.engine.health;

/// The work that a node has done recently. Delays that it explains are no sign of sickness (U3).
///
/// @param diskBytesPerSecond the bytes that were written, or read for replicas that catch up
/// @param networkBytesPerSecond the bytes that were exchanged with other nodes
/// @param cores the processor time per time, in cores, or in the quota of a container that has less
///   than one
public record HostLoad(long diskBytesPerSecond, long networkBytesPerSecond, double cores) {
    /// The load of an idle node.
    public static final HostLoad NONE = new HostLoad(0, 0, 0);

    private static final long LIGHT_DISK_BYTES_PER_SECOND = 1 << 20;

    /// A third of a link with 100 Mbit/s.
    private static final long QUEUEING_BYTES_PER_SECOND = 4 << 20;

    private static final double BUSY_CORES = 0.8;

    /// Covers garbage collection, and the throttling of a container.
    private static final long BUSY_DELAY_NANOS = 250_000_000;

    /// {@return whether the syncs of a peer can be compared with those here}
    boolean isComparableTo(long peerDiskBytesPerSecond) {
        return diskBytesPerSecond <= LIGHT_DISK_BYTES_PER_SECOND
                || diskBytesPerSecond / 2 <= peerDiskBytesPerSecond;
    }

    /// {@return the part of a message's delay that the load does not explain}
    long unexplained(long delayNanos) {
        if (networkBytesPerSecond > QUEUEING_BYTES_PER_SECOND) {
            return 0;
        }
        return Math.max(0, delayNanos - (cores > BUSY_CORES ? BUSY_DELAY_NANOS : 0));
    }
}
