package io.ridgeline.storage.file;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.spi.storage.ErasedEntries;
import io.ridgeline.spi.storage.EventLocation;
import io.ridgeline.spi.storage.HardState;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.storage.LogReader;
import io.ridgeline.spi.storage.LogState;
import io.ridgeline.spi.storage.PartitionLog;
import io.ridgeline.spi.storage.Search;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.storage.support.GuardedLogReader;
import io.ridgeline.spi.storage.support.KnownDamage;
import io.ridgeline.storage.file.index.BucketIndex;
import io.ridgeline.storage.file.index.PartitionIndex;
import io.ridgeline.storage.file.manifest.EntryLocation;
import io.ridgeline.storage.file.segment.Records;
import io.ridgeline.storage.file.segment.SegmentHeader;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The log of one partition. Only for the bucket's owner, except for its [#reader].
///
/// Each change is a record in the log of the bucket. The `apply` methods change the state in memory
/// accordingly; [Recovery] calls them, too.
final class Log implements PartitionLog {
    private static final int ENTRY_BYTES_MAX = 16 << 20;

    private final PartitionId partition;
    private final Bucket bucket;
    private final PartitionIndex index;
    private final EntryReader entries;
    private final KnownDamage damage = new KnownDamage();
    private final FileLogReader reader;
    private final GuardedLogReader sharedReader;

    private UUID storageId;
    private HardState hardState;
    private LogPosition last = LogPosition.NONE;
    private LogPosition durable = LogPosition.NONE;
    private LogPosition watermark = LogPosition.NONE;
    private ErasedEntries erased = ErasedEntries.NONE;

    Log(
            PartitionId partition,
            Bucket bucket,
            PartitionIndex index,
            EntryReader entries,
            UUID storageId) {
        this.partition = partition;
        this.bucket = bucket;
        this.index = index;
        this.entries = entries;
        this.storageId = storageId;
        this.hardState = HardState.initial(bucket.self());
        this.reader = new FileLogReader(bucket, partition, index, entries, damage);
        this.sharedReader = new GuardedLogReader(partition, reader);
    }

    /// Makes the entries part of the bucket's index.
    void addTo(BucketIndex bucketIndex) {
        bucketIndex.add(partition, index);
    }

    PartitionId partition() {
        return partition;
    }

    int logId() {
        return index.logId();
    }

    LogPosition last() {
        return last;
    }

    LogPosition durable() {
        return durable;
    }

    LogPosition watermark() {
        return watermark;
    }

    HardState hardState() {
        return hardState;
    }

    @Override
    public LogState state() {
        return new LogState(
                storageId,
                last,
                durable,
                index.nextSequence(),
                hardState,
                watermark,
                damage.condition());
    }

    /// {@return the state for the header of a new segment}
    SegmentHeader.Partition header() {
        return new SegmentHeader.Partition(
                partition, index.logId(), storageId, last, index.nextSequence(), hardState);
    }

    @Override
    public void append(Entry entry) {
        bucket.checkWritable();
        if (!entry.partition().equals(partition)
                || entry.index() != last.index() + 1
                || entry.epoch() < last.epoch()) {
            throw new IllegalArgumentException(
                    entry + " does not follow " + last + " of partition " + partition);
        }
        if (entry.lengthBytes() > ENTRY_BYTES_MAX) {
            throw new StorageException(
                    StorageException.Kind.TOO_LARGE,
                    entry + " is too large; the limit is " + ENTRY_BYTES_MAX + " bytes");
        }
        boolean isTransaction = entry.hasEvents();
        if (isTransaction && !canFollow(entry.transaction())) {
            throw new IllegalArgumentException(
                    "%s begins at sequence %d, but the next sequence of partition %s is %d"
                            .formatted(
                                    entry,
                                    entry.transaction().firstSequence(),
                                    partition,
                                    index.nextSequence()));
        }
        long location =
                isTransaction || entry.kind() == EntryKind.LOCKS
                        ? bucket.putClientEntry(this, entry)
                        : bucket.put(this, entry.encoded(), false);
        applyEntry(entry, location);
    }

