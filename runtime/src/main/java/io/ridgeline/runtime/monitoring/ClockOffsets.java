package io.ridgeline.runtime.monitoring;

import io.ridgeline.runtime.cluster.PeerMessageType;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/// Compares the clocks of other nodes with that of this one, by Cristian's algorithm. Thread-safe.
///
/// A message is: u8 [PeerMessageType#CLOCK]; u8 0 for a request or 1 for an answer; u64
/// [System#nanoTime] of the request; u64 time of the sender in milliseconds since 1970.
public final class ClockOffsets {

    private final BiConsumer<NodeId, ByteBuffer> sender;
    private final LongSupplier clockMillis;
    private final Map<NodeId, Long> offsetMillis = new ConcurrentHashMap<>();

    /// @param sender sends to a peer if it is connected
    public ClockOffsets(BiConsumer<NodeId, ByteBuffer> sender, LongSupplier clockMillis) {
        this.sender = sender;
        this.clockMillis = clockMillis;
    }

    /// Asks some nodes for their time, and forgets all others.
    public void measure(Collection<NodeId> nodes) {
        offsetMillis.keySet().retainAll(nodes);
        nodes.forEach(node -> send(node, false, System.nanoTime()));
    }

    /// {@return the time by which the clock of a node is certainly ahead; 0 if that is not known}
    public double offsetSeconds(NodeId node) {
        return offsetMillis.getOrDefault(node, 0L) / 1e3;
    }

    /// Handles a request or an answer, without blocking.
    public void onMessage(NodeId from, ByteBuffer message) {
        ByteReader in = PeerMessageType.body(message);
        boolean isAnswer = in.flag();
        long askedAt = in.u64();
        if (!isAnswer) {
            send(from, true, askedAt);
            return;
        }
        long theirs = in.u64();
        long now = clockMillis.getAsLong();
        long roundTripMillis = Math.ceilDiv(System.nanoTime() - askedAt, 1_000_000);
        if (roundTripMillis >= 0) {
            // The node has read its clock at some point during the round trip.
            offsetMillis.put(from, theirs - Math.clamp(theirs, now - roundTripMillis, now));
        }
    }

    private void send(NodeId to, boolean isAnswer, long askedAt) {
        ByteWriter out = PeerMessageType.CLOCK.begin(18);
        out.u8(isAnswer ? 1 : 0);
        out.u64(askedAt);
        out.u64(clockMillis.getAsLong());
        sender.accept(to, out.finish());
    }
}
