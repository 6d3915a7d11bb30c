package io.ridgeline.simulation.checker;

import io.ridgeline.spi.PartitionId;

/// Hashes over log prefixes. Equal hashes mean equal logs.
public interface PrefixHashes {
    /// {@return the hash over a partition's log up to and including an index; 0 at index 0, −1 if
    /// the log is shorter}
    long prefixHashAt(PartitionId partition, long index);
}
