package io.ridgeline.storage.postgres.log;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.event.Trim;
import io.ridgeline.storage.postgres.connection.Database;
import io.ridgeline.storage.postgres.sql.StoredText;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// What the table `event` knows of the streams and ids of announced transactions, fetched with one
/// query for all partitions of a bucket.
///
/// The answers are valid as long as no entries move from [RecentEntries] to the table. Belongs to
/// the owner of the bucket.
final class PrefetchedLookups {
    /// The last version of each stream, and the ids that exist.
    private static final String QUERY =
            """
            SELECT place, coalesce((
              SELECT version FROM event
              WHERE stream = wanted.stream AND partition_key = wanted.key
                AND partition = wanted.partition
              ORDER BY version DESC LIMIT 1), -1), 0, NULL::uuid
            FROM unnest(?::int[], ?::text[], ?::text[])
              WITH ORDINALITY AS wanted (partition, stream, key, place)
            UNION ALL
            SELECT 0, 0, partition, id FROM event WHERE id = ANY (?)
            """;

    /// More than one turn of a node needs.
    private static final int ANSWERS_MAX = 250_000;

    private final Database database;
    private final Set<StreamPlace> announcedStreams = new HashSet<>();
    private final Set<IdPlace> announcedIds = new HashSet<>();
    private final Map<StreamPlace, Long> versions = new HashMap<>();
    private final Set<IdPlace> absentIds = new HashSet<>();

    private record StreamPlace(PartitionId partition, StreamKey stream) {}

    private record IdPlace(PartitionId partition, UUID id) {}

    PrefetchedLookups(Database database) {
        this.database = database;
    }

    /// @param withTrims whether the streams' trims will be looked up, too, in search of tombstones
    void announce(PartitionId partition, Transaction transaction, boolean withTrims) {
        for (StreamKey stream : transaction.streams()) {
            announcedStreams.add(new StreamPlace(partition, stream));
            if (withTrims && !transaction.isTrim()) {
                announcedStreams.add(new StreamPlace(partition, Trim.streamOf(stream)));
            }
        }
        Events events = transaction.events();
        while (events.next()) {
            announcedIds.add(new IdPlace(partition, events.id()));
        }
    }

    /// {@return the last version of a stream in the table, −1 if it has none; null if the stream
    /// was not announced}
    @Nullable Long lastVersion(PartitionId partition, StreamKey stream) {
        fetch();
        return versions.get(new StreamPlace(partition, stream));
    }

    /// {@return whether an id was announced, and the table has no such event}
    boolean isAbsent(PartitionId partition, UUID id) {
        fetch();
        return absentIds.contains(new IdPlace(partition, id));
    }

    private void fetch() {
        if (announcedIds.isEmpty()) {
            return;
        }
        List<StreamPlace> streams = List.copyOf(announcedStreams);
        UUID[] ids = announcedIds.stream().map(IdPlace::id).toArray(UUID[]::new);
        if (versions.size() + absentIds.size() > ANSWERS_MAX) {
            // Requests that change nothing leave them unused.
            versions.clear();
            absentIds.clear();
        }
        Set<IdPlace> found = new HashSet<>();
        database.query(connection -> find(connection, streams, ids, found));
        announcedIds.removeAll(found);
        absentIds.addAll(announcedIds);
        announcedStreams.clear();
        announcedIds.clear();
    }

    /// Adds the versions of the streams.
    ///
    /// @param found receives the ids that exist
    private boolean find(
            Connection connection, List<StreamPlace> streams, UUID[] ids, Set<IdPlace> found)
            throws SQLException {
        Integer[] partitions = new Integer[streams.size()];
        StoredText stored = StoredText.of(connection);
        String[] names = new String[streams.size()];
        String[] keys = new String[streams.size()];
        for (int i = 0; i < names.length; i++) {
            partitions[i] = streams.get(i).partition().value();
            names[i] = stored.name(streams.get(i).stream().stream());
            keys[i] = stored.name(streams.get(i).stream().partitionKey());
        }
        try (PreparedStatement statement = connection.prepareStatement(QUERY)) {
            statement.setArray(1, connection.createArrayOf("int4", partitions));
            statement.setArray(2, connection.createArrayOf("text", names));
            statement.setArray(3, connection.createArrayOf("text", keys));
            statement.setArray(4, connection.createArrayOf("uuid", ids));
            try (ResultSet rows = statement.executeQuery()) {
                while (rows.next()) {
                    int place = rows.getInt(1);
                    if (place > 0) {
                        versions.put(streams.get(place - 1), rows.getLong(2));
                    } else {
                        found.add(
                                new IdPlace(
                                        new PartitionId(rows.getInt(3)),
                                        rows.getObject(4, UUID.class)));
                    }
                }
                return true;
            }
        }
    }

    /// Forgets everything.
    void clear() {
        announcedStreams.clear();
        announcedIds.clear();
        versions.clear();
        absentIds.clear();
    }
}
