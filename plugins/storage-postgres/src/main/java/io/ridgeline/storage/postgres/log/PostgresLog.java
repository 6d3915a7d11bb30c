package io.ridgeline.storage.postgres.log;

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
import io.ridgeline.spi.storage.StorageException.Kind;
import io.ridgeline.spi.storage.support.GuardedLogReader;
import io.ridgeline.spi.storage.support.KnownDamage;
import io.ridgeline.storage.postgres.background.EventPurger;
import io.ridgeline.storage.postgres.background.LogErasure;
import io.ridgeline.storage.postgres.connection.Database;
import io.ridgeline.storage.postgres.search.SearchWindow;
import io.ridgeline.storage.postgres.search.StoredSearch;
import io.ridgeline.storage.postgres.sql.SqlBatch;
import io.ridgeline.storage.postgres.table.EventTable;
import io.ridgeline.storage.postgres.table.LogTable;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The log of a partition. Changes stay in memory until the bucket writes them.
final class PostgresLog implements PartitionLog {
    private static final int ENTRY_BYTES_MAX = 64 << 20;

    private final PartitionId partition;
    private final PostgresBucket bucket;
    private final RecentEntries recent;
    private final SearchWindow window = new SearchWindow();
    private final KnownDamage damage = new KnownDamage();

    /// Waits for the database; only for the owner of the bucket.
    private final PostgresLogReader patientReader;

    private final GuardedLogReader reader;
    private final StoredEpochs storedEpochs;

    private UUID storageId;
    private HardState hardState;
    private LogPosition last = LogPosition.NONE;
    private LogPosition durable = LogPosition.NONE;
    private LogPosition watermark = LogPosition.NONE;
    private long nextSequence;

    private ErasedEntries erased = ErasedEntries.NONE;

    /// The latest attempt to destroy erased content, and the result of those before it.
    private @Nullable LogErasure erasure;

    private long erasedIndex;

    // What the database has to learn with the next sync.

    private boolean isReplicaChanged;
    private boolean isFormatted;
    private boolean isTruncated;

    /// The events of the entries up to this index are in the table `event`.
    private long indexedIndex;

    /// The entries up to this index are in the database and need not be written again.
    private long storedIndex;

    PostgresLog(PartitionId partition, PostgresBucket bucket, UUID storageId, HardState hardState) {
        this.partition = partition;
        this.bucket = bucket;
        this.storageId = storageId;
        this.hardState = hardState;
        recent = new RecentEntries();
        Database database = bucket.database();
        patientReader =
                new PostgresLogReader(
                        partition, recent, window, bucket.searches(), damage, database::query);
        reader =
                new GuardedLogReader(
                        partition,
                        new PostgresLogReader(
                                partition,
                                recent,
                                window,
                                bucket.searches(),
                                damage,
                                database::read));
        storedEpochs = new StoredEpochs(partition, database);
    }

    // Loading.

    /// Sets the end of the log in the database.
    ///
    /// @param indexed the last entry whose events are in the table `event`
    void load(LogPosition indexed, long sequence, boolean hasTrims) {
        window.reset(indexed.index(), sequence);
        bucket.searches().clear();
        bucket.prefetched().reset();
        recent.setStoredTrims(hasTrims);
        if (hasTrims) {
            bucket.requestPurge();
        }
        recent.reset(indexed.index());
        last = indexed;
        durable = indexed;
        watermark = indexed;
        nextSequence = sequence;
        storedIndex = indexed.index();
        indexedIndex = indexed.index();
    }

    /// Adds an entry from the database that is not confirmed, as far as is known.
    void loadNext(Entry entry) {
        window.add(entry);
        recent.add(entry);
        last = entry.position();
        durable = last;
        nextSequence += entry.eventCount();
        storedIndex = last.index();
    }

    /// Makes the replica blank: it keeps its confirmed entries, but gets a new storage id and
    /// forgets its promise.
    void becomeBlank(UUID newStorageId, String reason) {
        truncateAfter(watermark.index());
        // The database may have entries that could not be loaded.
        isTruncated = true;
        storageId = newStorageId;
        recent.reset(last.index());
        HardState initial = HardState.initial(bucket.self());
        // The replica still belongs to the same history.
        saveHardState(
                new HardState(initial.promisedEpoch(), initial.promisedTo(), hardState.history()));
        damage.setBlank(reason);
    }

    /// Continues without some events, since no other replica could restore them.
    void giveUp(long events, String reason) {
        saveHardState(
                new HardState(
                        hardState.promisedEpoch(),
                        hardState.promisedTo(),
                        hardState.history() + 1));
        damage.setGaveUp(events, reason);
    }

    // State.

    PartitionId partition() {
        return partition;
    }

    KnownDamage damage() {
        return damage;
    }

    @Override
    public LogState state() {
        return new LogState(
                storageId, last, durable, nextSequence, hardState, watermark, damage.condition());
    }

