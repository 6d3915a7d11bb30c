package io.ridgeline.storage.postgres.background;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.storage.StorageException.Kind;
import io.ridgeline.storage.postgres.connection.Database;
import io.ridgeline.storage.postgres.sql.SqlBatch;
import io.ridgeline.storage.postgres.sql.SqlQueries;
import io.ridgeline.storage.postgres.table.EventTable;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;

/// Writes the events of confirmed entries to the table `event`, in transactions of their own.
///
/// Each transaction moves the column `replica.indexed` from the entry before the first one to the
/// last one. So it takes effect once, although it is repeated after a failure.
public final class EventWriter {
    private static final String MOVE_INDEXED =
            """
            UPDATE replica SET indexed = moved.last
            FROM unnest(?::int[], ?::bigint[], ?::bigint[]) AS moved (partition, previous, last)
            WHERE replica.partition = moved.partition AND replica.indexed = moved.previous
              AND EXISTS (SELECT FROM owner WHERE run = ? FOR SHARE)
            """;

    private static final String COUNT_MOVED =
            """
            SELECT count(*) FROM replica
            JOIN unnest(?::int[], ?::bigint[]) AS moved (partition, last) USING (partition)
            WHERE replica.indexed = moved.last
            """;

    private final Database database;
    private final long run;

    /// No virtual threads: in a native executable, they can miss the answer of the database and
    /// wait for the socket timeout (decision 20). An idle thread ends by itself.
    private final Executor threads =
            Executors.newCachedThreadPool(
                    Thread.ofPlatform().daemon().name("ridgeline-events").factory());

    public EventWriter(Database database, long run) {
        this.database = database;
        this.run = run;
    }

    /// Writes events in another thread, so that the database works on them and on the next entries
    /// at the same time.
    ///
    /// @param entries consecutive entries of each partition
    /// @return the last index of each partition, once the events are committed
    public CompletableFuture<SortedMap<PartitionId, Long>> start(List<Entry> entries) {
        return CompletableFuture.supplyAsync(() -> write(entries), threads);
    }

    /// Waits until the events are written.
    ///
    /// @throws StorageException if they cannot be
    public static void await(CompletableFuture<?> writing) {
        try {
            writing.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof StorageException known ? known : e;
        }
    }

    private SortedMap<PartitionId, Long> write(List<Entry> entries) {
        SortedMap<PartitionId, Long> previous = new TreeMap<>();
        SortedMap<PartitionId, Long> last = new TreeMap<>();
        for (Entry entry : entries) {
            previous.putIfAbsent(entry.partition(), entry.index() - 1);
            last.put(entry.partition(), entry.index());
        }
        Integer[] partitions =
                last.keySet().stream().map(PartitionId::value).toArray(Integer[]::new);
        Long[] previousIndexes = previous.values().toArray(Long[]::new);
        Long[] lastIndexes = last.values().toArray(Long[]::new);
        database.once(
                connection -> isWritten(connection, partitions, lastIndexes),
                connection -> {
                    SqlBatch batch = new SqlBatch(connection);
                    batch.add(
                            MOVE_INDEXED,
                            batch.array("int4", partitions),
                            batch.array("int8", previousIndexes),
                            batch.array("int8", lastIndexes),
                            run);
                    EventTable.insert(batch, entries);
                    EventPurger.addTrims(batch, entries);
                    if (batch.execute() != partitions.length) {
                        throw new StorageException(
                                Kind.FAILED,
                                "another process has opened the storage of this node, or the database has"
                                        + " lost committed transactions; restart this node");
                    }
                });
        last.forEach(database.commits()::setIndexed);
        return last;
    }

    private static boolean isWritten(Connection connection, Integer[] partitions, Long[] last)
            throws SQLException {
        return SqlQueries.number(
                        connection,
                        0,
                        COUNT_MOVED,
                        connection.createArrayOf("int4", partitions),
                        connection.createArrayOf("int8", last))
                == partitions.length;
    }
}
