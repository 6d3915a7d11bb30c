package io.ridgeline.storage.file;

import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.event.Trim;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.storage.support.TrimHistory;
import io.ridgeline.storage.file.disk.ChecksummedFile;
import io.ridgeline.storage.file.disk.Disk;
import io.ridgeline.storage.file.manifest.BucketFolder;
import io.ridgeline.storage.file.segment.Records;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Follows the trims of a bucket's logs, and estimates how many bytes a purge would free in each
/// segment (decision 23). For one thread at a time, except where noted.
///
/// The estimates only select segments, and never decide which events are purged. If their file is
/// lost or outdated, trims are counted again.
///
/// ```
/// u32 number of logs; for each: 16 bytes storage id, u64 next index, u64 next version
/// for each segment: u64 number, u64 bytes
/// ```
final class TrimmedSpace {
    static final String NAME = "trimmed";

    private static final int READ_BYTES = 256 << 10;
    private static final int STEP_TRIMS = 64;
    private static final long INTERVAL_NANOS = 10_000_000_000L;

    /// The size of the original checksum and of the padding that follow a purged entry.
    private static final int ENTRY_OVERHEAD_BYTES = Integer.BYTES + Records.HEADER_BYTES;

    /// Trims before an index are counted, and so are the events before a version that the trim at
    /// this index deletes.
    private record Progress(long nextIndex, long nextVersion) {}

    private final BucketFolder folder;
    private final Disk disk;
    private final NavigableMap<Integer, TrimmedLog> logs = new ConcurrentSkipListMap<>();

    /// By storage id, since a blank replica may get its entries again, in other segments.
    private final Map<UUID, Progress> progress = new ConcurrentSkipListMap<>();

    /// The times at which logs could not be read, by log id.
    private final Map<Integer, Long> failedAt = new ConcurrentHashMap<>();

    private final Map<Long, Long> bytesBySegment = new TreeMap<>();
    private int lastLogId;
    private volatile long savedAt;
    private volatile boolean isChanged;

    TrimmedSpace(BucketFolder folder) {
        this.folder = folder;
        this.disk = folder.disk();
        this.savedAt = disk.nanoTime();
        try {
            load();
        } catch (IOException | BufferUnderflowException e) {
            // All trims are counted again.
            progress.clear();
            bytesBySegment.clear();
        }
    }

    private void load() throws IOException {
        @Nullable ByteBuffer in = ChecksummedFile.read(disk, folder.path(NAME));
        if (in == null) {
            return;
        }
        for (int left = in.getInt(); left > 0; left--) {
            progress.put(
                    new UUID(in.getLong(), in.getLong()), new Progress(in.getLong(), in.getLong()));
        }
        while (in.hasRemaining()) {
            bytesBySegment.put(in.getLong(), in.getLong());
        }
    }

    private void save() {
        savedAt = disk.nanoTime();
        List<TrimmedLog> all = List.copyOf(logs.values());
        ByteBuffer out =
                ByteBuffer.allocate(
                        Integer.BYTES + (4 * all.size() + 2 * bytesBySegment.size()) * Long.BYTES);
        out.putInt(all.size());
        for (TrimmedLog log : all) {
            out.putLong(log.storageId().getMostSignificantBits())
                    .putLong(log.storageId().getLeastSignificantBits());
            out.putLong(progress(log).nextIndex).putLong(progress(log).nextVersion);
        }
        bytesBySegment.forEach((segment, bytes) -> out.putLong(segment).putLong(bytes));
        try {
            ChecksummedFile.replace(disk, folder.path(), NAME, out.flip());
            isChanged = false;
        } catch (IOException e) {
            // Usually the disk is full, which must not stop the work that frees space.
        }
    }

    /// Adds a log, or raises its watermark. Any thread may call it.
    void update(TrimmedLog log) {
        logs.put(log.logId(), log);
    }

    /// Forgets logs. Any thread may call it.
    void drop(BitSet logIds) {
        logs.keySet().removeIf(logIds::get);
    }

    /// {@return the logs with trims, by their ids}
    Map<Integer, TrimmedLog> logs() {
        return Map.copyOf(logs);
    }

    /// {@return whether any log has trims; any thread may ask}
    boolean hasLogs() {
        return !logs.isEmpty();
    }

    /// {@return the estimate for a segment}
    long estimate(long segment) {
        return bytesBySegment.getOrDefault(segment, 0L);
    }

