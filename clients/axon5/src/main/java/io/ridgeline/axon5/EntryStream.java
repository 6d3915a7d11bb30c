package io.ridgeline.axon5;

import java.util.Optional;
import org.axonframework.messaging.core.MessageStream;
import org.axonframework.messaging.eventhandling.EventMessage;
import org.jspecify.annotations.Nullable;

/// A message stream that looks one entry ahead. Thread-safe.
abstract class EntryStream implements MessageStream<EventMessage> {
    private @Nullable Entry<EventMessage> ahead;
    private @Nullable Throwable failure;
    private boolean ended;

    /// {@return the next entry, if one is available} An exception ends the stream.
    abstract Optional<Entry<EventMessage>> fetch();

    /// Makes the entry that is being fetched the last one.
    final synchronized void end() {
        ended = true;
    }

    @Override
    public final synchronized Optional<Entry<EventMessage>> peek() {
        if (ahead == null && !ended) {
            try {
                ahead = fetch().orElse(null);
            } catch (RuntimeException e) {
                failure = e;
                close();
            }
        }
        return Optional.ofNullable(ahead);
    }

    @Override
    public final synchronized Optional<Entry<EventMessage>> next() {
        Optional<Entry<EventMessage>> entry = peek();
        ahead = null;
        return entry;
    }

    @Override
    public final boolean hasNextAvailable() {
        return peek().isPresent();
    }

    @Override
    public final synchronized boolean isCompleted() {
        return peek().isEmpty() && ended;
    }

    @Override
    public final synchronized Optional<Throwable> error() {
        return isCompleted() ? Optional.ofNullable(failure) : Optional.empty();
    }

    @Override
    public synchronized void close() {
        ended = true;
        ahead = null;
    }
}
