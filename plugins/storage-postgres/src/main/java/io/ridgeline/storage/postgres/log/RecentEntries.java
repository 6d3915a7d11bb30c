package io.ridgeline.storage.postgres.log;

import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.spi.storage.EventLocation;
import io.ridgeline.spi.storage.LogPosition;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The newest entries of a log, in memory: all that are not confirmed, and the confirmed ones whose
/// events are not in the table `event` yet.
///
/// The database answers queries about all entries before these. They are confirmed, so only a purge
/// or an erasure changes them. Thread-safe.
final class RecentEntries {
    /// Consecutive entries.
    private final List<Entry> entries = new ArrayList<>();

    /// The entries with events of a stream, oldest first.
    private final Map<StreamKey, Deque<Entry>> streams = new HashMap<>();

    /// The events with an id. There is more than one only under different partition keys.
    private final Map<UUID, List<EventLocation>> ids = new HashMap<>();

    private long firstIndex = 1;
    private long bytes;
    private volatile boolean mayHaveTrims;

    /// The entries with events, for searches by sequence.
    private final List<Entry> transactions = new ArrayList<>();

    /// Entries that match a query.
    ///
    /// @param entries all matches in memory, in the direction of the query
    /// @param firstIndex the index from which on all entries are in memory
    record Found(List<Entry> entries, long firstIndex) {}

    /// Begins again after an index.
    synchronized void reset(long lastIndex) {
        truncateAfter(0);
        firstIndex = lastIndex + 1;
    }

    /// Adds the next entry.
    synchronized void add(Entry entry) {
        entries.add(entry);
        bytes += entry.lengthBytes();
        if (entry.hasEvents()) {
            transactions.add(entry);
            if (entry.kind() == EntryKind.TRIM) {
                mayHaveTrims = true;
            }
            Transaction transaction = entry.transaction();
            for (StreamKey stream : transaction.streams()) {
                streams.computeIfAbsent(stream, _ -> new ArrayDeque<>(2)).add(entry);
            }
            Events events = transaction.events();
            while (events.next()) {
                ids.computeIfAbsent(events.id(), _ -> new ArrayList<>(1))
                        .add(new EventLocation(entry, events.place()));
            }
        }
    }

    /// Removes all entries after an index.
    ///
    /// @return the number of their events
    synchronized long truncateAfter(long lastIndex) {
        long events = 0;
        while (!entries.isEmpty() && entries.getLast().index() > lastIndex) {
            Entry removed = entries.removeLast();
            events += removed.eventCount();
            if (removed.hasEvents()) {
                transactions.removeLast();
            }
            forget(removed);
        }
        return events;
    }

    /// Removes all entries up to an index, since the database can answer for them now.
    synchronized void removeThrough(long lastIndex) {
        int count = Math.clamp(lastIndex + 1 - firstIndex, 0, entries.size());
        List<Entry> removed = entries.subList(0, count);
        int withEvents = 0;
        for (Entry each : removed) {
            withEvents += each.hasEvents() ? 1 : 0;
            forget(each);
        }
        removed.clear();
        transactions.subList(0, withEvents).clear();
        firstIndex += count;
    }

    private void forget(Entry entry) {
        bytes -= entry.lengthBytes();
        if (!entry.hasEvents()) {
            return;
        }
        for (StreamKey stream : entry.transaction().streams()) {
            Deque<Entry> known = streams.get(stream);
            if (known != null && known.remove(entry) && known.isEmpty()) {
                streams.remove(stream);
            }
        }
        Events events = entry.transaction().events();
        while (events.next()) {
            List<EventLocation> known = ids.get(events.id());
            if (known != null) {
                known.removeIf(location -> location.entry() == entry);
                if (known.isEmpty()) {
                    ids.remove(events.id());
                }
            }
        }
    }

    /// {@return false if the log has no trim, neither here nor in the database}
    boolean mayHaveTrims() {
        return mayHaveTrims;
    }

    /// Sets whether the entries before these include a trim.
    void setStoredTrims(boolean hasTrims) {
        mayHaveTrims = hasTrims;
    }

    /// {@return the size of all entries in memory}
    synchronized long bytes() {
        return bytes;
    }

    /// {@return the index from which on all entries are in memory}
    synchronized long firstIndex() {
        return firstIndex;
    }

    /// {@return whether the whole log is in memory}
    synchronized boolean hasWholeLog() {
        return firstIndex == 1;
    }

    /// {@return the partition keys of the events with an id}
    synchronized List<String> keysOfEvent(UUID id, long lastIndex) {
        return ids.getOrDefault(id, List.of()).stream()
                .map(EventLocation::entry)
                .filter(entry -> entry.index() <= lastIndex)
                .map(entry -> entry.transaction().partitionKey())
                .toList();
    }

    /// {@return the position of an entry; null if it is not in memory}
    synchronized @Nullable LogPosition position(long index) {
        return contains(index) ? get(index).position() : null;
    }

    private boolean contains(long index) {
        return index >= firstIndex && index < firstIndex + entries.size();
    }

