package io.ridgeline.storage.postgres.log;

import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.HardState;
import io.ridgeline.spi.storage.LogBucket;
import io.ridgeline.spi.storage.PartitionLog;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.storage.StorageException.Kind;
import io.ridgeline.storage.postgres.background.EventEraser;
import io.ridgeline.storage.postgres.background.EventPurger;
import io.ridgeline.storage.postgres.background.EventWriter;
import io.ridgeline.storage.postgres.background.LogErasure;
import io.ridgeline.storage.postgres.background.SpaceReclaimer;
import io.ridgeline.storage.postgres.connection.Database;
import io.ridgeline.storage.postgres.connection.KnownCommits;
import io.ridgeline.storage.postgres.connection.OwnerLock;
import io.ridgeline.storage.postgres.search.PrefetchedSearches;
import io.ridgeline.storage.postgres.sql.SqlBatch;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/// Partitions whose changes are written in one transaction.
///
/// Each transaction raises the number of syncs in the table `bucket`, and only if that number and
/// the run are as expected. So it takes effect at most once, although it is repeated after a
/// failure, and never once another process has opened the storage.
public final class PostgresBucket implements LogBucket {
    /// With a smaller size of confirmed entries, a sync leaves their events to [#maintain], which
    /// saves commits.
    private static final long EVENT_BYTES_MIN = 256 << 10;

    /// The size of the entries whose events are written in one transaction. A sync may have to wait
    /// for it.
    private static final long EVENT_BYTES_MAX = 1 << 20;

    /// The size of the entries in memory from which on a sync waits until it is smaller.
    private static final long RECENT_BYTES_MAX = 16 << 20;

    /// The size of the entries that stay in memory for searches, although their events are written.
    private static final long CACHED_BYTES_MAX = 2 << 20;

    private final int number;
    private final Database database;
    private final NodeId self;
    private final long run;
    private final SyncCounterFile counter;
    private final PrefetchedLookups prefetched;
    private final EventWriter eventWriter;
    private final SpaceReclaimer reclaimer;
    private final EventPurger purger;
    private final EventEraser eraser;
    private final PrefetchedSearches searches = new PrefetchedSearches();
    private final Map<PartitionId, PostgresLog> logs = new ConcurrentSkipListMap<>();
    private final Set<PostgresLog> changedLogs = new LinkedHashSet<>();

    /// The logs with confirmed entries whose events are not in the table `event` yet.
    private final Set<PostgresLog> confirmedLogs = new LinkedHashSet<>();

    /// The logs that may have erased content.
    private final Set<PostgresLog> erasingLogs = new LinkedHashSet<>();

    /// The partitions without a log, of which the database may still have rows.
    private final Set<PartitionId> removed = new TreeSet<>();

    private final Set<PartitionId> unsyncedRemovals = new TreeSet<>();

    private long syncs;

    /// The events that are being written.
    private @Nullable CompletableFuture<SortedMap<PartitionId, Long>> eventWrite;

    /// Whether the owner waits for a transaction.
    private volatile boolean isAwaitingWrite;

    private @Nullable String failure;
    private boolean closed;

    /// @param run the number of this process, which rises with each one that opens the storage
    public PostgresBucket(
            int number, Database database, NodeId self, long run, SyncCounterFile counter) {
        this.counter = counter;
        this.number = number;
        this.database = database;
        this.self = self;
        this.run = run;
        prefetched = new PrefetchedLookups(database);
        eventWriter = new EventWriter(database, run);
        reclaimer = new SpaceReclaimer(database, number);
        purger = new EventPurger(database, number);
        eraser = new EventEraser(database);
    }

    // Used by the logs.

    Database database() {
        return database;
    }

    NodeId self() {
        return self;
    }

    PrefetchedLookups prefetched() {
        return prefetched;
    }

    PrefetchedSearches searches() {
        return searches;
    }

    /// Notes that the database may have trimmed events that are not purged.
    void requestPurge() {
        purger.request();
    }

    /// Waits until no events are being written, so that the log of a partition can begin again.
    void awaitEvents() {
        finishEvents(true);
    }

    void requireWritable() {
        if (closed) {
            throw new StorageException(Kind.CLOSED, "bucket " + number + " is closed");
        }
        if (failure != null) {
            throw new StorageException(Kind.CLOSED, "bucket " + number + " is stopped: " + failure);
        }
    }

    void changed(PostgresLog log) {
        changedLogs.add(log);
    }

    void confirmed(PostgresLog log) {
        confirmedLogs.add(log);
    }

    void erasuresChanged(PostgresLog log) {
        erasingLogs.add(log);
    }

    // Used when the bucket is opened.

