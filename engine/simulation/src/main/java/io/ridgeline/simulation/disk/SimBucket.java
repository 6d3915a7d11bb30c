package io.ridgeline.simulation.disk;

import io.ridgeline.simulation.checker.PrefixHashes;
import io.ridgeline.simulation.checker.Violation;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.HardState;
import io.ridgeline.spi.storage.LogBucket;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.storage.LogState;
import io.ridgeline.spi.storage.PartitionLog;
import io.ridgeline.spi.storage.StorageException;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The log bucket of one process on a [SimDisk]. A sync can end later than it began, with appends
/// and truncations in between.
public final class SimBucket implements LogBucket, PrefixHashes {
    private static final long PLENTY_BYTES = 1L << 40;

    private final SimDisk disk;
    private final SortedMap<PartitionId, SimLog> logs = new TreeMap<>();
    private int dirtyFrom;
    private boolean stopped;
    private boolean closed;
    private int blankReplicas;

    /// Whether a write has failed since the disk became full.
    private boolean hasFoundDiskFull;

    /// Recovers the logs after a restart.
    public SimBucket(SimDisk disk) {
        this.disk = disk;
        if (disk.isKept(DiskRule.RECOVERED_IS_SYNCED)) {
            disk.flush(disk.cache().size());
        }
        dirtyFrom = disk.cache().size();
        for (PartitionId partition : new TreeSet<>(disk.images().keySet())) {
            logs.put(partition, recover(partition));
        }
        // A storage that mistakes the page cache for the disk recovers unsynced writes, too.
        for (DiskWrite write : disk.cache()) {
            replayUnsynced(write);
        }
    }

    private void replayUnsynced(DiskWrite write) {
        SimLog log = logs.get(write.partition());
        switch (write) {
            case DiskWrite.Append append when log != null -> log.recoverFromCache(append);
            case DiskWrite.Truncate truncate when log != null ->
                    log.recoverFromCache(truncate.lastIndex());
            case DiskWrite.Save save when log != null -> log.recoverFromCache(save.hardState());
            default -> {
                // These are rare, and the log is opened again.
            }
        }
    }

    private SimLog recover(PartitionId partition) {
        LogImage image = disk.images().get(partition);
        if (image == null) {
            throw new IllegalStateException("no image of " + partition);
        }
        if (image.watermark.index() > image.entries.size() && disk.cache().isEmpty()) {
            disk.observer().onShortLog(node(), partition, image.watermark, image.entries.size());
        }
        @Nullable String blank = null;
        if (image.firstHardCopyBad && !disk.isKept(DiskRule.HARD_STATE_IS_NEWEST)) {
            image.hardState = image.previousHardState;
            image.firstHardCopyBad = false;
            image.secondHardCopyBad = false;
        } else if (image.firstHardCopyBad && image.secondHardCopyBad) {
            blank = "both copies of the hard state are damaged";
        }
        image.firstHardCopyBad = false;
        image.secondHardCopyBad = false;
        if (!image.damaged.isEmpty()) {
            long uncertain = firstUncertain(image);
            if (uncertain > 0) {
                if (disk.isKept(DiskRule.ONLY_TORN_IS_CUT)) {
                    blank = "index " + uncertain + " is damaged and may have been acknowledged";
                }
                image.truncateAfter(uncertain - 1);
            }
        }
        if (image.watermark.index() > image.entries.size()
                && disk.isKept(DiskRule.WATERMARK_WITHIN_DURABLE)) {
            blank = "the log is shorter than its watermark";
        }
        if (blank != null) {
            blankReplicas++;
            // Confirmed entries are kept for readers. Everything after them is uncertain.
            image.truncateAfter(image.watermark.index());
            if (image.watermark.index() > image.entries.size()) {
                image.watermark =
                        image.entries.isEmpty()
                                ? LogPosition.NONE
                                : image.entries.getLast().position();
            }
            image.storageId = disk.newStorageId(partition);
            if (disk.isKept(DiskRule.NEW_ID_WHEN_EMPTY)) {
                HardState initial = HardState.initial(disk.name());
                // The replica still belongs to the same history.
                image.hardState =
                        new HardState(
                                initial.promisedEpoch(),
                                initial.promisedTo(),
                                image.hardState.history());
            }
        }
        return new SimLog(this, partition, image, blank);
    }

    /// {@return the first damaged index that is not known to be confirmed; 0 if there is none}
    private static long firstUncertain(LogImage image) {
        for (long index : image.damaged) {
            if (index > image.watermark.index()) {
                return index;
            }
        }
        return 0;
    }

    /// {@return the number of replicas that were blank when the bucket was opened}
    public int blankReplicas() {
        return blankReplicas;
    }

    /// The logs of another node's bucket at one moment.
    public static final class Copy {
        private final SortedMap<PartitionId, LogImage> images = new TreeMap<>();

        private Copy() {}
    }

    /// {@return the durable entries that are known to be confirmed; empty if any is damaged}
    public Optional<Copy> copy() {
        Copy copy = new Copy();
        for (Map.Entry<PartitionId, SimLog> each : logs.entrySet()) {
            LogImage image = disk.images().get(each.getKey());
            LogState state = each.getValue().state();
            if (image == null || !image.storageId.equals(state.storageId())) {
                continue;
            } else if (!image.damaged.isEmpty()) {
                return Optional.empty();
            }
            LogImage kept = image.copy();
            if (disk.isKept(DiskRule.COPY_IS_CONFIRMED)) {
                kept.truncateAfter(Math.min(state.watermark().index(), state.durable().index()));
            }
            kept.watermark =
                    kept.entries.isEmpty() ? LogPosition.NONE : kept.entries.getLast().position();
            copy.images.put(each.getKey(), kept);
        }
        return Optional.of(copy);
    }

