package io.ridgeline.engine.state;

import io.ridgeline.spi.event.StreamKey;
import java.util.Collection;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// All events of a partition that are hidden from readers. Immutable.
///
/// Readers get a placeholder for each of them, so that neither versions nor sequences have gaps.
public final class SkippedEvents {
    /// The maximum number of skipped events in a partition.
    public static final int MAX = 1_000;

    /// No event is skipped.
    public static final SkippedEvents NONE = new SkippedEvents(Collections.emptySortedMap());

    private final SortedMap<Long, SkippedEvent> bySequence;

    private SkippedEvents(SortedMap<Long, SkippedEvent> bySequence) {
        this.bySequence = bySequence;
    }

    /// {@return the given events}
    public static SkippedEvents of(Collection<SkippedEvent> events) {
        if (events.isEmpty()) {
            return NONE;
        }
        SortedMap<Long, SkippedEvent> bySequence = new TreeMap<>();
        events.forEach(event -> bySequence.put(event.sequence(), event));
        return new SkippedEvents(Collections.unmodifiableSortedMap(bySequence));
    }

    /// {@return these events and another one}
    public SkippedEvents with(SkippedEvent event) {
        SortedMap<Long, SkippedEvent> more = new TreeMap<>(bySequence);
        more.put(event.sequence(), event);
        return new SkippedEvents(Collections.unmodifiableSortedMap(more));
    }

    /// {@return whether there are none}
    public boolean isEmpty() {
        return bySequence.isEmpty();
    }

    /// {@return the skipped event with a sequence; null if that event is not skipped}
    public @Nullable SkippedEvent get(long sequence) {
        return bySequence.get(sequence);
    }

    /// {@return the number of the events that belong to a stream}
    public long countIn(StreamKey stream) {
        return isEmpty() ? 0 : all().stream().filter(each -> each.stream().equals(stream)).count();
    }

    /// {@return the events, sorted by sequence}
    public Collection<SkippedEvent> all() {
        return bySequence.values();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof SkippedEvents events && bySequence.equals(events.bySequence);
    }

    @Override
    public int hashCode() {
        return bySequence.hashCode();
    }

    @Override
    public String toString() {
        return bySequence.keySet().toString();
    }
}
