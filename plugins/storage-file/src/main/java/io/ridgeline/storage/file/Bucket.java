package io.ridgeline.storage.file;

import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.LogBucket;
import io.ridgeline.spi.storage.PartitionLog;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.storage.file.copy.ImageSource;
import io.ridgeline.storage.file.disk.Disk;
import io.ridgeline.storage.file.disk.PageCacheMisses;
import io.ridgeline.storage.file.index.BucketIndex;
import io.ridgeline.storage.file.index.IndexCompactor;
import io.ridgeline.storage.file.index.SpareTables;
import io.ridgeline.storage.file.manifest.BucketFolder;
import io.ridgeline.storage.file.manifest.Manifest;
import io.ridgeline.storage.file.segment.Location;
import io.ridgeline.storage.file.segment.LogScan;
import io.ridgeline.storage.file.segment.Records;
import io.ridgeline.storage.file.segment.SegmentHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Partitions that share log files, an index and syncs. Only for the bucket's owner, a single
/// thread, except for the checks that readers use.
///
/// The owner writes the log. [Maintenance] does slow work in the background: it allocates the next
/// segment, flushes and merges the index, and compacts segments.
final class Bucket implements LogBucket {
    private final BucketFolder folder;
    private final StorageOptions options;
    private final NodeId self;
    private final Supplier<UUID> storageIds;
    private final SegmentFileCache segments;
    private final EntryReader entries;
    private final SegmentPreallocator preallocator;
    private final DiskReserve reserve;
    private final LogWriter writer;
    private final BucketIndex index;
    private final IndexCompactor compactor;
    private final TrimmedSpace trimmedSpace;
    private final SegmentCompactor segmentCompactor;
    private final ErasureProgress erasureProgress;
    private final BucketEraser eraser;
    private final IndexMaintenance indexMaintenance;
    private final Maintenance maintenance;
    private final Watermarks watermarks;
    private final DeletionCopies deletions;
    private final EventAges ages;
    private final NavigableMap<PartitionId, Log> logs = new TreeMap<>();

    /// The logs with records in the current batch. A log may be there more than once.
    private final List<Log> unsyncedLogs = new ArrayList<>();

    /// All batches that begin before this location are synced.
    private volatile long syncedEnd;

    /// Whether a log was removed or formatted since the last sync.
    private boolean hasDroppedLog;

    private boolean needsSegment;

    /// Created on demand, since it takes a random number.
    private @Nullable ImageSource imageSource;

    private int nextLogId = 1;
    private boolean isFormatRaised;
    private @Nullable String failure;
    private volatile boolean closed;

    /// The last batch at the previous call of [#maintain], to detect that the bucket is idle.
    private long maintainedBatch = -1;

