package io.ridgeline.storage.postgres.background;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.event.Trim;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.storage.postgres.connection.Database;
import io.ridgeline.storage.postgres.sql.SqlBatch;
import io.ridgeline.storage.postgres.sql.StoredText;
import io.ridgeline.storage.postgres.table.EventTable;
import io.ridgeline.storage.postgres.table.LogTable;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/// Purges the trimmed events of a bucket in the background (decision 23). Belongs to the owner of
/// the bucket.
///
/// The table `trimmed_stream` is the queue. A trim enters it in the transaction that saves it as
/// confirmed. Each purge locks its row there, and a log loses these rows before any others, so a
/// purge never changes a new log.
public final class EventPurger {
    private static final System.Logger LOG = System.getLogger(EventPurger.class.getName());

    // The limits of one transaction.
    private static final int EVENTS_MAX = 128;
    private static final int BYTES_MAX = 1 << 20;

    private static final String ADD_TRIMS =
            """
            INSERT INTO trimmed_stream
            SELECT partition, key, stream, max(index), max(version), 0, now()
            FROM unnest(?::int[], ?::text[], ?::text[], ?::bigint[], ?::bigint[])
              AS new (partition, key, stream, index, version)
            GROUP BY partition, key, stream
            ON CONFLICT (partition, partition_key, stream) DO UPDATE
            SET trim_index = greatest(trimmed_stream.trim_index, excluded.trim_index),
                first_version = excluded.first_version,
              waiting_since = coalesce(trimmed_stream.waiting_since, now())
            """;

    private static final String LOCK_NEXT =
            """
            SELECT partition, partition_key, stream, trim_index, next_version FROM trimmed_stream t
            WHERE waiting_since IS NOT NULL
              AND (SELECT bucket FROM replica WHERE partition = t.partition) = ?
            ORDER BY waiting_since LIMIT 1 FOR UPDATE
            """;

    private static final String SAVE_PROGRESS =
            """
            UPDATE trimmed_stream SET next_version = ?, waiting_since = CASE WHEN ? THEN now() END
            WHERE partition = ? AND partition_key = ? AND stream = ?
            """;

    private record Task(
            PartitionId partition, String key, String stream, long trimIndex, long nextVersion) {}

    private final Database database;
    private final int bucket;
    private boolean isDue;

    /// The number of requests that the thread has not completed; 0 if there is no thread.
    private final AtomicInteger requests = new AtomicInteger();

    public EventPurger(Database database, int bucket) {
        this.database = database;
        this.bucket = bucket;
    }

    /// Adds the trims among confirmed entries to the queue.
    static void addTrims(SqlBatch batch, List<Entry> entries) throws SQLException {
        List<Entry> trims =
                entries.stream().filter(entry -> entry.kind() == EntryKind.TRIM).toList();
        if (trims.isEmpty()) {
            return;
        }
        StoredText stored = batch.storedText();
        List<StreamKey> streams =
                trims.stream().map(trim -> Trim.of(trim.transaction()).stream()).toList();
        batch.add(
                ADD_TRIMS,
                batch.array("int4", trims.stream().map(trim -> trim.partition().value()).toArray()),
                batch.array(
                        "text",
                        streams.stream().map(each -> stored.name(each.partitionKey())).toArray()),
                batch.array(
                        "text", streams.stream().map(each -> stored.name(each.stream())).toArray()),
                batch.array("int8", trims.stream().map(EventPurger::indexToPurge).toArray()),
                batch.array(
                        "int8",
                        trims.stream()
                                .map(trim -> Trim.firstVersion(trim.transaction()))
                                .toArray()));
    }

    /// A trim that holds its events changes only the view of the events, and names no entry.
    private static long indexToPurge(Entry trim) {
        return Trim.kindOf(trim.transaction()).holds() ? 0 : trim.index();
    }

    /// Removes the trims of a log from the queue, and waits for a running purge.
    public static void forget(SqlBatch batch, PartitionId partition) {
        batch.add("DELETE FROM trimmed_stream WHERE partition = ?", partition.value());
    }

