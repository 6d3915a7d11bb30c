package io.ridgeline.runtime.layout;

import io.ridgeline.api.v1.GetRoutingRequest;
import io.ridgeline.api.v1.GetRoutingResponse;
import io.ridgeline.api.v1.NodeAddress;
import io.ridgeline.api.v1.PartitionReplicas;
import io.ridgeline.api.v1.SlotRange;
import io.ridgeline.runtime.append.CoordinatorHint;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.shard.PartitionTable;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.event.Slots;
import java.util.Collection;
import java.util.SortedSet;
import java.util.TreeSet;

/// Tells clients the partition of each slot, and the nodes that have and coordinate it.
public final class Routing {
    private Routing() {}

    /// {@return the routing as this node knows it}
    ///
    /// @param isSick whether callers should leave this node
    public static GetRoutingResponse describe(
            GetRoutingRequest request, NodeContext context, boolean isSick) {
        GetRoutingResponse.Builder response =
                request.getHealthOnly() ? GetRoutingResponse.newBuilder() : describe(context);
        return response.setSick(isSick).build();
    }

    private static GetRoutingResponse.Builder describe(NodeContext context) {
        // A child that begins meanwhile would be listed without its slots.
        while (true) {
            Collection<Partition> begun = context.partitions().all();
            GetRoutingResponse.Builder response = describe(context, begun);
            if (context.partitions().all().size() == begun.size()) {
                return response;
            }
        }
    }

    private static GetRoutingResponse.Builder describe(
            NodeContext context, Collection<Partition> begun) {
        PartitionTable table = context.partitions();
        GetRoutingResponse.Builder response = GetRoutingResponse.newBuilder();
        int first = 0;
        for (int slot = 1; slot <= Slots.COUNT; slot++) {
            if (slot == Slots.COUNT || !table.ofSlot(slot).equals(table.ofSlot(first))) {
                response.addSlots(
                        SlotRange.newBuilder()
                                .setCount(slot - first)
                                .setPartition(table.ofSlot(first).id().value()));
                first = slot;
            }
        }
        SortedSet<NodeId> nodes = new TreeSet<>();
        for (Partition partition : begun) {
            response.addCoordinators(CoordinatorHint.of(partition, context.addresses()));
            response.addReplicas(
                    PartitionReplicas.newBuilder()
                            .setPartition(partition.id().value())
                            .addAllNodes(partition.replicas().stream().map(NodeId::name).toList())
                            .addAllParents(
                                    partition.parents().stream()
                                            .map(parent -> parent.id().value())
                                            .toList()));
            nodes.addAll(partition.replicas());
        }
        for (NodeId each : nodes) {
            response.addNodes(
                    NodeAddress.newBuilder()
                            .setNode(each.name())
                            .setAddress(context.addresses().of(each)));
        }
        return response;
    }
}
