package io.ridgeline.engine.state;

/// The quorums that the log of a partition names, compared with the configured ones.
///
/// @param write the write quorum W; 0 before the first configuration entry
/// @param takeover the takeover quorum T; 0 before the first configuration entry
public record QuorumInUse(int write, int takeover, Reduction reduction) {
    /// The quorums of a log without a configuration.
    public static final QuorumInUse UNKNOWN = new QuorumInUse(0, 0, Reduction.NONE);

    /// The reason why writes are on fewer disks than configured.
    public enum Reduction {
        /// They are not.
        NONE,
        /// The partition has fewer members than it should: silent ones were left out, or it was
        /// recovered.
        FEWER_REPLICAS,
        /// The write quorum is lower than that of the quorum policy.
        LOWER_WRITE_QUORUM
    }
}
