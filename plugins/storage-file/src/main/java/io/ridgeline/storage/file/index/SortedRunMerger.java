package io.ridgeline.storage.file.index;

import io.ridgeline.storage.file.disk.Disk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Merges several consecutive runs into one, in small steps. Omits logs that are not in use any
/// more; their event ids and streams stay, and do no harm.
final class SortedRunMerger implements AutoCloseable {
    private static final int STEP_ROWS = 20_000;

    private final List<SortedRun> runs;
    private final Disk disk;
    private final String folder;
    private final int number;
    private final EntryTable.Writer entries;
    private final NameMerger names;
    private final List<PostingMerger> postings = new ArrayList<>();

    /// The number of files of the new run that are complete. The entries come first, and the names
    /// last.
    private int finishedFiles;

    // Progress in the entries: by log, by run, by index.
    private final List<Integer> logIds;
    private int nextLog;
    private int nextRun;
    private long nextIndex;

    /// @param runs the runs to merge, oldest entries first; the caller holds them
    /// @param isLogInUse tests the id of a log
    SortedRunMerger(
            Disk disk, String folder, int number, List<SortedRun> runs, IntPredicate isLogInUse)
            throws IOException {
        this.disk = disk;
        this.folder = folder;
        this.number = number;
        this.runs = List.copyOf(runs);
        TreeSet<Integer> all = new TreeSet<>();
        for (SortedRun run : runs) {
            run.entries.ranges().forEach(range -> all.add(range.logId()));
        }
        all.removeIf(logId -> !isLogInUse.test(logId));
        this.logIds = new ArrayList<>(all);
        this.entries = new EntryTable.Writer(disk, SortedRun.entriesPath(folder, number));
        this.names =
                new NameMerger(
                        this.runs,
                        isLogInUse,
                        new NameTable.Writer(disk, SortedRun.namesPath(folder, number)));
        for (PostingKind kind : PostingKind.values()) {
            postings.add(new PostingMerger(kind));
        }
    }

    /// {@return the number of the new run}
    int number() {
        return number;
    }

    /// {@return the runs that are merged}
    List<SortedRun> runs() {
        return runs;
    }

    /// Merges some rows.
    ///
    /// @return false once the new run is complete and durable
    boolean step() throws IOException {
        if (finishedFiles == 0) {
            if (!mergeEntries()) {
                entries.finish();
                finishedFiles++;
            }
        } else if (finishedFiles <= postings.size()) {
            PostingMerger current = postings.get(finishedFiles - 1);
            if (!current.merge()) {
                current.finish();
                finishedFiles++;
            }
        } else if (!names.step(STEP_ROWS)) {
            disk.syncFolder(folder);
            return false;
        }
        return true;
    }

    private boolean mergeEntries() throws IOException {
        int left = STEP_ROWS;
        while (nextLog < logIds.size() && left > 0) {
            int logId = logIds.get(nextLog);
            if (nextRun == runs.size()) {
                nextLog++;
                nextRun = 0;
                continue;
            }
            EntryTable table = runs.get(nextRun).entries;
            EntryTable.@Nullable Range range = table.range(logId);
            if (range == null || nextIndex > range.lastIndex()) {
                nextRun++;
                nextIndex = 0;
                continue;
            }
            EntryTable.Block block = table.block(logId, Math.max(nextIndex, range.firstIndex()));
            for (int row = 0; row < block.count; row++) {
                entries.add(
                        logId,
                        block.firstIndex + row,
                        block.locations[row],
                        block.lengths[row],
                        block.eventCounts[row],
                        block.firstSequences[row],
                        block.epochs[row],
                        block.isConfiguration[row]);
            }
            nextIndex = block.firstIndex + block.count;
            left -= block.count;
        }
        return nextLog < logIds.size();
    }

    @Override
    public void close() {
        entries.close();
        names.close();
        postings.forEach(merger -> merger.out.close());
    }

    /// Merges the tables of one kind.
    private final class PostingMerger {
        private final PostingKind kind;
        private final PostingTable.Writer out;

        /// Cursors over the tables of all runs that have rows left. Null until the first row is
        /// merged.
        private @Nullable List<PostingTable.Cursor> cursors;

        private PostingMerger(PostingKind kind) throws IOException {
            this.kind = kind;
            long rows = runs.stream().mapToLong(run -> run.postings(kind).rowCount()).sum();
            out = new PostingTable.Writer(disk, SortedRun.path(folder, number, kind), kind, rows);
        }

        /// Merges some rows.
        ///
        /// @return whether there may be more
        private boolean merge() throws IOException {
            List<PostingTable.Cursor> open = cursors;
            if (open == null) {
                open = openCursors();
                cursors = open;
            }
            for (int left = STEP_ROWS; left > 0 && !open.isEmpty(); left--) {
                PostingTable.Cursor lowest = lowest(open);
                out.add(lowest.key, lowest.second, lowest.third);
                if (!lowest.next()) {
                    open.remove(lowest);
                }
            }
            return !open.isEmpty();
        }

        /// {@return the cursor with the lowest row; there are too few for a priority queue to pay
        /// off}
        private static PostingTable.Cursor lowest(List<PostingTable.Cursor> open) {
            PostingTable.Cursor lowest = open.getFirst();
            for (int i = 1; i < open.size(); i++) {
                PostingTable.Cursor other = open.get(i);
                if (BlockReader.compare(other.key, other.second, lowest.key, lowest.second) < 0) {
                    lowest = other;
                }
            }
            return lowest;
        }

        private void finish() throws IOException {
            IdRange idRange = new IdRange();
            runs.forEach(run -> idRange.addAll(run.postings(kind).idRange()));
            out.finish(idRange);
        }

        private List<PostingTable.Cursor> openCursors() {
            List<PostingTable.Cursor> open = new ArrayList<>();
            for (SortedRun run : runs) {
                PostingTable.Cursor cursor = run.postings(kind).allRows();
                if (cursor.next()) {
                    open.add(cursor);
                }
            }
            return open;
        }
    }
}
