package io.ridgeline.simulation.disk;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.spi.storage.ErasedEntries;
import io.ridgeline.spi.storage.EventLocation;
import io.ridgeline.spi.storage.HardState;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.storage.LogReader;
import io.ridgeline.spi.storage.LogState;
import io.ridgeline.spi.storage.PartitionLog;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.storage.support.KnownDamage;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The log of one replica as its process sees it: the durable entries and those appended since.
final class SimLog implements PartitionLog {
    private final SimBucket bucket;
    private final PartitionId partition;
    private final List<Entry> entries = new ArrayList<>();
    private final EventIndex index = new EventIndex();
    private final List<Entry> configurations = new ArrayList<>();
    private final SimLogReader reader;
    private long[] prefixHashes = new long[64];
    private long[] sequenceEnds = new long[64];
    private UUID storageId;
    private HardState hardState;
    private LogPosition watermark;
    private long durableIndex;

    /// The last entry that a sync covered, even if it has been truncated since.
    private LogPosition lastSynced = LogPosition.NONE;

    /// The damage that this process has come across.
    private final KnownDamage known = new KnownDamage();

    /// The damaged entries whose repair is not durable yet.
    private final SortedSet<Long> repaired = new TreeSet<>();

    /// A crash undoes the destruction, so that the next process must ask for it again.
    private ErasedEntries erased = ErasedEntries.NONE;

    /// The content that the next maintenance destroys.
    private ErasedEntries wanted = ErasedEntries.NONE;

    private boolean isRemoved;

    SimLog(SimBucket bucket, PartitionId partition, LogImage image, @Nullable String blank) {
        this.bucket = bucket;
        this.partition = partition;
        this.storageId = image.storageId;
        this.hardState = image.hardState;
        this.watermark = image.watermark;
        if (blank != null) {
            known.setBlank(blank);
        }
        if (bucket.isAttentive()) {
            image.damaged.forEach(known::add);
        }
        this.reader = new SimLogReader(this);
        for (Entry entry : image.entries) {
            add(entry, image.prefixHashAt(entry.index()));
        }
        durableIndex = entries.size();
        lastSynced = last();
        if (watermark.index() > entries.size()) {
            long end = entries.size();
            watermark = new LogPosition(end, epochAt(end));
        }
    }

    private void add(Entry entry, long prefixHash) {
        int size = entries.size();
        if (size == prefixHashes.length) {
            prefixHashes = Arrays.copyOf(prefixHashes, 2 * size);
            sequenceEnds = Arrays.copyOf(sequenceEnds, 2 * size);
        }
        sequenceEnds[size] = sequenceEnd(size) + entry.eventCount();
        prefixHashes[size] = prefixHash;
        entries.add(entry);
        index.add(entry);
        if (entry.kind() == EntryKind.CONFIGURATION) {
            configurations.add(entry);
        }
    }

    /// {@return the sequence that follows the events of the first `entryCount` entries}
    long sequenceEnd(long entryCount) {
        return entryCount == 0 ? 0 : sequenceEnds[(int) entryCount - 1];
    }

    List<Entry> entries() {
        return entries;
    }

    EventIndex index() {
        return index;
    }

    long prefixHashAt(long index) {
        return index == 0 ? 0 : index > entries.size() ? -1 : prefixHashes[(int) index - 1];
    }

    private LogPosition last() {
        return entries.isEmpty() ? LogPosition.NONE : entries.getLast().position();
    }

    @Override
    public LogState state() {
        return new LogState(
                storageId,
                last(),
                bucket.disk().reportsSyncedPosition()
                        ? lastSynced
                        : new LogPosition(durableIndex, Math.max(0, epochAt(durableIndex))),
                sequenceEnd(entries.size()),
                hardState,
                watermark,
                known.condition());
    }

    void onDamageFound(long at) {
        known.add(at);
    }

    void onRemoved() {
        isRemoved = true;
    }

    void requirePresent() {
        if (isRemoved) {
            throw new StorageException(
                    StorageException.Kind.REMOVED,
                    "partition " + partition + " was removed from " + bucket.disk().name());
        }
    }

    /// {@return whether the durable copy of a confirmed entry is damaged; later entries are read
    /// from memory}
    boolean isDamaged(long at) {
        LogImage image = bucket.disk().images().get(partition);
        return image != null
                && !image.damaged.isEmpty()
                && image.damaged.contains(at)
                && !repaired.contains(at)
                && at <= watermark.index();
    }