    // Changes.

    @Override
    public void append(Entry entry) {
        bucket.requireWritable();
        if (entry.lengthBytes() > ENTRY_BYTES_MAX) {
            throw new StorageException(
                    Kind.TOO_LARGE,
                    "an entry of %d bytes is larger than the limit of %d"
                            .formatted(entry.lengthBytes(), ENTRY_BYTES_MAX));
        }
        if (!entry.partition().equals(partition)
                || entry.index() != last.index() + 1
                || entry.epoch() < last.epoch()
                || (entry.hasEvents() && entry.transaction().firstSequence() != nextSequence)) {
            throw new IllegalArgumentException(
                    "%s does not follow %s/%s with next sequence %d"
                            .formatted(entry, partition, last, nextSequence));
        }
        window.add(entry);
        recent.add(entry);
        last = entry.position();
        nextSequence += entry.eventCount();
        bucket.changed(this);
    }

    @Override
    public void truncateAfter(long lastIndex) {
        bucket.requireWritable();
        if (lastIndex < watermark.index()) {
            throw new IllegalArgumentException(
                    "cannot remove entries after %d: confirmed up to %s"
                            .formatted(lastIndex, watermark));
        }
        if (lastIndex >= last.index()) {
            return;
        }
        LogPosition kept = new LogPosition(lastIndex, epochAt(lastIndex));
        nextSequence -= recent.truncateAfter(lastIndex);
        window.truncate(nextSequence);
        last = kept;
        durable = durable.index() > lastIndex ? kept : durable;
        if (storedIndex > lastIndex) {
            storedIndex = lastIndex;
            isTruncated = true;
        }
        damage.truncateAfter(lastIndex);
        bucket.changed(this);
    }

    @Override
    public void saveHardState(HardState newHardState) {
        bucket.requireWritable();
        hardState = newHardState;
        isReplicaChanged = true;
        bucket.changed(this);
    }

    @Override
    public void confirm(LogPosition newWatermark) {
        if (newWatermark.index() > last.index()
                || epochAt(newWatermark.index()) != newWatermark.epoch()) {
            throw new IllegalArgumentException(
                    "%s/%s is not in the log, which ends at %s"
                            .formatted(partition, newWatermark, last));
        }
        if (newWatermark.index() > watermark.index()) {
            watermark = newWatermark;
            bucket.confirmed(this);
        }
    }

    @Override
    public void format() {
        bucket.requireWritable();
        bucket.awaitEvents();
        bucket.database().commits().forgetIndexed(partition);
        storageId = UUID.randomUUID();
        hardState = HardState.initial(bucket.self());
        reader.runExclusively(() -> load(LogPosition.NONE, 0, false));
        erased = ErasedEntries.NONE;
        erasure = null;
        erasedIndex = 0;
        storedEpochs.clear();
        damage.clear();
        isReplicaChanged = true;
        isFormatted = true;
        bucket.changed(this);
    }

    @Override
    public boolean repair(Entry entry) {
        bucket.requireWritable();
        if (entry.index() > last.index() || recent.position(entry.index()) != null) {
            return false;
        }
        Entry stored = erased.replacement(entry).orElse(entry);
        boolean[] wasDamaged = new boolean[1];
        boolean isWhole =
                bucket.database()
                        .untilDone(connection -> {
                            LogTable.Row row =
                                    LogTable.read(connection, partition, entry.index())
                                            .orElseThrow();
                            if (row.entry() != null) {
                                return true;
                            }
                            wasDamaged[0] = true;
                            if (!row.matches(entry)) {
                                return false;
                            }
                            SqlBatch batch = new SqlBatch(connection);
                            EventPurger.repeat(batch, entry);
                            LogErasure.repeat(batch, partition, erased.lastIndex());
                            LogTable.lockForReplacing(batch, partition);
                            LogTable.replace(batch, stored);
                            // The copy may be purged or erased differently.
                            EventTable.replace(batch, List.of(stored));
                            batch.execute();
                            return true;
                        });
        if (isWhole) {
            bucket.prefetched().reset();
            damage.remove(entry.index());
            bucket.requestPurge();
        }
        return isWhole && wasDamaged[0];
    }

    @Override
    public void erase(ErasedEntries all) {
        erased = all;
        bucket.erasuresChanged(this);
    }

    @Override
    public long erasedIndex() {
        return erasure == null ? erasedIndex : Math.max(erasedIndex, erasure.erasedIndex());
    }

    @Override
    public void changeStorageId(UUID next) {
        // Marks the row of the replica as changed.
        saveHardState(hardState);
        storageId = next;
    }

    @Override
    public void restore(UUID formerStorageId, HardState newHardState) {
        storageId = formerStorageId;
        damage.clear();
        saveHardState(newHardState);
        bucket.sync();
    }

    // Queries of the owner.

