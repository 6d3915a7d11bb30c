package io.ridgeline.storage.file.index;

import io.ridgeline.storage.file.disk.Disk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Merges several consecutive runs into one, in small steps. Omits logs that are not in use any
/// more; their event ids and streams stay, and do no harm.
final class SortedRunMerger implements AutoCloseable {
    private static final int STEP_ROWS = 20_000;
    private static final List<PostingKind> KINDS = List.of(PostingKind.values());

    private final List<SortedRun> runs;
    private final Disk disk;
    private final String folder;
    private final int number;
    private final EntryTable.Writer entries;
    private final IntPredicate isLogInUse;

    private final NameTable.Writer names;
    private final List<PostingTable.Writer> postings = new ArrayList<>();

    /// The number of files of the new run that are complete. The entries come first, and the names
    /// last.
    private int finishedFiles;

    /// The merger of the postings or names that are being written.
    private @Nullable RowMerger<?> current;

    // Progress in the entries: by log, by run, by index.
    private final List<Integer> logIds;
    private int nextLog;
    private int nextRun;
    private long nextIndex;

    /// @param runs the runs to merge, oldest entries first; the caller holds them
    /// @param isLogInUse tests the id of a log
    SortedRunMerger(
            Disk disk,
            String folder,
            int number,
            List<SortedRun> runs,
            IntPredicate isLogInUse,
            RunFormat format)
            throws IOException {

        this.disk = disk;
        this.folder = folder;
        this.number = number;
        this.runs = List.copyOf(runs);
        this.isLogInUse = isLogInUse;
        TreeSet<Integer> all = new TreeSet<>();
        for (SortedRun run : runs) {
            run.entries.ranges().forEach(range -> all.add(range.logId()));
        }
        all.removeIf(logId -> !isLogInUse.test(logId));
        this.logIds = new ArrayList<>(all);
        this.entries = new EntryTable.Writer(disk, SortedRun.entriesPath(folder, number), format);
        this.names = new NameTable.Writer(disk, SortedRun.namesPath(folder, number));
        for (PostingKind kind : KINDS) {
            long keys = runs.stream().mapToLong(run -> run.postings(kind).keysMax()).sum();
            postings.add(
                    new PostingTable.Writer(
                            disk, SortedRun.path(folder, number, kind), kind, keys, format));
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
            PostingKind kind = KINDS.get(finishedFiles - 1);
            PostingTable.Writer out = postings.get(finishedFiles - 1);
            if (!mergeRows(() -> postingMerger(kind, out))) {
                IdRange idRange = new IdRange();
                runs.forEach(run -> idRange.addAll(run.postings(kind).idRange()));
                out.finish(idRange);
                finishedFiles++;
            }
        } else if (!mergeRows(this::nameMerger)) {
            names.finish();
            disk.syncFolder(folder);
            return false;
        }
        return true;
    }

    /// {@return whether the current file has more rows}
    ///
    /// @param first creates its merger at the first step
    private boolean mergeRows(Supplier<RowMerger<?>> first) throws IOException {
        RowMerger<?> merger = current == null ? first.get() : current;
        current = merger.step(STEP_ROWS) ? merger : null;
        return current != null;
    }

    private RowMerger<?> postingMerger(PostingKind kind, PostingTable.Writer out) {
        return new RowMerger<>(
                runs.stream().map(run -> run.postings(kind).allRows()),
                PostingTable.Cursor::next,
                (a, b) -> BlockReader.compare(a.key, a.second, b.key, b.second),
                row -> out.add(row.key, row.second, row.third, row.location()));
    }

    private RowMerger<?> nameMerger() {
        return new RowMerger<>(
                runs.stream().map(run -> run.names.allRows()),
                NameTable.Cursor::next,
                Comparator.comparing(NameTable.Cursor::row),
                cursor -> {
                    if (isLogInUse.test(cursor.row().logId)) {
                        names.add(cursor.row());
                    }
                });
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
        postings.forEach(PostingTable.Writer::close);
    }
}
