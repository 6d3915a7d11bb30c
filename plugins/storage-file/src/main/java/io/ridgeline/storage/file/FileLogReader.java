package io.ridgeline.storage.file;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.spi.storage.EventLocation;
import io.ridgeline.spi.storage.LogReader;
import io.ridgeline.spi.storage.Search;
import io.ridgeline.spi.storage.Selection;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.storage.StreamEntries;
import io.ridgeline.spi.storage.support.KnownDamage;
import io.ridgeline.spi.storage.support.SearchPlan;
import io.ridgeline.storage.file.index.DamagedIndexException;
import io.ridgeline.storage.file.index.EntryLocations;
import io.ridgeline.storage.file.index.EntryRef;
import io.ridgeline.storage.file.index.PartitionIndex;
import io.ridgeline.storage.file.index.Postings;
import io.ridgeline.storage.file.manifest.EntryLocation;
import io.ridgeline.storage.file.segment.Location;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Answers queries about one log: finds entries in the index and reads them from memory or disk.
/// Any thread may call it.
final class FileLogReader implements LogReader {
    private final Bucket bucket;
    private final PartitionId partition;
    private final PartitionIndex index;
    private final EntryReader entries;
    private final KnownDamage damage;
    private final StreamReader streams;

    /// @param damage receives the entries that turn out to be damaged
    FileLogReader(
            Bucket bucket,
            PartitionId partition,
            PartitionIndex index,
            EntryReader entries,
            KnownDamage damage) {
        this.bucket = bucket;
        this.partition = partition;
        this.index = index;
        this.entries = entries;
        this.damage = damage;
        this.streams = new StreamReader(index, this::read);
    }

    /// Runs a query. If it finds that the index is damaged, the next start rebuilds the index.
    private <T> T query(Supplier<T> query) {
        bucket.checkReadable();
        try {
            return query.get();
        } catch (DamagedIndexException e) {
            bucket.indexIsDamaged();
            throw new StorageException(
                    StorageException.Kind.DAMAGED,
                    e.getMessage() + "; restart this node to rebuild the index",
                    e);
        }
    }

    /// Reads entries, those before the first damaged one.
    ///
    /// @throws StorageException of kind `DAMAGED` if the first entry is damaged
    private List<Entry> read(EntryLocations locations) {
        List<Entry> found = entries.read(partition, index.logId(), locations);
        if (found.size() < locations.count()) {
            int first = found.size();
            damage.add(locations.index(first));
            if (found.isEmpty()) {
                throw damaged(locations.index(first), locations.location(first));
            }
        }
        return found;
    }

    private StorageException damaged(long entryIndex, long location) {
        String where =
                location == Location.MISSING ? "location unknown" : Location.toString(location);
        return new StorageException(
                StorageException.Kind.DAMAGED,
                "entry %d of partition %s is damaged (%s); if the partition has another replica, it is repaired from there"
                        .formatted(entryIndex, partition, where));
    }

    /// {@return the location of an entry; empty if there is no such entry}
    private EntryLocations locate(long entryIndex) {
        EntryLocations location = new EntryLocations(1);
        index.findEntries(entryIndex, entryIndex, location);
        return location;
    }

    // Queries by index and sequence.

    @Override
    public List<Entry> entries(long firstIndex, long lastIndex, int bytesMax) {
        return query(() -> {
            EntryLocations locations = new EntryLocations(bytesMax);
            index.findEntries(Math.max(firstIndex, 1), lastIndex, locations);
            return read(locations);
        });
    }

    @Override
    public List<Entry> storedEntries(long firstIndex, long lastIndex, int bytesMax) {
        return query(() -> {
            // Evicted rather than bypassed, so that a repair finds the same damage.
            index.evictRange(firstIndex, lastIndex, bucket.syncedEnd());
            EntryLocations locations = new EntryLocations(bytesMax);
            index.findEntries(Math.max(firstIndex, 1), lastIndex, locations);
            return entries.readStored(partition, index.logId(), locations);
        });
    }

    @Override
    public List<Entry> transactions(
            long sequence, Direction direction, long lastIndex, int bytesMax) {
        return query(() -> {
            EntryLocations locations = new EntryLocations(bytesMax);
            index.findTransactions(sequence, direction, lastIndex, locations);
            return read(locations);
        });
    }

    /// {@return the epoch of an entry; −1 if there is none at the index}
    long epochAt(long entryIndex) {
        return query(() -> index.epochAt(entryIndex));
    }

