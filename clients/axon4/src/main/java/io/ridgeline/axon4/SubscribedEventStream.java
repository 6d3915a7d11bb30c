package io.ridgeline.axon4;

import static java.util.Objects.requireNonNull;

import io.ridgeline.adapter.SubscriptionBuffer;
import io.ridgeline.client.RecordedEvent;
import java.util.Collections;
import java.util.Iterator;
import java.util.Optional;
import java.util.Spliterators;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.axonframework.eventhandling.TrackedEventMessage;
import org.axonframework.eventhandling.TrackingEventStream;
import org.axonframework.eventsourcing.eventstore.EventStoreException;
import org.jspecify.annotations.Nullable;

/// The events of a subscription, for one thread of an event processor.
final class SubscribedEventStream implements TrackingEventStream {

    private final SubscriptionBuffer buffer;
    private final Function<Stream<RecordedEvent>, Stream<TrackedEventMessage<?>>> decoder;

    /// The output of one chain of upcasters, which therefore keep their context. It continues after
    /// it has reported its end, as in Axon's connector for Axon Server.
    private Iterator<TrackedEventMessage<?>> decoded = Collections.emptyIterator();

    private long polledEvents;
    private @Nullable TrackedEventMessage<?> next;
    private volatile boolean closed;

    /// @param decoder may drop or split events, as upcasters do
    SubscribedEventStream(
            SubscriptionBuffer buffer,
            Function<Stream<RecordedEvent>, Stream<TrackedEventMessage<?>>> decoder) {
        this.buffer = buffer;
        this.decoder = decoder;
    }

    @Override
    public Optional<TrackedEventMessage<?>> peek() {
        try {
            while (next == null && !closed) {
                boolean wasReady = buffer.isReady();
                long polledBefore = polledEvents;
                if (decoded.hasNext()) {
                    next = decoded.next();
                } else if (!wasReady) {
                    break;
                } else if (polledEvents == polledBefore) {
                    // There is no chain yet, or it has ended for good, as one does that collects
                    // its input.
                    decoded = decoder.apply(StreamSupport.stream(new Arrivals(), false)).iterator();
                }
            }
        } catch (RuntimeException e) {
            // Continuing would skip the event that has failed.
            close();
            throw e;
        }
        return Optional.ofNullable(next);
    }

    @Override
    public boolean hasNextAvailable(int timeout, TimeUnit unit) throws InterruptedException {
        long start = System.nanoTime();
        while (peek().isEmpty()) {
            long leftNanos = unit.toNanos(timeout) - (System.nanoTime() - start);
            if (closed || leftNanos <= 0) {
                return false;
            }
            buffer.awaitReady(leftNanos);
        }
        return true;
    }

    @Override
    public TrackedEventMessage<?> nextAvailable() throws InterruptedException {
        if (!hasNextAvailable(Integer.MAX_VALUE, TimeUnit.DAYS)) {
            throw new EventStoreException("the stream is closed");
        }
        TrackedEventMessage<?> event = requireNonNull(next);
        next = null;
        return event;
    }

    @Override
    public boolean setOnAvailableCallback(Runnable callback) {
        buffer.onChange(callback);
        return true;
    }

    @Override
    public void close() {
        closed = true;
        buffer.close();
    }

    /// The events in the buffer. It may have further ones after it had none.
    private final class Arrivals extends Spliterators.AbstractSpliterator<RecordedEvent> {
        Arrivals() {
            super(Long.MAX_VALUE, ORDERED | NONNULL);
        }

        @Override
        public boolean tryAdvance(Consumer<? super RecordedEvent> action) {
            Optional<RecordedEvent> event = buffer.poll();
            if (event.isPresent()) {
                polledEvents++;
                action.accept(event.get());
            }
            return event.isPresent();
        }
    }
}
