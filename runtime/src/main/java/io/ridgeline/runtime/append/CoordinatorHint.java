package io.ridgeline.runtime.append;

import io.ridgeline.api.v1.PartitionCoordinator;
import io.ridgeline.runtime.refusal.Addresses;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.NodeId;

/// The coordinator of a partition, as told to clients so that they send the next append there.
public final class CoordinatorHint {
    private CoordinatorHint() {}

    /// {@return the coordinator as far as this node knows it; without a node if it does not}
    public static PartitionCoordinator of(Partition partition, Addresses addresses) {
        PartitionCoordinator.Builder hint =
                PartitionCoordinator.newBuilder().setPartition(partition.id().value());
        NodeId coordinator = partition.coordinator();
        if (coordinator != null) {
            hint.setNode(coordinator.name()).setAddress(addresses.of(coordinator));
        }
        return hint.build();
    }
}
