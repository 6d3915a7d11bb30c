package io.ridgeline.storage.file.index;

import static io.ridgeline.storage.file.index.RunFormat.LARGE_BLOCK_ROWS;
import static io.ridgeline.storage.file.index.RunFormat.SMALL_BLOCK_ROWS;

import io.ridgeline.spi.codec.Varints;
import io.ridgeline.storage.file.disk.Disk;
import io.ridgeline.storage.file.disk.DiskFile;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The file of a sorted run that maps log indexes to the locations of entries. Any thread may read
/// it.
///
/// It has one row for each entry, and of each log a range of consecutive indexes. A block contains
/// entries of a single log. Its size is one of the two in [RunFormat].
final class EntryTable implements AutoCloseable {
    // Flags of a row, in the bits below the number of its events.
    private static final int CONFIGURATION = 1;
    private static final int EPOCH_RISES = 2;
    private static final int FLAG_BITS = 2;

    private final BlockReader blocks;
    private final SortedMap<Integer, Range> ranges = new TreeMap<>();

    // By the position of a log in the table. All of its blocks but the last are full.
    private final int[] logIds;
    private final Range[] rangesInOrder;
    private final long[] firstBlocks;

    private final int blockRows;

    /// The entries of one log in a table. Both indexes are inclusive; `nextSequence` follows the
    /// last event.
    record Range(
            int logId, long firstIndex, long lastIndex, long firstSequence, long nextSequence) {
        static final int BYTES = 36;

        boolean contains(long index) {
            return index >= firstIndex && index <= lastIndex;
        }

        /// {@return the entry with a sequence if all entries had the same number of events}
        long estimateIndex(long sequence) {
            if (sequence >= nextSequence) {
                return lastIndex;
            }
            double share = (double) (sequence - firstSequence) / (nextSequence - firstSequence);
            return firstIndex + (long) (share * (lastIndex - firstIndex + 1));
        }
    }

    EntryTable(Disk disk, String path) throws IOException {
        blocks = new BlockReader(disk, path);
        ByteBuffer summary = blocks.summary();
        if (summary.remaining() % Range.BYTES != 0) {
            throw blocks.refuseSummary();
        }
        while (summary.hasRemaining()) {
            Range range =
                    new Range(
                            summary.getInt(),
                            summary.getLong(),
                            summary.getLong(),
                            summary.getLong(),
                            summary.getLong());
            if (range.firstIndex < 0 || range.lastIndex < range.firstIndex) {
                throw blocks.refuseSummary();
            }
            ranges.put(range.logId, range);
        }
        logIds = ranges.keySet().stream().mapToInt(Integer::intValue).toArray();
        rangesInOrder = ranges.values().toArray(Range[]::new);
        long[] small = firstBlocks(rangesInOrder, SMALL_BLOCK_ROWS);
        blockRows =
                small[logIds.length] == blocks.blockCount() ? SMALL_BLOCK_ROWS : LARGE_BLOCK_ROWS;
        firstBlocks = firstBlocks(rangesInOrder, blockRows);
    }

    /// {@return the number of the first block of each range, and at last the number of all blocks}
    private static long[] firstBlocks(Range[] ranges, int blockRows) {
        long[] first = new long[ranges.length + 1];
        for (int i = 0; i < ranges.length; i++) {
            first[i + 1] = first[i] + (ranges[i].lastIndex - ranges[i].firstIndex) / blockRows + 1;
        }
        return first;
    }

    Collection<Range> ranges() {
        return ranges.values();
    }

    @Nullable Range range(int logId) {
        return ranges.get(logId);
    }

    long rowCount() {
        return blocks.rowCount();
    }

    long fileBytes() {
        return blocks.fileBytes();
    }

    /// {@return the block with an entry, whose index is in the range of its log}
    Block block(int logId, long index) {
        return new Block(find(logId, index));
    }

    /// Adds the location of an entry. It decodes only the rows up to that entry, and keeps none,
    /// since the entries of a stream are rarely in the same block.
    ///
    /// @return false if the entry is not in this table
    boolean locate(int logId, long index, boolean isPrefetched, EntryLocations found) {
        int place = placeWith(logId, index);
        if (place < 0) {
            return false;
        }
        ByteBuffer block = read(place, index, isPrefetched).bytes();
        long row = index - block.getLong(BlockReader.FIRST_SECOND);
        BlockContent content = new BlockContent(block);
        try {
            if (row >= content.unsigned()) {
                throw blocks.damaged("directory");
            }
            content.unsigned(); // the previous configuration
            long end = content.unsigned();
            content.unsigned(); // the sequence
            content.unsigned(); // the epoch
            int length = 0;
            for (int i = 0; i <= row; i++) {
                length = (int) content.unsigned();
                end += content.signed() + length;
                if ((content.unsigned() & EPOCH_RISES) != 0) {
                    content.unsigned();
                }
            }
            found.add(index, end - length, length, null);
            return true;
        } catch (BufferUnderflowException e) {
            throw blocks.malformed(e);
        }
    }

