package io.ridgeline.runtime.append;

import io.ridgeline.api.v1.PartitionCoordinator;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.NodeId;
import java.util.function.Function;

/// The coordinator of a partition, as told to clients so that they send the next append there.
public final class CoordinatorHint {
    private CoordinatorHint() {}

    /// {@return the coordinator as far as this node knows it; without a node if it does not}
    ///
    /// @param addresses the address at which clients reach a node, as host:port; empty if unknown
    public static PartitionCoordinator of(Partition partition, Function<NodeId, String> addresses) {
        PartitionCoordinator.Builder hint =
                PartitionCoordinator.newBuilder().setPartition(partition.id().value());
        NodeId coordinator = partition.coordinator();
        if (coordinator != null) {
            hint.setNode(coordinator.name()).setAddress(addresses.apply(coordinator));
        }
        return hint.build();
    }
}
