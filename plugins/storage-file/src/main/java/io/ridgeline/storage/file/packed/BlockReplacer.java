package io.ridgeline.storage.file.packed;

import io.ridgeline.storage.file.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Replaces blocks of a [PackedFile], and destroys their old bytes. Not thread-safe.
///
/// There are four stages, each synced before the next: append the new blocks, write one copy of
/// their pages of the directory, write the other copy, and overwrite the old blocks with zeros. So
/// after a crash, each page has an intact copy, and each intact copy names intact blocks.
public final class BlockReplacer {
    /// Positions have 32 bits.
    private static final long FILE_BYTES_MAX = 1L << Integer.SIZE;

    private static final int STEP_BYTES = 1 << 20;

    /// The least that the disk writes for a range.
    private static final int DISK_PAGE_BYTES = 4096;

    private final DiskFile file;
    private final PackedFile packed;
    private final Label label;
    private final List<PackedFile.Page> pages = new ArrayList<>();
    private final SortedSet<Integer> changedPages = new TreeSet<>();
    private final Set<BlockAddress> damaged = new HashSet<>();

    /// The ends of the ranges to overwrite, by their starts.
    private final NavigableMap<Long, Long> obsolete = new TreeMap<>();

    private long end;
    private long syncedEnd;
    private boolean followsInterruption;

    /// The size of the file before this work; -1 once the directory may name new blocks.
    private long unchangedEnd;

    /// @param file the file of `packed`, open for writing
    public BlockReplacer(DiskFile file, PackedFile packed) throws IOException {
        this.file = file;
        this.packed = packed;
        label = packed.label();
        end = Math.max(file.size(), label.end());
        syncedEnd = end;
        unchangedEnd = end;
        for (int number = 0; number < label.pageCount(); number++) {
            pages.add(packed.page(number));
        }
    }

    /// {@return the current addresses of all blocks, sorted by key}
    public List<BlockAddress> blocks() {
        return pages.stream().flatMap(page -> page.rows().stream()).toList();
    }

    /// Appends the block that is to replace another one, which must not be lost.
    public void replace(BlockAddress old, List<PackedRecord> records) throws IOException {
        int length = 0;
        if (!records.isEmpty()) {
            ByteBuffer stored = BlockCodec.encode(old.key(), records);
            length = stored.limit();
            if (end + length > FILE_BYTES_MAX) {
                throw new IOException("a packed segment has no room for further blocks");
            }
            file.write(stored, end);
        }
        int number = packed.pageOf(old.key());
        Collections.replaceAll(
                pages.get(number).rows(), old, new BlockAddress(old.key(), end, length));
        changedPages.add(number);
        addObsolete(old.position(), old.position() + old.length());
        end += length;
        if (end - syncedEnd >= STEP_BYTES) {
            file.sync();
            syncedEnd = end;
        }
    }

    /// Lets [#addRemains] give up the bytes of a damaged block. It stays damaged.
    public void giveUp(BlockAddress block) {
        damaged.add(block);
    }

    /// Adds the work that an interrupted replacement may have left: all pages that were ever
    /// changed, and all bytes that no intact block uses. They are written even if they look right,
    /// since the system also shows data whose sync has failed.
    public void addRemains() {
        followsInterruption = true;
        List<BlockAddress> used = new ArrayList<>();
        for (int number = 0; number < pages.size(); number++) {
            for (BlockAddress row : pages.get(number).rows()) {
                if (row.position() >= label.end()) {
                    changedPages.add(number);
                }
                if (row.length() > 0 && !damaged.contains(row)) {
                    used.add(row);
                }
            }
        }
        used.add(new BlockAddress(0, label.tablesAt(), (int) (label.end() - label.tablesAt())));
        used.add(new BlockAddress(0, end, 0));
        used.sort(Comparator.comparingLong(BlockAddress::position));
        obsolete.clear();
        long from = Label.BLOCKS_AT;
        for (BlockAddress next : used) {
            addObsolete(from, next.position());
            from = next.position() + next.length();
        }
    }

    private void addObsolete(long from, long to) {
        if (from < to) {
            obsolete.put(from, to);
        }
    }

    /// {@return whether anything must be written}
    public boolean hasWork() {
        return !changedPages.isEmpty() || !obsolete.isEmpty();
    }

    /// Makes the directory name the new blocks. From then on, readers must open the file again.
    public void writeDirectory() throws IOException {
        if (followsInterruption) {
            rewriteCopiesThatWereRead();
        }
        file.sync();
        unchangedEnd = -1;
        // The copy that was read is known to be intact, so it comes last.
        writePages(1);
        writePages(0);
    }

    /// After a failed sync, a copy can be intact in the page cache and torn on the disk, so that
    /// the other one is the last. Writing the same bytes again mends it, and cannot harm it.
    private void rewriteCopiesThatWereRead() throws IOException {
        for (int number : changedPages) {
            PackedFile.Page read = packed.page(number);
            if (!read.rows().getFirst().isLost()) {
                file.write(BlockAddress.encode(read.rows()), label.pageAt(read.copy(), number));
            }
        }
    }

    /// @param flip 1 for the copies that were not read, 0 for the others
    private void writePages(int flip) throws IOException {
        for (int number : changedPages) {
            PackedFile.Page page = pages.get(number);
            file.write(BlockAddress.encode(page.rows()), label.pageAt(page.copy() ^ flip, number));
        }
        file.sync();
    }

    /// Frees the blocks that were appended in vain, since each further attempt appends them again.
    public void abandon() throws IOException {
        if (unchangedEnd >= 0 && file.size() > unchangedEnd) {
            file.truncate(unchangedEnd);
        }
    }

    /// Overwrites some of the old bytes, after [#writeDirectory].
    ///
    /// @return whether there are more
    public boolean overwriteOldBytes() throws IOException {
        for (int written = 0; written < STEP_BYTES && !obsolete.isEmpty(); ) {
            Map.Entry<Long, Long> range = obsolete.pollFirstEntry();
            int length = (int) Math.min(range.getValue() - range.getKey(), STEP_BYTES);
            file.write(ByteBuffer.allocate(length), range.getKey());
            addObsolete(range.getKey() + length, range.getValue());
            written += Math.max(length, DISK_PAGE_BYTES);
        }
        file.sync();
        return !obsolete.isEmpty();
    }
}
