package io.ridgeline.engine.group;

/// The times of consumer groups. All nodes must use the same ones, so they are fixed.
public final class GroupTimings {
    /// The silence after which a member is removed (G4).
    public static final long MEMBER_TIMEOUT_NANOS = 6_000_000_000L;

    /// The time between two reports without news.
    public static final long REPORT_NANOS = 1_500_000_000L;

    /// The time for which a dispatcher may send batches after a report that the leader answers
    /// (G1).
    public static final long LEASE_NANOS = 5_000_000_000L;

    /// The silence after which the leader removes a member. The excess over the lease allows for
    /// clocks with different rates.
    public static final long SESSION_NANOS = LEASE_NANOS + 500_000_000L;

    /// The time for which a leader may grant leases after it has seen that no other one exists.
    public static final long LEADERSHIP_NANOS = 2_000_000_000L;

    /// The time between two checkpoints of a busy group (G10).
    public static final long CHECKPOINT_NANOS = 1_000_000_000L;

    private GroupTimings() {}
}
