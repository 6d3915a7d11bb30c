package io.ridgeline.adapter;

import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.KeyOffsets;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.Subscription;
import io.ridgeline.client.SubscriptionBuilder;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// A subscription for consumers that pull. The server waits while the buffer is full. Omits the
/// events that an operator has skipped. Thread-safe.
public final class SubscriptionBuffer implements AutoCloseable {
    private static final int EVENTS_MAX = 1_024;
    private static final int BYTES_MAX = 4 * 1024 * 1024;
    private static final Set<ErrorCode> OUTAGES =
            Set.of(
                    ErrorCode.QUORUM_UNAVAILABLE,
                    ErrorCode.NOT_COORDINATOR,
                    ErrorCode.NOT_READY,
                    ErrorCode.CIRCUIT_OPEN,
                    ErrorCode.UNAVAILABLE,
                    ErrorCode.TIMEOUT);

    private final Queue<RecordedEvent> events = new ArrayDeque<>();
    private final AtomicInteger pendingSignals = new AtomicInteger();
    private final ToLongFunction<RecordedEvent> offsets;
    private final Subscription subscription;
    private volatile Runnable listener = () -> {};
    private long bytes;
    private boolean closed;
    private @Nullable RuntimeException failure;

    /// Starts the subscription.
    ///
    /// @param offsets those of its key, which then convert the buffered events without blocking
    public SubscriptionBuffer(SubscriptionBuilder builder, KeyOffsets offsets) {
        this(builder, offsets::of);
    }

    /// Starts the subscription.
    ///
    /// @param offsets called for each event before it is buffered, so that it need not block later
    public SubscriptionBuffer(SubscriptionBuilder builder, ToLongFunction<RecordedEvent> offsets) {
        this.offsets = offsets;
        subscription = builder.start(this::add);
        var unused = subscription.done().whenComplete((nothing, cause) -> end(cause));
    }

    private void add(RecordedEvent event) {
        if (event.isSkipped()) {
            return;
        }
        loadOffset(event);
        synchronized (this) {
            while (!closed && (events.size() >= EVENTS_MAX || bytes >= BYTES_MAX)) {
                try {
                    wait();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    throw new IllegalStateException(
                            "interrupted while waiting for the consumer", e);
                }
            }
            if (closed) {
                return;
            }
            events.add(event);
            bytes += event.sizeBytes();
            notifyAll();
        }
        signal();
    }

    /// Outlasts an outage, as the subscription does. Each attempt takes the client's timeout.
    private void loadOffset(RecordedEvent event) {
        while (!isClosed()) {
            try {
                var unused = offsets.applyAsLong(event);
                return;
            } catch (RidgelineException e) {
                if (!OUTAGES.contains(e.code())) {
                    throw e;
                }
            }
        }
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    private void end(@Nullable Throwable cause) {
        synchronized (this) {
            if (!closed) {
                failure =
                        cause instanceof RuntimeException e
                                ? e
                                : new IllegalStateException("the subscription has ended", cause);
            }
            notifyAll();
        }
        signal();
    }

    /// Sets the listener for new events and for the end, and calls it once for those it has missed.
    /// Its calls never overlap.
    public void onChange(Runnable newListener) {
        listener = newListener;
        signal();
    }

    /// A signal during a call of the listener causes another call, so none is lost.
    private void signal() {
        if (pendingSignals.getAndIncrement() > 0) {
            return;
        }
        try {
            for (int pending = 1; pending > 0; pending = pendingSignals.addAndGet(-pending)) {
                listener.run();
            }
        } catch (RuntimeException | Error e) {
            pendingSignals.set(0);
            throw e;
        }
    }

    /// {@return whether there is an event, or none will ever come}
    public synchronized boolean isReady() {
        return !events.isEmpty() || closed || failure != null;
    }

    /// Waits until [#isReady], but at most for a while.
    public synchronized void awaitReady(long timeoutNanos) throws InterruptedException {
        long start = System.nanoTime();
        for (long left = timeoutNanos;
                left > 0 && !isReady();
                left = timeoutNanos - (System.nanoTime() - start)) {
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
    }

    /// {@return the next event, if it has arrived}
    ///
    /// @throws RuntimeException the failure of the subscription, after all events before it
    public synchronized Optional<RecordedEvent> poll() {
        RecordedEvent event = events.poll();
        if (event == null) {
            if (failure != null) {
                throw failure;
            }
            return Optional.empty();
        }
        bytes -= event.sizeBytes();
        notifyAll();
        return Optional.of(event);
    }

    /// Ends the subscription, and discards the buffered events.
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            events.clear();
            notifyAll();
        }
        subscription.close();
    }
}
