package io.ridgeline.storage.file;

import io.ridgeline.storage.file.disk.Disk;
import io.ridgeline.storage.file.manifest.BucketFolder;
import io.ridgeline.storage.file.manifest.DroppedLogs;
import io.ridgeline.storage.file.manifest.Manifest;
import io.ridgeline.storage.file.packed.CompressionException;
import io.ridgeline.storage.file.segment.IntactSegment;
import io.ridgeline.storage.file.segment.Location;
import java.io.IOException;
import java.time.Duration;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Frees disk space: chooses the full segments to rewrite, one at a time. Those with dropped logs
/// come first, then those with the most trimmed events, then old ones (decision 23). Only segments
/// that were old when they were written precede them all, since a copy waits for them. For one
/// thread at a time, except for [#drop], [#allowPacking], [#setAge] and the questions.
final class SegmentCompactor implements AutoCloseable {
    private static final Duration SEARCH_INTERVAL_MAX = Duration.ofMinutes(1);

    private static final Duration SEARCH_INTERVAL_MIN = Duration.ofSeconds(1);
    private static final long RETRY_NANOS = 10_000_000_000L;

    /// The number of old segments from which a copy waits. With two, the next one is ready when the
    /// first is packed.
    private static final int BACKLOG_SEGMENTS = 2;

    private final SegmentRewrite.Parts parts;
    private final BucketFolder folder;
    private final Disk disk;
    private final TrimmedSpace trimmed;
    private final @Nullable Duration packAfter;
    private final Map<Long, SegmentSize> sizes = new HashMap<>();

    /// The segments that could not be packed. The next process tries again.
    private final Set<Long> irregular = new HashSet<>();

    /// No segment before this one has enough trimmed events for a rewrite.
    private volatile long checkedEnd;

    /// The ids of dropped logs, until they are in the manifest.
    private final AtomicReference<@Nullable BitSet> unsaved = new AtomicReference<>();

    /// The segments that were old when they were written, until they are packed.
    private final NavigableSet<Long> backlog = new ConcurrentSkipListSet<>();

    private volatile boolean mayPack;
    private volatile long searchAt;
    private volatile long retryAt;
    private volatile boolean lacksSpace;
    private volatile @Nullable SegmentRewrite rewrite;

    /// The last segment that the present search for old ones has passed.
    private long searched;

    /// The dropped logs for which the rewrite was begun; null if it has another reason.
    private @Nullable DroppedLogs dropping;

    /// @param packAfter see [StorageOptions#packAfter]
    SegmentCompactor(SegmentRewrite.Parts parts, @Nullable Duration packAfter) {
        this.parts = parts;
        this.folder = parts.folder();
        this.disk = folder.disk();
        this.trimmed = parts.trimmed();
        this.packAfter = packAfter;
        this.retryAt = disk.nanoTime();
        this.searchAt = retryAt;
    }

    /// Sets the ids of all logs that no crash can bring back.
    void drop(BitSet logIds) {
        if (!logIds.equals(folder.manifest().dropped().ids())) {
            unsaved.set(logIds);
        }
    }

    /// Notes that no release will open the data that cannot read packed segments.
    void allowPacking() {
        mayPack = true;
    }

    /// Makes a full segment as old as its events.
    void setAge(long number, Duration age) {
        find(number).ifPresent(segment -> disk.setAge(segment.path(folder.path()), age));
        if (mayPack && packAfter != null && age.compareTo(packAfter) >= 0) {
            backlog.add(number);
        }
    }

    private Optional<Manifest.Segment> find(long number) {
        return folder.manifest().segments().stream()
                .filter(each -> each.number() == number)
                .findAny();
    }

    /// {@return whether segments that were old when they were written are still to be packed}
    boolean hasOldSegments() {
        return !backlog.isEmpty();
    }

    /// {@return whether further old events should wait for the packing} They do not while it fails.
    boolean isBehind() {
        return backlog.size() >= BACKLOG_SEGMENTS && disk.nanoTime() - retryAt >= 0;
    }