    /// Replaces the estimate of a segment by a measurement.
    void measured(long segment, long bytes) {
        if (bytesBySegment.remove(segment) != null) {
            isChanged = true;
        }
        add(segment, bytes);
    }

    private void add(long segment, long bytes) {
        if (bytes > 0) {
            bytesBySegment.merge(segment, bytes, Long::sum);
            isChanged = true;
        }
    }

    /// {@return whether [#step] has work to do; any thread may ask}
    boolean isDue() {
        return hasLogs() && (isSaveDue() || logs.values().stream().anyMatch(this::isBehind));
    }

    private boolean isSaveDue() {
        return isChanged && disk.nanoTime() - savedAt >= INTERVAL_NANOS;
    }

    private boolean isBehind(TrimmedLog log) {
        @Nullable Long failure = failedAt.get(log.logId());
        return progress(log).nextIndex <= log.lastIndex()
                && (failure == null || disk.nanoTime() - failure >= INTERVAL_NANOS);
    }

    private Progress progress(TrimmedLog log) {
        return progress.getOrDefault(log.storageId(), new Progress(1, 0));
    }

    /// Counts some trims of one log. The logs take turns.
    ///
    /// @return false if there was nothing to do
    boolean step() {
        if (hasLogs() && isSaveDue()) {
            save();
        }
        Optional<TrimmedLog> next =
                Stream.concat(
                                logs.tailMap(lastLogId, false).values().stream(),
                                logs.values().stream())
                        .filter(this::isBehind)
                        .findFirst();
        next.ifPresent(this::count);
        return next.isPresent();
    }

    private void count(TrimmedLog log) {
        lastLogId = log.logId();
        try {
            long bytes = 0;
            for (int i = 0; i < STEP_TRIMS && bytes < READ_BYTES && isBehind(log); i++) {
                bytes += log.read(reader -> countNext(log, reader));
            }
        } catch (StorageException e) {
            // The log is gone, or has a damaged entry that may be repaired.
            failedAt.put(log.logId(), disk.nanoTime());
        }
    }

    /// Counts some of the events that the next trim deletes.
    ///
    /// @return the size of the entries that were read
    private long countNext(TrimmedLog log, FileLogReader reader) {
        Progress current = progress(log);
        long index = reader.nextTrim(current.nextIndex, log.lastIndex());
        @Nullable Entry trim = index < 0 ? null : reader.entries(index, index, 1).getFirst();
        if (trim == null || trim.kind() != EntryKind.TRIM) {
            progress.put(
                    log.storageId(), new Progress((index < 0 ? log.lastIndex() : index) + 1, 0));
            return 0;
        }
        StreamKey stream = Trim.of(trim.transaction()).stream();
        long versionEnd = Trim.freedEnd(trim.transaction());
        long freedBefore =
                versionEnd == 0 ? 0 : new TrimHistory(reader, stream, index - 1).freedEnd();
        long version = Math.max(current.nextVersion, freedBefore);
        long bytes = 0;
        while (version < versionEnd && bytes < READ_BYTES) {
            // Small trims must not read far beyond their events.
            int bytesMax =
                    (int)
                            Math.min(
                                    READ_BYTES,
                                    Math.min(versionEnd - version, READ_BYTES)
                                            * Entry.HEADER_BYTES);
            List<Entry> entries =
                    reader.stream(stream, version, Direction.FORWARD, index, bytesMax);
            if (entries.isEmpty()) {
                version = versionEnd;
            }
            for (Entry entry : entries) {
                Transaction transaction = entry.transaction();
                int place = transaction.streams().indexOf(stream);
                add(
                        reader.segmentOf(entry.index()),
                        purgeableBytes(transaction, place, version, versionEnd));
                version = transaction.nextVersion(place);
                bytes += entry.lengthBytes();
            }
        }
        progress.put(
                log.storageId(),
                version < versionEnd ? new Progress(index, version) : new Progress(index + 1, 0));
        isChanged = true;
        return bytes;
    }

    /// {@return the bytes that a purge of some versions of a stream would free}
    private static long purgeableBytes(
            Transaction transaction, int streamPlace, long firstVersion, long versionEnd) {
        long bytes = 0;
        Events events = transaction.events();
        while (events.next()) {
            if (events.streamPlace() == streamPlace
                    && events.version() >= firstVersion
                    && events.version() < versionEnd) {
                bytes +=
                        Math.max(
                                0,
                                events.purgeableBytes()
                                        - ENTRY_OVERHEAD_BYTES / transaction.eventCount());
            }
        }
        return bytes;
    }
}