    /// @param storageIds the source of storage ids
    /// @param watermarkChange the number of the last change to the saved watermarks
    Bucket(
            BucketFolder folder,
            StorageOptions options,
            NodeId self,
            Supplier<UUID> storageIds,
            SpareTables spareTables,
            long watermarkChange,
            DeletionCopies deletions) {
        this.deletions = deletions;
        this.folder = folder;
        this.options = options;
        this.self = self;
        this.storageIds = storageIds;
        Manifest manifest = folder.manifest();
        this.segments = new SegmentFileCache(folder.disk(), folder.path(), this::openSegment);
        manifest.segments().forEach(segments::add);
        this.entries = new EntryReader(segments);
        manifest.repairs().forEach(entries::addRepair);
        Headroom headroom =
                new Headroom(folder.disk(), options.segmentBytes(), this::indexErasureBytes);
        this.preallocator =
                new SegmentPreallocator(
                        folder,
                        segments,
                        options.segmentBytes(),
                        headroom,
                        () -> storageIds.get().getLeastSignificantBits());
        this.reserve =
                new DiskReserve(
                        folder.disk(), preallocator, options.segmentBytes(), headroom, logs::size);
        this.writer = new LogWriter(preallocator, reserve, this::segmentHeader);
        this.index =
                new BucketIndex(
                        manifest.hashSeed(),
                        options.cacheBytes(),
                        options.cachedStreamsMax(),
                        writer::writtenEnd,
                        spareTables);
        this.compactor =
                new IndexCompactor(
                        folder,
                        index,
                        options.indexEvents(),
                        writer::segment,
                        () -> syncedEnd,
                        entries::repairs,
                        spareTables);
        this.trimmedSpace = new TrimmedSpace(folder);
        this.segmentCompactor =
                new SegmentCompactor(
                        new SegmentRewrite.Parts(
                                folder, segments, trimmedSpace, reserve, () -> syncedEnd),
                        options.packAfter());
        this.ages = new EventAges(folder.disk(), options.segmentBytes(), segmentCompactor::setAge);
        // Fair, so that the owner waits for one step at most.
        Lock indexLock = new ReentrantLock(true);
        this.erasureProgress = new ErasureProgress(folder);
        this.eraser =
                new BucketEraser(
                        new ErasureJob.Parts(
                                folder,
                                segments,
                                entries,
                                index,
                                compactor,
                                indexLock,
                                erasureProgress,
                                reserve,
                                () -> syncedEnd,
                                segmentCompactor::sizeChanged),
                        this::indexIsDamaged);
        this.indexMaintenance = new IndexMaintenance(folder, compactor, headroom, indexLock);
        this.maintenance =
                new Maintenance(
                        folder,
                        preallocator,
                        indexMaintenance,
                        segmentCompactor,
                        eraser,
                        headroom,
                        () -> syncedEnd,
                        ages::newBatches);
        this.watermarks = new Watermarks(folder.disk(), folder.path(), watermarkChange);
        reserveLogIds(manifest.dropped().ids().length());
    }

    private long indexErasureBytes() {
        return compactor.erasureBytes();
    }

    private long openSegment() {
        return writer.segment();
    }

    private SegmentHeader segmentHeader(
            Manifest.Segment segment,
            long firstBatch,
            long lastControl,
            long previous,
            int previousBatch) {
        return new SegmentHeader(
                segment.salt(),
                segment.number(),
                firstBatch,
                lastControl,
                previous,
                previousBatch,
                nextLogId,
                logs.values().stream().map(Log::header).toList());
    }

    NodeId self() {
        return self;
    }

    /// {@return the location before which all batches are synced; any thread may ask}
    long syncedEnd() {
        return syncedEnd;
    }

    void checkWritable() {
        checkReadable();
        if (failure != null) {
            throw new StorageException(
                    StorageException.Kind.CLOSED,
                    "%s accepts no writes since its disk failed: %s; restart this node"
                            .formatted(folder.path(), failure));
        }
    }

    void checkReadable() {
        if (closed) {
            throw new StorageException(
                    StorageException.Kind.CLOSED, "bucket " + folder.path() + " is closed");
        }
    }

    /// Adds an entry of a client to the log. The disk reserve stays free.
    ///
    /// @return the location of the record
    long putClientEntry(Log log, Entry entry) {
        if (!isFormatRaised) {
            try {
                // The new version needs a new file.
                reserve.makeRoom(0, folder.path());
                FileStorage.raiseFormat(folder.disk());
            } catch (Disk.FullException e) {
                throw FileStorage.failed("cannot raise the format version", e);
            } catch (IOException e) {
                throw fail(e);
            }
            isFormatRaised = true;
        }
        long location = put(log, entry.encoded(), false, true);
        deletions.add(log, entry);
        ages.add(entry, location);
        return location;
    }

    /// Adds a record to the log. It may use the disk reserve.
    ///
    /// @return the location of the record
    long put(Log log, ByteBuffer record, boolean isControl) {
        return put(log, record, isControl, false);
    }

