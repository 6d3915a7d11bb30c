package io.ridgeline.storage.file;

import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.storage.file.disk.ChecksummedFile;
import io.ridgeline.storage.file.disk.Disk;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Saves the watermarks of a bucket, in two files that are overwritten in turn. The newer intact
/// file is valid, and it may be older than the current watermarks. Only for the bucket's owner.
final class Watermarks {
    /// The names of the two files.
    static final String[] NAMES = {"watermarks-0", "watermarks-1"};

    /// The interval at which watermarks are saved under load.
    private static final long INTERVAL_NANOS = 1_000_000_000;

    private static final int WATERMARK_BYTES = Integer.BYTES + 2 * Long.BYTES;

    private final Disk disk;
    private final String folder;
    private long change;
    private boolean isChanged;
    private long savedAt;

    /// @param change the number of the last saved change
    Watermarks(Disk disk, String folder, long change) {
        this.disk = disk;
        this.folder = folder;
        this.change = change;
        this.savedAt = disk.nanoTime();
    }

    /// The content of a file.
    ///
    /// @param change the number of the change; the newer file has the higher one
    /// @param byLog the watermarks by log id
    record Saved(long change, Map<Integer, LogPosition> byLog) {}

    /// {@return the newest saved watermarks; none if neither file is intact}
    static Saved read(Disk disk, String folder) throws IOException {
        Saved newest = new Saved(0, Map.of());
        for (String name : NAMES) {
            @Nullable ByteBuffer content = ChecksummedFile.read(disk, folder + "/" + name);
            Saved saved = content == null ? null : decode(content);
            if (saved != null && saved.change > newest.change) {
                newest = saved;
            }
        }
        return newest;
    }

    /// {@return null if the content is malformed}
    private static @Nullable Saved decode(ByteBuffer content) {
        try {
            long change = content.getLong();
            Map<Integer, LogPosition> byLog = new HashMap<>();
            while (content.hasRemaining()) {
                byLog.put(content.getInt(), new LogPosition(content.getLong(), content.getLong()));
            }
            return new Saved(change, byLog);
        } catch (BufferUnderflowException | IllegalArgumentException _) {
            return null;
        }
    }

    /// Writes the first file of a bucket that has none.
    static void create(Disk disk, String folder, Map<Integer, LogPosition> byLog)
            throws IOException {
        write(disk, folder, 1, byLog);
    }

    private static void write(
            Disk disk, String folder, long change, Map<Integer, LogPosition> byLog)
            throws IOException {
        ByteBuffer content = ByteBuffer.allocate(Long.BYTES + byLog.size() * WATERMARK_BYTES);
        content.putLong(change);
        byLog.forEach((logId, saved) ->
                content.putInt(logId).putLong(saved.index()).putLong(saved.epoch()));
        ChecksummedFile.overwrite(disk, folder, NAMES[(int) (change % 2)], content.flip());
    }

    /// {@return the watermarks as far as they are durable, by log id}
    static Map<Integer, LogPosition> durable(Collection<Log> logs) {
        Map<Integer, LogPosition> byLog = new LinkedHashMap<>();
        for (Log log : logs) {
            // After a power cut, a watermark above the end of the log would mean that acknowledged
            // entries are lost (H9).
            LogPosition saved = isAheadOfDisk(log) ? log.durable() : log.watermark();
            if (saved.index() > 0) {
                byLog.put(log.logId(), saved);
            }
        }
        return byLog;
    }

    private static boolean isAheadOfDisk(Log log) {
        return log.watermark().index() > log.durable().index();
    }

    /// Notes that a watermark has changed.
    void changed() {
        isChanged = true;
    }

    /// Saves the watermarks if any has changed.
    ///
    /// @param now whether to save them even if the last time was a moment ago
    void save(Collection<Log> logs, boolean now) throws IOException {
        if (!isChanged || (!now && disk.nanoTime() - savedAt < INTERVAL_NANOS)) {
            return;
        }
        savedAt = disk.nanoTime();
        write(disk, folder, ++change, durable(logs));
        isChanged = logs.stream().anyMatch(Watermarks::isAheadOfDisk);
        logs.forEach(log ->
                log.watermarkSaved(Math.min(log.watermark().index(), log.durable().index())));
    }
}
