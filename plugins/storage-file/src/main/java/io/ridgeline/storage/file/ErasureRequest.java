package io.ridgeline.storage.file;

import io.ridgeline.spi.storage.ErasedEntries;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.storage.StorageException;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/// The state of a bucket at a moment without unsynced changes, from which an [ErasureJob] works.
///
/// @param logs all logs, by their ids
/// @param droppedLogs the ids of the logs that no crash can bring back; nobody changes the set
/// @param lastSegment the segment that was being written
/// @param done the work that was finished
/// @param generation see [ErasureProgress#generation]
record ErasureRequest(
        Map<Integer, ErasureRequest.LogView> logs,
        BitSet droppedLogs,
        long lastSegment,
        ErasureProgress.State done,
        int generation) {

    /// A log, as background work sees it.
    ///
    /// @param watermark the last entry that is confirmed and durable
    record LogView(Log log, int logId, LogPosition watermark, ErasedEntries erased) {
        /// Runs a query.
        ///
        /// @throws StorageException of kind `REMOVED` if the log was formatted or removed
        <T> T read(Function<FileLogReader, T> query) {
            return log.read(logId, query);
        }

        /// @throws StorageException of kind `DAMAGED` if the location of an entry is unknown
        void requireComplete() {
            long missing = read(FileLogReader::firstMissing);
            if (missing >= 0) {
                throw new StorageException(
                        StorageException.Kind.DAMAGED,
                        "entry %d of partition %s must be repaired first"
                                .formatted(missing, log.partition()));
            }
        }
    }

    /// {@return the logs with erasures whose content is not known to be destroyed}
    List<LogView> erasingLogs() {
        return logs.values().stream()
                .filter(log -> log.erased.lastIndex() > done.erased(log.logId).lastIndex())
                .toList();
    }

    /// {@return whether something may be left of dropped logs}
    boolean hasDroppedLogs() {
        return !done.hasDestroyed(droppedLogs);
    }
}
