package io.ridgeline.engine.timer;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Stores the [TimerProgress] of a partition in its own log. A restore keeps a prefix of that log,
/// so a record that survives is still true. Damage can take the end of a timer from the middle, so
/// a record is valid only in its histories.
///
/// The data of a record is: u8 format 1, u32 partition, varint number of logs, and for each u32
/// partition, u32 history, and sequence, minute and last minute as zigzag varints.
public final class ProgressRecords {
    /// The stream of the records, and their type. Their partition key begins with it.
    public static final String STREAM = "$timer-progress";

    private static final int FORMAT = 1;
    private static final int PAGE_BYTES = 4 << 10;

    private ProgressRecords() {}

    /// {@return the progress of the partition in its log, and in those of all ancestors}
    static SortedMap<PartitionId, TimerProgress> read(TimerLogs logs) {
        return read(logs, logs.partition());
    }

    /// The progress of a parent holds for the keys that a child has from it.
    private static SortedMap<PartitionId, TimerProgress> read(TimerLogs logs, PartitionId owner) {
        SortedMap<PartitionId, TimerProgress> stored = findLast(logs, owner);
        if (stored != null) {
            return stored;
        }
        SortedMap<PartitionId, TimerProgress> inherited = new TreeMap<>();
        inherited.put(owner, TimerProgress.NONE);
        for (PartitionId parent : logs.parentsOf(owner)) {
            read(logs, parent)
                    .forEach((log, each) -> inherited.merge(log, each, TimerProgress::earliest));
        }
        return inherited;
    }

    private static @Nullable SortedMap<PartitionId, TimerProgress> findLast(
            TimerLogs logs, PartitionId owner) {
        for (long next = logs.lastSequence(owner); next >= 0; ) {
            List<Entry> page =
                    logs.select(
                            owner, TimerIndex.ofType(STREAM), next, Direction.BACKWARD, PAGE_BYTES);
            for (Entry entry : page) {
                ByteReader content = contentOf(entry.transaction().firstEvent(), owner);
                if (content != null) {
                    return decode(content, logs);
                }
            }
            next = page.isEmpty() ? -1 : page.getLast().transaction().firstSequence() - 1;
        }
        return null;
    }

    /// A parent's last record can arrive in its child, which may have more keys.
    private static @Nullable ByteReader contentOf(Events event, PartitionId owner) {
        if (!event.type().equals(STREAM) || event.dataLength() == 0) {
            return null;
        }
        ByteReader in = new ByteReader(event.data());
        return in.u8() == FORMAT && in.u32() == owner.value() ? in : null;
    }

    /// {@return the progress in a record; null if a log has had a loss since}
    private static @Nullable SortedMap<PartitionId, TimerProgress> decode(
            ByteReader in, TimerLogs logs) {
        SortedMap<PartitionId, TimerProgress> all = new TreeMap<>();
        for (int left = in.count(Integer.BYTES); left > 0; left--) {
            PartitionId log = new PartitionId(in.u32());
            if (in.u32() != logs.history(log)) {
                return null;
            }
            all.put(log, new TimerProgress(in.zigzag(), in.zigzag(), in.zigzag()));
        }
        return all;
    }

    /// {@return a record for the log of the partition}
    static Transaction toTransaction(
            TimerLogs logs, SortedMap<PartitionId, TimerProgress> progress, long nowMicros) {
        ByteWriter out = new ByteWriter(64);
        out.u8(FORMAT);
        out.u32(logs.partition().value());
        out.varint(progress.size());
        progress.forEach((log, each) -> {
            out.u32(log.value());
            out.u32(logs.history(log));
            out.zigzag(each.sequence());
            out.zigzag(each.minute());
            out.zigzag(each.lastMinute());
        });
        UUID id = UUID.nameUUIDFromBytes(Arrays.copyOf(out.bytes(), out.position()));
        NewEvent record =
                new NewEvent(
                        id,
                        STREAM,
                        STREAM,
                        "",
                        nowMicros,
                        0,
                        List.of(),
                        ByteBuffer.allocate(0),
                        out.finish());
        return Transaction.of(keyIn(logs), List.of(record));
    }

    /// The search is limited, since a partition that has ended owns no key.
    private static String keyIn(TimerLogs logs) {
        String key = STREAM;
        for (int tried = 0; tried < 1 << 20 && !logs.owns(key); tried++) {
            key = STREAM + "/" + tried;
        }
        return key;
    }
}
