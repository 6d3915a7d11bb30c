package io.ridgeline.storage.file;

import io.ridgeline.storage.file.disk.Disk;
import io.ridgeline.storage.file.manifest.BucketFolder;
import io.ridgeline.storage.file.manifest.Manifest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Creates the next segment and allocates its space in advance, a piece at a time, so that the
/// writer only overwrites existing blocks. The writer may take the segment at any moment, and then
/// allocates the rest itself. Any thread may call it.
final class SegmentPreallocator implements AutoCloseable {
    /// The size of a piece. While the disk writes one, the syncs of the writer wait.
    private static final int STEP_BYTES = 1 << 20;

    /// The interval at which the free space is checked while the disk is nearly full.
    private static final long PAUSE_NANOS = 1_000_000_000;

    private final BucketFolder folder;
    private final Disk disk;
    private final SegmentFileCache segments;
    private final int segmentBytes;
    private final Headroom headroom;
    private final LongSupplier salts;
    private @Nullable OpenSegment next;
    private boolean isInManifest;
    private volatile boolean isReady;
    private volatile long allocatedBytes;
    private volatile boolean isPaused;
    private volatile long pausedAt;

    /// @param segments the files that readers use, to which each segment is added
    /// @param salts the source of salts for new segments
    SegmentPreallocator(
            BucketFolder folder,
            SegmentFileCache segments,
            int segmentBytes,
            Headroom headroom,
            LongSupplier salts) {
        this.headroom = headroom;
        this.folder = folder;
        this.disk = folder.disk();
        this.segments = segments;
        this.segmentBytes = segmentBytes;
        this.salts = salts;
    }

    /// Continues with a segment that a former process has preallocated. It must be synced.
    synchronized void resume(OpenSegment found) {
        next = found;
        isInManifest = true;
        isReady = found.isAllocated();
        allocatedBytes = found.allocatedEnd();
    }

    /// {@return the allocated size of the next segment, which is durable}
    long allocatedBytes() {
        return allocatedBytes;
    }

    /// {@return whether [#step] has work to do}
    boolean isDue() {
        return !isReady && (!isPaused || disk.nanoTime() - pausedAt >= PAUSE_NANOS);
    }

    /// Allocates a piece of the next segment.
    ///
    /// @return false if there was nothing to do, or the disk has refused it
    synchronized boolean step() {
        if (!isDue()) {
            return false;
        }
        try {
            // The open segment and the background work need the rest of the space.
            if (disk.usableBytes() >= 2L * segmentBytes + headroom.forIndex()) {
                allocatePiece();
                return true;
            }
        } catch (IOException e) {
            // The writer allocates the segment when it needs it, and then meets any lasting error.
        }
        pause();
        return false;
    }

    private void allocatePiece() throws IOException {
        isPaused = false;
        OpenSegment segment = next(segmentBytes);
        segment.allocate(Math.min(segment.capacity(), segment.allocatedEnd() + STEP_BYTES));
        segment.sync();
        allocatedBytes = segment.allocatedEnd();
        isReady = segment.isAllocated();
    }

    private void pause() {
        pausedAt = disk.nanoTime();
        isPaused = true;
    }

    /// Gives space of the next segment back to the disk, and pauses the preallocation.
    ///
    /// @param bytesKept the allocated size that stays
    /// @return false if there was no space to give back
    synchronized boolean release(int bytesKept) throws IOException {
        pause();
        OpenSegment segment = next;
        if (segment == null || !segment.release(bytesKept)) {
            return false;
        }
        allocatedBytes = Math.min(allocatedBytes, bytesKept);
        isReady = false;
        return true;
    }

    /// {@return the next segment, created and added to the manifest if necessary}
    private OpenSegment next(int capacity) throws IOException {
        OpenSegment created = next;
        if (created == null) {
            created = create(capacity);
            next = created;
        }
        if (!isInManifest) {
            disk.syncFolder(folder.path());
            Manifest.Segment segment = created.segment();
            folder.update(manifest -> {
                List<Manifest.Segment> all = new ArrayList<>(manifest.segments());
                all.add(segment);
                return manifest.withSegments(all);
            });
            segments.add(segment);
            isInManifest = true;
        }
        return created;
    }

    private OpenSegment create(int capacity) throws IOException {
        List<Manifest.Segment> all = folder.manifest().segments();
        long number = all.isEmpty() ? 1 : all.getLast().number() + 1;
        Manifest.Segment segment = new Manifest.Segment(number, salts.getAsLong());
        return OpenSegment.create(folder, segment, capacity);
    }

    /// Allocates a minimum size of the next segment at once.
    ///
    /// @throws Disk.FullException if there is not enough space
    synchronized void allocate(int bytesMin) throws IOException {
        if (allocatedBytes < bytesMin) {
            OpenSegment segment = next(Math.max(bytesMin, segmentBytes));
            segment.allocate(bytesMin);
            segment.sync();
            allocatedBytes = segment.allocatedEnd();
        }
    }

    /// Hands over the next segment.
    ///
    /// @param bytesMin the minimum size to allocate
    /// @throws Disk.FullException if there is not enough space; the segment then stays here
    synchronized OpenSegment take(int bytesMin) throws IOException {
        OpenSegment segment = next(Math.max(bytesMin, segmentBytes));
        if (segment.capacity() < bytesMin) {
            segment.ensureCapacity(bytesMin);
            isReady = false;
        }
        segment.allocate(bytesMin);
        next = null;
        isInManifest = false;
        isReady = false;
        allocatedBytes = 0;
        return segment;
    }

    @Override
    public synchronized void close() {
        if (next != null) {
            next.close();
            next = null;
        }
    }
}