    /// {@return whether work can become due just because time passes}
    boolean waitsForTime() {
        return mayPack;
    }

    /// {@return whether no segment was rewritten since one did not fit; any thread may ask}
    boolean lacksSpace() {
        return lacksSpace;
    }

    /// {@return whether a segment is being rewritten, which nobody else may change then}
    boolean hasSegment() {
        return rewrite != null;
    }

    /// Notes that the file of a segment may have another size.
    void sizeChanged(long segment) {
        sizes.remove(segment);
    }

    /// {@return whether [#step] has work to do}
    boolean isDue() {
        return isRewriteDue() || trimmed.isDue() || isSearchDue();
    }

    private boolean isRewriteDue() {
        return (unsaved.get() != null
                        || rewrite != null
                        || isBacklogDue()
                        || hasDroppedEntries()
                        || isCheckDue())
                && disk.nanoTime() - retryAt >= 0;
    }

    private boolean isBacklogDue() {
        return backlog.lower(openSegment()) != null;
    }

    private boolean isCheckDue() {
        return trimmed.hasLogs() && checkedEnd < openSegment();
    }

    private boolean isSearchDue() {
        return mayPack && disk.nanoTime() - searchAt >= 0 && disk.nanoTime() - retryAt >= 0;
    }

    private long openSegment() {
        return Location.segment(parts.syncedEnd().getAsLong());
    }

    private boolean hasDroppedEntries() {
        DroppedLogs dropped = folder.manifest().dropped();
        return dropped.nextSegment() <= Math.min(dropped.lastSegment(), openSegment() - 1);
    }

    /// Does a piece of work.
    ///
    /// @return false if there was nothing to do, or the disk has refused it
    boolean step() {
        try {
            if (isRewriteDue()) {
                continueOrBegin();
            } else if (trimmed.step()) {
                checkedEnd = 0;
            } else if (isSearchDue()) {
                beginOld();
            } else {
                return false;
            }
            return true;
        } catch (IOException e) {
            // Usually the disk has no space for the copy.
            close();
            // Nothing may wait for work that fails. The search finds these segments by their age.
            backlog.clear();
            lacksSpace = e instanceof Disk.FullException;
            retryAt = disk.nanoTime() + RETRY_NANOS;
            return false;
        }
    }

    private void continueOrBegin() throws IOException {
        @Nullable BitSet logIds = unsaved.get();
        if (logIds != null) {
            folder.update(manifest ->
                    manifest.withDropped(manifest.dropped().with(logIds, openSegment())));
            unsaved.compareAndSet(logIds, null);
        } else if (rewrite != null) {
            continueRewrite(rewrite);
        } else if (isBacklogDue()) {
            beginBacklog();
        } else if (hasDroppedEntries() && !(lacksSpace && isCheckDue())) {
            // After a copy that did not fit, one that is mostly trimmed may, and makes room.
            beginWithDropped(folder.manifest().dropped());
        } else {
            beginMostTrimmed();
        }
    }

    private void continueRewrite(SegmentRewrite current) throws IOException {
        sizes.remove(current.number());
        try {
            if (current.step()) {
                return;
            } else if (dropping != null) {
                advance(dropping);
            }
        } catch (IntactSegment.IrregularException | CompressionException _) {
            irregular.add(current.number());
        }
        lacksSpace = false;
        backlog.remove(current.number());
        close();
    }

    private void beginBacklog() throws IOException {
        long number = backlog.first();
        Optional<Manifest.Segment> segment = find(number).filter(this::exists);
        if (segment.isEmpty() || size(segment.get()).isPacked()) {
            backlog.remove(number);
        } else {
            begin(segment.get(), size(segment.get()), true);
        }
    }

    private void beginWithDropped(DroppedLogs dropped) throws IOException {
        for (Manifest.Segment segment : folder.manifest().segments()) {
            if (segment.number() == dropped.nextSegment() && canRewrite(segment)) {
                SegmentSize size = size(segment);
                if (size.isPacked()) {
                    size = SegmentSize.of(folder, segment, dropped::contains);
                }
                if (!size.isPacked() || size.isWorthDropping(size.unusedBytes())) {
                    // Dropped logs alone are no reason to slow down the reads of a young segment.
                    begin(segment, size, size.isPacked());
                    dropping = dropped;
                    return;
                }
            }
        }
        advance(dropped);
    }

