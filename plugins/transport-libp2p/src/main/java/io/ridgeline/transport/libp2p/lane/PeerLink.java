package io.ridgeline.transport.libp2p.lane;

import io.ridgeline.spi.transport.Lane;
import io.ridgeline.transport.libp2p.host.P2pConnection;
import io.ridgeline.transport.libp2p.host.P2pHost;
import io.ridgeline.transport.libp2p.host.P2pStream;
import io.ridgeline.transport.libp2p.multiformats.MalformedException;
import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;

/// A connection to another node of the cluster, with its lanes.
final class PeerLink {
    private final P2pHost host;
    private final P2pConnection connection;
    private final MessageDispatcher dispatcher;
    private final Map<Lane, SendQueue> sendQueues = new EnumMap<>(Lane.class);
    private final Map<Lane, LaneSender> senders = new EnumMap<>(Lane.class);
    private final Set<Lane> inbound = EnumSet.noneOf(Lane.class);
    private final AtomicBoolean hasQueuedMessages = new AtomicBoolean();

    PeerLink(
            P2pHost host,
            P2pConnection connection,
            MessageDispatcher dispatcher,
            long queueBytesMax) {
        this.host = host;
        this.connection = connection;
        this.dispatcher = dispatcher;
        for (Lane lane : Lane.values()) {
            SendQueue sendQueue = new SendQueue(queueBytesMax);
            sendQueues.put(lane, sendQueue);
            senders.put(lane, new LaneSender(lane, sendQueue, connection::close));
        }
    }

    P2pConnection connection() {
        return connection;
    }

    MessageDispatcher dispatcher() {
        return dispatcher;
    }

    /// Opens the lanes, and starts to deliver messages after the previous link is done.
    void begin(CompletionStage<?> previous) {
        for (LaneSender sender : senders.values()) {
            var _ =
                    host.newStream(connection, sender).stream()
                            .whenComplete((_, failure) -> {
                                if (failure != null) {
                                    connection.close("cannot open a lane: " + failure.getMessage());
                                }
                            });
        }
        dispatcher.begin(previous);
    }

    /// Closes the lanes because the connection has ended, or another one takes over.
    void end(String reason) {
        sendQueues.values().forEach(SendQueue::close);
        connection.execute(() -> senders.values().forEach(sender -> sender.close(reason)));
        dispatcher.end();
    }

    /// {@return whether the lanes have been closed; they cannot be opened again}
    boolean hasEnded() {
        return dispatcher.hasEnded();
    }

    /// The peer has opened a lane. It may do so only once, because the order of messages would be
    /// lost.
    void onLane(Lane lane) {
        if (!inbound.add(lane)) {
            throw new MalformedException("lane " + lane + " opened twice");
        }
    }

    LaneReceiver receiver(P2pStream stream) {
        return new LaneReceiver(stream, this);
    }

    boolean offer(Lane lane, ByteBuffer message) {
        SendQueue sendQueue = sendQueues.get(lane);
        if (sendQueue == null || !sendQueue.offer(message)) {
            return false;
        }
        if (!hasQueuedMessages.get()) {
            hasQueuedMessages.set(true);
        }
        return true;
    }

    /// Sends the queued messages, with a single task on the event loop for all messages since the
    /// last call.
    void flush() {
        if (!hasQueuedMessages.get() || !hasQueuedMessages.getAndSet(false)) {
            return;
        }
        if (connection.inEventLoop()) {
            sendQueued();
        } else {
            connection.execute(this::sendQueued);
        }
    }

    private void sendQueued() {
        senders.values().forEach(LaneSender::sendQueued);
    }

    long queuedBytes() {
        return sendQueues.values().stream().mapToLong(SendQueue::bytes).sum();
    }

    @Override
    public String toString() {
        return connection.toString();
    }
}