    /// {@return the last configuration entry up to an index}
    Optional<Entry> configuration(long lastIndex) {
        return query(() -> {
            for (long at = index.lastConfiguration(lastIndex);
                    at > 0;
                    at = index.lastConfiguration(at - 1)) {
                Entry entry = read(locate(at)).getFirst();
                // A run does not know that a placeholder has replaced the entry.
                if (entry.kind() == EntryKind.CONFIGURATION) {
                    return Optional.of(entry);
                }
            }
            return Optional.empty();
        });
    }

    Optional<Entry> lastLocks(long lastIndex) {
        return query(() -> {
            for (long at = index.searches().lastLocks(lastIndex);
                    at > 0;
                    at = index.searches().lastLocks(at - 1)) {
                Entry entry = read(locate(at)).getFirst();
                if (entry.kind() == EntryKind.LOCKS) {
                    return Optional.of(entry);
                }
            }
            return Optional.empty();
        });
    }

    /// {@return whether an entry is damaged here, and the given one can be the original}
    boolean canRepair(Entry entry) {
        return query(() -> {
            EntryLocations location = locate(entry.index());
            if (location.count() == 0
                    || !entries.read(partition, index.logId(), location).isEmpty()) {
                return false;
            }
            damage.add(entry.index());
            return index.matches(entry);
        });
    }

    // Queries by stream.

    @Override
    public List<Entry> stream(
            StreamKey stream, long version, Direction direction, long lastIndex, int bytesMax) {
        return direction == Direction.FORWARD
                ? streamPage(stream, version, lastIndex, bytesMax).entries()
                : query(() -> streams.readBackward(stream, version, lastIndex, bytesMax));
    }

    @Override
    public StreamEntries streamPage(StreamKey stream, long version, long lastIndex, int bytesMax) {
        return query(() -> streams.readForward(stream, version, lastIndex, bytesMax));
    }

    /// {@return the last version of a stream; −1 if it has no events}
    long lastVersion(StreamKey stream) {
        return query(() -> streams.lastVersion(stream));
    }

    // Searches and trims.

    @Override
    public Search.Page search(Search search, long lastIndex, int bytesMax) {
        return query(() -> {
            // A missing entry has no postings, so the search must not pass it.
            long missing = index.firstMissingAfter(search.afterSequence());
            if (missing < 0 || missing > lastIndex) {
                return searchIndex(search, lastIndex, bytesMax);
            }
            Search.Page page = searchIndex(search, missing - 1, bytesMax);
            if (page.candidates().isEmpty()) {
                throw damaged(missing, Location.MISSING);
            }
            return new Search.Page(page.candidates(), page.lastSequence(), page.examined(), false);
        });
    }

    private Search.Page searchIndex(Search search, long lastIndex, int bytesMax) {
        @Nullable SearchPlan plan = index.searches().plan(search, lastIndex);
        if (plan == null) {
            return Search.Page.END;
        }
        EntryLocations locations = new EntryLocations(bytesMax);
        index.findCandidates(plan.candidates(), locations);
        List<Entry> found = read(locations);
        // A hash that another log shares can lead to an entry without events.
        return found.stream().allMatch(Entry::hasEvents)
                ? plan.page(found, Entry::index)
                : LogReader.super.search(search, lastIndex, bytesMax);
    }

    @Override
    public List<Entry> select(
            Selection selection, long sequence, Direction direction, long lastIndex, int bytesMax) {
        return query(() ->
                index.searches()
                        .select(selection, sequence, direction, lastIndex, bytesMax)
                        .map(candidates -> {
                            EntryLocations locations = new EntryLocations(bytesMax);
                            index.findCandidates(candidates, locations);
                            return read(locations);
                        })
                        // A hash that another log shares can lead to an entry without events.
                        .filter(found -> found.stream().allMatch(Entry::hasEvents))
                        .orElseGet(() -> transactions(sequence, direction, lastIndex, bytesMax)));
    }

    @Override
    public Optional<List<StreamKey>> streams(
            String prefix, StreamKey after, long lastIndex, int countMax) {
        return query(() -> {
            // Any stream may begin in a missing entry.
            long missing = index.firstMissingAfter(-1);
            if (missing >= 0 && missing <= lastIndex) {
                throw damaged(missing, Location.MISSING);
            }
            return Optional.of(index.searches().streams(prefix, after, lastIndex, countMax));
        });
    }

    @Override
    public boolean mayHaveTrims() {
        return index.mayHaveTrims();
    }

    /// {@return the first entry in a range that may be a trim; −1 if there is none}
    long nextTrim(long firstIndex, long lastIndex) {
        return query(() -> index.searches().nextTrim(firstIndex, lastIndex));
    }

