package com.example.plugin;

import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.spi.storage.EventLocation;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.storage.LogReader;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/// The entries of a log, and indexes to find them by sequence, stream and event id. Any thread may
/// read while the owner of the log changes it.
final class MemoryLogReader implements LogReader {
    /// An estimate of the memory that the indexes need for an entry or an event.
    private static final int INDEX_BYTES = 500;

    private final List<Entry> entries = new ArrayList<>();
    private final NavigableMap<Long, Entry> configurations = new TreeMap<>();
    private final NavigableMap<Long, Entry> locks = new TreeMap<>();
    private final NavigableMap<Long, Entry> byFirstSequence = new TreeMap<>();
    private final Map<StreamKey, NavigableMap<Long, Entry>> byFirstVersion = new HashMap<>();

    /// An id is unique only under its partition key.
    private final Map<UUID, List<EventLocation>> byId = new HashMap<>();

    /// Adds an entry to the end.
    ///
    /// @return the memory that it takes, in bytes
    synchronized long add(Entry entry) {
        entries.add(entry);
        if (entry.kind() == EntryKind.CONFIGURATION) {
            configurations.put(entry.index(), entry);
        } else if (entry.kind() == EntryKind.LOCKS) {
            locks.put(entry.index(), entry);
        }
        if (entry.hasEvents()) {
            Transaction transaction = entry.transaction();
            byFirstSequence.put(transaction.firstSequence(), entry);
            for (int i = 0; i < transaction.streams().size(); i++) {
                byFirstVersion
                        .computeIfAbsent(transaction.streams().get(i), _ -> new TreeMap<>())
                        .put(transaction.firstVersion(i), entry);
            }
            Events events = transaction.events();
            while (events.next()) {
                byId.computeIfAbsent(events.id(), _ -> new ArrayList<>(1))
                        .add(new EventLocation(entry, events.place()));
            }
        }
        return bytes(entry);
    }

    /// Removes all entries after an index.
    ///
    /// @return the memory that they took, in bytes
    synchronized long removeAfter(long lastIndex) {
        long bytes = 0;
        while (entries.size() > lastIndex) {
            Entry entry = entries.removeLast();
            bytes += bytes(entry);
            configurations.remove(entry.index());
            locks.remove(entry.index());
            if (entry.hasEvents()) {
                Transaction transaction = entry.transaction();
                byFirstSequence.remove(transaction.firstSequence());
                for (int i = 0; i < transaction.streams().size(); i++) {
                    StreamKey stream = transaction.streams().get(i);
                    byFirstVersion.get(stream).remove(transaction.firstVersion(i));
                    byFirstVersion.remove(stream, Map.of());
                }
                Events events = transaction.events();
                while (events.next()) {
                    byId.get(events.id()).removeLast();
                    byId.remove(events.id(), List.of());
                }
            }
        }
        return bytes;
    }

    private static long bytes(Entry entry) {
        return entry.lengthBytes() + INDEX_BYTES * (1L + entry.eventCount());
    }

    synchronized LogPosition last() {
        return entries.isEmpty() ? LogPosition.NONE : entries.getLast().position();
    }

    synchronized long nextSequence() {
        return byFirstSequence.isEmpty()
                ? 0
                : byFirstSequence.lastEntry().getValue().transaction().lastSequence() + 1;
    }

    synchronized long epochAt(long index) {
        if (index == 0) {
            return 0;
        }
        return index < 0 || index > entries.size() ? -1 : entries.get((int) index - 1).epoch();
    }

    synchronized Optional<Entry> configuration(long lastIndex) {
        return Optional.ofNullable(configurations.floorEntry(lastIndex)).map(Map.Entry::getValue);
    }

    synchronized Optional<Entry> lastLocks() {
        return Optional.ofNullable(locks.lastEntry()).map(Map.Entry::getValue);
    }

    synchronized long lastVersion(StreamKey stream) {
        NavigableMap<Long, Entry> ofStream = ofStream(stream);
        if (ofStream.isEmpty()) {
            return -1;
        }
        Transaction last = ofStream.lastEntry().getValue().transaction();
        int place = last.streams().indexOf(stream);
        return last.nextVersion(place) - 1;
    }

    private NavigableMap<Long, Entry> ofStream(StreamKey stream) {
        return byFirstVersion.getOrDefault(stream, Collections.emptyNavigableMap());
    }

    @Override
    public synchronized List<Entry> entries(long firstIndex, long lastIndex, int bytesMax) {
        return firstIndex > entries.size()
                ? List.of()
                : page(
                        entries.subList((int) firstIndex - 1, entries.size()),
                        Direction.FORWARD,
                        lastIndex,
                        bytesMax);
    }

    @Override
    public synchronized List<Entry> transactions(
            long sequence, Direction direction, long lastIndex, int bytesMax) {
        return page(
                from(sequence, nextSequence() - 1, direction, byFirstSequence),
                direction,
                lastIndex,
                bytesMax);
    }

    @Override
    public synchronized List<Entry> stream(
            StreamKey stream, long version, Direction direction, long lastIndex, int bytesMax) {
        return page(
                from(version, lastVersion(stream), direction, ofStream(stream)),
                direction,
                lastIndex,
                bytesMax);
    }

    /// {@return the entries in a direction, from the one that contains a number}
    ///
    /// @param last the last number
    /// @param byFirst the entries by their first number
    private static Collection<Entry> from(
            long number, long last, Direction direction, NavigableMap<Long, Entry> byFirst) {
        if (direction == Direction.BACKWARD) {
            return byFirst.headMap(number, true).descendingMap().values();
        }
        if (number > last) {
            return List.of();
        }
        // After a split or merge, a stream begins at the version where its parent left off.
        Long first = byFirst.floorKey(number);
        return first == null ? byFirst.values() : byFirst.tailMap(first, true).values();
    }

    private static List<Entry> page(
            Collection<Entry> entries, Direction direction, long lastIndex, int bytesMax) {
        List<Entry> page = new ArrayList<>();
        long bytes = 0;
        for (Entry entry : entries) {
            if (entry.index() <= lastIndex) {
                page.add(entry);
                bytes += entry.lengthBytes();
                if (bytes >= bytesMax) {
                    break;
                }
            } else if (direction == Direction.FORWARD) {
                break;
            }
        }
        return page;
    }

    @Override
    public synchronized Optional<EventLocation> event(
            String partitionKey, UUID id, long lastIndex) {
        return locations(id, lastIndex)
                .filter(found -> found.entry().transaction().partitionKey().equals(partitionKey))
                .findFirst();
    }

    @Override
    public synchronized Optional<EventLocation> event(UUID id, long lastIndex) {
        return locations(id, lastIndex).findFirst();
    }

    private Stream<EventLocation> locations(UUID id, long lastIndex) {
        return byId.getOrDefault(id, List.of()).stream()
                .filter(found -> found.entry().index() <= lastIndex);
    }
}
