package io.ridgeline.transport.libp2p.lane;

import io.ridgeline.spi.transport.Lane;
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
/// per lane.
///
/// Starts when the dispatcher of the previous connection is done. Until then messages are queued,
/// limited by the credit of their lane.
final class MessageDispatcher {
    private record Received(ByteBuffer message, Runnable handled) {}

    private static final class LaneQueue {
        final Deque<Received> messages = new ArrayDeque<>();
        boolean running;
    }

    private final PeerNotifier notifier;
    private final Executor executor;
    private final Map<Lane, LaneQueue> lanes = new EnumMap<>(Lane.class);
    private final CompletableFuture<@Nullable Void> done = new CompletableFuture<>();
    private boolean begun;
    private boolean open;
    private boolean ended;

    /// @param executor runs the calls of the handler
    MessageDispatcher(PeerNotifier notifier, Executor executor) {
        this.notifier = notifier;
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
            done.complete(null);
            return;
        }
        notifier.onConnected();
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
            notifier.onMessage(lane, next.message());
            next.handled().run();
        }
        finishIfIdle();
    }

    /// The connection has ended. Messages that have been received are still handled.
    void end() {
        boolean neverStarted;
        synchronized (this) {
            if (ended) {
                return;
            }
            ended = true;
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
        }
        done.complete(null);
    }
}
