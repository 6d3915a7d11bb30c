package io.ridgeline.engine.shard;

import io.ridgeline.engine.context.NodeClock;
import io.ridgeline.engine.context.Ports;
import io.ridgeline.engine.forward.Forwarding;
import io.ridgeline.engine.message.NodeMessage.CloseAnswer;
import io.ridgeline.engine.message.NodeMessage.CloseRequest;
import io.ridgeline.engine.peer.PeerSet;
import io.ridgeline.engine.state.ClosedTime;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.transport.Lane;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/// Passes requests to close a time to the coordinators of a bucket, and their answers back. All
/// partitions share one message for each node. Nothing is repeated here: readers ask again.
final class ClosedTimeExchange {
    private final NodeId self;
    private final Ports ports;
    private final ReplicaTable replicas;
    private final PeerSet peers;
    private final Forwarding forwarding;
    private final LongSupplier now;
    private final ReadingNodes readers = new ReadingNodes();

    /// The writes that were confirmed in this turn.
    private int confirmedWrites;

    /// The answers of this turn.
    private final Map<NodeId, List<ClosedTime>> answers = new TreeMap<>();

    ClosedTimeExchange(
            NodeId self,
            Ports ports,
            ReplicaTable replicas,
            PeerSet peers,
            Forwarding forwarding,
            LongSupplier now) {
        this.self = self;
        this.ports = ports;
        this.replicas = replicas;
        this.peers = peers;
        this.forwarding = forwarding;
        this.now = now;
    }

    /// The readers of this node wait for a time.
    void request(long time) {
        onRequest(self, time);
        Set<NodeId> coordinators = new TreeSet<>();
        for (PartitionId partition : replicas.placements().keySet()) {
            HostedReplica hosted = replicas.get(partition);
            NodeId coordinator =
                    hosted == null
                            ? forwarding.coordinator(partition)
                            : hosted.replica.coordinator();
            if (coordinator != null && !coordinator.equals(self) && !partition.isSystem()) {
                coordinators.add(coordinator);
            }
        }
        coordinators.forEach(node -> peers.send(node, Lane.CONTROL, new CloseRequest(time)));
    }

    void onRequest(NodeId node, long time) {
        boolean isOrdered = time != CloseRequest.NO_TIME;
        readers.onRequest(node, isOrdered, now.getAsLong());
        if (isOrdered) {
            close(node, time);
        }
    }

    boolean hasReaders(NodeId node) {
        return readers.contains(node, now.getAsLong());
    }

    void onWriteConfirmed() {
        confirmedWrites++;
    }

    /// Closes the time of a single write before readers ask for it, which saves them a round trip.
    /// Under load, their own requests make better batches.
    void anticipate(NodeClock clock) {
        if (confirmedWrites == 1) {
            readers.takeUnasked(now.getAsLong()).forEach(node -> close(node, clock.latest()));
        }
        confirmedWrites = 0;
    }

    private void close(NodeId node, long time) {
        replicas.callAll(replica -> {
            if (!replica.partition().isSystem()) {
                replica.role().onCloseRequest(node, time);
            }
        });
    }

    void onAnswer(CloseAnswer answer) {
        for (ClosedTime closed : answer.closed()) {
            replicas.call(closed.partition(), replica -> replica.onClosed(closed));
            ports.closed(closed);
        }
    }

    void send(NodeId to, ClosedTime closed) {
        if (to.equals(self)) {
            ports.closed(closed);
        } else {
            answers.computeIfAbsent(to, _ -> new ArrayList<>()).add(closed);
        }
    }

    void endTurn() {
        if (!answers.isEmpty()) {
            answers.forEach((to, closed) -> peers.send(to, Lane.CONTROL, new CloseAnswer(closed)));
            answers.clear();
        }
    }
}