    private boolean canFollow(Transaction transaction) {
        long sequence = transaction.firstSequence();
        // Entries that are missing, and will be repaired, may have events.
        return sequence == index.nextSequence()
                || (sequence > index.nextSequence() && index.isNextSequenceUnknown());
    }

    private void applyEntry(Entry entry, long location) {
        index.add(entry, location);
        last = entry.position();
    }

    @Override
    public void truncateAfter(long lastIndex) {
        bucket.checkWritable();
        if (lastIndex < watermark.index()) {
            throw new IllegalArgumentException(
                    "cannot truncate partition %s after index %d: entries up to %s are confirmed"
                            .formatted(partition, lastIndex, watermark));
        }
        if (lastIndex < last.index()) {
            bucket.put(this, Records.truncate(partition, lastIndex), true);
            applyTruncation(lastIndex);
        }
    }

    private void applyTruncation(long lastIndex) {
        last = new LogPosition(lastIndex, epochAt(lastIndex));
        index.truncateAfter(lastIndex);
        if (durable.index() > lastIndex) {
            // A sync that is still running must not count for entries that replace the old ones
            // (C7).
            durable = last;
        }
        damage.truncateAfter(lastIndex);
    }

    @Override
    public void saveHardState(HardState newState) {
        bucket.checkWritable();
        bucket.put(this, Records.hardState(partition, newState), true);
        hardState = newState;
    }

    void applyHardState(HardState newState) {
        hardState = newState;
    }

    @Override
    public void confirm(LogPosition position) {
        bucket.checkWritable();
        if (position.index() <= watermark.index()) {
            return;
        }
        if (epochAt(position.index()) != position.epoch()) {
            throw new IllegalArgumentException(
                    position + " is not in the log of partition " + partition + ", last " + last);
        }
        watermark = position;
        updateFlushLimit();
        bucket.watermarkChanged();
    }

    /// Notes that all entries are durable.
    void synced() {
        boolean isLimitHigher = watermark.index() > durable.index();
        durable = last;
        if (isLimitHigher) {
            updateFlushLimit();
        }
    }

    private void updateFlushLimit() {
        index.setFlushLimit(Math.min(watermark.index(), durable.index()));
    }

    @Override
    public void restore(UUID oldStorageId, HardState restored) {
        saveHardState(restored);
        bucket.sync();
        storageId = oldStorageId;
        // Only the header of a segment can set a storage id without removing the log.
        bucket.beginSegment();
    }

    @Override
    public void changeStorageId(UUID next) {
        bucket.checkWritable();
        storageId = next;
        bucket.beginSegmentAtSync();
    }

    @Override
    public void format() {
        bucket.checkWritable();
        Records.Format format = bucket.newFormat();
        bucket.put(this, Records.format(partition, format), true);
        sharedReader.runExclusively(() -> applyFormat(format));
        bucket.logDropped();
    }

    /// Ends all queries, since the log is removed.
    void removed() {
        sharedReader.setRemoved();
    }

    void applyFormat(Records.Format format) {
        index.format(format.logId());
        storageId = format.storageId();
        hardState = HardState.initial(bucket.self());
        last = LogPosition.NONE;
        durable = LogPosition.NONE;
        erased = ErasedEntries.NONE;
        watermark = LogPosition.NONE;
        damage.clear();
    }

    @Override
    public boolean repair(Entry entry) {
        bucket.checkWritable();
        if (!entry.partition().equals(partition)
                || entry.index() > watermark.index()
                || !reader.canRepair(entry)) {
            return false;
        }
        bucket.beforeRepair(this);
        Entry stored = erased.replacement(entry).orElse(entry);
        applyRepair(stored, bucket.putClientEntry(this, stored));
        return true;
    }