    /// Starts to read the block with an entry, if it is in this table.
    void prefetch(int logId, long index) {
        int place = placeWith(logId, index);
        if (place >= 0) {
            blocks.prefetch(blockNumber(place, index));
        }
    }

    /// {@return the position of a log; negative unless this table has its entry at an index}
    private int placeWith(int logId, long index) {
        int place = Arrays.binarySearch(logIds, logId);
        return place >= 0 && rangesInOrder[place].contains(index) ? place : -1;
    }

    private long blockNumber(int place, long index) {
        return firstBlocks[place] + (index - rangesInOrder[place].firstIndex) / blockRows;
    }

    private BlockReader.Block find(int logId, long index) {
        return read(Arrays.binarySearch(logIds, logId), index, false);
    }

    /// {@return the block with an entry of the log at a position}
    private BlockReader.Block read(int place, long index, boolean isPrefetched) {
        long distance = index - rangesInOrder[place].firstIndex;
        long number = blockNumber(place, index);
        if (number < 0 || number >= blocks.blockCount()) {
            throw blocks.damaged("directory");
        }
        BlockReader.Block block =
                isPrefetched ? blocks.prefetchedBlock(number) : blocks.block(number);
        if (block.bytes().getLong(BlockReader.FIRST_KEY) != logIds[place]
                || block.bytes().getLong(BlockReader.FIRST_SECOND)
                        != index - distance % blockRows) {
            throw blocks.damaged("directory");
        }
        return block;
    }

    /// {@return the last index whose first sequence is not above a sequence; −1 if there is none}
    long indexOfSequence(Range range, long sequence) {
        if (sequence < range.firstSequence) {
            return -1;
        }
        Block block = new Block(blockOfSequence(range, sequence));
        int row = block.count - 1;
        while (row >= 0 && block.firstSequences[row] > sequence) {
            row--;
        }
        if (row < 0) {
            throw blocks.damaged("content of a block");
        }
        return block.firstIndex + row;
    }

    /// {@return the last block of a log whose first sequence is not above a sequence}
    ///
    /// It is an exponential search from the block that transactions of equal size would give, since
    /// every page of a replay begins with it.
    private BlockReader.Block blockOfSequence(Range range, long sequence) {
        int place = Arrays.binarySearch(logIds, range.logId);
        long low = blockNumber(place, range.firstIndex);
        long high = blockNumber(place, range.lastIndex);
        long probe = Math.max(low + 1, blockNumber(place, range.estimateIndex(sequence)));
        for (long step = 1; low < high; step = Math.min(2 * step, high - low)) {
            if (probe <= low || probe > high) {
                probe = (low + high + 1) >>> 1;
            }
            if (firstSequence(blockAt(place, probe)) <= sequence) {
                low = probe;
                probe += step;
            } else {
                high = probe - 1;
                probe -= step;
            }
        }
        return blockAt(place, low);
    }

    private BlockReader.Block blockAt(int place, long number) {
        long distance = (number - firstBlocks[place]) * blockRows;
        return read(place, rangesInOrder[place].firstIndex + distance, false);
    }

    /// {@return the first sequence of a block, without decoding its rows}
    private long firstSequence(BlockReader.Block block) {
        BlockContent content = new BlockContent(block.bytes());
        try {
            content.unsigned(); // the number of rows
            content.unsigned(); // the previous configuration
            content.unsigned(); // the location
            return content.unsigned();
        } catch (BufferUnderflowException e) {
            throw blocks.malformed(e);
        }
    }

    /// {@return the index of the last configuration entry up to an index; −1 if there is none}
    long lastConfiguration(Range range, long lastIndex) {
        if (lastIndex < range.firstIndex) {
            return -1;
        }
        Block block = block(range.logId, Math.min(lastIndex, range.lastIndex));
        int row = (int) Math.min(lastIndex - block.firstIndex, block.count - 1);
        while (row >= 0 && !block.isConfiguration[row]) {
            row--;
        }
        return row >= 0 ? block.firstIndex + row : block.previousConfiguration;
    }

    /// See [BlockReader#checkAll].
    void checkAll() {
        blocks.checkAll();
    }

    @Override
    public void close() {
        blocks.close();
    }

    /// The decoded rows of a block.
    final class Block {
        final int logId;
        final long firstIndex;

        /// The index of the last configuration entry before the block; −1 if there is none.
        final long previousConfiguration;

        final int count;
        final long[] locations;
        final int[] lengths;
        final int[] eventCounts;
        final long[] firstSequences;
        final long[] epochs;
        final boolean[] isConfiguration;

        private Block(BlockReader.Block encoded) {
            logId = (int) encoded.bytes().getLong(BlockReader.FIRST_KEY);
            firstIndex = encoded.bytes().getLong(BlockReader.FIRST_SECOND);
            BlockContent content = new BlockContent(encoded.bytes());
            try {
                count = (int) content.unsigned();
                if (count < 1 || count > LARGE_BLOCK_ROWS) {
                    throw blocks.damaged("content of a block");
                }
                locations = new long[count];
                lengths = new int[count];
                eventCounts = new int[count];
                firstSequences = new long[count];
                epochs = new long[count];
                isConfiguration = new boolean[count];
                previousConfiguration = content.signed();
                readRows(content);
            } catch (BufferUnderflowException e) {
                throw blocks.malformed(e);
            }
        }

