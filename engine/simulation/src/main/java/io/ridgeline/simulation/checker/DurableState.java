package io.ridgeline.simulation.checker;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.HardState;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The state of a node's replicas that would survive a power failure now.
public interface DurableState {
    /// {@return the hard state, or null if nothing of the partition is durable}
    @Nullable HardState durableHardState(PartitionId partition);

    /// {@return the storage id, or null if nothing of the partition is durable}
    @Nullable UUID durableStorageId(PartitionId partition);

    /// {@return the hash over the log up to and including an index; −1 if the log is shorter}
    long durablePrefixHashAt(PartitionId partition, long index);

    /// {@return the index of the last durable entry}
    long durableLastIndex(PartitionId partition);
}
