package io.ridgeline.storage.file.packed;

import io.ridgeline.storage.file.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Writes a [PackedFile]. Not thread-safe.
///
/// Each log fills blocks of its own. The partitions of a bucket are replayed independently, so each
/// of them would otherwise decompress all blocks.
public final class PackedWriter {
    /// The length of a block's entries, unless it has only one. A lookup may decompress them all.
    private static final int BLOCK_BYTES = 6 << 10;

    private static final int BUFFER_BYTES = 64 << 10;

    /// The size after which the file is synced, so that no sync delays those of the log for long.
    private static final int SYNC_BYTES = 512 << 10;

    private static final class OpenBlock {
        final List<PackedRecord> records = new ArrayList<>();
        int bytes;
    }

    private final DiskFile file;
    private final long salt;
    private final Map<Integer, OpenBlock> openBlocks = new TreeMap<>();
    private final List<BlockAddress> directory = new ArrayList<>();
    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    private long writtenEnd;
    private long syncedEnd;
    private int contentBytes;

    /// @param file an empty file, which the caller closes
    public PackedWriter(DiskFile file, long salt) {
        this.file = file;
        this.salt = salt;
        buffer.position(Label.BLOCKS_AT);
    }

    /// Adds a copy of an entry. Those of a log are added in the order of their offsets.
    public void add(int logId, int offset, ByteBuffer entry) throws IOException {
        OpenBlock block = openBlocks.computeIfAbsent(logId, _ -> new OpenBlock());
        int length = entry.limit();
        if (block.bytes + length > BLOCK_BYTES) {
            end(logId, block);
        }
        block.records.add(new PackedRecord(offset, entry).copy());
        block.bytes += length;
        contentBytes += length;
        if (block.bytes >= BLOCK_BYTES) {
            end(logId, block);
        }
    }

    /// Adds a damaged block of another file as it is, so that it stays damaged.
    public void addDamaged(PackedFile source, BlockAddress block) throws IOException {
        end(block.logId(), openBlocks.getOrDefault(block.logId(), new OpenBlock()));
        addBlock(block.key(), source.stored(block));
    }

    private void end(int logId, OpenBlock block) throws IOException {
        if (block.bytes > 0) {
            long key = BlockAddress.key(logId, block.records.getFirst().offset());
            addBlock(key, BlockCodec.encode(key, block.records));
            block.records.clear();
            block.bytes = 0;
        }
    }

    private void addBlock(long key, ByteBuffer stored) throws IOException {
        directory.add(new BlockAddress(key, writtenEnd + buffer.position(), stored.limit()));
        append(stored);
    }

    private void append(ByteBuffer bytes) throws IOException {
        for (int at = 0; at < bytes.limit(); ) {
            int count = Math.min(buffer.remaining(), bytes.limit() - at);
            buffer.put(bytes.slice(at, count));
            at += count;
            if (!buffer.hasRemaining()) {
                flush();
            }
        }
    }

    private void flush() throws IOException {
        int length = buffer.position();
        file.write(buffer.flip(), writtenEnd);
        buffer.clear();
        writtenEnd += length;
        if (writtenEnd - syncedEnd >= SYNC_BYTES) {
            file.sync();
            syncedEnd = writtenEnd;
        }
    }

    /// Writes the rest of the file and syncs it.
    ///
    /// @param outline all that the segment has besides entries, as a whole buffer on the heap
    public void finish(ByteBuffer outline) throws IOException {
        for (Map.Entry<Integer, OpenBlock> each : openBlocks.entrySet()) {
            end(each.getKey(), each.getValue());
        }
        directory.sort(Comparator.comparingLong(BlockAddress::key));
        ByteBuffer stored = BlockCodec.encodeWhole(PackedFile.OUTLINE_KEY, outline);
        Label label =
                new Label(
                        writtenEnd + buffer.position(),
                        directory.size(),
                        stored.limit(),
                        contentBytes);
        appendTables(label, stored);
        append(ByteBuffer.allocate(Label.COPY_DISTANCE));
        appendTables(label, stored);
        flush();
        file.write(label.encode(salt), 0);
        file.write(label.encode(salt), Label.COPY_DISTANCE);
        file.sync();
    }

    private void appendTables(Label label, ByteBuffer outline) throws IOException {
        ByteBuffer root = ByteBuffer.allocate(label.rootBytes());
        for (int row = 0; row < directory.size(); row += BlockAddress.PAGE_ROWS) {
            root.putLong(directory.get(row).key());
        }
        append(Seal.close(root, salt));
        append(outline);
        for (int row = 0; row < directory.size(); row += BlockAddress.PAGE_ROWS) {
            int end = Math.min(row + BlockAddress.PAGE_ROWS, directory.size());
            append(BlockAddress.encode(directory.subList(row, end)));
        }
    }
}
