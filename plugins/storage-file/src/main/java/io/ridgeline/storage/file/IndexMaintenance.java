package io.ridgeline.storage.file;

import io.ridgeline.storage.file.disk.ChecksummedFile;
import io.ridgeline.storage.file.disk.Disk;
import io.ridgeline.storage.file.index.DamagedIndexException;
import io.ridgeline.storage.file.index.IndexCompactor;
import io.ridgeline.storage.file.manifest.BucketFolder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.locks.Lock;
import java.util.function.BooleanSupplier;

/// Flushes and merges the index of a bucket, as far as the disk has room. Work that does not fit is
/// not begun, and is considered again a second later. Any thread may call it.
final class IndexMaintenance implements AutoCloseable {
    private static final long RETRY_NANOS = 1_000_000_000;

    private final BucketFolder folder;
    private final Disk disk;
    private final IndexCompactor compactor;
    private final Headroom headroom;

    /// Guards the compactor.
    private final Lock lock;

    private volatile long flushAt;
    private volatile long mergeAt;
    private volatile boolean flushLacksSpace;
    private volatile boolean mergeLacksSpace;
    private volatile boolean isDamaged;

    IndexMaintenance(BucketFolder folder, IndexCompactor compactor, Headroom headroom, Lock lock) {
        this.folder = folder;
        this.disk = folder.disk();
        this.compactor = compactor;
        this.headroom = headroom;
        this.lock = lock;
        this.flushAt = disk.nanoTime();
        this.mergeAt = flushAt;
    }

    /// {@return whether [#step] has work to do}
    boolean isDue() {
        return (hasCome(flushAt) && (flushLacksSpace || compactor.isFlushDue()))
                || (hasCome(mergeAt) && (mergeLacksSpace || compactor.isMergeDue()));
    }

    private boolean hasCome(long time) {
        return disk.nanoTime() - time >= 0;
    }

    boolean flushLacksSpace() {
        return flushLacksSpace;
    }

    boolean mergeLacksSpace() {
        return mergeLacksSpace;
    }

    /// {@return whether a merge is under way, and keeps up with the flushes}
    boolean canMergeSlowly() {
        return compactor.canMergeSlowly();
    }

    /// Does a piece of work.
    ///
    /// @return false if there was nothing to do, or the work has to wait
    boolean step() {
        return locked(() -> flush() || merge());
    }

    /// Flushes in the caller's thread if the background cannot keep up. This backpressure limits
    /// the memory that events with many tags take.
    void limitMemory() {
        if (compactor.isFlushOverdue() && hasCome(flushAt)) {
            locked(this::flush);
        }
    }

    private boolean locked(BooleanSupplier work) {
        lock.lock();
        try {
            return !isDamaged && work.getAsBoolean();
        } catch (DamagedIndexException e) {
            compactor.abandonMerge();
            onDamage();
            return false;
        } finally {
            lock.unlock();
        }
    }

    private boolean flush() {
        if (!hasCome(flushAt)) {
            return false;
        }
        try {
            boolean isDue = compactor.isFlushDue();
            if (isDue) {
                requireSpace(compactor.flushBytes());
            }
            boolean hasFlushed = isDue && compactor.flush();
            flushLacksSpace = false;
            return hasFlushed;
        } catch (IOException e) {
            // Until the next attempt, the index in memory suffices.
            compactor.abandonMerge();
            flushLacksSpace = e instanceof Disk.FullException;
            flushAt = disk.nanoTime() + RETRY_NANOS;
            return false;
        }
    }

    /// A merge begins only if it leaves the headroom free, so it causes no append to be refused. It
    /// is given up if appends or other programs leave it no more than the space for deleting.
    private boolean merge() {
        if (!hasCome(mergeAt)) {
            return false;
        }
        try {
            if (compactor.isMerging()) {
                requireSpace(headroom.forSegments());
            } else if (compactor.isMergeDue()) {
                requireSpace(compactor.mergeBytes() + headroom.bytes());
            }
            boolean hasMerged = compactor.merge();
            mergeLacksSpace = false;
            return hasMerged;
        } catch (IOException e) {
            compactor.abandonMerge();
            mergeLacksSpace = e instanceof Disk.FullException;
            mergeAt = disk.nanoTime() + RETRY_NANOS;
            return false;
        }
    }

    private void requireSpace(long bytes) throws IOException {
        if (disk.usableBytes() < bytes) {
            throw new Disk.FullException("no space for the index of " + folder.path());
        }
    }

    /// Lets the next start rebuild the index.
    void onDamage() {
        if (isDamaged) {
            return;
        }
        isDamaged = true;
        try {
            ChecksummedFile.replace(
                    disk, folder.path(), Maintenance.REBUILD_INDEX, ByteBuffer.allocate(0));
        } catch (IOException e) {
            // The next process finds the damage again.
        }
    }

    @Override
    public void close() {
        compactor.close();
    }
}