    private Entry get(long index) {
        return entries.get((int) (index - firstIndex));
    }

    /// {@return the last version of a stream; −1 if it has no events in memory}
    synchronized long lastVersion(StreamKey stream) {
        Deque<Entry> known = streams.get(stream);
        return known == null ? -1 : endVersion(known.getLast(), stream) - 1;
    }

    /// {@return the version after the events of a stream in an entry}
    static long endVersion(Entry entry, StreamKey stream) {
        Transaction transaction = entry.transaction();
        int place = transaction.streams().indexOf(stream);
        return transaction.nextVersion(place);
    }

    private static long firstVersion(Entry entry, StreamKey stream) {
        return entry.transaction().firstVersion(entry.transaction().streams().indexOf(stream));
    }

    /// Selects entries by their index.
    ///
    /// @param bytesMax the size after which to stop
    synchronized Found entries(long first, long last, long bytesMax) {
        List<Entry> found = new ArrayList<>();
        long size = 0;
        for (long i = Math.max(first, firstIndex); i <= last && contains(i); i++) {
            if (!found.isEmpty() && size >= bytesMax) {
                break;
            }
            found.add(get(i));
            size += get(i).lengthBytes();
        }
        return new Found(found, firstIndex);
    }

    /// Selects transactions by sequence, see [io.ridgeline.spi.storage.LogReader#transactions].
    synchronized Found transactions(
            long sequence, Direction direction, long lastIndex, long bytesMax) {
        List<Entry> found = new ArrayList<>();
        long size = 0;
        int step = direction == Direction.FORWARD ? 1 : -1;
        int place = firstPlace(sequence, direction);
        while (place >= 0 && place < transactions.size() && (found.isEmpty() || size < bytesMax)) {
            Entry entry = transactions.get(place);
            if (entry.index() <= lastIndex) {
                found.add(entry);
                size += entry.lengthBytes();
            } else if (direction == Direction.FORWARD) {
                break;
            }
            place += step;
        }
        return new Found(found, firstIndex);
    }

    /// {@return where the transactions with events from a sequence on begin}
    private int firstPlace(long sequence, Direction direction) {
        int low = 0;
        int high = transactions.size();
        // Finds the first transaction that ends at or after the sequence.
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (transactions.get(middle).transaction().lastSequence() < sequence) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        boolean isAfter =
                low == transactions.size()
                        || transactions.get(low).transaction().firstSequence() > sequence;
        return direction == Direction.BACKWARD && isAfter ? low - 1 : low;
    }

    /// Selects the transactions of a stream, see [io.ridgeline.spi.storage.LogReader#stream].
    synchronized Found stream(
            StreamKey stream, long version, Direction direction, long lastIndex, long bytesMax) {
        List<Entry> found = new ArrayList<>();
        Deque<Entry> known = streams.get(stream);
        if (known != null) {
            boolean isForward = direction == Direction.FORWARD;
            Iterator<Entry> inOrder = isForward ? known.iterator() : known.descendingIterator();
            long size = 0;
            while (inOrder.hasNext() && (found.isEmpty() || size < bytesMax)) {
                Entry entry = inOrder.next();
                if (entry.index() <= lastIndex
                        && (isForward
                                ? endVersion(entry, stream) > version
                                : firstVersion(entry, stream) <= version)) {
                    found.add(entry);
                    size += entry.lengthBytes();
                }
            }
        }
        return new Found(found, firstIndex);
    }

    /// The streams that begin in memory.
    ///
    /// @param firstIndex the index from which on all entries are in memory
    record NewStreams(List<StreamKey> streams, long firstIndex) {}

    /// Selects the streams with a prefix whose version 0 is in memory, in any order.
    synchronized NewStreams newStreams(String prefix, long lastIndex) {
        List<StreamKey> found = new ArrayList<>();
        streams.forEach((stream, known) -> {
            Entry first = known.getFirst();
            if (stream.stream().startsWith(prefix)
                    && first.index() <= lastIndex
                    && first.kind() != EntryKind.TRIM
                    && firstVersion(first, stream) == 0) {
                found.add(stream);
            }
        });
        return new NewStreams(found, firstIndex);
    }

    /// Finds an event.
    ///
    /// @param partitionKey null for any key
    synchronized Optional<EventLocation> event(
            @Nullable String partitionKey, UUID id, long lastIndex) {
        for (EventLocation each : ids.getOrDefault(id, List.of())) {
            if (each.entry().index() <= lastIndex
                    && (partitionKey == null
                            || partitionKey.equals(each.entry().transaction().partitionKey()))) {
                return Optional.of(each);
            }
        }
        return Optional.empty();
    }

    /// {@return the last entry of a kind up to an index}
    synchronized Optional<Entry> last(EntryKind kind, long lastIndex) {
        for (int i = entries.size() - 1; i >= 0; i--) {
            Entry entry = entries.get(i);
            if (entry.index() <= lastIndex && entry.kind() == kind) {
                return Optional.of(entry);
            }
        }
        return Optional.empty();
    }
}
