package io.ridgeline.storage.file.index;

import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// Compares sorted runs with the entries that they index. Not thread-safe.
///
/// Runs may contain event ids and streams of logs that do not exist any more, and tags of purged
/// events, but nothing may be missing. Sums over all rows show quickly that both are equal; only if
/// they differ, each event and stream is looked up.
public final class SortedRunVerifier {
    private final Hashes hashes;
    private final FilterKeys filterKeys = new FilterKeys();
    private final EntrySource source;
    private final IntPredicate isDropped;
    private final LongPredicate isRepaired;
    private final List<String> problems;
    private final Map<Integer, Long> lastIndexes = new HashMap<>();

    /// Reads entries.
    @FunctionalInterface
    public interface EntrySource {
        /// {@return an entry, or null if it is not at this location}
        @Nullable Entry read(int logId, long index, long location, int length);
    }

    /// A sum of hashes of postings, which does not depend on their order.
    private static final class Checksum {
        private long sum;

        void add(PostingKind kind, long key, long second, long third) {
            long ofKey = Hashes.mix(key + kind.name().hashCode());
            sum += Hashes.mix(Hashes.mix(ofKey + second) + third);
        }
    }

    /// @param hashSeed the seed of the bucket's indexes
    /// @param isDropped tests whether the log with an id was dropped, so that its entries may be
    ///   gone
    /// @param isRepaired tests whether an [EntryRef] was repaired after it was indexed
    /// @param problems the list to which problems are added
    public SortedRunVerifier(
            long hashSeed,
            EntrySource source,
            IntPredicate isDropped,
            LongPredicate isRepaired,
            List<String> problems) {
        this.isRepaired = isRepaired;
        this.isDropped = isDropped;
        this.hashes = new Hashes(hashSeed);
        this.source = source;
        this.problems = problems;
    }

    /// Verifies a run. Older runs come first.
    public void verify(SortedRun run) {
        try {
            List<EntryTable.Range> ranges =
                    run.entries.ranges().stream()
                            .filter(range -> !isDropped.test(range.logId()))
                            .toList();
            Checksum expected = new Checksum();
            for (EntryTable.Range range : ranges) {
                verifyEntries(run, range, expected);
            }
            Checksum found = new Checksum();
            for (PostingKind kind : PostingKind.values()) {
                addRows(run, kind, found);
            }
            addNames(run, found);
            if (found.sum != expected.sum) {
                for (EntryTable.Range range : ranges) {
                    lookUpEntries(run, range);
                }
            }
        } catch (DamagedIndexException e) {
            problems.add(String.valueOf(e.getMessage()));
        }
    }

    /// {@return the last index in the runs that were verified, by log id}
    public Map<Integer, Long> lastIndexes() {
        return lastIndexes;
    }

    private void verifyEntries(SortedRun run, EntryTable.Range range, Checksum expected) {
        Long previous = lastIndexes.put(range.logId(), range.lastIndex());
        if (previous != null && range.firstIndex() != previous + 1) {
            problems.add(
                    "run %d begins at index %d of log %d, but the run before it ends at %d"
                            .formatted(run.number(), range.firstIndex(), range.logId(), previous));
        }

        long index = range.firstIndex();
        while (index <= range.lastIndex()) {
            EntryTable.Block block = run.entries.block(range.logId(), index);
            if (!block.contains(index)) {
                problems.add("run %d has no index %d".formatted(run.number(), index));
                return;
            }
            for (int row = (int) (index - block.firstIndex); row < block.count; row++) {
                @Nullable Entry entry = verifyEntry(run, range, block, row);
                if (entry != null) {
                    addPostings(entry, range.logId(), expected);
                }
                if (entry != null && entry.hasEvents()) {
                    verifyIdRange(run, entry);
                }
            }
            index = block.firstIndex + block.count;
        }
    }

    private @Nullable Entry verifyEntry(
            SortedRun run, EntryTable.Range range, EntryTable.Block block, int row) {
        long index = block.firstIndex + row;
        @Nullable Entry entry =
                source.read(range.logId(), index, block.locations[row], block.lengths[row]);
        if (entry == null) {
            problems.add(
                    "run %d: entry %d of log %d is not at its location"
                            .formatted(run.number(), index, range.logId()));
            return null;
        }
        boolean isConfiguration = entry.kind() == EntryKind.CONFIGURATION;
        boolean agrees =
                entry.epoch() == block.epochs[row]
                        && entry.eventCount() == block.eventCounts[row]
                        && isConfiguration == block.isConfiguration[row]
                        && (entry.eventCount() == 0
                                || entry.transaction().firstSequence()
                                        == block.firstSequences[row]);
        if (!agrees) {
            problems.add(
                    "run %d: entry %d of log %d has another epoch, kind or sequence"
                            .formatted(run.number(), index, range.logId()));
        }
        return entry;
    }

    private void verifyIdRange(SortedRun run, Entry entry) {
        IdRange range = run.postings(PostingKind.IDS).idRange();
        Events events = entry.transaction().events();
        while (events.next()) {
            if (!range.mayContain(events.idHigh())) {
                problems.add(
                        "run %d: event %s is outside the range of ids"
                                .formatted(run.number(), events.id()));
            }
        }
    }

