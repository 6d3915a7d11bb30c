package io.ridgeline.storage.postgres.background;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Erasure;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.ErasedEntries;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.storage.StorageException.Kind;
import io.ridgeline.spi.storage.support.KnownDamage;
import io.ridgeline.storage.postgres.connection.Database;
import io.ridgeline.storage.postgres.sql.SqlBatch;
import io.ridgeline.storage.postgres.sql.SqlQueries;
import io.ridgeline.storage.postgres.table.EventTable;
import io.ridgeline.storage.postgres.table.LogTable;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;

/// Destroys the erased content of one log in short transactions (decision 54). The events of all
/// entries up to the last erasure must be in the table `event`, so that nothing writes them again.
///
/// The progress is in the row of `trimmed_stream` that belongs to the stream of the erasures. Each
/// transaction locks that row, and a log loses it before any others, so a new log never changes.
public final class LogErasure {
    // The limits of one transaction.
    private static final int ENTRIES_MAX = 128;
    private static final int BYTES_MAX = 1 << 20;

    private static final String KEY = Erasure.STREAM.partitionKey();
    private static final String PROGRESS_ROW =
            " WHERE partition = ? AND partition_key = '%1$s' AND stream = '%1$s'".formatted(KEY);

    private record Progress(long index, long locksIndex) {}

    private final PartitionId partition;
    private final UUID storageId;
    private final ErasedEntries erased;
    private final KnownDamage damage;
    private volatile boolean isDone;
    private boolean hasChangedRows;

    /// @param damage receives the entries that must be repaired first
    public LogErasure(
            PartitionId partition, UUID storageId, ErasedEntries erased, KnownDamage damage) {
        this.partition = partition;
        this.storageId = storageId;
        this.erased = erased;
        this.damage = damage;
    }

    /// Lets the work begin anew if a repaired entry may have erased content.
    ///
    /// @param knownIndex the last erasure that was applied to the entry
    public static void repeat(SqlBatch batch, PartitionId partition, long knownIndex) {
        batch.add(
                "UPDATE trimmed_stream SET erased_index = 0, erased_locks_index = 0"
                        + PROGRESS_ROW
                        + " AND greatest(erased_index, erased_locks_index) > ?",
                partition.value(),
                knownIndex);
    }

    /// {@return the last erasure once all of its content is destroyed; otherwise 0} Any thread may
    /// ask.
    public long erasedIndex() {
        return isDone ? erased.lastIndex() : 0;
    }

    boolean hasChangedRows() {
        return hasChangedRows;
    }

    /// Does all the work.
    ///
    /// @throws StorageException of kind `DAMAGED` if an entry must be repaired first, or `REMOVED`
    ///   if the log is gone
    void run(Database database) {
        Progress saved = database.untilDone(this::lock);
        if (saved.index < erased.lastIndex()) {
            long[] sequences = erased.sequencesAfter(saved.index);
            for (int next = 0; next < sequences.length; ) {
                int first = next;
                next = database.untilDone(connection -> eraseEvents(connection, sequences, first));
            }
            while (database.untilDone(this::eraseLocks)) {
                // Short transactions do not hold up the writers.
            }
        }
        isDone = true;
    }

    private Progress lock(Connection connection) throws SQLException {
        try (PreparedStatement statement =
                connection.prepareStatement(
                        "SELECT erased_index, erased_locks_index FROM trimmed_stream"
                                + PROGRESS_ROW
                                + " FOR UPDATE")) {
            statement.setInt(1, partition.value());
            try (ResultSet rows = statement.executeQuery()) {
                if (!rows.next() || !isSameLog(connection)) {
                    throw new StorageException(
                            Kind.REMOVED, "partition " + partition + " was removed or formatted");
                }
                SqlBatch batch = new SqlBatch(connection);
                LogTable.lockForReplacing(batch, partition);
                batch.execute();
                return new Progress(rows.getLong(1), rows.getLong(2));
            }
        }
    }

    private boolean isSameLog(Connection connection) throws SQLException {
        return SqlQueries.number(
                        connection,
                        0,
                        "SELECT 1 FROM replica WHERE partition = ? AND storage_id = ?",
                        partition.value(),
                        storageId)
                > 0;
    }

    /// {@return the position of the first sequence that is left}
    private int eraseEvents(Connection connection, long[] sequences, int first)
            throws SQLException {
        lock(connection);
        long[] wanted =
                Arrays.copyOfRange(
                        sequences, first, Math.min(sequences.length, first + ENTRIES_MAX));
        List<LogTable.Row> rows = LogTable.withSequences(connection, partition, wanted, BYTES_MAX);
        if (rows.isEmpty()) {
            throw new StorageException(
                    Kind.DAMAGED,
                    "the table event lacks sequence %d of partition %s"
                            .formatted(wanted[0], partition));
        }
        replace(connection, rows);
        int found = Arrays.binarySearch(sequences, rows.getLast().nextSequence());
        return found >= 0 ? found : -found - 1;
    }

    /// Erases some entries with locks. After the last one, the erasure is complete.
    ///
    /// @return whether there may be more
    private boolean eraseLocks(Connection connection) throws SQLException {
        Progress saved = lock(connection);
        List<LogTable.Row> rows =
                LogTable.unerasedLocks(
                        connection,
                        partition,
                        saved.locksIndex + 1,
                        erased.lastLocksIndex(),
                        ENTRIES_MAX,
                        BYTES_MAX);
        replace(connection, rows);
        SqlBatch batch = new SqlBatch(connection);
        batch.add(
                "UPDATE trimmed_stream SET erased_index = ?, erased_locks_index = ?" + PROGRESS_ROW,
                rows.isEmpty() ? erased.lastIndex() : saved.index,
                rows.isEmpty() ? erased.lastLocksIndex() : rows.getLast().index(),
                partition.value());
        batch.execute();
        return !rows.isEmpty();
    }

    private void replace(Connection connection, List<LogTable.Row> rows) throws SQLException {
        List<Entry> changed = new ArrayList<>();
        for (LogTable.Row row : rows) {
            Entry entry = row.entry();
            if (entry == null) {
                damage.add(row.index());
                throw new StorageException(
                        Kind.DAMAGED,
                        "entry %d of partition %s must be repaired first"
                                .formatted(row.index(), partition));
            }
            erased.replacement(entry).ifPresent(changed::add);
        }
        if (!changed.isEmpty()) {
            hasChangedRows = true;
            SqlBatch batch = new SqlBatch(connection);
            changed.forEach(entry -> LogTable.replace(batch, entry));
            EventTable.replace(batch, changed);
            batch.execute();
        }
    }
}