    /// {@return the segment of an entry, which must exist}
    long segmentOf(long entryIndex) {
        return query(() -> Location.segment(locate(entryIndex).location(0)));
    }

    // Queries for erasures.

    /// {@return the locations of the first entries in a range}
    EntryLocations locate(long firstIndex, long lastIndex, int bytesMax) {
        EntryLocations locations = new EntryLocations(bytesMax);
        return query(() -> {
            index.findEntries(firstIndex, lastIndex, locations);
            return locations;
        });
    }

    /// {@return the location of an entry, which must exist, and that of its repair if it has one}
    List<Long> locationsOf(long entryIndex) {
        long location = query(() -> locate(entryIndex).location(0));
        @Nullable EntryLocation repair = entries.repair(EntryRef.of(index.logId(), entryIndex));
        return repair == null ? List.of(location) : List.of(location, repair.location());
    }

    /// {@return a synced entry, as its segment has it}
    ///
    /// @throws StorageException of kind `DAMAGED`, or `REMOVED` if it was truncated
    Entry storedEntry(long entryIndex) {
        index.evictRange(entryIndex, entryIndex, bucket.syncedEnd());
        List<Entry> found = entries(entryIndex, entryIndex, 1);
        if (found.isEmpty()) {
            throw new StorageException(
                    StorageException.Kind.REMOVED,
                    "partition " + partition + " has no entry " + entryIndex);
        }
        return found.getFirst();
    }

    /// {@return the entry with an event, which must exist}
    long indexOfEvent(long sequence) {
        EntryLocations location = new EntryLocations(1);
        return query(() -> {
            index.findTransactions(sequence, Direction.FORWARD, Long.MAX_VALUE, location);
            return location.index(0);
        });
    }

    /// {@return the last entry up to an index that may have locks; −1 if there is none}
    long previousLocks(long lastIndex) {
        return query(() -> index.searches().lastLocks(lastIndex));
    }

    /// {@return whether an entry is in no sorted run yet}
    boolean isInMemory(long entryIndex) {
        return entryIndex >= index.firstIndexInMemory();
    }

    /// {@return the first entry whose location is unknown; −1 if there is none}
    long firstMissing() {
        return index.nextMissing(0);
    }

    // Queries by event id.

    /// {@return whether the log may have one of a transaction's events}
    boolean mayContainAny(Transaction transaction) {
        return query(() -> index.searches().mayContainAny(transaction));
    }

    @Override
    public Optional<EventLocation> event(String partitionKey, UUID id, long lastIndex) {
        return query(() -> findEvent(partitionKey, id, lastIndex, _ -> true));
    }

    @Override
    public Optional<EventLocation> event(UUID id, long lastIndex) {
        return query(() -> findEvent(null, id, lastIndex, _ -> true));
    }

    @Override
    public List<String> keysOfEvent(UUID id, long lastIndex) {
        return query(() -> {
            Set<String> keys = new LinkedHashSet<>();
            var _ =
                    findEvent(
                            null,
                            id,
                            lastIndex,
                            entry -> {
                                keys.add(entry.transaction().partitionKey());
                                return false;
                            });
            return List.copyOf(keys);
        });
    }

    private Optional<EventLocation> findEvent(
            @Nullable String partitionKey, UUID id, long lastIndex, Predicate<Entry> endsSearch) {
        Postings candidates = index.searches().findEvent(partitionKey, id);
        for (int i = 0; i < candidates.count(); i++) {
            if (candidates.index(i) > lastIndex) {
                continue;
            }
            EntryLocations location = locate(candidates.index(i));
            if (location.count() == 0) {
                // The event is in another log with the same hash, or in one that was formatted.
                continue;
            }
            Entry entry = read(location).getFirst();
            int place = placeOf(partitionKey, id, entry);
            if (place >= 0 && endsSearch.test(entry)) {
                return Optional.of(new EventLocation(entry, place));
            }
        }
        return Optional.empty();
    }

    private static int placeOf(@Nullable String partitionKey, UUID id, Entry entry) {
        if (!entry.hasEvents()
                || (partitionKey != null
                        && !entry.transaction().partitionKey().equals(partitionKey))) {
            return -1;
        }
        Events events = entry.transaction().events();
        while (events.next()) {
            if (events.idHigh() == id.getMostSignificantBits()
                    && events.idLow() == id.getLeastSignificantBits()) {
                return events.place();
            }
        }
        return -1;
    }
}
