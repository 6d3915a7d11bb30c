package io.ridgeline.storage.file.packed;

import io.ridgeline.storage.file.disk.ByteSource;
import io.ridgeline.storage.file.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A packed segment. Any thread may read it.
///
/// ```
/// file       label, label at offset 4096, blocks, tables, 4096 zeros, tables, replacement blocks
/// label      u32 magic, u64 position of the tables, u32 number of blocks, u32 length of the
///            outline, u32 length of all entries, seal
/// block      frame with consecutive entries of one log, seal; see BlockCodec
/// tables     root, outline, pages of the directory
/// root       u64 first key of each page, seal
/// outline    zstd frame with all that the segment has besides entries, seal
/// page       for up to 64 blocks: u32 log id, u32 first offset, u32 position, u32 length; seal
/// ```
///
/// Only the root is kept in memory, so a lookup reads a page and a block.
public final class PackedFile {
    /// The key with which the outline is sealed. No log has the id 0.
    static final long OUTLINE_KEY = 0;

    /// The first copy is tried twice, since a [BlockReplacer] may be writing one after the other.
    private static final int[] PAGE_COPIES = {0, 1, 0};

    /// A longer part is allocated only if the file reaches to its end.
    private static final int TRUSTED_BYTES_MAX = 1 << 20;

    private final ByteSource file;
    private final Label label;
    private final long[] firstKeys;

    /// A page of the directory.
    ///
    /// @param copy the copy that was read
    record Page(int copy, List<BlockAddress> rows) {}

    /// A part of the file.
    public record Extent(long position, int length) {}

    private record StoredPage(int copy, ByteBuffer bytes) {}

    private PackedFile(ByteSource file, Label label, long[] firstKeys) {
        this.file = file;
        this.label = label;
        this.firstKeys = firstKeys;
    }

    /// {@return null if the segment is not packed, or if its tables cannot be found}
    public static @Nullable PackedFile open(DiskFile file, long salt) throws IOException {
        return open(file::read, file.size(), salt);
    }

    private static @Nullable PackedFile open(ByteSource file, long size, long salt) {
        ByteBuffer start = readOrEmpty(file, 0, Label.BYTES);
        Label label = Label.decode(start, salt);
        if (label == null) {
            label = Label.decode(readOrEmpty(file, Label.COPY_DISTANCE, Label.BYTES), salt);
        }
        if (label == null && !isOtherKindOfSegment(start, salt)) {
            label = LabelRecovery.find(file, size, salt);
        }
        for (int copy = 0; copy < 2 && label != null; copy++) {
            ByteBuffer root = readOrEmpty(file, label.rootAt(copy), label.rootBytes());
            if (root.limit() == label.rootBytes() && Seal.isIntact(root, salt)) {
                long[] firstKeys = new long[label.pageCount()];
                root.asLongBuffer().get(firstKeys);
                return new PackedFile(file, label, firstKeys);
            }
        }
        return null;
    }

    /// The header of a plain segment has its salt at offset 16, and the label of a compacted one at
    /// offset 8.
    private static boolean isOtherKindOfSegment(ByteBuffer start, long salt) {
        return start.limit() == Label.BYTES
                && (start.getLong(2 * Long.BYTES) == salt || start.getLong(Long.BYTES) == salt);
    }

    /// Like [#open(DiskFile, long)], but does not take a file that cannot be read at the moment for
    /// one that is not packed.
    ///
    /// @throws IOException if no copy is intact, and one could not be read
    public static @Nullable PackedFile openOrThrow(DiskFile file, long salt) throws IOException {
        List<IOException> failures = new ArrayList<>();
        PackedFile packed =
                open(
                        (to, offset) -> {
                            try {
                                return file.read(to, offset);
                            } catch (IOException e) {
                                failures.add(e);
                                throw e;
                            }
                        },
                        file.size(),
                        salt);
        if (packed == null && !failures.isEmpty()) {
            throw failures.getFirst();
        }
        return packed == null ? null : packed.through(file::read);
    }

    private static ByteBuffer read(ByteSource file, long position, int length) throws IOException {
        if (length > TRUSTED_BYTES_MAX
                && file.read(ByteBuffer.allocate(1), position + length - 1) < 1) {
            // Empty like a part that is cut off. Its capacity lets `stored` return damaged bytes.
            return ByteBuffer.allocate(Label.BYTES).flip();
        }
        ByteBuffer bytes = ByteBuffer.allocate(length);
        file.read(bytes, position);
        return bytes.flip();
    }

    /// For parts with a second copy.
    static ByteBuffer readOrEmpty(ByteSource file, long position, int length) {
        try {
            return read(file, position, length);
        } catch (IOException _) {
            return ByteBuffer.allocate(0);
        }
    }

    /// {@return the same file, read in another way}
    public PackedFile through(ByteSource other) {
        return new PackedFile(other, label, firstKeys);
    }

