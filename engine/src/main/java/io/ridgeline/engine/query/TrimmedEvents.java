package io.ridgeline.engine.query;

import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.LogReader;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Tells which events do not exist for readers and conditions: those that a trim has deleted,
/// whether or not their space is free yet, and the trims themselves (X3).
public final class TrimmedEvents {
    private static final TrimmedEvents NONE = new TrimmedEvents(Map.of());

    private final Map<StreamKey, Long> firstVersions;

    private TrimmedEvents(Map<StreamKey, Long> firstVersions) {
        this.firstVersions = firstVersions;
    }

    /// {@return the trimmed events among some transactions}
    ///
    /// @param lastIndex the last entry whose trim counts
    public static TrimmedEvents among(List<Entry> transactions, LogReader reader, long lastIndex) {
        if (transactions.isEmpty() || !reader.mayHaveTrims()) {
            return NONE;
        }
        Set<StreamKey> streams = new LinkedHashSet<>();
        transactions.forEach(entry -> streams.addAll(entry.transaction().streams()));
        return new TrimmedEvents(reader.firstVersions(streams, lastIndex));
    }

    /// {@return the trimmed events of a stream}
    ///
    /// @param lastIndex the last entry whose trim counts
    public static TrimmedEvents of(StreamKey stream, LogReader reader, long lastIndex) {
        return reader.mayHaveTrims()
                ? new TrimmedEvents(reader.firstVersions(Set.of(stream), lastIndex))
                : NONE;
    }

    /// {@return the events that these or other trims have deleted}
    public TrimmedEvents plus(TrimmedEvents other) {
        if (other.firstVersions.isEmpty()) {
            return this;
        }
        Map<StreamKey, Long> highest = new HashMap<>(firstVersions);
        other.firstVersions.forEach((stream, version) -> highest.merge(stream, version, Math::max));
        return new TrimmedEvents(highest);
    }

    /// {@return the lowest version of a stream that has not been trimmed}
    public long firstVersion(StreamKey stream) {
        return firstVersions.isEmpty() ? 0 : firstVersions.getOrDefault(stream, 0L);
    }

    /// {@return whether an event must be ignored}
    public boolean contains(Transaction transaction, Events event) {
        // A replica that catches up gets purged events before their trim (X5).
        return event.isPurged()
                || transaction.isTrim()
                || event.version() < firstVersion(transaction.streams().get(event.streamPlace()));
    }
}
