package io.ridgeline.runtime.service;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.ridgeline.api.v1.GetRoutingRequest;
import io.ridgeline.api.v1.GetRoutingResponse;
import io.ridgeline.api.v1.NodeAddress;
import io.ridgeline.api.v1.PartitionReplicas;
import io.ridgeline.api.v1.SlotRange;
import io.ridgeline.runtime.append.CoordinatorHint;
import io.ridgeline.runtime.node.Node;
import io.ridgeline.runtime.node.RunningNode;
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
final class GetRoutingCall extends ServerCall.Listener<GetRoutingRequest> {
    private final ServerCall<GetRoutingRequest, EncodedMessage> call;
    private final Node node;

    GetRoutingCall(ServerCall<GetRoutingRequest, EncodedMessage> call, Node node) {
        this.call = call;
        this.node = node;
        // A second message, which the method does not allow, must be noticed.
        call.request(2);
    }

    @Override
    public void onHalfClose() {
        RunningNode running = node.running();
        if (running == null) {
            Refusal.starting().end(call::close);
            return;
        }
        call.sendHeaders(new Metadata());
        call.sendMessage(EncodedMessage.of(response(running).toByteArray()));
        call.close(Status.OK, new Metadata());
    }

    private static GetRoutingResponse response(RunningNode running) {
        // A child that begins meanwhile would be listed without its slots.
        while (true) {
            Collection<Partition> begun = running.partitions().all();
            GetRoutingResponse response = response(running, begun);
            if (running.partitions().all().size() == begun.size()) {
                return response;
            }
        }
    }

    private static GetRoutingResponse response(RunningNode running, Collection<Partition> begun) {
        PartitionTable table = running.partitions();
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
            response.addCoordinators(CoordinatorHint.of(partition, running::clientAddress));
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
                            .setAddress(running.clientAddress(each)));
        }
        return response.build();
    }
}