    /// Continues with the next segment, unless more logs were dropped meanwhile.
    private void advance(DroppedLogs done) throws IOException {
        folder.update(manifest ->
                manifest.dropped().equals(done) ? manifest.withDropped(done.advance()) : manifest);
    }

    /// Begins with the segment that has the highest share of trimmed events, if that is high
    /// enough.
    private void beginMostTrimmed() throws IOException {
        long end = openSegment();
        Manifest.@Nullable Segment best = null;
        double bestShare = 0;
        for (Manifest.Segment segment : folder.manifest().segments()) {
            long bytes = trimmed.estimate(segment.number());
            if (bytes > 0 && segment.number() < end && canRewrite(segment)) {
                SegmentSize size = size(segment);
                if (size.isWorthPurging(bytes) && size.freeableShare(bytes) > bestShare) {
                    best = segment;
                    bestShare = size.freeableShare(bytes);
                }
            }
        }
        if (best == null) {
            checkedEnd = end;
            lacksSpace &= hasDroppedEntries();
        } else {
            boolean packs = mayPack && packAfter != null && !irregular.contains(best.number());
            begin(best, size(best), packs || size(best).isPacked());
        }
    }

    /// Begins with the first segment that is old enough, or that erasures have left much space in.
    private void beginOld() throws IOException {
        long end = openSegment();
        for (Manifest.Segment segment : folder.manifest().segments()) {
            if (segment.number() <= searched
                    || segment.number() >= end
                    || irregular.contains(segment.number())) {
                continue;
            }
            searched = segment.number();
            SegmentSize known = sizes.get(segment.number());
            if ((known != null && known.isPacked() && !known.isWorthPurging(0))
                    || !exists(segment)) {
                continue;
            }
            SegmentSize size = size(segment);
            if (size.isPacked() ? size.isWorthPurging(0) : isOld(segment)) {
                begin(segment, size, true);
            }
            // A step asks the disk about one file.
            return;
        }
        searched = 0;
        searchAt = disk.nanoTime() + searchInterval().toNanos();
    }

    private boolean isOld(Manifest.Segment segment) throws IOException {
        return packAfter != null && disk.age(segment.path(folder.path())).compareTo(packAfter) >= 0;
    }

    /// {@return the time between two searches for old segments}
    Duration searchInterval() {
        if (packAfter == null || packAfter.compareTo(SEARCH_INTERVAL_MAX) > 0) {
            return SEARCH_INTERVAL_MAX;
        }
        return packAfter.compareTo(SEARCH_INTERVAL_MIN) < 0 ? SEARCH_INTERVAL_MIN : packAfter;
    }

    /// An operator may put a missing file back.
    private boolean exists(Manifest.Segment segment) {
        return disk.exists(segment.path(folder.path()));
    }

    private boolean canRewrite(Manifest.Segment segment) throws IOException {
        return exists(segment)
                && !(irregular.contains(segment.number()) && size(segment).isPacked());
    }

    private SegmentSize size(Manifest.Segment segment) throws IOException {
        SegmentSize size = sizes.get(segment.number());
        if (size == null) {
            size = SegmentSize.of(folder, segment, null);
            sizes.put(segment.number(), size);
        }
        return size;
    }

    private void begin(Manifest.Segment segment, SegmentSize size, boolean packs)
            throws IOException {

        DroppedLogs dropped = folder.manifest().dropped();
        rewrite =
                packs
                        ? new SegmentPacking(parts, segment, size, dropped::contains)
                        : new SegmentCompaction(parts, segment, size, dropped::contains);
    }

    /// Gives up the current segment, if there is one. It begins anew with the next step.
    @Override
    public void close() {
        if (rewrite != null) {
            rewrite.close();
            rewrite = null;
            dropping = null;
        }
    }
}
