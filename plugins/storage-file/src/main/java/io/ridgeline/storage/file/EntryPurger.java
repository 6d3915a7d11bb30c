package io.ridgeline.storage.file;

import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.storage.support.TrimHistory;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Purges the events that trims had freed when the rewrite of a segment began. Not thread-safe.
final class EntryPurger {
    private static final int CACHED_STREAMS_MAX = 1_000;

    private record LogStream(int logId, StreamKey stream) {}

    private final Map<Integer, TrimmedLog> logs;
    private final Map<LogStream, Long> firstVersions = new HashMap<>();

    /// @param logs the logs with trims, by their ids
    EntryPurger(Map<Integer, TrimmedLog> logs) {
        this.logs = logs;
    }

    /// {@return an encoded entry without the content of its trimmed events}
    ByteBuffer purge(int logId, ByteBuffer encoded) {
        @Nullable TrimmedLog log = logs.get(logId);
        if (log == null) {
            return encoded;
        }
        Entry entry = Entry.decode(encoded.duplicate());
        Transaction transaction = entry.transaction();
        long[] kept = new long[transaction.streams().size()];
        boolean isTrimmed = false;
        for (int i = 0; i < kept.length; i++) {
            kept[i] = firstVersion(log, transaction.streams().get(i));
            isTrimmed |= transaction.firstVersion(i) < kept[i];
        }
        return isTrimmed
                ? entry.purge(event -> event.version() < kept[event.streamPlace()]).encoded()
                : encoded;
    }

    private long firstVersion(TrimmedLog log, StreamKey stream) {
        if (firstVersions.size() >= CACHED_STREAMS_MAX) {
            firstVersions.clear();
        }
        return firstVersions.computeIfAbsent(
                new LogStream(log.logId(), stream), _ -> lookUp(log, stream));
    }

    private static long lookUp(TrimmedLog log, StreamKey stream) {
        try {
            return log.read(reader -> new TrimHistory(reader, stream, log.lastIndex()).freedEnd());
        } catch (StorageException e) {
            // The log is gone, or the trim is damaged. Keeping events is always safe.
            return 0;
        }
    }
}
