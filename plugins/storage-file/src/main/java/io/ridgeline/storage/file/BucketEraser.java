package io.ridgeline.storage.file;

import io.ridgeline.spi.storage.ErasedEntries;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.storage.file.disk.Disk;
import io.ridgeline.storage.file.index.DamagedIndexException;
import io.ridgeline.storage.file.segment.Location;
import java.io.IOException;
import java.util.BitSet;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Schedules the destruction of erased content and of dropped logs (decision 54). The bucket's
/// owner submits a request, and [Maintenance] runs its [ErasureJob]. Erasures that are confirmed
/// meanwhile share the next job.
final class BucketEraser implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(BucketEraser.class.getName());

    private static final long RETRY_NANOS = 5_000_000_000L;

    /// The least time between two segments that end early.
    private static final long ROLL_INTERVAL_NANOS = 5_000_000_000L;

    private final ErasureJob.Parts parts;
    private final Disk disk;
    private final ErasureProgress progress;
    private final Runnable onIndexDamage;

    /// Set by the owner, and cleared when its job ends.
    private volatile @Nullable ErasureRequest request;

    private volatile long retryAt;
    private volatile long blockingSegment;
    private volatile boolean lacksSpace;

    // Only for the owner.
    private boolean hasErasures;
    private boolean isRemovalWanted;
    private long rollAt;

    // Only for the thread that does the work.
    private @Nullable ErasureJob job;
    private int failures;

    BucketEraser(ErasureJob.Parts parts, Runnable onIndexDamage) {
        this.parts = parts;
        this.disk = parts.folder().disk();
        this.progress = parts.progress();
        this.onIndexDamage = onIndexDamage;
        this.retryAt = disk.nanoTime();
        this.rollAt = retryAt;
    }

    // For the bucket's owner.

    /// Notes that a log has erasures.
    void erasuresChanged() {
        hasErasures = true;
    }

    /// {@return whether nothing is left of some dropped logs} If not, the next job destroys them.
    boolean eraseRemoved(BitSet logIds) {
        isRemovalWanted = !progress.state().hasDestroyed(logIds);
        return !isRemovalWanted;
    }

    /// {@return whether a job is running, or one may be needed}
    boolean isUnfinished() {
        return hasErasures || isRemovalWanted || request != null;
    }

    /// {@return whether there may be new work, and no job is running}
    boolean wantsRequest() {
        return (hasErasures || isRemovalWanted)
                && request == null
                && disk.nanoTime() - retryAt >= 0;
    }

    /// Begins a job if there is work. The bucket must have no unsynced changes.
    void submit(Collection<Log> logs, BitSet droppedLogs, long openSegment) {
        Map<Integer, ErasureRequest.LogView> views = new TreeMap<>();
        boolean isEarly = false;
        for (Log log : logs) {
            boolean isConfirmed = log.erased().lastIndex() <= log.watermark().index();
            isEarly |= !isConfirmed;
            views.put(
                    log.logId(),
                    new ErasureRequest.LogView(
                            log,
                            log.logId(),
                            log.watermark(),
                            isConfirmed ? log.erased() : ErasedEntries.NONE));
        }
        ErasureRequest next =
                new ErasureRequest(
                        views, droppedLogs, openSegment, progress.state(), progress.generation());
        hasErasures = !next.erasingLogs().isEmpty();
        isRemovalWanted &= next.hasDroppedLogs();
        if (hasErasures || isRemovalWanted) {
            request = next;
        } else {
            lacksSpace = false;
        }
        hasErasures |= isEarly;
    }

    /// {@return whether the owner should end the open segment now}
    boolean takeRoll(long openSegment) {
        if (blockingSegment == 0
                || blockingSegment != openSegment
                || disk.nanoTime() - rollAt < 0) {
            return false;
        }
        rollAt = disk.nanoTime() + ROLL_INTERVAL_NANOS;
        return true;
    }

    /// Notes that the disk has no space for the segment after the open one.
    void onRollWithoutSpace() {
        lacksSpace = true;
    }

    /// {@return whether the work was interrupted for lack of space, and is not done yet; any thread
    /// may ask}
    boolean lacksSpace() {
        return lacksSpace;
    }

    /// {@return whether [#step] has work to do; any thread may ask}
    boolean isDue() {
        return request != null
                && (blockingSegment == 0
                        || blockingSegment < Location.segment(parts.syncedEnd().getAsLong()));
    }

    // For the thread that does the work.

    /// {@return whether a segment is being worked on, so that no other may be compacted}
    boolean hasSegment() {
        return job != null && job.hasSegment();
    }

    /// Does a piece of work.
    ///
    /// @return false if there was nothing to do, or the work has to wait
    boolean step() {
        @Nullable ErasureRequest current = request;
        if (current == null || !isDue()) {
            return false;
        } else if (current.generation() != progress.generation()) {
            close();
            return true;
        }
        if (job == null) {
            job = new ErasureJob(parts, current);
        }
        try {
            return step(job);
        } catch (DamagedIndexException e) {
            onIndexDamage.run();
            fail(e.getMessage() + "; restart this node to rebuild the index");
        } catch (StorageException e) {
            if (e.kind() == StorageException.Kind.REMOVED
                    || e.kind() == StorageException.Kind.CLOSED) {
                close();
                return e.kind() == StorageException.Kind.REMOVED;
            }
            fail(e.getMessage());
        } catch (IOException e) {
            lacksSpace = e instanceof Disk.FullException;
            fail(e.getMessage());
        }
        return false;
    }

    private boolean step(ErasureJob running) throws IOException {
        boolean hasWorked = running.step();
        blockingSegment = running.blockingSegment();
        if (running.isDone()) {
            failures = 0;
            lacksSpace = false;
            close();
        }
        return hasWorked;
    }

    private void fail(@Nullable String reason) {
        // The first failure is often a damaged entry, which is repaired at once.
        if (++failures == 2) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "cannot destroy the erased data in {0} yet: {1}; the node keeps trying",
                    parts.folder().path(),
                    reason);
        }
        retryAt = disk.nanoTime() + RETRY_NANOS;
        close();
    }

    /// Ends the current job. The next one repeats its unfinished work.
    @Override
    public void close() {
        if (job != null) {
            job.close();
            job = null;
        }
        blockingSegment = 0;
        request = null;
    }
}