    /// {@return an entry as the disk has it} Every second node purges trimmed events at once, and
    /// the others never do.
    Entry stored(Entry appended) {
        Entry entry = erased.replacement(appended).orElse(appended);
        if (bucket.node() % 2 != 0 || !index.hasHadTrims()) {
            return entry;
        }
        long confirmed = Math.min(watermark.index(), durableIndex);
        return entry.purge(event ->
                event.version()
                        < index.firstVersion(
                                entry.transaction().streams().get(event.streamPlace()), confirmed));
    }

    boolean isVerified() {
        return bucket.disk().isKept(DiskRule.READS_ARE_VERIFIED);
    }

    @Override
    public void append(Entry entry) {
        bucket.checkOpen();
        if (entry.index() != entries.size() + 1L
                || entry.epoch() < last().epoch()
                || !entry.partition().equals(partition)) {
            throw new IllegalArgumentException(entry + " does not follow " + last());
        }
        if (entry.hasEvents()
                && entry.transaction().firstSequence() != sequenceEnd(entries.size())) {
            throw new IllegalArgumentException(
                    entry
                            + " begins at sequence "
                            + entry.transaction().firstSequence()
                            + ", next is "
                            + sequenceEnd(entries.size()));
        }
        boolean reserved =
                !entry.hasEvents()
                        && entry.kind() != EntryKind.LOCKS
                        && bucket.disk().isKept(DiskRule.SPACE_IS_RESERVED);
        if (!reserved) {
            bucket.requireSpace();
        }
        long before = prefixHashAt(entries.size());
        long prefixHash = LogImage.prefixHash(before, bucket.disk().observer().original(entry));
        add(entry, prefixHash);
        bucket.write(new DiskWrite.Append(partition, entry, prefixHash));
        bucket.disk().observer().onAppended(bucket.node(), partition, entry, before, prefixHash);
    }

    @Override
    public void truncateAfter(long lastIndex) {
        bucket.checkOpen();
        if (lastIndex < watermark.index()) {
            throw new IllegalArgumentException(
                    "truncation after " + lastIndex + ", watermark is " + watermark);
        }
        if (lastIndex >= entries.size()) {
            return;
        }
        Entry first = entries.get((int) lastIndex);
        boolean indexed = bucket.disk().isKept(DiskRule.INDEXES_FOLLOW_TRUNCATION);
        while (entries.size() > lastIndex) {
            Entry dropped = entries.removeLast();
            if (indexed) {
                index.remove(dropped);
            }
            if (dropped.kind() == EntryKind.CONFIGURATION) {
                configurations.removeLast();
            }
        }
        if (bucket.disk().isKept(DiskRule.DURABLE_FOLLOWS_TRUNCATION)) {
            durableIndex = Math.min(durableIndex, lastIndex);
        }
        bucket.write(new DiskWrite.Truncate(partition, lastIndex));
        bucket.disk().observer().onTruncated(bucket.node(), partition, storageId, first);
    }

    @Override
    public void saveHardState(HardState hardState) {
        bucket.checkOpen();
        if (!bucket.disk().isKept(DiskRule.SPACE_IS_RESERVED)) {
            bucket.requireSpace();
        }
        this.hardState = hardState;
        bucket.write(new DiskWrite.Save(partition, hardState));
    }

    @Override
    public void confirm(LogPosition position) {
        if (position.index() <= watermark.index()) {
            return;
        }
        if (epochAt(position.index()) != position.epoch()) {
            throw new IllegalArgumentException(
                    position + " is not in a log that ends at " + last());
        }
        watermark = position;
        if (!bucket.disk().isKept(DiskRule.WATERMARK_WITHIN_DURABLE)) {
            LogImage image = bucket.disk().images().get(partition);
            if (image != null) {
                image.watermark = watermark;
            }
        }
    }

    @Override
    public void restore(UUID storageId, HardState hardState) {
        bucket.checkOpen();
        this.storageId = storageId;
        this.hardState = hardState;
        bucket.write(new DiskWrite.Restore(partition, storageId, hardState));
        bucket.sync();
    }

