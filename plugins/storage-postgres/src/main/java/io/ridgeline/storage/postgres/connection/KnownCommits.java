package io.ridgeline.storage.postgres.connection;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.storage.StorageException.Kind;
import io.ridgeline.storage.postgres.sql.SqlQueries;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// The progress that this process has committed, which every server must have before it is used.
/// Thread-safe.
///
/// A writer reports progress after its commit. Before it commits a step back, it calls a method
/// `forget…`, which waits for a running check.
public final class KnownCommits {
    private final Map<Integer, Long> syncs = new ConcurrentHashMap<>();
    private final Map<Integer, Long> indexed = new ConcurrentHashMap<>();
    private final Map<String, Long> valueChecksums = new ConcurrentHashMap<>();

    /// The buckets that have dealt with all losses before this process.
    private final Set<Integer> loaded = ConcurrentHashMap.newKeySet();

    /// 0 until this process is the owner.
    private volatile long run;

    public void setRun(long newRun) {
        run = newRun;
    }

    public void setSyncs(int bucket, long count) {
        syncs.put(bucket, count);
    }

    public void setLoaded(int bucket) {
        loaded.add(bucket);
    }

    /// Notes the last entry of a log whose events are in the table `event`.
    public void setIndexed(PartitionId partition, long index) {
        indexed.put(partition.value(), index);
    }

    public synchronized void forgetIndexed(PartitionId partition) {
        indexed.remove(partition.value());
    }

    public void setValue(String name, int checksum) {
        valueChecksums.put(name, (long) checksum);
    }

    public synchronized void forgetValue(String name) {
        valueChecksums.remove(name);
    }

    /// @throws StorageException of kind `FAILED` if the server lacks a commit, or if another
    ///   process has opened the storage
    synchronized void requireAll(Connection connection) throws SQLException {
        if (run == 0) {
            return;
        }
        // Copied first, since commits continue on other connections.
        Map<Integer, Long> knownSyncs = Map.copyOf(syncs);
        Map<Integer, Long> knownIndexed = Map.copyOf(indexed);
        Map<String, Long> knownValues = Map.copyOf(valueChecksums);
        long storedRun = SqlQueries.number(connection, 0, "SELECT run FROM owner");
        if (storedRun > run) {
            throw OwnerLock.replaced();
        }
        if (storedRun < run
                || isBehind(read(connection, "SELECT bucket, syncs FROM bucket"), knownSyncs)
                || isBehind(
                        read(connection, "SELECT partition, indexed FROM replica"), knownIndexed)
                || !read(connection, "SELECT name, checksum FROM node_value")
                        .entrySet()
                        .containsAll(knownValues.entrySet())) {
            throw lost();
        }
    }

    private static boolean isBehind(Map<Object, Long> stored, Map<Integer, Long> known) {
        return known.entrySet().stream()
                .anyMatch(each -> stored.getOrDefault(each.getKey(), -1L) < each.getValue());
    }

    private static Map<Object, Long> read(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            Map<Object, Long> found = new HashMap<>();
            while (rows.next()) {
                found.put(rows.getObject(1), rows.getLong(2));
            }
            return found;
        }
    }

    /// Records that a timeline has all commits, so that the next process does not suspect it.
    public void saveTimeline(Connection connection, String timeline) throws SQLException {
        if (loaded.isEmpty()) {
            return;
        }
        Object[] parameters = {timeline, run, connection.createArrayOf("int4", loaded.toArray())};
        String outdated = "lineage <> ? AND run = ? AND bucket = ANY (?)";
        // A server that is read-only for a while can still answer queries.
        if (SqlQueries.number(
                        connection, 0, "SELECT count(*) FROM bucket WHERE " + outdated, parameters)
                == 0) {
            return;
        }
        try (PreparedStatement statement =
                connection.prepareStatement("UPDATE bucket SET lineage = ? WHERE " + outdated)) {
            statement.setString(1, timeline);
            for (int i = 0; i < parameters.length; i++) {
                statement.setObject(i + 2, parameters[i]);
            }
            statement.execute();
        }
    }

    /// {@return the failure of a process whose commits are missing}
    public static StorageException lost() {
        return new StorageException(
                Kind.FAILED,
                "the database has lost committed transactions, probably when it failed"
                        + " over; restart this node, which then copies what it lacks"
                        + " from other replicas");
    }
}