    Label label() {
        return label;
    }

    /// {@return the length of all entries without compression, when they were packed}
    public int contentBytes() {
        return label.contentBytes();
    }

    /// {@return the size of the file before any block was replaced}
    public long packedBytes() {
        return label.end();
    }

    /// {@return the size of all that is not a block}
    public long tableBytes() {
        return Label.BLOCKS_AT + label.end() - label.tablesAt();
    }

    /// {@return all that the segment has besides entries; null if both copies are damaged}
    public @Nullable ByteBuffer outline() {
        ByteBuffer outline = null;
        for (int copy = 0; copy < 2 && outline == null; copy++) {
            outline =
                    BlockCodec.decode(
                            OUTLINE_KEY,
                            readOrEmpty(file, label.outlineAt(copy), label.outlineBytes()));
        }
        return outline;
    }

    /// {@return the addresses of all blocks, sorted by key} A page that cannot be read has one lost
    /// row.
    public List<BlockAddress> blocks() {
        List<BlockAddress> all = new ArrayList<>(label.blockCount());
        for (int number = 0; number < firstKeys.length; number++) {
            try {
                all.addAll(page(number).rows);
            } catch (IOException _) {
                all.addAll(lostPage(number).rows);
            }
        }
        return all;
    }

    /// {@return whether all blocks have the right checksums} None is decompressed.
    public boolean areBlocksIntact() throws IOException {
        for (BlockAddress block : blocks()) {
            if (block.isLost()
                    || (block.length() > 0 && !Seal.isIntact(stored(block), block.key()))) {
                return false;
            }
        }
        return true;
    }

    private Page lostPage(int number) {
        return new Page(0, List.of(new BlockAddress(firstKeys[number], 0, BlockAddress.LOST)));
    }

    /// {@return a page; with one row that [is lost][BlockAddress#isLost] if it is damaged}
    Page page(int number) throws IOException {
        StoredPage stored = storedPage(number);
        return stored == null
                ? lostPage(number)
                : new Page(stored.copy, BlockAddress.decode(stored.bytes));
    }

    /// {@return an intact copy of a page; null if there is none}
    private @Nullable StoredPage storedPage(int number) throws IOException {
        IOException failure = null;
        for (int copy : PAGE_COPIES) {
            try {
                ByteBuffer page = read(file, label.pageAt(copy, number), label.pageBytes(number));
                if (page.limit() == label.pageBytes(number)
                        && Seal.isIntact(page, firstKeys[number])
                        && page.getLong(0) == firstKeys[number]) {
                    return new StoredPage(copy, page);
                }
            } catch (IOException e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw failure;
        }
        return null;
    }

    /// {@return the number of the page whose range has a key; −1 if all keys are higher}
    int pageOf(long key) {
        int found = Arrays.binarySearch(firstKeys, key);
        return found >= 0 ? found : -found - 2;
    }

    /// {@return the entries of the block that should have an entry; none if it is damaged}
    ///
    /// @param offset the offset of that entry in the original segment
    public List<PackedRecord> blockWith(int logId, int offset) throws IOException {
        BlockAddress block = addressOf(logId, offset);
        List<PackedRecord> records = block == null ? null : records(block);
        return records == null ? List.of() : records;
    }

    /// {@return a copy of one entry; null if it is missing or damaged} If possible, the rest of its
    /// block is not decompressed.
    public @Nullable PackedRecord entry(int logId, int offset) throws IOException {
        BlockAddress block = addressOf(logId, offset);
        return block == null || block.length() <= 0
                ? null
                : BlockCodec.entry(block.key(), stored(block), offset);
    }

    /// {@return the block that should have an entry; null if there is none, or its page of the
    /// directory is damaged}
    public @Nullable BlockAddress addressOf(int logId, int offset) throws IOException {
        long key = BlockAddress.key(logId, offset);
        int number = pageOf(key);
        StoredPage page = number < 0 ? null : storedPage(number);
        BlockAddress row = page == null ? null : BlockAddress.find(page.bytes, key);
        return row != null && row.logId() == logId ? row : null;
    }

    /// {@return the part of the file that [#addressOf] reads; null if there is none}
    public @Nullable Extent directoryPageOf(int logId, int offset) {
        int number = pageOf(BlockAddress.key(logId, offset));
        return number < 0 ? null : new Extent(label.pageAt(0, number), label.pageBytes(number));
    }

    /// {@return the entries of a block; null if it is damaged}
    public @Nullable List<PackedRecord> records(BlockAddress block) throws IOException {
        if (block.length() <= 0) {
            return block.isLost() ? null : List.of();
        }
        return BlockCodec.entries(block.key(), stored(block));
    }

    ByteBuffer stored(BlockAddress block) throws IOException {
        return read(file, block.position(), block.length()).clear();
    }
}