    @Override
    public void erase(ErasedEntries all) {

        erased = all;
        bucket.erasuresChanged();
    }

    ErasedEntries erased() {
        return erased;
    }

    @Override
    public long erasedIndex() {
        return bucket.erasedIndex(logId());
    }

    /// Sets the new location of an entry that was damaged.
    void applyRepair(Entry entry, long location) {
        if (!index.replace(entry, location)) {
            entries.addRepair(
                    new EntryLocation(
                            index.logId(),
                            entry.index(),
                            location,
                            entry.lengthBytes(),
                            entry.eventCount(),
                            0,
                            entry.epoch(),
                            entry.kind().code()),
                    entry);
        }
        damage.remove(entry.index());
    }

    @Override
    public long epochAt(long entryIndex) {
        return entryIndex == 0 ? 0 : reader.epochAt(entryIndex);
    }

    @Override
    public Optional<Entry> configuration(long lastIndex) {
        return reader.configuration(lastIndex);
    }

    @Override
    public Optional<Entry> lastLocks() {
        return reader.lastLocks(state().last().index());
    }

    @Override
    public long lastVersion(StreamKey stream) {
        long cached = index.cachedVersion(stream);
        if (cached != PartitionIndex.NOT_CACHED) {
            return cached;
        }
        long version = reader.lastVersion(stream);
        index.cacheVersion(stream, version);
        return version;
    }

    @Override
    public boolean mayReadLastVersion(StreamKey stream) {
        return index.cachedVersion(stream) == PartitionIndex.NOT_CACHED
                && index.searches().mayBeInRuns(stream);
    }

    @Override
    public boolean mayReadToFind(String partitionKey, UUID id) {
        return index.searches().mayBeInRuns(partitionKey, id);
    }

    @Override
    public boolean mayReadToSearch(Search search) {
        return !index.isInMemoryFrom(search.afterSequence() + 1);
    }

    @Override
    public boolean mayContainAny(Transaction transaction) {
        return reader.mayContainAny(transaction);
    }

    @Override
    public Optional<EventLocation> find(String partitionKey, UUID id) {
        return reader.event(partitionKey, id, Long.MAX_VALUE);
    }

    @Override
    public LogReader reader() {
        return sharedReader;
    }

    /// Notes that a watermark is on disk.
    void watermarkSaved(long lastIndex) {
        if (index.mayHaveTrims()) {
            bucket.allowPurge(new TrimmedLog(this, logId(), storageId, lastIndex));
        }
    }

    /// Runs a query unless the log was formatted or removed. Any thread may call it.
    <T> T read(int expectedLogId, Function<FileLogReader, T> query) {
        return sharedReader.query(() -> {
            if (logId() != expectedLogId) {
                throw new StorageException(
                        StorageException.Kind.REMOVED, "partition " + partition + " was formatted");
            }
            return query.apply(reader);
        });
    }

    // Recovery.

    UUID storageId() {
        return storageId;
    }

    /// Begins with the entries that are in sorted runs. They are confirmed.
    void loadRuns(LogPosition savedWatermark) {
        long lastIndex = index.loadRuns();
        if (lastIndex > 0) {
            last = new LogPosition(lastIndex, epochAt(lastIndex));
        }
        watermark = last;
        raiseWatermark(savedWatermark);
    }

    void raiseWatermark(LogPosition saved) {
        if (saved.index() > watermark.index()) {
            watermark = saved;
        }
    }

    /// Lowers the watermark to the last entry, since entries above it are lost.
    void lowerWatermark() {
        watermark = last;
    }

    /// Adds an entry that is neither in a run nor in a segment that recovery reads.
    void loadUnflushed(EntryLocation entry) {
        if (entry.index() != index.indexEnd()) {
            return;
        }
        @Nullable Entry found =
                entries.read(
                        partition, index.logId(), entry.index(), entry.location(), entry.length());
        if (found != null) {
            applyEntry(found, entry.location());
        } else {
            index.addMissing(entry.index(), entry.epoch());
            index.setNextSequence(entry.firstSequence() + entry.eventCount());
            last = new LogPosition(entry.index(), entry.epoch());
        }
    }

