package io.ridgeline.runtime.erasure;

import io.ridgeline.engine.request.SystemNames;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.storage.Entry;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/// Finds the streams that would keep some of their events after an erasure. Thread-safe.
final class PartlyErasedStreams {
    private static final int NAMES_MAX = 1_000;
    private static final int EXAMINED_MAX = 100_000;

    /// The selected versions. One beyond the range of an `int` counts as kept.
    private final Map<StreamKey, BitSet> selected = new TreeMap<>(StreamKey.BY_NAME);

    /// Notes a selected event.
    synchronized void add(StreamKey stream, long version) {
        if (!SystemNames.isReserved(stream.stream())
                && version < Integer.MAX_VALUE
                && (selected.size() < EXAMINED_MAX || selected.containsKey(stream))) {
            selected.computeIfAbsent(stream, _ -> new BitSet()).set((int) version);
        }
    }

    /// {@return their names, sorted} Blocks.
    ///
    /// @param mustStop is asked before each stream
    synchronized List<String> names(List<LogView> logs, BooleanSupplier mustStop) {
        return selected.entrySet().stream()
                .takeWhile(_ -> !mustStop.getAsBoolean())
                .filter(each -> keepsEvents(each.getKey(), each.getValue(), logs))
                .map(each -> each.getKey().stream())
                .distinct()
                .limit(NAMES_MAX)
                .toList();
    }

    private static boolean keepsEvents(StreamKey stream, BitSet versions, List<LogView> all) {
        List<LogView> logs = all.stream().filter(it -> it.hasKey(stream.partitionKey())).toList();
        long first =
                logs.stream().mapToLong(it -> it.confirmed().firstVersion(stream)).max().orElse(0);
        // Selected events that are trimmed already leave the readable ones as they are.
        return versions.length() > first
                && !logs.stream()
                        .allMatch(log ->
                                log.scan(
                                        stream,
                                        entry -> !keepsAny(entry, stream, first, versions)));
    }

    private static boolean keepsAny(Entry entry, StreamKey stream, long first, BitSet versions) {
        for (Events event = entry.transaction().events(); event.next(); ) {
            if (event.stream().equals(stream.stream())
                    && event.version() >= first
                    && !event.isErased()
                    && !versions.get(Math.clamp(event.version(), 0, Integer.MAX_VALUE))) {
                return true;
            }
        }
        return false;
    }
}
