package io.ridgeline.axon4;

import static java.util.Objects.requireNonNull;

import io.ridgeline.adapter.SubscriptionBuffer;
import io.ridgeline.client.RecordedEvent;
import java.util.Collections;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.axonframework.eventhandling.TrackedEventMessage;
import org.axonframework.eventhandling.TrackingEventStream;
import org.axonframework.eventsourcing.eventstore.EventStoreException;
import org.jspecify.annotations.Nullable;

/// The events of a subscription, for one thread of an event processor.
final class SubscribedEventStream implements TrackingEventStream {

    private final SubscriptionBuffer buffer;
    private final Function<Stream<RecordedEvent>, Stream<TrackedEventMessage<?>>> decoder;
    private Iterator<TrackedEventMessage<?>> batch = Collections.emptyIterator();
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
                if (batch.hasNext()) {
                    next = batch.next();
                } else if (buffer.isReady()) {
                    batch =
                            decoder.apply(
                                            Stream.generate(buffer::poll)
                                                    .takeWhile(Optional::isPresent)
                                                    .map(Optional::orElseThrow))
                                    .iterator();
                } else {
                    break;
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
}
