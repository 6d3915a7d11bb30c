package io.ridgeline.adapter;

import static java.util.Objects.requireNonNull;

import io.ridgeline.client.EventIterator;
import io.ridgeline.client.KeyOffsets;
import io.ridgeline.client.Position;
import io.ridgeline.client.Query;
import io.ridgeline.client.Read;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Queue;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/// A linearizable read that holds no call open between pages, since frameworks abandon reads
/// without closing them. Omits the events that an operator has skipped. Blocks, and is for one
/// thread at a time.
public final class PagedRead implements Iterator<RecordedEvent> {
    private static final int PAGE_EVENTS_MAX = 1_024;
    private static final int PAGE_BYTES_MAX = 8 * 1024 * 1024;

    private final Supplier<Read> reads;
    private final ToLongFunction<RecordedEvent> number;
    private final Queue<RecordedEvent> page = new ArrayDeque<>();
    private long next;
    private @Nullable Position end;

    private PagedRead(Supplier<Read> reads, ToLongFunction<RecordedEvent> number, long first) {
        this.reads = reads;
        this.number = number;
        this.next = Math.max(0, first);
    }

    /// {@return the events of a stream from a version on} It passes over trimmed ones, so build
    /// states from [RidgelineClient#history].
    public static PagedRead ofStream(RidgelineClient client, Source stream, long firstVersion) {
        return new PagedRead(() -> client.read(stream), RecordedEvent::version, firstVersion);
    }

    /// {@return the matching events of a partition key from an offset on}
    public static PagedRead ofKey(
            RidgelineClient client, String key, KeyOffsets offsets, Query query, long firstOffset) {
        return ofKey(() -> client.read(Source.key(key)).matching(query), offsets, firstOffset);
    }

    /// {@return the events of a partition key from an offset on}
    ///
    /// @param reads gives a new read of the key for each page
    public static PagedRead ofKey(Supplier<Read> reads, KeyOffsets offsets, long firstOffset) {
        return new PagedRead(reads, offsets::of, firstOffset);
    }

    @Override
    public boolean hasNext() {
        while (page.isEmpty() && end == null) {
            fetch();
        }
        return !page.isEmpty();
    }

    @Override
    public RecordedEvent next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        return page.remove();
    }

    /// {@return the next event, without consuming it}
    public Optional<RecordedEvent> peek() {
        return hasNext() ? Optional.of(page.element()) : Optional.empty();
    }

    /// {@return the remaining events}
    public Stream<RecordedEvent> stream() {
        return StreamSupport.stream(
                Spliterators.spliteratorUnknownSize(this, Spliterator.ORDERED), false);
    }

    /// {@return the position up to which a key was searched} Known once [#hasNext] is false.
    public Position end() {
        return requireNonNull(end, "the read has not ended");
    }

    private void fetch() {
        try (EventIterator events = reads.get().from(next).limit(PAGE_EVENTS_MAX).iterator()) {
            long bytes = 0;
            for (int count = 0; count < PAGE_EVENTS_MAX && bytes < PAGE_BYTES_MAX; count++) {
                if (!events.hasNext()) {
                    end = events.position();
                    return;
                }
                RecordedEvent event = events.next();
                next = number.applyAsLong(event) + 1;
                bytes += event.sizeBytes();
                if (!event.isSkipped()) {
                    page.add(event);
                }
            }
        }
    }
}
