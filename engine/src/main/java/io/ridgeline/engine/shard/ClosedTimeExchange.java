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
    /// The time between two announcements of a waiting reader. Coordinators remember it for longer.
    private static final long ANNOUNCE_NANOS = 1_000_000_000;

    private final NodeId self;
    private final Ports ports;
    private final ReplicaTable replicas;
    private final PeerSet peers;
    private final Forwarding forwarding;
    private final LongSupplier now;
    private final ReadingNodes readers = new ReadingNodes();
    private final WatermarkDelay watermarkDelay = new WatermarkDelay();
    private long nextAnnouncementAt = Long.MIN_VALUE;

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

    /// A read at this node waits for a watermark.
    void announceReader() {
        if (now.getAsLong() >= nextAnnouncementAt) {
            nextAnnouncementAt = now.getAsLong() + ANNOUNCE_NANOS;
            request(CloseRequest.NO_TIME);
        }
    }

    void onRequest(NodeId node, long time) {
        if (!node.equals(self) && !readers.contains(node, now.getAsLong())) {
            // The watermarks that wait for a write leave at the end of this turn.
            replicas.callAll(replica -> replica.host().touch());
        }
        boolean isOrdered = time != CloseRequest.NO_TIME;
        readers.onRequest(node, isOrdered, now.getAsLong());
        if (isOrdered) {
            close(node, time);
        }
    }

    long watermarkDueAt(PartitionId partition, NodeId to) {
        long nowNanos = now.getAsLong();
        return readers.contains(to, nowNanos)
                ? nowNanos
                : watermarkDelay.dueAt(partition.isSystem(), nowNanos);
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
        if (confirmedWrites > 0) {
            watermarkDelay.onWritesConfirmed(now.getAsLong());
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