    @Override
    public long epochAt(long index) {
        if (index == last.index()) {
            return last.epoch();
        }
        if (index == watermark.index()) {
            return watermark.epoch();
        }
        if (index <= 0 || index > last.index()) {
            return index == 0 ? 0 : -1;
        }
        LogPosition position = recent.position(index);
        return position == null ? storedEpochs.at(index, indexedIndex) : position.epoch();
    }

    @Override
    public Optional<Entry> configuration(long lastIndex) {
        return patientReader.last(EntryKind.CONFIGURATION, lastIndex);
    }

    @Override
    public Optional<Entry> lastLocks() {
        return patientReader.last(EntryKind.LOCKS, state().last().index());
    }

    @Override
    public void prefetch(Transaction transaction) {
        if (!recent.hasWholeLog()) {
            bucket.prefetched().announce(partition, transaction, recent.mayHaveTrims());
        }
    }

    @Override
    public void prefetch(Search search) {
        if (!window.covers(search)) {
            bucket.searches().announce(new StoredSearch(partition, search, window.stored()));
        }
    }

    @Override
    public long lastVersion(StreamKey stream) {
        long known = recent.lastVersion(stream);
        if (known >= 0 || recent.hasWholeLog()) {
            return known;
        }
        Long stored = bucket.prefetched().lastVersion(partition, stream);
        return stored != null
                ? stored
                : bucket.database()
                        .query(connection -> LogTable.lastVersion(connection, partition, stream));
    }

    @Override
    public Optional<EventLocation> find(String partitionKey, UUID id) {
        Optional<EventLocation> known = recent.event(partitionKey, id, Long.MAX_VALUE);
        if (known.isPresent()
                || recent.hasWholeLog()
                || bucket.prefetched().isAbsent(partition, id)) {
            return known;
        }
        return patientReader.event(partitionKey, id, Long.MAX_VALUE);
    }

    @Override
    public LogReader reader() {
        return reader;
    }

    @Override
    public LogReader ownerReader() {
        return patientReader;
    }

    // Called by the bucket.

    /// Describes the changes since the last sync.
    void addChanges(Changes changes) {
        if (isFormatted) {
            changes.format(partition);
        } else if (isTruncated) {
            changes.truncateAfter(partition, storedIndex);
        }
        if (isReplicaChanged) {
            changes.saveReplica(partition, storageId, hardState);
        }
        long sequence = nextSequence;
        List<Entry> unsaved =
                recent.entries(storedIndex + 1, Long.MAX_VALUE, Long.MAX_VALUE).entries();
        for (Entry entry : unsaved) {
            sequence -= entry.eventCount();
        }
        for (Entry entry : unsaved) {
            sequence += entry.eventCount();
            changes.append(entry, sequence);
        }
    }

    /// {@return the oldest entries whose events belong in the table `event`: they are confirmed,
    /// and in the database already}
    List<Entry> confirmedEntries(long bytesMax) {
        return recent.entries(0, Math.min(watermark.index(), storedIndex), bytesMax).entries();
    }

    /// {@return the size of the entries in memory}
    long recentBytes() {
        return recent.bytes();
    }

    /// {@return the entries that [#setIndexed] will drop}
    List<Entry> entriesToIndex(long lastIndex) {
        return recent.entries(0, lastIndex, Long.MAX_VALUE).entries();
    }

    /// Drops entries from memory, since their events are in the table `event` now.
    void setIndexed(long lastIndex) {
        recent.removeThrough(lastIndex);
        indexedIndex = lastIndex;
        if (window.setStored(lastIndex)) {
            bucket.requestPurge();
        }
    }

    /// {@return the size of the entries that are in memory only for searches}
    long cachedBytes() {
        return window.cachedBytes();
    }

    /// Reduces [#cachedBytes].
    void evict(long bytesMax) {
        window.evict(bytesMax);
    }

    /// {@return whether the table `event` has the events of all confirmed entries}
    boolean isIndexed() {
        return indexedIndex >= watermark.index();
    }

    /// {@return whether erased content may be left}
    boolean needsErasure() {
        return erasedIndex() < erased.lastIndex();
    }

    /// {@return the next attempt to destroy erased content; empty while entries up to the last
    /// erasure are still on their way to the table `event`}
    Optional<LogErasure> beginErasure() {
        if (indexedIndex < erased.lastIndex()) {
            return Optional.empty();
        }
        window.evict(0);
        erasedIndex = erasedIndex();
        erasure = new LogErasure(partition, storageId, erased, damage);
        return Optional.of(erasure);
    }

    /// {@return whether the database still has the rows from before a format}
    boolean hasUnsyncedFormat() {
        return isFormatted;
    }

    /// Ends all queries, since the log is removed.
    void removed() {
        reader.setRemoved();
    }

    void synced() {
        isReplicaChanged = false;
        isFormatted = false;
        isTruncated = false;
        storedIndex = last.index();
        durable = last;
    }
}