    /// Adopts the state in the header of a segment, which is newer than everything before it.
    void replayHeader(SegmentHeader.Partition header) {
        storageId = header.storageId();
        hardState = header.hardState();
        long lastIndex = header.last().index();
        long lastInRuns = index.firstIndexInMemory() - 1;
        if (lastIndex <= lastInRuns) {
            // The runs are at least as new as this header, and their entries are confirmed.
            applyTruncation(lastInRuns);
            return;
        }
        if (last.index() > lastIndex) {
            // A former recovery has truncated the log.
            applyTruncation(lastIndex);
        }
        index.addMissing(lastIndex - 1, last.epoch());
        index.addMissing(lastIndex, header.last().epoch());
        index.setNextSequence(header.nextSequence());
        last = header.last();
    }

    /// Adds an entry, or a repaired copy of an earlier one. Entries before it may be missing.
    void replayEntry(Entry entry, long location) {
        if (entry.index() > last.index()) {
            index.addMissing(entry.index() - 1, last.epoch());
            applyEntry(entry, location);
        } else if (entry.index() >= index.firstIndexInMemory()
                || index.isInRunElsewhere(entry, location)) {
            applyRepair(entry, location);
        }
    }

    void replayTruncation(long lastIndex) {
        // Entries in runs were confirmed later.
        long kept = Math.max(lastIndex, index.firstIndexInMemory() - 1);
        index.addMissing(kept, last.epoch());
        if (kept < index.indexEnd() - 1) {
            applyTruncation(kept);
        }
    }

    /// Lets the index move confirmed entries to a run before the log is read completely.
    ///
    /// @param lastKept the last index that no later truncation removes
    void allowFlush(long lastKept) {
        index.setFlushLimit(Math.min(lastKept, Math.min(watermark.index(), last.index())));
    }

    /// {@return the first entry from an index on that is missing; −1 if there is none}
    long nextMissing(long firstIndex) {
        return index.nextMissing(firstIndex);
    }

    /// Makes the replica blank, and reports that it has lost state.
    void becomeBlank(UUID newStorageId, String reason) {
        becomeNewReplica(newStorageId);
        damage.setBlank(reason);
    }

    /// Keeps the confirmed entries, but takes a new storage id and forgets the promise.
    void becomeNewReplica(UUID newStorageId) {
        storageId = newStorageId;
        long kept = Math.min(watermark.index(), last.index());
        long missing = index.nextMissing(0);
        if (missing >= 0 && missing <= kept) {
            kept = missing - 1;
        }
        if (kept < last.index()) {
            applyTruncation(kept);
        }
        if (watermark.index() > kept) {
            watermark = last;
        }
        HardState initial = HardState.initial(bucket.self());
        // The replica still belongs to the same history.
        hardState =
                new HardState(initial.promisedEpoch(), initial.promisedTo(), hardState.history());
    }

    /// Ends the recovery. All entries are durable; other replicas can repair missing ones.
    void recovered() {
        for (long missing = nextMissing(0); missing >= 0; missing = nextMissing(missing + 1)) {
            damage.add(missing);
        }
        durable = last;
        updateFlushLimit();
        watermarkSaved(watermark.index());
    }

    // Placeholders for lost entries.

    /// {@return the sequence that follows the events up to an index}
    long nextSequenceAfter(long lastIndex) {
        return index.nextSequenceAfter(lastIndex);
    }

    /// {@return the sequence of the first known event after an index, or else the next sequence}
    long nextKnownSequence(long after) {
        long known = index.nextKnownSequence(after);
        return known == Long.MAX_VALUE ? index.nextSequence() : known;
    }

    /// Notes that the replica continues without some events.
    void gaveUp(long events, String reason) {
        damage.setGaveUp(events, reason);
    }
}
