package io.ridgeline.storage.file;

import java.util.UUID;
import java.util.function.Function;

/// A log with trims, as background work sees it. Any thread may use it.
///
/// @param lastIndex the saved watermark: trims up to it are in force after any restart
record TrimmedLog(Log log, int logId, UUID storageId, long lastIndex) {
    /// Runs a query.
    ///
    /// @throws StorageException of kind `REMOVED` if the log was formatted or removed
    <T> T read(Function<FileLogReader, T> query) {
        return log.read(logId, query);
    }
}