    private long put(Log log, ByteBuffer record, boolean isControl, boolean isClients) {
        try {
            long location =
                    isClients ? writer.putClientRecord(record) : writer.put(record, isControl);
            if (unsyncedLogs.isEmpty() || unsyncedLogs.getLast() != log) {
                unsyncedLogs.add(log);
            }
            return location;
        } catch (Disk.FullException e) {
            reserve.diskIsFull();
            throw new StorageException(
                    StorageException.Kind.FULL,
                    "no disk space for " + folder.path() + ": " + e.getMessage(),
                    e);
        } catch (IOException e) {
            throw fail(e);
        }
    }

    /// Stops the bucket after a failure of the disk (C11).
    StorageException fail(IOException cause) {
        String reason = String.valueOf(cause.getMessage());
        failure = reason;
        try {
            new DiskFailure(syncedEnd, reason).write(folder.disk(), folder.path());
        } catch (IOException e) {
            // Not essential: the next start rewrites all records that are not proven durable.
            cause.addSuppressed(e);
        }
        return new StorageException(
                StorageException.Kind.FAILED, folder.path() + " is stopped: " + reason, cause);
    }

    @Override
    public SortedSet<PartitionId> partitions() {
        return Collections.unmodifiableSortedSet(new TreeSet<>(logs.keySet()));
    }

    @Override
    public PartitionLog open(PartitionId partition) {
        Log known = logs.get(partition);
        if (known != null) {
            return known;
        }
        checkWritable();
        Records.Format format = newFormat();
        Log log = newLog(partition, format);
        put(log, Records.format(partition, format), true);
        add(log);
        return log;
    }

    @Override
    public void remove(PartitionId partition) {
        checkWritable();
        Log log = logs.get(partition);
        if (log == null) {
            return;
        }
        BitSet dropped = unusedLogIds();
        dropped.set(log.logId());
        try {
            // A formatted log may count as dropped only once its successor is durable.
            writer.flush();
            folder.update(manifest ->
                    manifest.withDropped(manifest.dropped().with(dropped, writer.segment())));
        } catch (IOException e) {
            // Even on a full disk: one copy of the manifest may have the change.
            throw fail(e);
        }
        log.removed();
        logs.remove(partition);
        index.remove(partition);
        logDropped();
    }

    @Override
    public void allowFormatsOf(int logVersion) {
        if (logVersion >= FileStorage.PACKED_LOG_VERSION) {
            segmentCompactor.allowPacking();
            compactor.allowDenseRows();
        }
    }

    @Override
    public boolean canErase() {
        return true;
    }

    @Override
    public boolean eraseRemoved() {
        return eraser.eraseRemoved(unusedLogIds());
    }

    /// Notes that a log has further erasures.
    void erasuresChanged() {
        eraser.erasuresChanged();
    }

    /// {@return the last erasure of a log whose content is destroyed}
    long erasedIndex(int logId) {
        return erasureProgress.state().erased(logId).lastIndex();
    }

    /// Lets the next erasure look for the damaged original of an entry that is about to be
    /// repaired.
    void beforeRepair(Log log) {
        try {
            erasureProgress.beforeRepair(log.logId(), log.erased().lastIndex());
        } catch (IOException e) {
            throw fail(e);
        }
    }

    /// Notes that a log was removed or formatted.
    void logDropped() {
        hasDroppedLog = true;
    }

    /// {@return the ids that were assigned, and that no log has any more}
    private BitSet unusedLogIds() {
        BitSet unused = new BitSet();
        unused.set(1, nextLogId);
        logs.values().forEach(log -> unused.clear(log.logId()));
        return unused;
    }

    private Log newLog(PartitionId partition, Records.Format format) {
        return new Log(
                partition, this, index.newPartition(format.logId()), entries, format.storageId());
    }

    private void add(Log log) {
        logs.put(log.partition(), log);
        log.addTo(index);
    }

    Records.Format newFormat() {
        return new Records.Format(storageIds.get(), nextLogId++);
    }

