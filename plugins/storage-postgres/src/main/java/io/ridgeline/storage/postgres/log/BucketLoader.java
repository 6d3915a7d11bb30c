package io.ridgeline.storage.postgres.log;

import io.ridgeline.spi.Incarnation;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.HardState;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.storage.support.Placeholders;
import io.ridgeline.storage.postgres.connection.Database;
import io.ridgeline.storage.postgres.connection.OwnerLock;
import io.ridgeline.storage.postgres.sql.SqlBatch;
import io.ridgeline.storage.postgres.table.EventTable;
import io.ridgeline.storage.postgres.table.LogTable;
import io.ridgeline.storage.postgres.table.LogTable.Row;
import io.ridgeline.storage.postgres.table.LostTombstones;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Opens a bucket: takes it over from the last process, and reads the ends of its logs.
///
/// @param unreplicated the partitions without replicas on other nodes
/// @param isRepair whether to replace all damaged entries of these partitions
public record BucketLoader(
        Database database,
        PostgresBucket bucket,
        SyncCounterFile counter,
        int number,
        long run,
        Set<PartitionId> unreplicated,
        boolean isRepair) {
    private static final int PAGE_ROWS = 1_000;
    private static final String FAILED_OVER =
            "the database has failed over, or was restored from a backup, so it may lack the latest"
                    + " changes";

    private static final String RESTORED =
            "the database lacks changes that this node has committed; it has failed over, or was restored from a backup";

    /// The state of a bucket when the last process left it.
    private record Claim(long syncs, String formerLineage, String lineage) {}

    /// A row of the table `replica`, with the last entry whose events are in the table `event`.
    private record Replica(
            PartitionId partition,
            UUID storageId,
            HardState hardState,
            LogPosition indexed,
            long nextSequence,
            boolean hasTrims) {}

    public PostgresBucket load() {
        Claim claim = database.untilDone(this::claim);
        bucket.load(claim.syncs());
        String lostCommits = lostCommits(claim);
        for (Replica replica : database.query(this::replicas)) {
            if (replica.indexed().index() < 0) {
                bucket.addRemoved(replica.partition());
            } else {
                load(replica, lostCommits);
            }
        }
        // What was decided must survive the next start.
        bucket.sync();
        bucket.loaded();
        return bucket;
    }

    /// {@return why commits of earlier processes may be missing; null if none are}
    private @Nullable String lostCommits(Claim claim) {
        SyncCounterFile.Saved saved = counter.read().orElse(null);
        if (saved != null && (claim.syncs() < saved.syncs() || run <= saved.run())) {
            return RESTORED;
        }
        // The last process may have ended between a commit and its acknowledgement.
        boolean isComplete = saved != null && saved.isExact() && claim.syncs() <= saved.syncs() + 1;
        return isComplete || claim.lineage().equals(claim.formerLineage()) ? null : FAILED_OVER;
    }

    private void load(Replica replica, @Nullable String lostCommits) {
        database.commits().setIndexed(replica.partition(), replica.indexed().index());
        PostgresLog log = bucket.add(replica.partition(), replica.storageId(), replica.hardState());
        log.load(replica.indexed(), replica.nextSequence(), replica.hasTrims());
        boolean isUnreplicated = unreplicated.contains(replica.partition());
        Replacement replacement = isUnreplicated ? new Replacement(replica.partition()) : null;
        if (replacement != null && isRepair) {
            replacement.searchIndexed(replica.indexed().index());
        } else {
            checkLastIndexed(log, replica.indexed().index());
        }
        String lost = loadRecent(log, replica, replacement);
        if (lostCommits != null) {
            lost = lostCommits;
        }
        if (replacement == null && lost != null) {
            log.becomeBlank(UUID.randomUUID(), lost);
        } else if (replacement != null && (lost != null || replacement.entries > 0)) {
            log.giveUp(
                    replacement.events,
                    lost != null ? lost : replacement.entries + " entries could not be read");
        }
    }

    /// Replaces damaged entries of an unreplicated partition by placeholders.
    private final class Replacement {
        private final PartitionId partition;
        private long entries;
        private long events;

        Replacement(PartitionId partition) {
            this.partition = partition;
        }

        Entry replace(Row damaged, long firstSequence, boolean isIndexed) {
            int count = (int) (damaged.nextSequence() - firstSequence);
            Entry placeholder =
                    Placeholders.entry(
                            partition,
                            new LogPosition(damaged.index(), damaged.epoch()),
                            firstSequence,
                            count,
                            UUID::randomUUID);
            database.untilDone(connection -> {
                SqlBatch batch = new SqlBatch(connection);
                LogTable.replace(batch, placeholder);
                if (isIndexed) {
                    EventTable.replace(batch, List.of(placeholder));
                }
                batch.execute();
                return true;
            });
            entries++;
            events += count;
            return placeholder;
        }

        /// {@return whether the entry was a tombstone, and is intact again}
        private boolean restoreTombstone(Row damaged) {
            return database.untilDone(connection -> {
                Optional<Entry> rebuilt = LostTombstones.rebuild(connection, partition, damaged);
                if (rebuilt.isPresent()) {
                    SqlBatch batch = new SqlBatch(connection);
                    LogTable.replace(batch, rebuilt.get());
                    batch.execute();
                }
                return rebuilt.isPresent();
            });
        }

        /// Replaces all damaged entries up to an index.
        void searchIndexed(long lastIndex) {
            long[] sequence = new long[1];
            forEachRow(
                    partition,
                    1,
                    lastIndex,
                    row -> {
                        if (row.entry() == null && !restoreTombstone(row)) {
                            replace(row, sequence[0], true);
                        }
                        sequence[0] = row.nextSequence();
                        return true;
                    });
        }
    }

    /// Makes this process the only one that can write to the bucket.
    private Claim claim(Connection connection) throws SQLException {
        OwnerLock.requireRun(connection, run);
        String lineage = database.timeline();
        try (PreparedStatement statement =
                connection.prepareStatement(
                        """
                        INSERT INTO bucket (bucket, run, syncs, lineage) VALUES (?, ?, 0, ?)
                        ON CONFLICT (bucket) DO UPDATE SET run = excluded.run
                        RETURNING syncs, lineage
                        """)) {
            statement.setInt(1, number);
            statement.setLong(2, run);
            statement.setString(3, lineage);
            try (ResultSet rows = statement.executeQuery()) {
                rows.next();
                return new Claim(rows.getLong(1), rows.getString(2), lineage);
            }
        }
    }

    private List<Replica> replicas(Connection connection) throws SQLException {
        try (PreparedStatement statement =
                connection.prepareStatement(
                        """
                        SELECT r.partition, r.storage_id, r.promised_epoch, r.promised_node,
                          r.promised_start, r.history, r.indexed, e.epoch, e.next_sequence,
                          EXISTS (SELECT FROM trimmed_stream t WHERE t.partition = r.partition)
                        FROM replica r
                        LEFT JOIN entry e ON e.partition = r.partition AND e.index = r.indexed
                        WHERE r.bucket = ? ORDER BY r.partition
                        """)) {
            statement.setInt(1, number);
            try (ResultSet rows = statement.executeQuery()) {
                List<Replica> found = new ArrayList<>();
                while (rows.next()) {
                    found.add(
                            new Replica(
                                    new PartitionId(rows.getInt(1)),
                                    rows.getObject(2, UUID.class),
                                    new HardState(
                                            rows.getLong(3),
                                            new Incarnation(
                                                    new NodeId(rows.getString(4)), rows.getLong(5)),
                                            rows.getInt(6)),
                                    new LogPosition(rows.getLong(7), rows.getLong(8)),
                                    rows.getLong(9),
                                    rows.getBoolean(10)));
                }
                return found;
            }
        }
    }

    private void checkLastIndexed(PostgresLog log, long index) {
        if (index > 0) {
            Optional<Row> last =
                    database.query(connection -> LogTable.read(connection, log.partition(), index));
            if (last.map(Row::entry).isEmpty()) {
                log.damage().add(index);
            }
        }
    }

    /// Reads the entries that were not confirmed yet, as far as the database knows.
    ///
    /// @param replacement null if damaged entries must not be replaced
    /// @return what is lost; null if nothing is
    private @Nullable String loadRecent(
            PostgresLog log, Replica replica, @Nullable Replacement replacement) {
        long first = replica.indexed().index() + 1;
        boolean isComplete =
                forEachRow(
                        replica.partition(),
                        first,
                        Long.MAX_VALUE,
                        row -> {
                            Entry entry = row.entry();
                            if (entry == null && replacement != null) {
                                entry = replacement.replace(row, log.state().nextSequence(), false);
                            }
                            if (entry == null || entry.index() != log.state().last().index() + 1) {
                                return false;
                            }
                            log.loadNext(entry);
                            return true;
                        });
        return isComplete
                ? null
                : "entry "
                        + (log.state().last().index() + 1)
                        + " is damaged, and was not known to be confirmed";
    }

    /// Visits rows until the visitor returns false.
    ///
    /// @return whether it has visited all
    private boolean forEachRow(
            PartitionId partition, long firstIndex, long lastIndex, Predicate<Row> visitor) {
        long next = firstIndex;
        while (true) {
            long first = next;
            List<Row> rows =
                    database.query(connection ->
                            LogTable.read(
                                    connection,
                                    partition,
                                    first,
                                    lastIndex,
                                    Direction.FORWARD,
                                    false,
                                    PAGE_ROWS));
            for (Row row : rows) {
                if (!visitor.test(row)) {
                    return false;
                }
                next = row.index() + 1;
            }
            if (rows.size() < PAGE_ROWS) {
                return true;
            }
        }
    }
}
