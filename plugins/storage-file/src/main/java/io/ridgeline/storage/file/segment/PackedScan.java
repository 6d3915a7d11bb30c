package io.ridgeline.storage.file.segment;

import io.ridgeline.storage.file.packed.BlockAddress;
import io.ridgeline.storage.file.packed.PackedFile;
import io.ridgeline.storage.file.packed.PackedRecord;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/// Passes on the records of a packed segment in their original order, for a [LogScan].
record PackedScan(long number, PackedFile file, LogScan.Visitor visitor) {
    /// {@return the number of stored bytes that were read}
    long run(List<PackedRecord> controls) throws IOException {
        List<BlockAddress> unread =
                file.blocks().stream()
                        .sorted(Comparator.comparingInt(BlockAddress::firstOffset))
                        .toList();
        // Has one block of each log at most, besides the control records.
        Queue<PackedRecord> due =
                new PriorityQueue<>(Comparator.comparingInt(PackedRecord::offset));
        due.addAll(controls);
        long bytes = 0;
        for (BlockAddress block : unread) {
            passUpTo(block.firstOffset(), due);
            List<PackedRecord> records = read(block);
            if (records == null) {
                visitor.gap(false, Location.toString(Location.of(number, block.firstOffset())));
            } else {
                due.addAll(records);
                bytes += block.length();
            }
        }
        passUpTo(Integer.MAX_VALUE, due);
        return bytes;
    }

    private @Nullable List<PackedRecord> read(BlockAddress block) {
        try {
            return file.records(block);
        } catch (IOException _) {
            return null;
        }
    }

    private void passUpTo(int offset, Queue<PackedRecord> due) throws IOException {
        while (!due.isEmpty() && due.element().offset() < offset) {
            PackedRecord next = due.remove();
            visitor.record(
                    next.bytes(), 0, next.bytes().limit(), Location.of(number, next.offset()));
        }
    }
}