    /// {@return the present state, for a copy; empty unless a segment is full and none was
    /// repaired}
    Optional<ImageSource.Moment> moment() {
        Manifest manifest = folder.manifest();
        if (closed
                || failure != null
                || manifest.segments().isEmpty()
                || manifest.segments().getFirst().number() >= Location.segment(syncedEnd)
                || !entries.repairs().isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                imageSource()
                        .moment(syncedEnd, writer.segment(), Watermarks.durable(logs.values())));
    }

    /// {@return the reader of the files for other nodes; any thread may ask}
    synchronized ImageSource imageSource() {
        if (imageSource == null) {
            imageSource =
                    new ImageSource(folder, segments.versions(), newId().getLeastSignificantBits());
        }
        return imageSource;
    }

    /// Records in the manifest that all synced batches are durable.
    void proveEnd() throws IOException {
        folder.raiseProvenEnd(syncedEnd);
    }

    @Override
    public boolean isPackingBehind() {
        return segmentCompactor.isBehind();
    }

    @Override
    public boolean isCold() {
        return PageCacheMisses.areRecent(folder.disk());
    }

    @Override
    public boolean isDirty() {
        return writer.isDirty() || hasDroppedLog || needsSegment;
    }

    /// Begins a new segment, whose header has the state of all partitions.
    void beginSegment() {
        try {
            roll();
        } catch (IOException e) {
            throw fail(e);
        }
    }

    /// Lets the next sync begin a new segment, so that many changes of its header share one.
    void beginSegmentAtSync() {
        needsSegment = true;
    }

    private void roll() throws IOException {
        writer.beginNextSegment(0);
        writer.put(Records.padding(Records.HEADER_BYTES), false);
        writer.flush();
    }

    @Override
    public Optional<Runnable> beginSync() {
        checkWritable();
        try {
            return writer.beginFlush();
        } catch (IOException e) {
            throw fail(e);
        }
    }

    @Override
    public void sync() {
        checkWritable();
        try {
            writer.flush();
            if (needsSegment) {
                roll();
                needsSegment = false;
            }
        } catch (IOException e) {
            throw fail(e);
        }
        unsyncedLogs.forEach(Log::synced);
        unsyncedLogs.clear();
        deletions.synced();
        // Before the index learns that truncations are durable: a flush relies on both.
        syncedEnd = writer.writtenEnd();
        index.synced();
        entries.synced();
        ages.synced(syncedEnd);
        if (hasDroppedLog) {
            hasDroppedLog = false;
            trimmedSpace.drop(unusedLogIds());
            segmentCompactor.drop(unusedLogIds());
        }
        indexMaintenance.limitMemory();
    }

    @Override
    public boolean maintain() {
        if (closed || failure != null) {
            return false;
        }
        if (!isDirty()) {
            serveEraser();
        }
        boolean isIdle = maintainedBatch == writer.batchNumber();
        if (!writer.isDirty()) {
            if (isIdle) {
                try {
                    markEnd();
                } catch (IOException e) {
                    throw fail(e);
                }
            } else {
                saveWatermarks(false);
            }
            maintainedBatch = writer.batchNumber();
        }
        return maintenance.step() || !isIdle;
    }

    /// Hands new erasures to the background, and ends the open segment if it must be rewritten.
    private void serveEraser() {
        if (eraser.wantsRequest()) {
            eraser.submit(logs.values(), unusedLogIds(), Location.segment(syncedEnd));
        } else if (eraser.takeRoll(Location.segment(syncedEnd))) {
            try {

                roll();
                sync();
            } catch (Disk.FullException e) {
                // Nothing has changed, and the eraser asks again.
                eraser.onRollWithoutSpace();
            } catch (IOException e) {
                throw fail(e);
            }
        }
    }

    /// Writes a mark, which proves that the last batch is durable, and saves the watermarks. Under
    /// load, each batch proves the previous one.
    private void markEnd() throws IOException {
        writer.mark();
        saveWatermarks(true);
    }