        private void readRows(BlockContent content) {
            long end = content.unsigned();
            long sequence = content.unsigned();
            long epoch = content.unsigned();
            for (int row = 0; row < count; row++) {
                lengths[row] = (int) content.unsigned();
                locations[row] = end + content.signed();
                end = locations[row] + lengths[row];
                long header = content.unsigned();
                eventCounts[row] = (int) (header >>> FLAG_BITS);
                isConfiguration[row] = (header & CONFIGURATION) != 0;
                if ((header & EPOCH_RISES) != 0) {
                    epoch += content.unsigned();
                }
                epochs[row] = epoch;
                firstSequences[row] = sequence;
                sequence += eventCounts[row];
            }
        }

        boolean contains(long index) {
            return index >= firstIndex && index < firstIndex + count;
        }
    }

    /// Writes a table. Rows are added in the order of log id and index.
    static final class Writer implements AutoCloseable {
        private static final int ROW_BYTES_MAX = 40;

        private final DiskFile file;
        private final BlockWriter out;
        private final int blockRows;
        private final ByteBuffer rows = ByteBuffer.allocate(LARGE_BLOCK_ROWS * ROW_BYTES_MAX);
        private final ByteBuffer content =
                ByteBuffer.allocate(LARGE_BLOCK_ROWS * ROW_BYTES_MAX + 80);
        private final List<Range> ranges = new ArrayList<>();

        // The current log.
        private int logId = -1;
        private long firstIndex;
        private long nextIndex;
        private long firstSequence;
        private long nextSequence;
        private long configuration = -1;

        // The values before the first row of the current block.
        private long blockIndex;
        private long blockEnd;
        private long blockSequence;
        private long blockEpoch;
        private long blockConfiguration;

        // The last row.
        private int count;
        private long end;
        private long epoch;

        Writer(Disk disk, String path, RunFormat format) throws IOException {
            this.blockRows = format.entryBlockRows();
            this.file = disk.open(path, true);
            file.truncate(0);
            this.out = new BlockWriter(file, 0);
        }

        void add(
                int rowLogId,
                long index,
                long location,
                int length,
                int eventCount,
                long sequence,
                long rowEpoch,
                boolean isConfiguration)
                throws IOException {
            if (rowLogId != logId) {
                endLog();
                logId = rowLogId;
                firstIndex = index;
                firstSequence = sequence;
                configuration = -1;
                end = location;
            } else if (index != nextIndex) {
                throw new IllegalStateException(
                        "log " + logId + ": index " + index + " follows " + (nextIndex - 1));
            }
            if (count == 0) {
                blockIndex = index;
                blockEnd = end;
                blockSequence = sequence;
                blockEpoch = rowEpoch;
                epoch = rowEpoch;
                blockConfiguration = configuration;
            }
            Varints.put(rows, length);
            Varints.putSigned(rows, location - end);
            long flags =
                    (isConfiguration ? CONFIGURATION : 0) | (rowEpoch > epoch ? EPOCH_RISES : 0);
            Varints.put(rows, (long) eventCount << FLAG_BITS | flags);
            if (rowEpoch > epoch) {
                Varints.put(rows, rowEpoch - epoch);
            }
            epoch = rowEpoch;
            end = location + length;
            nextIndex = index + 1;
            nextSequence = sequence + eventCount;
            configuration = isConfiguration ? index : configuration;
            if (++count == blockRows) {
                endBlock();
            }
        }

        private void endBlock() throws IOException {
            if (count > 0) {
                content.clear();
                Varints.put(content, count);
                Varints.putSigned(content, blockConfiguration);
                Varints.put(content, blockEnd);
                Varints.put(content, blockSequence);
                Varints.put(content, blockEpoch);
                content.put(rows.flip()).flip();
                out.addBlock(logId, blockIndex, count, content);
                rows.clear();
                count = 0;
            }
        }

        private void endLog() throws IOException {
            endBlock();
            if (logId >= 0) {
                ranges.add(
                        new Range(logId, firstIndex, nextIndex - 1, firstSequence, nextSequence));
            }
        }

        /// Writes the rest of the file and syncs it.
        void finish() throws IOException {
            endLog();
            ByteBuffer summary = ByteBuffer.allocate(ranges.size() * Range.BYTES);
            for (Range range : ranges) {
                summary.putInt(range.logId).putLong(range.firstIndex).putLong(range.lastIndex);
                summary.putLong(range.firstSequence).putLong(range.nextSequence);
            }
            out.finish(BlockReader.VERSION, summary.flip());
        }

        @Override
        public void close() {
            file.close();
        }
    }
}
