package io.ridgeline.simulation.disk;

import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.event.Trim;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.spi.storage.EventLocation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Finds entries by event id and stream. Its hash maps are never iterated, as their order is not
/// deterministic.
final class EventIndex {
    private record IdKey(String partitionKey, UUID id) {}

    private final Map<IdKey, EventLocation> byId = new HashMap<>();
    private final Map<StreamKey, List<Entry>> byStream = new HashMap<>();

    private boolean hasHadTrims;

    void add(Entry entry) {
        hasHadTrims |= entry.kind() == EntryKind.TRIM;
        if (!entry.hasEvents()) {
            return;
        }
        Transaction transaction = entry.transaction();
        String key = transaction.partitionKey();
        Events events = transaction.events();
        while (events.next()) {
            byId.putIfAbsent(new IdKey(key, events.id()), new EventLocation(entry, events.place()));
        }
        for (StreamKey stream : transaction.streams()) {
            byStream.computeIfAbsent(stream, _ -> new ArrayList<>()).add(entry);
        }
    }

    void remove(Entry entry) {
        if (!entry.hasEvents()) {
            return;
        }
        Transaction transaction = entry.transaction();
        String key = transaction.partitionKey();
        Events events = transaction.events();
        while (events.next()) {
            IdKey id = new IdKey(key, events.id());
            EventLocation known = byId.get(id);
            if (known != null && known.entry() == entry) {
                byId.remove(id);
            }
        }
        for (StreamKey stream : transaction.streams()) {
            List<Entry> entries = byStream.get(stream);
            if (entries != null && !entries.isEmpty() && entries.getLast() == entry) {
                entries.removeLast();
            }
        }
    }

    void clear() {
        byId.clear();
        byStream.clear();
    }

    @Nullable EventLocation find(String partitionKey, UUID id) {
        return byId.get(new IdKey(partitionKey, id));
    }

    List<Entry> entriesOf(StreamKey stream) {
        return byStream.getOrDefault(stream, List.of());
    }

    boolean hasHadTrims() {
        return hasHadTrims;
    }

    /// {@return the first version of a stream after the trims up to an index}
    long firstVersion(StreamKey stream, long lastIndex) {
        for (Entry trim : entriesOf(Trim.streamOf(stream)).reversed()) {
            if (trim.index() <= lastIndex) {
                return Trim.firstVersion(trim.transaction());
            }
        }
        return 0;
    }

    long lastVersion(StreamKey stream) {
        List<Entry> entries = byStream.get(stream);
        return entries == null || entries.isEmpty() ? -1 : lastVersion(entries.getLast(), stream);
    }

    /// {@return the last version of a stream in an entry that contains events of it}
    static long lastVersion(Entry entry, StreamKey stream) {
        Transaction transaction = entry.transaction();
        int place = transaction.streams().indexOf(stream);
        return transaction.nextVersion(place) - 1;
    }
}