    /// Sets the state of the bucket in the database.
    void load(long storedSyncs) {
        syncs = storedSyncs;
        database.commits().setSyncs(number, syncs);
    }

    /// Records that this process has dealt with all earlier losses, which must be synced.
    void loaded() {
        if (!database.discardsChanges()) {
            database.commits().setLoaded(number);
            database.untilDone(connection -> {
                database.commits().saveTimeline(connection, database.timeline());
                return true;
            });
            counter.open(syncs);
        }
    }

    /// Adds the log of a partition.
    PostgresLog add(PartitionId partition, UUID storageId, HardState hardState) {
        PostgresLog log = new PostgresLog(partition, this, storageId, hardState);
        logs.put(partition, log);
        return log;
    }

    /// Adds a removed log whose rows are not all deleted yet.
    void addRemoved(PartitionId partition) {
        removed.add(partition);
        reclaimer.request();
    }

    // The contract.

    @Override
    public SortedSet<PartitionId> partitions() {
        return Collections.unmodifiableSortedSet(new TreeSet<>(logs.keySet()));
    }

    @Override
    public PartitionLog open(PartitionId partition) {
        PostgresLog known = logs.get(partition);
        if (known != null) {
            return known;
        }
        requireWritable();
        HardState initial = HardState.initial(self);
        PostgresLog log = add(partition, UUID.randomUUID(), initial);
        log.saveHardState(initial);
        if (removed.remove(partition)) {
            log.format();
        }
        return log;
    }

    @Override
    public void remove(PartitionId partition) {
        requireWritable();
        awaitEvents();
        PostgresLog log = logs.remove(partition);
        if (log != null) {
            log.removed();
            database.commits().forgetIndexed(partition);
            searches.clear();
            prefetched.reset();
            changedLogs.remove(log);
            erasingLogs.remove(log);
            confirmedLogs.remove(log);
            removed.add(partition);
            unsyncedRemovals.add(partition);
        }
    }

    @Override
    public boolean canErase() {
        return true;
    }

    @Override
    public boolean eraseRemoved() {
        return unsyncedRemovals.isEmpty()
                && changedLogs.stream().noneMatch(PostgresLog::hasUnsyncedFormat)
                && reclaimer.ensureDeleted();
    }

    @Override
    public boolean isRemote() {
        return true;
    }

    @Override
    public boolean isDirty() {
        return !changedLogs.isEmpty() || !unsyncedRemovals.isEmpty();
    }

    @Override
    public void sync() {
        requireWritable();
        if (!isDirty()) {
            return;
        }
        Changes changes = new Changes();
        unsyncedRemovals.forEach(changes::remove);
        changedLogs.forEach(log -> log.addChanges(changes));
        limitMemory();
        // Two transactions must not change the same rows of the table replica.
        finishEvents(changes.changesReplicas());
        if (!changes.changesReplicas()) {
            startEvents(EVENT_BYTES_MIN);
        }
        stopOnFailure(() -> write(changes));
        changedLogs.forEach(PostgresLog::synced);
        changedLogs.clear();
        unsyncedRemovals.clear();
        searches.clear();
        if (changes.dropsLogs()) {
            reclaimer.request();
        }
        prefetched.clear();
    }

    /// Writes the events of confirmed entries, unless a sync has done so, destroys erased content,
    /// and frees space.
    @Override
    public boolean maintain() {
        if (closed || failure != null) {
            return false;
        }
        finishEvents(false);
        startEvents(0);
        purger.start();
        startErasures();
        return reclaimer.start() || eventWrite != null || !erasingLogs.isEmpty();
    }

    private void startErasures() {
        erasingLogs.removeIf(log -> !log.needsErasure());
        if (!erasingLogs.isEmpty() && eraser.isReady()) {
            List<LogErasure> erasures = new ArrayList<>();
            erasingLogs.forEach(log -> log.beginErasure().ifPresent(erasures::add));
            if (!erasures.isEmpty()) {
                eraser.start(erasures);
            }
        }
    }

    /// Writes events of confirmed entries in the background, unless it is being done.
    ///
    /// @param bytesMin the size of the entries that is worth a commit
    private void startEvents(long bytesMin) {
        if (eventWrite == null) {
            List<Entry> entries = confirmedEntries();
            if (!entries.isEmpty() && bytes(entries) >= bytesMin) {
                eventWrite = eventWriter.start(entries);
            }
        }
    }

