package io.ridgeline.storage.file.index;

import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.storage.file.manifest.BucketFolder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Removes the postings of erased tags from a sorted run.
///
/// The tags are gone, and their postings do not name a log. So this reads the entries of all logs
/// at the indexes of the erased entries, and keeps only those postings with these indexes that one
/// of the entries accounts for. Only tables with other postings are copied, one at a time, so that
/// a full disk needs little room.
final class RunFilter implements RunRewrite {
    private static final List<PostingKind> KINDS = List.of(PostingKind.TERMS, PostingKind.FILTERS);

    /// The number of keys in memory. With more, the run is filtered several times.
    private static final int KEYS_MAX = 1 << 20;

    private static final int STEP_ENTRIES = 100;
    private static final int STEP_ROWS = 20_000;

    private final BucketFolder folder;
    private final IndexCompactor compactor;
    private final IndexedEntries entries;
    private final Hashes hashes;
    private final FilterKeys filterKeys = new FilterKeys();
    private final long[] indexes;
    private final IndexEraser.Renamer renamer;
    private SortedRun run;
    private int nextIndex;

    /// The keys that remain, sorted, for each of the last `indexes` before `nextIndex`.
    private final List<long[]> validKeys = new ArrayList<>();

    private int keyCount;

    // The search for a stale posting.
    private int searchedKinds;
    private PostingTable.@Nullable Cursor cursor;

    private @Nullable TableCopy copy;
    private int copyNumber;

    /// @param indexes the indexes of the run's erased entries, sorted and distinct
    RunFilter(
            BucketFolder folder,
            IndexCompactor compactor,
            IndexedEntries entries,
            SortedRun run,
            long[] indexes,
            IndexEraser.Renamer renamer) {
        this.renamer = renamer;
        this.folder = folder;
        this.compactor = compactor;
        this.entries = entries;
        this.hashes = new Hashes(folder.manifest().hashSeed());
        this.run = run;
        this.indexes = indexes;
    }

    /// {@return the run, or its replacement}
    SortedRun run() {
        return run;
    }

    @Override
    public boolean step() throws IOException {
        if (copy != null) {
            continueCopy(copy);
        } else if (nextIndex < indexes.length && keyCount < KEYS_MAX) {
            collectKeys();
        } else if (validKeys.isEmpty() || searchedKinds == KINDS.size()) {
            return beginNextPass();
        } else if (findStalePosting()) {
            copyNumber = compactor.newRunNumber();
            copy =
                    new TableCopy(
                            folder.disk(),
                            pathOf(copyNumber),
                            run,
                            KINDS.get(searchedKinds),
                            compactor.formatOf(List.of(run)),
                            this::isStale);
        }
        return true;
    }

    private void collectKeys() throws IOException {
        List<EntryTable.Range> ranges = entries.ranges(run);
        for (int read = 0;
                read < STEP_ENTRIES && nextIndex < indexes.length && keyCount < KEYS_MAX; ) {
            long index = indexes[nextIndex++];
            LongStream.Builder keys = LongStream.builder();
            for (EntryTable.Range range : ranges) {
                if (range.contains(index)) {
                    EntryTable.Block block = run.entries.block(range.logId(), index);
                    addKeys(
                            entries.read(block, (int) (index - block.firstIndex)),
                            range.logId(),
                            keys);
                    read++;
                }
            }
            long[] sorted = keys.build().map(PostingTable::storedKey).sorted().toArray();
            validKeys.add(sorted);
            keyCount += sorted.length;
        }
    }

    private void addKeys(Entry entry, int logId, LongStream.Builder keys) {
        long salt = hashes.logSalt(logId);
        if (entry.kind() == EntryKind.LOCKS) {
            keys.add(Hashes.locks(salt));
        } else if (entry.hasEvents()) {
            Arrays.stream(IndexKeys.terms(entry, hashes, salt)).forEach(keys);
            Arrays.stream(filterKeys.of(entry.transaction(), salt)).forEach(keys);
        }
    }

    /// {@return whether one of the next postings is stale}
    private boolean findStalePosting() {
        if (cursor == null) {
            cursor = run.postings(KINDS.get(searchedKinds)).allRows();
        }
        PostingTable.Cursor rows = cursor;
        for (int i = 0; i < STEP_ROWS; i++) {
            if (!rows.next()) {
                cursor = null;
                searchedKinds++;
                return false;
            } else if (isStale(rows)) {
                return true;
            }
        }
        return false;
    }

    private boolean isStale(PostingTable.Cursor row) {
        int first = nextIndex - validKeys.size();
        int place = Arrays.binarySearch(indexes, first, nextIndex, row.third);
        return place >= 0 && Arrays.binarySearch(validKeys.get(place - first), row.key) < 0;
    }

    /// {@return the file of a run with the kind that is being searched}
    private String pathOf(int runNumber) {
        return SortedRun.path(folder.path(), runNumber, KINDS.get(searchedKinds));
    }

    private void continueCopy(TableCopy current) throws IOException {
        if (!current.step()) {
            current.close();
            renamer.rename(pathOf(copyNumber), pathOf(run.number()));
            copy = null;
            run = compactor.reopen(run);
            cursor = null;
            searchedKinds++;
        }
    }

    /// {@return false if all indexes are done}
    private boolean beginNextPass() {
        validKeys.clear();
        keyCount = 0;
        searchedKinds = 0;
        cursor = null;
        return nextIndex < indexes.length;
    }

    @Override
    public void close() {
        if (copy != null) {
            copy.close();
            copy = null;
        }
        if (copyNumber != 0) {
            compactor.delete(copyNumber);
        }
    }
}