    /// Makes a copy the durable content of this bucket, whose replicas are all new then.
    public void install(Copy copy) {
        checkOpen();
        if (!logs.isEmpty()) {
            throw new Violation("a copy replaces no log", disk.name() + " has " + logs.keySet());
        }
        // The removals of earlier logs.
        disk.flush(disk.cache().size());
        dirtyFrom = 0;
        HardState initial = HardState.initial(disk.name());
        copy.images.forEach((partition, image) -> {
            image.storageId = disk.newStorageId(partition);
            image.hardState =
                    new HardState(
                            initial.promisedEpoch(),
                            initial.promisedTo(),
                            image.hardState.history());
            image.previousHardState = image.hardState;
            disk.images().put(partition, image);
            for (Entry entry : image.entries) {
                disk.observer()
                        .onDurable(
                                node(),
                                partition,
                                image.storageId,
                                entry,
                                image.prefixHashAt(entry.index()),
                                initial.promisedEpoch());
            }
            logs.put(partition, new SimLog(this, partition, image, null));
        });
    }

    SimDisk disk() {
        return disk;
    }

    int node() {
        return disk.node();
    }

    /// {@return whether this storage finds all damage at its start, and sees that its disk is full}
    /// Every second one learns of them only when a read or a write fails, as the plugins may.
    boolean isAttentive() {
        return node() % 2 != 0;
    }

    @Override
    public boolean isCold() {
        return disk.isCold();
    }

    boolean isCold(StreamKey stream) {
        return disk.isCold(stream);
    }

    void requireSpace() {
        hasFoundDiskFull = disk.isFull();
        if (hasFoundDiskFull) {
            throw new StorageException(
                    StorageException.Kind.FULL, "no space on the disk of " + disk.name());
        }
    }

    void checkOpen() {
        if (stopped || closed) {
            throw new StorageException(
                    StorageException.Kind.CLOSED,
                    "bucket of " + disk.name() + (closed ? " is closed" : " stopped"));
        }
    }

    void write(DiskWrite write) {
        disk.cache().add(write);
    }

    @Override
    public long prefixHashAt(PartitionId partition, long index) {
        SimLog log = logs.get(partition);
        return log == null ? -1 : log.prefixHashAt(index);
    }

    @Override
    public SortedSet<PartitionId> partitions() {
        return Collections.unmodifiableSortedSet(new TreeSet<>(logs.keySet()));
    }

    @Override
    public PartitionLog open(PartitionId partition) {
        SimLog log = logs.get(partition);
        if (log == null) {
            checkOpen();
            UUID storageId = disk.newStorageId(partition);
            write(new DiskWrite.Create(partition, storageId));
            log =
                    new SimLog(
                            this,
                            partition,
                            new LogImage(storageId, HardState.initial(disk.name())),
                            null);
            logs.put(partition, log);
        }
        return log;
    }

    @Override
    public void remove(PartitionId partition) {
        checkOpen();
        SimLog log = logs.remove(partition);
        if (log != null) {
            log.onRemoved();
            write(new DiskWrite.Remove(partition));
        }
    }

    @Override
    public boolean isDirty() {
        return disk.cache().size() > dirtyFrom;
    }

    /// Begins a sync of everything written so far.
    ///
    /// @return the number of writes that it covers, for [#completeSync]
    public int startSync() {
        dirtyFrom = disk.cache().size();
        return dirtyFrom;
    }

    /// Completes a sync.
    ///
    /// @throws StorageException if the disk fails, which stops the bucket
    public void completeSync(int writes) {
        checkOpen();
        if (disk.takeSyncFailure()) {
            if (disk.isKept(DiskRule.FAILED_SYNC_STOPS)) {
                stopped = true;
                throw new StorageException(
                        StorageException.Kind.FAILED, "fsync on " + disk.name() + ": I/O error");
            }
            report(writes);
            disk.drop(writes);
            dirtyFrom -= writes;
            return;
        }
        report(writes);
        if (disk.isKept(DiskRule.SYNC_IS_REAL)) {
            disk.flush(writes);
            dirtyFrom -= writes;
        }
    }

    private void report(int writes) {
        int left = writes;
        for (DiskWrite write : disk.cache()) {
            if (left-- == 0) {
                break;
            }
            SimLog log = logs.get(write.partition());
            if (log != null && write instanceof DiskWrite.Append append) {
                log.onDurable(append.entry());
            } else if (log != null && write instanceof DiskWrite.Repair repair) {
                log.onRepairDurable(repair.index());
            }
        }
    }

    @Override
    public void sync() {
        completeSync(startSync());
    }

    @Override
    public boolean maintain() {
        if (!stopped && !closed) {
            logs.values().forEach(SimLog::saveWatermark);
            logs.values().forEach(SimLog::destroyErased);
        }
        return false;
    }

    @Override
    public long clientBytesFree() {
        return disk.isFull() && (isAttentive() || hasFoundDiskFull) ? 0 : PLENTY_BYTES;
    }

    @Override
    public void close() {
        if (!closed) {
            maintain();
            closed = true;
        }
    }
}