    /// Lets the background free the space of a log's trimmed events.
    void allowPurge(TrimmedLog log) {
        trimmedSpace.update(log);
    }

    void watermarkChanged() {
        watermarks.changed();
    }

    private void saveWatermarks(boolean now) {
        try {
            watermarks.save(logs.values(), now);
        } catch (IOException e) {
            // They are saved again later. A saved watermark may be lower than the current one.
            watermarks.changed();
        }
    }

    /// Lets the next start rebuild the index.
    void indexIsDamaged() {
        indexMaintenance.onDamage();
    }

    @Override
    public long clientBytesFree() {
        return reserve.clientBytesFree(writer);
    }

    @Override
    public long appendBytesFree() {
        return reserve.appendBytesFree(writer);
    }

    @Override
    public long replicatedBytesFree() {
        return reserve.replicatedBytesFree(writer);
    }

    @Override
    public List<String> workWithoutSpace() {
        return maintenance.workWithoutSpace();
    }

    @Override
    public void close() {
        if (closed) {
            return;
        }
        if (failure == null && !writer.isDirty()) {
            try {
                markEnd();
            } catch (IOException e) {
                // All synced records are safe. The next start removes a torn mark.
                failure = e.getMessage();
            }
        }
        closed = true;
        maintenance.close();
        index.close();
        writer.close();
        segments.close();
    }

    /// Closes the files without writing anything.
    void abandon() {
        failure = "it could not be opened";
        close();
    }

    // Recovery.

    DeletionCopies deletions() {
        return deletions;
    }

    Collection<Log> logs() {
        return logs.values();
    }

    @Nullable Log log(PartitionId partition) {
        return logs.get(partition);
    }

    /// Adds a log that a former process has created, or replaces the one of the same partition.
    Log restoreLog(PartitionId partition, Records.Format format) {
        Log log = newLog(partition, format);
        add(log);
        reserveLogIds(format.logId() + 1);
        return log;
    }

    /// Ensures that new logs have ids from `next` on.
    void reserveLogIds(int next) {
        nextLogId = Math.max(nextLogId, next);
    }

    /// Opens the sorted runs.
    ///
    /// @throws io.ridgeline.storage.file.index.DamagedIndexException if one is damaged
    void openRuns() throws IOException {
        compactor.openRuns();
    }

    /// {@return whether the index should be flushed before more of the log is read}
    boolean isIndexFull() {
        return index.bufferedPostings() >= options.indexEvents();
    }

    /// Flushes the index while its log is being read.
    ///
    /// @param segment the segment that is being read
    void flushIndex(long segment) throws IOException {
        // The log version is not known yet, and a merge cannot add locations to postings later.
        if (FileStorage.hasCurrentFormat(folder.disk())) {
            compactor.allowDenseRows();
        }
        compactor.flush(segment);
    }

    /// Prepares for writing after the end that recovery has found.
    ///
    /// @param knownSyncedEnd all batches that begin before this location were synced
    /// @param hasDiskFailed whether the disk has failed before
    TailRewriter rewriteTail(LogScan.End end, long knownSyncedEnd, boolean hasDiskFailed) {
        syncedEnd = knownSyncedEnd;
        return new TailRewriter(
                folder, options.segmentBytes(), writer, preallocator, end, hasDiskFailed);
    }

    /// Lets erasures check everything again, since the recovery drops, copies or replaces entries.
    void forgetErasures() throws IOException {
        erasureProgress.clear();
    }

    /// Ends the recovery of the logs: all their entries are durable.
    void recovered() {
        logs.values().forEach(Log::recovered);
        syncedEnd = writer.writtenEnd();
        index.synced();
        watermarks.changed();
        segmentCompactor.drop(unusedLogIds());
    }

    /// Saves the watermarks, although they were saved a moment ago.
    void saveWatermarksNow() {
        saveWatermarks(true);
    }

    /// {@return a random id for a replica or an event}
    UUID newId() {
        return storageIds.get();
    }
}
