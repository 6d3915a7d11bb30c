package io.ridgeline.storage.file;

import io.ridgeline.storage.file.packed.PackedRecord;
import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/// The packed block of each log that was read last. A reader that goes through a log continues in
/// that block with its next page or entry. Any thread may call it.
final class BlockCache {
    /// Logs whose ids differ by this number replace each other's blocks.
    private static final int SLOTS = 64;

    /// @param file the source of the block; an erasure opens a new one, and so outdates the block
    private record Block(SegmentFile file, int logId, List<PackedRecord> records) {}

    private final AtomicReferenceArray<@Nullable Block> slots = new AtomicReferenceArray<>(SLOTS);

    /// {@return the entries of the block that should have an entry; null unless it is kept}
    @Nullable List<PackedRecord> find(SegmentFile file, int logId, int offset) {
        Block block = slots.get(slot(logId));
        return block != null
                        && block.file == file
                        && block.logId == logId
                        && PackedRecord.covers(block.records, offset)
                ? block.records
                : null;
    }

    void add(SegmentFile file, int logId, List<PackedRecord> records) {
        // A large entry has a block for itself, and must not stay in memory.
        if (records.size() > 1) {
            slots.set(slot(logId), new Block(file, logId, records));
        }
    }

    void evict(int logId) {
        slots.set(slot(logId), null);
    }

    void evict(SegmentFile file) {
        for (int i = 0; i < SLOTS; i++) {
            Block block = slots.get(i);
            if (block != null && block.file == file) {
                slots.set(i, null);
            }
        }
    }

    private static int slot(int logId) {
        return Math.floorMod(logId, SLOTS);
    }
}
