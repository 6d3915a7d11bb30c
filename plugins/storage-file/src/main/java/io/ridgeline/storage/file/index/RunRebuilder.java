package io.ridgeline.storage.file.index;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.storage.file.manifest.BucketFolder;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Builds a sorted run anew from its entries, without those of dropped logs. Their postings cannot
/// be filtered out, because most postings do not name their log.
///
/// This is an external merge sort: pieces that fit into memory become runs that no manifest names,
/// and are merged into one.
final class RunRebuilder implements RunRewrite {
    private static final int FANOUT = 8;
    private static final int STEP_BYTES = 1 << 20;

    /// @param level the number of merges that led to the run
    private record Piece(SortedRun run, int level) {}

    private final BucketFolder folder;
    private final IndexCompactor compactor;
    private final IndexedEntries entries;
    private final SortedRun run;
    private final int pieceEvents;
    private final Deque<EntryTable.Range> ranges;
    private final List<Piece> pieces = new ArrayList<>();
    private final SpareTables spareTables = new SpareTables();
    private long nextIndex;

    // The piece in memory, and its part for the current log.
    private @Nullable BucketIndex buffer;
    private @Nullable PartitionIndex partition;
    private int bufferedEntries;

    private @Nullable SortedRunMerger merger;

    /// @param pieceEvents the number of events in memory
    RunRebuilder(
            BucketFolder folder,
            IndexCompactor compactor,
            IndexedEntries entries,
            SortedRun run,
            int pieceEvents) {
        this.folder = folder;
        this.compactor = compactor;
        this.entries = entries;
        this.run = run;
        this.pieceEvents = pieceEvents;
        this.ranges = new ArrayDeque<>(entries.ranges(run));
    }

    @Override
    public boolean step() throws IOException {
        int count = pieces.size();
        if (merger != null) {
            continueMerge(merger);
        } else if (count >= FANOUT && pieces.get(count - FANOUT).level == pieces.getLast().level) {
            beginMerge(pieces.subList(count - FANOUT, count));
        } else if (buffer != null && (ranges.isEmpty() || isFull(buffer))) {
            writePiece(buffer);
        } else if (!ranges.isEmpty()) {
            readEntries();
        } else if (count > 1) {
            beginMerge(pieces);
        } else {
            compactor.replace(List.of(run), count == 0 ? null : pieces.removeLast().run);
            return false;
        }
        return true;
    }

    private boolean isFull(BucketIndex index) {
        return Math.max(bufferedEntries, index.bufferedPostings()) >= pieceEvents;
    }

    private void readEntries() throws IOException {
        if (buffer == null) {
            buffer =
                    new BucketIndex(
                            folder.manifest().hashSeed(), 0, 1, () -> Long.MAX_VALUE, spareTables);
        }
        BucketIndex index = buffer;
        for (long bytes = 0; bytes < STEP_BYTES && !ranges.isEmpty() && !isFull(index); ) {
            bytes += readBlock(ranges.getFirst(), index);
        }
    }

    /// {@return the size of the entries}
    private long readBlock(EntryTable.Range range, BucketIndex index) throws IOException {
        EntryTable.Block block =
                run.entries.block(range.logId(), Math.max(nextIndex, range.firstIndex()));
        if (partition == null) {
            partition = index.newPartition(range.logId());
            partition.beginAt(block.firstIndex, block.firstSequences[0]);
            partition.setFlushLimit(Long.MAX_VALUE);
            // Any distinct key will do.
            index.add(new PartitionId(range.logId()), partition);
        }
        PartitionIndex log = partition;
        long bytes = 0;
        for (int row = 0; row < block.count; row++) {
            log.add(entries.read(block, row), block.locations[row]);
            bytes += block.lengths[row];
        }
        bufferedEntries += block.count;
        nextIndex = block.firstIndex + block.count;
        if (nextIndex > range.lastIndex()) {
            ranges.removeFirst();
            partition = null;
            nextIndex = 0;
        }
        return bytes;
    }

    private void writePiece(BucketIndex index) throws IOException {
        IndexFlush flush = Objects.requireNonNull(index.beginFlush());
        pieces.add(new Piece(compactor.write(flush, compactor.newRunNumber()), 0));
        buffer = null;
        partition = null;
        bufferedEntries = 0;
    }

    private void beginMerge(List<Piece> merged) throws IOException {
        merger = compactor.newMerger(merged.stream().map(Piece::run).toList(), _ -> true);
    }

    private void continueMerge(SortedRunMerger current) throws IOException {
        if (current.step()) {
            return;
        }
        SortedRun result = SortedRun.open(folder.disk(), folder.path(), current.number());
        merger = null;
        current.close();
        List<Piece> merged = pieces.subList(pieces.size() - current.runs().size(), pieces.size());
        int level = merged.getFirst().level + 1;
        delete(merged);
        pieces.add(new Piece(result, level));
    }

    private static void delete(List<Piece> unused) {
        for (Piece piece : unused) {
            piece.run.setObsolete();
            piece.run.release();
        }
        unused.clear();
    }

    @Override
    public void close() {
        if (merger != null) {
            merger.close();
            compactor.delete(merger.number());
            merger = null;
        }
        delete(pieces);
    }
}
