package io.ridgeline.storage.file;

import io.ridgeline.storage.file.disk.Disk;
import io.ridgeline.storage.file.index.BucketIndex;
import io.ridgeline.storage.file.index.EntryRef;
import io.ridgeline.storage.file.index.IndexCompactor;
import io.ridgeline.storage.file.index.IndexEraser;
import io.ridgeline.storage.file.index.IndexedEntries;
import io.ridgeline.storage.file.manifest.BucketFolder;
import io.ridgeline.storage.file.manifest.Manifest;
import io.ridgeline.storage.file.segment.Location;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.locks.Lock;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Carries out an [ErasureRequest] in small steps: finds the erased entries, sanitizes segments and
/// then the index, and saves the result. Each step can be repeated after a crash. Not thread-safe.
final class ErasureJob implements AutoCloseable {
    /// The parts of a bucket that a job works on.
    ///
    /// @param indexLock guards the compactor
    /// @param syncedEnd the location before which all batches are synced
    /// @param onSanitized takes the number of a segment whose file may have changed
    record Parts(
            BucketFolder folder,
            SegmentFileCache segments,
            EntryReader entries,
            BucketIndex index,
            IndexCompactor compactor,
            Lock indexLock,
            ErasureProgress progress,
            DiskReserve reserve,
            LongSupplier syncedEnd,
            LongConsumer onSanitized) {}

    private enum Stage {
        BEGIN,
        TARGETS,
        SEGMENTS,
        INDEX,
        DONE
    }

    private final Parts parts;
    private final BucketFolder folder;
    private final Disk disk;
    private final ErasureRequest request;
    private final List<ErasureTargets> targets = new ArrayList<>();
    private final Deque<Manifest.Segment> segments = new ArrayDeque<>();
    private Stage stage = Stage.BEGIN;
    private int searchedLogs;
    private @Nullable SegmentErasure segment;
    private @Nullable IndexEraser index;
    private long blockingSegment;

    ErasureJob(Parts parts, ErasureRequest request) {
        this.parts = parts;
        this.folder = parts.folder;
        this.disk = folder.disk();
        this.request = request;
    }

    boolean isDone() {
        return stage == Stage.DONE;
    }

    /// {@return whether the job is working on a segment, which nobody else may replace then}
    boolean hasSegment() {
        return segment != null;
    }

    /// {@return the open segment that must end before the job can continue; 0 if there is none}
    long blockingSegment() {
        return blockingSegment;
    }

    /// Does a piece of work.
    ///
    /// @return false if the job has to wait
    boolean step() throws IOException {
        switch (stage) {
            case BEGIN -> begin();
            case TARGETS -> findTargets();
            case SEGMENTS -> sanitizeSegments();
            case INDEX -> {
                return sanitizeIndex();
            }
            case DONE -> throw new IllegalStateException("the job is done");
        }
        return true;
    }

    private void begin() throws IOException {
        // A former process may have replaced a file, and ended before the sync.
        disk.syncFolder(folder.path());
        if (request.hasDroppedLogs()) {
            folder.update(manifest ->
                    manifest.withDropped(
                            manifest.dropped().with(request.droppedLogs(), request.lastSegment())));
        }
        for (ErasureRequest.LogView log : request.erasingLogs()) {
            targets.add(new ErasureTargets(log, request.done().erased(log.logId())));
        }
        stage = Stage.TARGETS;
    }

    private void findTargets() {
        if (searchedLogs < targets.size()) {
            searchedLogs += targets.get(searchedLogs).step() ? 0 : 1;
            return;
        }
        boolean needsAll = request.hasDroppedLogs();
        for (Manifest.Segment each : folder.manifest().segments()) {
            long number = each.number();
            if (number <= request.lastSegment()
                    && (needsAll
                            || !request.done().isSettled(number)
                            || targets.stream().anyMatch(log -> !log.keysIn(number).isEmpty()))) {
                segments.add(each);
            }
        }
        stage = Stage.SEGMENTS;
    }