    @Override
    public void format() {
        bucket.checkOpen();
        entries.clear();
        configurations.clear();
        index.clear();
        storageId = bucket.disk().newStorageId(partition);
        hardState = HardState.initial(bucket.disk().name());
        watermark = LogPosition.NONE;
        durableIndex = 0;
        lastSynced = LogPosition.NONE;
        known.clear();
        wanted = ErasedEntries.NONE;
        erased = ErasedEntries.NONE;
        repaired.clear();
        bucket.write(new DiskWrite.Format(partition, storageId));
        bucket.disk().observer().onTruncated(bucket.node(), partition, storageId, null);
    }

    @Override
    public boolean repair(Entry entry) {
        bucket.checkOpen();
        long at = entry.index();
        if (at > entries.size() || !isDamaged(at)) {
            return false;
        }
        Entry original = entries.get((int) at - 1);
        if (!original.position().equals(entry.position())
                || originalChecksum(original) != originalChecksum(entry)) {
            return false;
        }
        bucket.requireSpace();
        repaired.add(at);
        known.remove(at);
        bucket.write(new DiskWrite.Repair(partition, at));
        return true;
    }

    private int originalChecksum(Entry entry) {
        return bucket.disk().observer().original(entry).originalChecksum();
    }

    @Override
    public void erase(ErasedEntries content) {
        if (content.lastIndex() > watermark.index()) {
            throw new IllegalArgumentException(
                    "erasure at " + content.lastIndex() + ", watermark is " + watermark);
        }
        wanted = content;
    }

    @Override
    public long erasedIndex() {
        return erased.lastIndex();
    }

    @Override
    public long epochAt(long index) {
        if (index == 0) {
            return 0;
        }
        return index < 0 || index > entries.size() ? -1 : entries.get((int) index - 1).epoch();
    }

    @Override
    public Optional<Entry> configuration(long lastIndex) {
        for (int i = configurations.size() - 1; i >= 0; i--) {
            if (configurations.get(i).index() <= lastIndex) {
                long index = configurations.get(i).index();
                return Optional.of(reader.entries(index, index, 1).getFirst());
            }
        }
        return Optional.empty();
    }

    @Override
    public Optional<Entry> lastLocks() {
        return entries.reversed().stream()
                .filter(entry -> entry.kind() == EntryKind.LOCKS)
                .findFirst()
                .map(last -> reader.entries(last.index(), last.index(), 1).getFirst());
    }

    @Override
    public boolean mayReadLastVersion(StreamKey stream) {
        return bucket.isCold(stream);
    }

    @Override
    public boolean mayReadToFind(String partitionKey, UUID id) {
        return index.find(partitionKey, id) != null;
    }

    @Override
    public long lastVersion(StreamKey stream) {
        return index.lastVersion(stream);
    }

    @Override
    public Optional<EventLocation> find(String partitionKey, UUID id) {
        EventLocation location = index.find(partitionKey, id);
        return location == null ? Optional.empty() : Optional.of(reader.checked(location));
    }

    @Override
    public LogReader reader() {
        return reader;
    }

    void recoverFromCache(DiskWrite.Append append) {
        if (append.entry().index() == entries.size() + 1L) {
            add(append.entry(), append.prefixHash());
            durableIndex = entries.size();
            lastSynced = last();
        }
    }

    void recoverFromCache(long truncatedAfter) {
        while (entries.size() > truncatedAfter) {
            Entry dropped = entries.removeLast();
            index.remove(dropped);
            if (dropped.kind() == EntryKind.CONFIGURATION) {
                configurations.removeLast();
            }
        }
        durableIndex = entries.size();
        lastSynced = last();
    }

    void recoverFromCache(HardState saved) {
        hardState = saved;
    }

    /// A sync has made an entry durable.
    void onDurable(Entry entry) {
        lastSynced = entry.position();
        boolean same =
                entry.index() <= entries.size()
                        && (entries.get((int) entry.index() - 1) == entry
                                || !bucket.disk().isKept(DiskRule.DURABLE_FOLLOWS_TRUNCATION));
        if (same) {
            durableIndex = Math.max(durableIndex, entry.index());
        }
    }

    /// A sync has made a repair durable.
    void onRepairDurable(long at) {
        repaired.remove(at);
    }

    void destroyErased() {
        erased = wanted;
    }

    void saveWatermark() {
        LogImage image = bucket.disk().images().get(partition);
        if (image != null
                && watermark.index() <= durableIndex
                && watermark.index() > image.watermark.index()) {
            image.watermark = watermark;
        }
    }
}
