package io.ridgeline.storage.file;

import io.ridgeline.storage.file.disk.ChecksummedFile;
import io.ridgeline.storage.file.disk.Disk;
import io.ridgeline.storage.file.index.DamagedIndexException;
import io.ridgeline.storage.file.index.IndexCompactor;
import io.ridgeline.storage.file.manifest.BucketFolder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The background work of a bucket: it preallocates the next segment, compacts the index and the
/// segments, and destroys erased content. It has its own thread, except on a simulated disk, where
/// the bucket's owner does the work.
final class Maintenance implements AutoCloseable {
    /// The name of a file that makes the next start rebuild the index.
    static final String REBUILD_INDEX = "rebuild-index";

    private static final long RETRY_NANOS = 1_000_000_000;
    private static final long PAUSE_NANOS_MAX = 100_000_000;

    /// The pause after a step while clients write, as a multiple of that step.
    private static final int BUSY_PAUSE_FACTOR = 3;

    private final BucketFolder folder;
    private final Disk disk;
    private final SegmentPreallocator preallocator;
    private final IndexCompactor compactor;
    private final SegmentCompactor segmentCompactor;

    private final BucketEraser eraser;

    /// Guards the index compactor.
    private final Lock indexLock;

    private final LongSupplier syncedEnd;

    /// The end of the log when the last step began. Only for the thread that does the work.
    private long endAtLastStep;

    private volatile long retryAt;
    private volatile boolean isWaiting;
    private volatile boolean closed;
    private volatile boolean isIndexDamaged;
    private @Nullable Thread thread;

    /// @param syncedEnd the location before which all batches are synced
    Maintenance(
            BucketFolder folder,
            SegmentPreallocator preallocator,
            IndexCompactor compactor,
            SegmentCompactor segmentCompactor,
            BucketEraser eraser,
            Lock indexLock,
            LongSupplier syncedEnd) {
        this.syncedEnd = syncedEnd;
        this.eraser = eraser;
        this.indexLock = indexLock;
        this.folder = folder;
        this.disk = folder.disk();
        this.preallocator = preallocator;
        this.compactor = compactor;
        this.segmentCompactor = segmentCompactor;
    }

    /// Does a piece of work, or wakes the thread that does it. Only for the bucket's owner.
    ///
    /// @return whether the caller should call again
    boolean step() {
        if (isPaused()) {
            return disk.hasThreads() && eraser.isUnfinished();
        }
        if (!disk.hasThreads()) {
            return work();
        }
        if (preallocator.isDue()
                || compactor.isDue()
                || segmentCompactor.isDue()
                || eraser.isDue()) {
            wakeThread();
        }
        // An erasure needs the owner to continue, even if nothing is written any more.
        return eraser.isUnfinished();
    }

    private boolean isPaused() {
        if (closed || (isWaiting && disk.nanoTime() - retryAt < 0)) {
            return true;
        }
        isWaiting = false;
        return false;
    }

    private void wakeThread() {
        Thread known = thread;
        if (known == null) {
            known =
                    Thread.ofPlatform()
                            .daemon()
                            .name("ridgeline-storage-" + folder.path())
                            .unstarted(this::run);
            thread = known;
            known.start();
        } else {
            LockSupport.unpark(known);
        }
    }

    private void run() {
        while (!closed) {
            boolean hasMore = !isPaused() && work();
            if (hasMore || closed) {
                continue;
            }
            if (segmentCompactor.waitsForTime()) {
                // Segments also grow old while nothing is written, and nobody wakes this thread.
                LockSupport.parkNanos(this, segmentCompactor.searchInterval().toNanos());
            } else {
                LockSupport.park(this);
            }
        }
    }

    /// Erases, compacts and merges for about half of the time, and for a quarter while clients
    /// write. A merge has no pauses if it falls behind, or while an erasure waits for it.
    private boolean work() {
        long startedAt = disk.nanoTime();
        long end = syncedEnd.getAsLong();
        int pauseFactor = end == endAtLastStep ? 1 : BUSY_PAUSE_FACTOR;
        endAtLastStep = end;
        if (prepareWrites()) {
            boolean isUrgent =
                    preallocator.isDue() || eraser.isDue() || !compactor.canMergeSlowly();
            pauseFactor = isUrgent ? 0 : pauseFactor;
        } else if (!compactSegments()) {
            return false;
        }
        rest(pauseFactor * (disk.nanoTime() - startedAt));
        return true;
    }

    private boolean compactSegments() {
        // Only one of the two works on a segment at a time.
        return (!segmentCompactor.hasSegment() && eraser.step())
                || (!eraser.hasSegment() && segmentCompactor.step());
    }

    private void rest(long nanos) {
        long resumeAt = disk.nanoTime() + Math.min(nanos, PAUSE_NANOS_MAX);
        while (disk.hasThreads() && !closed && resumeAt - disk.nanoTime() > 0) {
            LockSupport.parkNanos(this, resumeAt - disk.nanoTime());
        }
    }

    /// Flushes the index in the owner's thread if the background cannot keep up. This backpressure
    /// limits the memory that events with many tags take.
    void limitIndexMemory() {
        if (compactor.isFlushOverdue() && !isPaused()) {
            compactIndex();
        }
    }

    private boolean prepareWrites() {
        try {
            return preallocator.step() || compactIndex();
        } catch (IOException e) {
            pause();
            return false;
        }
    }

    private boolean compactIndex() {
        indexLock.lock();
        try {
            return !isIndexDamaged && compactor.step();
        } catch (IOException e) {
            pause();
            return false;
        } catch (DamagedIndexException e) {
            compactor.abandonMerge();
            indexIsDamaged();
            return false;
        } finally {
            indexLock.unlock();
        }
    }

    /// Waits after a failure. Usually the disk is full. Until there is space, allocated segments
    /// and the index in memory suffice.
    private void pause() {
        indexLock.lock();
        try {
            compactor.abandonMerge();
        } finally {
            indexLock.unlock();
        }
        retryAt = disk.nanoTime() + RETRY_NANOS;
        isWaiting = true;
    }

    /// Lets the next start rebuild the index. Any thread may call it.
    void indexIsDamaged() {
        if (isIndexDamaged) {
            return;
        }
        isIndexDamaged = true;
        try {
            ChecksummedFile.replace(disk, folder.path(), REBUILD_INDEX, ByteBuffer.allocate(0));
        } catch (IOException e) {
            // The next process finds the damage again.
        }
    }

    @Override
    public void close() {
        closed = true;
        Thread known = thread;
        if (known != null) {
            LockSupport.unpark(known);
            boolean interrupted = false;
            while (known.isAlive()) {
                try {
                    known.join();
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
        eraser.close();
        compactor.close();
        segmentCompactor.close();
        preallocator.close();
    }
}