    private void sanitizeSegments() throws IOException {
        if (segment != null) {
            continueSegment(segment);
        } else if (segments.isEmpty()) {
            stage = Stage.INDEX;
        } else if (disk.exists(segments.getFirst().path(folder.path()))) {
            segment = beginSegment(segments.removeFirst());
        } else {
            // The operator may put the file back.
            saveChecked(segments.removeFirst().number(), false);
        }
    }

    private SegmentErasure beginSegment(Manifest.Segment next) throws IOException {
        NavigableSet<Long> keys = null;
        if (request.done().isSettled(next.number()) && !request.hasDroppedLogs()) {
            keys = new TreeSet<>();
            for (ErasureTargets log : targets) {
                keys.addAll(log.keysIn(next.number()));
            }
        }
        BlockErasure packed = BlockErasure.begin(parts, next, request, keys);
        return packed == null ? new BatchErasure(parts, next, request) : packed;
    }

    private void continueSegment(SegmentErasure current) throws IOException {
        SegmentErasure.Status status = current.step();
        blockingSegment = status == SegmentErasure.Status.OPEN ? current.number() : 0;
        if (status == SegmentErasure.Status.DONE) {
            current.close();
            segment = null;
            parts.onSanitized.accept(current.number());
            saveChecked(current.number(), current.isSettled());
        }
    }

    private void saveChecked(long number, boolean isSettled) throws IOException {
        if (!targets.isEmpty()) {
            parts.progress.update(
                    request.generation(), state -> state.withChecked(number, isSettled));
        }
    }

    private boolean sanitizeIndex() throws IOException {
        parts.indexLock.lock();
        try {
            if (index == null) {
                index = beginIndex();
                return true;
            } else if (!index.isDone()) {
                return index.step();
            }
        } finally {
            parts.indexLock.unlock();
        }
        finish();
        return true;
    }

    private IndexEraser beginIndex() throws IOException {
        // Otherwise a later flush would write the postings in memory.
        if (targets.stream().anyMatch(ErasureTargets::isInMemory)) {
            parts.compactor.flush(Location.segment(parts.syncedEnd.getAsLong()));
        }
        Map<Integer, long[]> indexes = new HashMap<>();
        for (ErasureTargets each : targets) {
            if (each.isInMemory()) {
                throw new IOException(
                        "cannot flush the index of partition " + each.log().log().partition());
            }
            indexes.put(each.log().logId(), each.indexes());
        }
        IndexedEntries entries =
                new IndexedEntries(
                        (logId, entryIndex, location, length) ->
                                parts.entries.read(null, logId, entryIndex, location, length),
                        request.droppedLogs()::get,
                        this::reportDamage);
        return new IndexEraser(
                folder,
                parts.compactor,
                entries,
                indexes,
                request.hasDroppedLogs(),
                this::replaceIndexFile);
    }

    private void replaceIndexFile(String copy, String path) throws IOException {
        String name = path.substring(path.lastIndexOf('/') + 1);
        parts.segments.versions().beginChange(name);
        try {
            disk.rename(copy, path);
        } finally {
            parts.segments.versions().endChange(name);
        }
    }

    /// Reads an entry through its log, which then reports the damage.
    private void reportDamage(long entryRef) {
        ErasureRequest.@Nullable LogView log = request.logs().get(EntryRef.logId(entryRef));
        if (log != null) {
            log.read(reader -> reader.storedEntry(EntryRef.index(entryRef)));
        }
    }

    private void finish() throws IOException {
        disk.delete(folder.path(SegmentCopy.NAME));
        UnusedFiles.deleteSetAside(folder);
        disk.syncFolder(folder.path());
        Map<Integer, ErasureProgress.Erased> erased = new HashMap<>();
        for (ErasureRequest.LogView log : request.erasingLogs()) {
            erased.put(
                    log.logId(),
                    new ErasureProgress.Erased(
                            log.erased().lastIndex(), log.erased().lastLocksIndex()));
        }
        parts.progress.update(
                request.generation(), state -> state.withDone(request.droppedLogs(), erased));
        stage = Stage.DONE;
    }

    /// Gives up unfinished work.
    @Override
    public void close() {
        if (segment != null) {
            segment.close();
        }
        parts.indexLock.lock();
        try {
            if (index != null) {
                index.close();
            }
        } finally {
            parts.indexLock.unlock();
        }
    }
}
