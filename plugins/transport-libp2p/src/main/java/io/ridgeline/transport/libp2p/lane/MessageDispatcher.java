package io.ridgeline.transport.libp2p.lane;

import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.transport.Lane;
import io.ridgeline.spi.transport.MessageHandler;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// Passes the events of one connection to the message handler: connected, then messages in order
/// per lane, then disconnected, unless another connection to the peer takes over.
///
/// Starts when the dispatcher of the previous connection is done. Until then messages are queued,
/// limited by the credit of their lane.
final class MessageDispatcher {
    private static final System.Logger LOG = System.getLogger(MessageDispatcher.class.getName());

    private record Received(ByteBuffer message, Runnable handled) {}

    private static final class LaneQueue {
        final Deque<Received> messages = new ArrayDeque<>();
        boolean running;
    }

    /// Whether the handler considers the peer connected. Shared by the dispatchers of a peer, of
    /// which only one is active at a time.
    static final class HandlerState {
        private volatile boolean connected;
    }

    private final NodeId peer;
    private final MessageHandler handler;
    private final HandlerState handlerState;
    private final Executor executor;
    private final Map<Lane, LaneQueue> lanes = new EnumMap<>(Lane.class);
    private final CompletableFuture<@Nullable Void> done = new CompletableFuture<>();
    private boolean begun;
    private boolean open;
    private boolean ended;
    private boolean peerDisconnected;

    /// @param executor runs the calls of the handler
    MessageDispatcher(
            NodeId peer, MessageHandler handler, Executor executor, HandlerState handlerState) {
        this.handlerState = handlerState;
        this.peer = peer;
        this.handler = handler;
        this.executor = executor;
        for (Lane lane : Lane.values()) {
            lanes.put(lane, new LaneQueue());
        }
    }

    /// {@return completes after the last call of the handler for this connection}
    CompletionStage<@Nullable Void> done() {
        return done;
    }

    /// Starts when the previous dispatcher is done.
    void begin(CompletionStage<?> previous) {
        synchronized (this) {
            if (ended || begun) {
                return;
            }
            begun = true;
        }
        var _ = previous.whenComplete((_, _) -> executor.execute(this::open));
    }

    private void open() {
        boolean endedEarly;
        synchronized (this) {
            endedEarly = ended;
            if (endedEarly) {
                // The connection ended before its turn came.
                lanes.values().forEach(queue -> queue.messages.clear());
            }
        }
        if (endedEarly) {
            finish();
            return;
        }
        handlerState.connected = true;
        call(() -> handler.onConnected(peer));
        synchronized (this) {
            open = true;
        }
        for (Lane lane : Lane.values()) {
            schedule(lane);
        }
        finishIfIdle();
    }

    /// Queues a message.
    ///
    /// @param handled called after the handler has returned
    void add(Lane lane, ByteBuffer message, Runnable handled) {
        synchronized (this) {
            if (ended) {
                return;
            }
            lane(lane).messages.addLast(new Received(message, handled));
        }
        schedule(lane);
    }

    private LaneQueue lane(Lane lane) {
        LaneQueue queue = lanes.get(lane);
        if (queue == null) {
            throw new IllegalStateException("unknown lane " + lane);
        }
        return queue;
    }

    private void schedule(Lane lane) {
        synchronized (this) {
            LaneQueue queue = lane(lane);
            if (!open || queue.running || queue.messages.isEmpty()) {
                return;
            }
            queue.running = true;
        }
        executor.execute(() -> drain(lane));
    }

    private void drain(Lane lane) {
        while (true) {
            Received next;
            synchronized (this) {
                LaneQueue queue = lane(lane);
                next = queue.messages.pollFirst();
                if (next == null) {
                    queue.running = false;
                    break;
                }
            }
            call(() -> handler.onMessage(peer, lane, next.message()));
            next.handled().run();
        }
        finishIfIdle();
    }

    /// The connection has ended. Messages that have been received are still handled.
    ///
    /// @param last whether no other connection to the peer takes over
    void end(boolean last) {
        boolean neverStarted;
        synchronized (this) {
            if (ended) {
                return;
            }
            ended = true;
            peerDisconnected = last;
            neverStarted = !begun;
            if (neverStarted) {
                lanes.values().forEach(queue -> queue.messages.clear());
            }
        }
        if (neverStarted) {
            done.complete(null);
        } else {
            executor.execute(this::finishIfIdle);
        }
    }

    /// {@return whether the connection has ended}
    synchronized boolean hasEnded() {
        return ended;
    }

    private void finishIfIdle() {
        synchronized (this) {
            if (!ended
                    || !open
                    || lanes.values().stream()
                            .anyMatch(each -> each.running || !each.messages.isEmpty())) {
                return;
            }
            // Ensures that finish() runs only once.
            open = false;
        }
        finish();
    }

    private void finish() {
        if (peerDisconnected && handlerState.connected) {
            handlerState.connected = false;
            call(() -> handler.onDisconnected(peer));
        }
        done.complete(null);
    }

    /// Calls the handler. An exception loses one message, as the network may, and does not stop the
    /// others.
    private void call(Runnable action) {
        try {
            action.run();
        } catch (RuntimeException e) {
            LOG.log(
                    System.Logger.Level.ERROR,
                    "internal error in the message handler for node " + peer + "; continuing",
                    e);
        }
    }
}
