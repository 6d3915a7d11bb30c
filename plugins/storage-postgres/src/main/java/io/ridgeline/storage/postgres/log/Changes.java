package io.ridgeline.storage.postgres.log;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.HardState;
import io.ridgeline.storage.postgres.background.EventPurger;
import io.ridgeline.storage.postgres.sql.SqlBatch;
import io.ridgeline.storage.postgres.table.LogTable;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/// The changes of a bucket since the last sync. They can be written several times, as the same rows
/// result.
final class Changes {
    /// The size of the entries that one statement inserts.
    private static final int STATEMENT_BYTES = 16 << 20;

    private static final String SAVE_REPLICA =
            """
            INSERT INTO replica (partition, bucket, storage_id, promised_epoch, promised_node,
              promised_start, history, indexed)
            VALUES (?, ?, ?, ?, ?, ?, ?, 0)
            ON CONFLICT (partition) DO UPDATE SET storage_id = excluded.storage_id,
              promised_epoch = excluded.promised_epoch, promised_node = excluded.promised_node,
              promised_start = excluded.promised_start, history = excluded.history
            """;

    private static final String INSERT_ENTRIES =
            """
            INSERT INTO entry (partition, index, epoch, kind, next_sequence, checksum, encoded)
            SELECT * FROM unnest(?::int[], ?::bigint[], ?::bigint[], ?::smallint[], ?::bigint[],
              ?::int[], ?::bytea[])
            """;

    /// Counts a sync, and changes no row unless the [Fence] holds.
    private static final String COUNT_SYNC =
            "UPDATE bucket SET syncs = syncs + 1, lineage = ?"
                    + " WHERE bucket = ? AND run = ? AND syncs = ?";

    private static final String COUNT_AND_INSERT =
            "WITH counted AS (%s RETURNING 1) %s WHERE EXISTS (SELECT FROM counted)"
                    .formatted(COUNT_SYNC, INSERT_ENTRIES);

    /// The state in which a sync expects the row of its bucket.
    ///
    /// @param timeline is stored with the sync, and not compared
    record Fence(String timeline, int bucket, long run, long syncs) {
        private Object[] parameters() {
            return new Object[] {timeline, bucket, run, syncs};
        }
    }

    private record Replica(UUID storageId, HardState hardState) {}

    private record Appended(Entry entry, long nextSequence) {}

    private final Map<PartitionId, Long> truncations = new TreeMap<>();
    private final Map<PartitionId, Replica> replicas = new TreeMap<>();
    private final List<PartitionId> formatted = new ArrayList<>();
    private final List<PartitionId> removed = new ArrayList<>();
    private final List<Appended> appended = new ArrayList<>();

    void remove(PartitionId partition) {
        removed.add(partition);
    }

    /// {@return whether a log is removed or formatted}
    boolean dropsLogs() {
        return !removed.isEmpty() || !formatted.isEmpty();
    }

    void format(PartitionId partition) {
        formatted.add(partition);
    }

    void truncateAfter(PartitionId partition, long lastIndex) {
        truncations.put(partition, lastIndex);
    }

    void saveReplica(PartitionId partition, UUID storageId, HardState hardState) {
        replicas.put(partition, new Replica(storageId, hardState));
    }

    /// @param nextSequence the sequence after the events of the entry
    void append(Entry entry, long nextSequence) {
        appended.add(new Appended(entry, nextSequence));
    }

    /// {@return whether rows of the table `replica` change}
    boolean changesReplicas() {
        return !replicas.isEmpty() || dropsLogs();
    }

    /// {@return whether [#addTo] adds one statement, which needs no transaction around it}
    boolean isSingleStatement() {
        return !changesReplicas()
                && truncations.isEmpty()
                && !appended.isEmpty()
                && appended.stream().mapToLong(each -> each.entry().lengthBytes()).sum()
                        < STATEMENT_BYTES;
    }

    /// Adds the statements that count the sync and write the changes. The first one changes no row
    /// unless the fence holds; any others must then be rolled back.
    void addTo(SqlBatch batch, Fence fence) throws SQLException {
        if (isSingleStatement()) {
            batch.add(
                    COUNT_AND_INSERT,
                    Stream.of(fence.parameters(), columns(batch, appended))
                            .flatMap(Arrays::stream)
                            .toArray());
            return;
        }
        batch.add(COUNT_SYNC, fence.parameters());
        for (PartitionId partition : removed) {
            batch.add("UPDATE replica SET indexed = -1 WHERE partition = ?", partition.value());
            EventPurger.forget(batch, partition);
        }
        for (PartitionId partition : formatted) {
            // First, since the SpaceReclaimer locks the rows in this order.
            batch.add("UPDATE replica SET indexed = 0 WHERE partition = ?", partition.value());
            EventPurger.forget(batch, partition);
            batch.add("DELETE FROM event WHERE partition = ?", partition.value());
            batch.add("DELETE FROM entry WHERE partition = ?", partition.value());
        }
        truncations.forEach((partition, lastIndex) ->
                batch.add(
                        "DELETE FROM entry WHERE partition = ? AND index > ?",
                        partition.value(),
                        lastIndex));
        replicas.forEach((partition, replica) -> {
            HardState hardState = replica.hardState();
            batch.add(
                    SAVE_REPLICA,
                    partition.value(),
                    fence.bucket(),
                    replica.storageId(),
                    hardState.promisedEpoch(),
                    hardState.promisedTo().node().name(),
                    hardState.promisedTo().startedAt(),
                    hardState.history());
        });
        int from = 0;
        while (from < appended.size()) {
            int to = from;
            for (long bytes = 0; to < appended.size() && bytes < STATEMENT_BYTES; to++) {
                bytes += appended.get(to).entry().lengthBytes();
            }
            batch.add(INSERT_ENTRIES, columns(batch, appended.subList(from, to)));
            from = to;
        }
    }

    private static Object[] columns(SqlBatch batch, List<Appended> rows) throws SQLException {
        int count = rows.size();
        Integer[] partitions = new Integer[count];
        Long[] indexes = new Long[count];
        Long[] epochs = new Long[count];
        Short[] kinds = new Short[count];
        Long[] sequences = new Long[count];
        Integer[] checksums = new Integer[count];
        byte[][] encoded = new byte[count][];
        for (int i = 0; i < count; i++) {
            Entry entry = rows.get(i).entry();
            partitions[i] = entry.partition().value();
            indexes[i] = entry.index();
            epochs[i] = entry.epoch();
            kinds[i] = (short) entry.kind().code();
            sequences[i] = rows.get(i).nextSequence();
            checksums[i] = entry.originalChecksum();
            encoded[i] = LogTable.bytes(entry);
        }
        return new Object[] {
            batch.array("int4", partitions),
            batch.array("int8", indexes),
            batch.array("int8", epochs),
            batch.array("int2", kinds),
            batch.array("int8", sequences),
            batch.array("int4", checksums),
            batch.array("bytea", encoded)
        };
    }
}