    private void forEachKey(Entry entry, int logId, IndexKeys.KeyVisitor visitor) {
        long salt = hashes.logSalt(logId);
        if (entry.kind() == EntryKind.LOCKS) {
            visitor.visit(PostingKind.TERMS, Hashes.locks(salt), entry.index());
        }
        if (!entry.hasEvents()) {
            return;
        }
        IndexKeys.forEachKey(entry.transaction(), hashes, salt, visitor);
        // A repair may bring back tags that were purged before the entry was indexed.
        if (!isRepaired.test(EntryRef.of(logId, entry.index()))) {
            for (long term : IndexKeys.terms(entry, hashes, salt)) {
                visitor.visit(PostingKind.TERMS, term, entry.index());
            }
            for (long key : filterKeys.of(entry.transaction(), salt)) {
                visitor.visit(PostingKind.FILTERS, key, entry.index());
            }
        }
    }

    private void forEachName(Entry entry, int logId, Consumer<NameRow> visitor) {
        if (entry.hasEvents() && !isRepaired.test(EntryRef.of(logId, entry.index()))) {
            byte @Nullable [] packed = NewStreams.pack(entry.transaction());
            if (packed != null) {
                NewStreams.forEach(packed, logId, entry.index(), visitor);
            }
        }
    }

    private void addNames(SortedRun run, Checksum found) {
        run.names.checkRest();
        NameTable.Cursor cursor = run.names.allRows();
        @Nullable NameRow last = null;
        long rows = 0;
        while (cursor.next()) {
            if (last != null && last.compareTo(cursor.row()) > 0) {
                problems.add("run %d: the names are not sorted".formatted(run.number()));
                return;
            }
            last = cursor.row();
            found.sum += last.checksum();
            rows++;
        }
        if (rows != run.names.rowCount()) {
            problems.add(
                    "run %d has %d names instead of %d"
                            .formatted(run.number(), rows, run.names.rowCount()));
        }
    }

    private void lookUp(SortedRun run, NameRow wanted) {
        NameTable.Cursor cursor = run.names.cursorNear(wanted);
        int order = -1;
        while (order < 0 && cursor.next()) {
            order = cursor.row().compareTo(wanted);
        }
        if (order != 0) {
            problems.add(
                    "run %d: entry %d of log %d is missing from the file 'names'"
                            .formatted(run.number(), wanted.index, wanted.logId));
        }
    }

    private void addPostings(Entry entry, int logId, Checksum expected) {
        forEachName(entry, logId, name -> expected.sum += name.checksum());
        long index = entry.index();
        forEachKey(
                entry,
                logId,
                (kind, key, version) ->
                        expected.add(
                                kind,
                                PostingTable.storedKey(key),
                                kind.second(version, index),
                                kind.third(index)));
    }

    private void addRows(SortedRun run, PostingKind kind, Checksum found) {
        PostingTable table = run.postings(kind);
        table.checkBloomFilter();
        PostingTable.Cursor cursor = table.allRows();
        long lastKey = 0;
        long lastSecond = 0;
        long rows = 0;
        while (cursor.next()) {
            if (rows++ > 0
                    && BlockReader.compare(lastKey, lastSecond, cursor.key, cursor.second) > 0) {
                problems.add("run %d is not sorted".formatted(run.number()));
                return;
            }
            lastKey = cursor.key;
            lastSecond = cursor.second;
            if (!table.mayContain(cursor.key)) {
                problems.add("run %d: the Bloom filter hides a row".formatted(run.number()));
                return;
            }
            if (hasWrongLocation(run, cursor)) {
                problems.add(
                        "run %d: a posting of entry %d has a wrong location"
                                .formatted(run.number(), cursor.third));
                return;
            }
            found.add(kind, cursor.key, cursor.second, cursor.third);
        }
        if (rows != table.rowCount()) {
            problems.add(
                    "run %d has %d rows instead of %d"
                            .formatted(run.number(), rows, table.rowCount()));
        }
    }

    private static boolean hasWrongLocation(SortedRun run, PostingTable.Cursor row) {
        PostedLocation posted = row.location();
        // A merge leaves out the entries of a dropped log, but not its postings.
        if (posted == null || run.entries.range(posted.logId()) == null) {
            return false;
        }
        EntryLocations entry = new EntryLocations(1);
        return !run.entries.locate(posted.logId(), row.third, false, entry)
                || entry.location(0) != posted.location()
                || entry.length(0) != posted.length();
    }

    private void lookUpEntries(SortedRun run, EntryTable.Range range) {
        for (long index = range.firstIndex(); index <= range.lastIndex(); ) {
            EntryTable.Block block = run.entries.block(range.logId(), index);
            for (int row = (int) (index - block.firstIndex); row < block.count; row++) {
                @Nullable Entry entry =
                        source.read(
                                range.logId(),
                                block.firstIndex + row,
                                block.locations[row],
                                block.lengths[row]);
                if (entry != null) {
                    lookUp(run, range.logId(), entry);
                }
            }
            index = block.firstIndex + block.count;
        }
    }

    private void lookUp(SortedRun run, int logId, Entry entry) {
        forEachName(entry, logId, name -> lookUp(run, name));
        forEachKey(
                entry,
                logId,
                (kind, key, version) -> {
                    Postings found = new Postings();
                    PostingTable table = run.postings(kind);
                    if (kind.hasVersions) {
                        table.postingsUpTo(key, version, 1, found);
                    } else {
                        table.findId(key, false, found);
                    }
                    if (!contains(found, entry.index())) {
                        problems.add(
                                "run %d: entry %d of log %d is missing from the file '%s'"
                                        .formatted(
                                                run.number(),
                                                entry.index(),
                                                logId,
                                                kind.fileSuffix));
                    }
                });
    }

    private static boolean contains(Postings found, long index) {
        for (int i = 0; i < found.count(); i++) {
            if (found.index(i) == index) {
                return true;
            }
        }
        return false;
    }
}
