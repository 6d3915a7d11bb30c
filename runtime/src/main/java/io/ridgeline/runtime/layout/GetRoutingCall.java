package io.ridgeline.runtime.layout;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.ridgeline.api.v1.GetRoutingRequest;
import io.ridgeline.api.v1.GetRoutingResponse;
import io.ridgeline.api.v1.NodeAddress;
import io.ridgeline.api.v1.PartitionReplicas;
import io.ridgeline.api.v1.SlotRange;
import io.ridgeline.runtime.append.CoordinatorHint;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.shard.PartitionTable;
import io.ridgeline.runtime.wire.EncodedMessage;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.event.Slots;
import java.util.Collection;
import java.util.SortedSet;
import java.util.TreeSet;

/// A `GetRouting` call.
public final class GetRoutingCall extends ServerCall.Listener<GetRoutingRequest> {
    private final ServerCall<GetRoutingRequest, EncodedMessage> call;
    private final NodeContext context;

    public GetRoutingCall(ServerCall<GetRoutingRequest, EncodedMessage> call, NodeContext context) {
        this.call = call;
        this.context = context;
        // A second message, which the method does not allow, must be noticed.
        call.request(2);
    }

    @Override
    public void onHalfClose() {

        if (!context.hasPartitions()) {
            Refusal.starting().end(call::close);
            return;
        }
        call.sendHeaders(new Metadata());
        call.sendMessage(EncodedMessage.of(response().toByteArray()));
        call.close(Status.OK, new Metadata());
    }

    private GetRoutingResponse response() {
        // A child that begins meanwhile would be listed without its slots.
        while (true) {
            Collection<Partition> begun = context.partitions().all();
            GetRoutingResponse response = response(begun);
            if (context.partitions().all().size() == begun.size()) {
                return response;
            }
        }
    }

    private GetRoutingResponse response(Collection<Partition> begun) {
        PartitionTable table = context.partitions();
        GetRoutingResponse.Builder response = GetRoutingResponse.newBuilder();
        int first = 0;
        for (int slot = 1; slot <= Slots.COUNT; slot++) {
            if (slot == Slots.COUNT || table.ofSlot(slot) != table.ofSlot(first)) {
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
        return response.build();
    }
}
