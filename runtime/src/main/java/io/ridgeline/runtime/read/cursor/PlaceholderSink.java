package io.ridgeline.runtime.read.cursor;

import io.ridgeline.engine.state.SkippedEvents;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.Transaction;
import java.nio.ByteBuffer;
import java.util.List;

/// Replaces skipped events by placeholders before it passes them on. A placeholder has the id,
/// position and time of its event, but another type and no content.
public final class PlaceholderSink implements EventSink {
    /// The type of placeholders. Clients cannot append events whose type begins with `$`.
    static final String TYPE = "$skipped";

    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0).asReadOnlyBuffer();

    private final SkippedEvents skipped;
    private final EventSink next;

    private PlaceholderSink(SkippedEvents skipped, EventSink next) {
        this.skipped = skipped;
        this.next = next;
    }

    /// {@return a sink for events of a partition; the given one if none of them is skipped, so that
    /// the others cost nothing}
    public static EventSink of(Partition partition, EventSink next) {
        SkippedEvents skipped = partition.published().skipped();
        return skipped.isEmpty() ? next : new PlaceholderSink(skipped, next);
    }

    @Override
    public boolean accept(Partition partition, Transaction transaction, Events event) {
        if (skipped.get(event.sequence()) == null) {
            return next.accept(partition, transaction, event);
        }
        Transaction placeholder = placeholder(transaction.partitionKey(), event);
        Events only = placeholder.events();
        only.next();
        return next.accept(partition, placeholder, only);
    }

    private static Transaction placeholder(String partitionKey, Events event) {
        Transaction placeholder =
                Transaction.of(
                        partitionKey,
                        List.of(
                                new NewEvent(
                                        event.id(),
                                        event.stream(),
                                        TYPE,
                                        "",
                                        event.createdMicros(),
                                        0,
                                        List.of(),
                                        NOTHING,
                                        NOTHING)));
        placeholder.assign(event.sequence(), new long[] {event.version()});
        return placeholder;
    }
}