    /// Queues the streams of a repaired entry again, since the copy may have trimmed events, or be
    /// a trim that could not be read.
    public static void repeat(SqlBatch batch, Entry entry) throws SQLException {
        if (!entry.hasEvents()) {
            return;
        }
        StoredText stored = batch.storedText();
        Transaction transaction = entry.transaction();
        for (int i = 0; i < transaction.streams().size(); i++) {
            StreamKey stream = transaction.streams().get(i);
            batch.add(
                    """
                    UPDATE trimmed_stream SET next_version = least(next_version, ?), waiting_since = now()
                    WHERE partition = ? AND partition_key = ? AND stream = ?
                    """,
                    transaction.isTrim() ? Long.MAX_VALUE : transaction.firstVersion(i),
                    entry.partition().value(),
                    stored.name(stream.partitionKey()),
                    stored.name(
                            (transaction.isTrim() ? Trim.of(transaction).stream() : stream)
                                    .stream()));
        }
    }

    /// Notes that the queue may have work.
    public void request() {
        isDue = true;
    }

    /// Starts the requested work.
    public void start() {
        if (isDue && requests.getAndIncrement() == 0) {
            Thread.ofPlatform().daemon().name("ridgeline-purge").start(this::run);
        }
        isDue = false;
    }

    private void run() {
        try {
            for (int seen = requests.get(); seen > 0; seen = requests.addAndGet(-seen)) {
                while (database.untilDone(this::purgeNext)) {
                    // Short transactions do not hold up the writers.
                }
            }
        } catch (StorageException e) {
            requests.set(0);
            if (!database.isClosed()) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "cannot free the space of trimmed events: {0}; the next trim or start tries again",
                        e.getMessage());
            }
        }
    }

    /// {@return false if the queue is empty}
    private boolean purgeNext(Connection connection) throws SQLException {
        Task task;
        try (PreparedStatement statement = connection.prepareStatement(LOCK_NEXT)) {
            statement.setInt(1, bucket);
            try (ResultSet rows = statement.executeQuery()) {
                if (!rows.next()) {
                    return false;
                }
                task =
                        new Task(
                                new PartitionId(rows.getInt(1)),
                                rows.getString(2),
                                rows.getString(3),
                                rows.getLong(4),
                                rows.getLong(5));
            }
        }
        Entry trim =
                LogTable.read(connection, task.partition, task.trimIndex)
                        .map(LogTable.Row::entry)
                        .orElse(null);
        SqlBatch batch = new SqlBatch(connection);
        long nextVersion = task.nextVersion;
        boolean hasMore = false;
        if (trim != null && trim.kind() == EntryKind.TRIM) {
            nextVersion = purge(connection, trim, nextVersion, batch);
            hasMore = nextVersion < Trim.freedEnd(trim.transaction());
        }
        batch.add(
                SAVE_PROGRESS, nextVersion, hasMore, task.partition.value(), task.key, task.stream);
        batch.execute();
        return true;
    }

    /// Purges some events of a trim from a version on. Damaged entries stay as they are.
    ///
    /// @return the version at which to continue
    private static long purge(Connection connection, Entry trim, long version, SqlBatch batch)
            throws SQLException {
        StreamKey stream = Trim.of(trim.transaction()).stream();
        long versionEnd = Trim.freedEnd(trim.transaction());
        SqlBatch lock = new SqlBatch(connection);
        LogTable.lockForReplacing(lock, trim.partition());
        lock.execute();
        List<LogTable.StreamPlace> places =
                LogTable.stream(
                        connection,
                        trim.partition(),
                        stream,
                        version,
                        Direction.FORWARD,
                        Math.clamp(versionEnd - version, 0, EVENTS_MAX));
        List<LogTable.Row> rows =
                LogTable.withSequences(
                        connection,
                        trim.partition(),
                        places.stream().mapToLong(LogTable.StreamPlace::sequence).toArray(),
                        BYTES_MAX);
        List<Entry> changed = new ArrayList<>();
        for (LogTable.Row row : rows) {
            Entry entry = row.entry();
            if (entry != null && entry.hasEvents()) {
                int place = entry.transaction().streams().indexOf(stream);
                Entry purged =
                        entry.purge(event ->
                                event.streamPlace() == place && event.version() < versionEnd);
                if (purged.lengthBytes() < entry.lengthBytes()) {
                    LogTable.replace(batch, purged);
                    changed.add(purged);
                }
            }
        }
        EventTable.replace(batch, changed);
        long lastIndex = rows.isEmpty() ? 0 : rows.getLast().index();
        return places.stream()
                .filter(place -> place.index() <= lastIndex)
                .mapToLong(place -> place.version() + 1)
                .max()
                .orElse(Math.max(version, versionEnd));
    }
}