    /// Drops entries from memory once their events are written.
    ///
    /// @param mustWait whether to wait until they are
    private void finishEvents(boolean mustWait) {
        CompletableFuture<SortedMap<PartitionId, Long>> write = eventWrite;
        if (write == null || !(mustWait || write.isDone())) {
            return;
        }
        stopOnFailure(() -> EventWriter.await(write));
        eventWrite = null;
        prefetched.clear();
        write.join()
                .forEach((partition, index) -> {
                    PostgresLog log = Objects.requireNonNull(logs.get(partition));
                    log.entriesToIndex(index).forEach(prefetched::onStored);
                    log.setIndexed(index);
                    // The others come first next time.
                    confirmedLogs.remove(log);
                    if (!log.isIndexed()) {
                        confirmedLogs.add(log);
                    }
                });
        limitSearchWindows();
    }

    /// Shrinks the windows of all logs by the same factor, so that busy logs keep the most.
    private void limitSearchWindows() {
        long total = logs.values().stream().mapToLong(PostgresLog::cachedBytes).sum();
        if (total > CACHED_BYTES_MAX) {
            logs.values().forEach(log -> log.evict(log.cachedBytes() * CACHED_BYTES_MAX / total));
        }
    }

    /// {@return the oldest confirmed entries whose events are not in the table `event` yet}
    private List<Entry> confirmedEntries() {
        List<Entry> found = new ArrayList<>();
        long bytes = 0;
        for (PostgresLog log : confirmedLogs) {
            if (bytes >= EVENT_BYTES_MAX) {
                break;
            }
            List<Entry> entries = log.confirmedEntries(EVENT_BYTES_MAX - bytes);
            found.addAll(entries);
            bytes += bytes(entries);
        }
        return found;
    }

    private static long bytes(List<Entry> entries) {
        return entries.stream().mapToLong(Entry::lengthBytes).sum();
    }

    /// Waits while too many confirmed entries are in memory.
    private void limitMemory() {
        while (confirmedLogs.stream().mapToLong(PostgresLog::recentBytes).sum()
                > RECENT_BYTES_MAX) {
            finishEvents(true);
            startEvents(0);
            if (eventWrite == null) {
                return;
            }
        }
    }

    private void stopOnFailure(Runnable task) {
        isAwaitingWrite = true;
        try {
            task.run();
        } catch (StorageException e) {
            failure = e.getMessage();
            throw e;
        } finally {
            isAwaitingWrite = false;
        }
    }

    private void write(Changes changes) {
        if (!changes.isSingleStatement()) {
            database.once(
                    this::isWritten,
                    connection -> {
                        if (!execute(changes, connection)) {
                            throw unexpectedSyncs(connection);
                        }
                    });
        } else if (!database.onceInStatement(
                this::isWritten, connection -> execute(changes, connection))) {
            throw database.query(this::unexpectedSyncs);
        }
        syncs++;
        database.commits().setSyncs(number, syncs);
        counter.save(syncs);
    }

    /// {@return whether the bucket had the expected run and number of syncs}
    private boolean execute(Changes changes, Connection connection) throws SQLException {
        SqlBatch batch = new SqlBatch(connection);
        changes.addTo(batch, new Changes.Fence(database.timeline(), number, run, syncs));
        int changed =
                changes.dropsLogs()
                        ? Database.longRunning(_ -> batch.execute()).run(connection)
                        : batch.execute();
        return changed > 0;
    }

    private IllegalStateException unexpectedSyncs(Connection connection) throws SQLException {
        return new IllegalStateException(
                "bucket %d has %d syncs instead of %d"
                        .formatted(number, storedSyncs(connection), syncs));
    }

    private boolean isWritten(Connection connection) throws SQLException {
        return storedSyncs(connection) > syncs;
    }

    /// {@return the number of syncs in the database}
    ///
    /// @throws StorageException of kind `FAILED` if this process must not write any more
    private long storedSyncs(Connection connection) throws SQLException {
        try (PreparedStatement statement =
                connection.prepareStatement("SELECT run, syncs FROM bucket WHERE bucket = ?")) {
            statement.setInt(1, number);
            try (ResultSet rows = statement.executeQuery()) {
                if (!rows.next() || rows.getLong(2) < syncs) {
                    throw KnownCommits.lost();
                }
                if (rows.getLong(1) != run) {
                    throw OwnerLock.replaced();
                }
                return rows.getLong(2);
            }
        }
    }

    @Override
    public long clientBytesFree() {
        // PostgreSQL does not tell how much space it has. Only a failed write shows that.
        return Long.MAX_VALUE;
    }

    @Override
    public long appendBytesFree() {
        return database.isFull() ? 0 : Long.MAX_VALUE;
    }

    @Override
    public boolean isBlockedByFullDisk() {
        return isAwaitingWrite && database.isFull();
    }

    @Override
    public void close() {
        closed = true;
        counter.close();
    }
}
