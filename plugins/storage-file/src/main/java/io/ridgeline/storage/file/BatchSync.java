package io.ridgeline.storage.file;

import io.ridgeline.storage.file.disk.Disk;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// The sync of a batch that was written. It runs once, on the first thread that asks, since a
/// second attempt could succeed after the first has lost the data (C11). Thread-safe.
final class BatchSync implements Runnable {
    private final OpenSegment segment;
    private final int batchBytes;
    private boolean hasRun;
    private boolean isSynced;
    private @Nullable IOException failure;

    BatchSync(OpenSegment segment, int batchBytes) {
        this.segment = segment;
        this.batchBytes = batchBytes;
    }

    int batchBytes() {
        return batchBytes;
    }

    @Override
    public synchronized void run() {
        if (hasRun) {
            return;
        }
        hasRun = true;
        try {
            segment.sync();
            isSynced = true;
        } catch (Disk.FullException e) {
            // The space was allocated, so the disk has failed.
            failure = new IOException(e.getMessage(), e);
        } catch (IOException e) {
            failure = e;
        }
    }

    /// Runs the sync, or waits for the thread that does.
    ///
    /// @throws IOException if the batch may not be durable
    synchronized void await() throws IOException {
        run();
        if (!isSynced) {
            throw failure == null ? new IOException("internal error during a sync") : failure;
        }
    }
}
