package io.ridgeline.storage.postgres.log;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.event.Trim;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.storage.postgres.connection.Database;
import io.ridgeline.storage.postgres.sql.StoredText;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// What the table `event` knows of the streams and ids of announced transactions, fetched with one
/// query for all partitions of a bucket.
///
/// The answers are valid as long as no entries move from [RecentEntries] to the table. The
/// [StoredVersions] and the [UnusedIds] follow these moves, so an append to a stream in use needs
/// no query at all. Belongs to the owner of the bucket.
final class PrefetchedLookups {
    /// The last version of each stream, the ids that exist, and the next id after a given one.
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
            UNION ALL
            (SELECT -1, 0, 0, id FROM event WHERE id > ?::uuid ORDER BY id LIMIT 1)
            """;

    /// More than one turn of a node needs.
    private static final int ANSWERS_MAX = 250_000;

    private final Database database;
    private final Set<StreamPlace> announcedStreams = new HashSet<>();
    private final Set<IdPlace> announcedIds = new HashSet<>();
    private final Map<StreamPlace, Long> versions = new HashMap<>();
    private final Set<IdPlace> absentIds = new HashSet<>();
    private final StoredVersions storedVersions = new StoredVersions();
    private UnusedIds unusedIds = UnusedIds.NONE;

    /// The range that replaces [#unusedIds] at the next [#clear].
    private @Nullable UnusedIds nextUnused;

    private record StreamPlace(PartitionId partition, StreamKey stream) {}

    private record IdPlace(PartitionId partition, UUID id) {}

    PrefetchedLookups(Database database) {
        this.database = database;
    }

    /// @param withTrims whether the streams' trims will be looked up, too, in search of tombstones
    void announce(PartitionId partition, Transaction transaction, boolean withTrims) {
        for (StreamKey stream : transaction.streams()) {
            announce(partition, stream);
            if (withTrims && !transaction.isTrim()) {
                announce(partition, Trim.streamOf(stream));
            }
        }
        Events events = transaction.events();
        while (events.next()) {
            UUID id = events.id();
            if (!unusedIds.contains(id)) {
                announcedIds.add(new IdPlace(partition, id));
            }
        }
    }

    private void announce(PartitionId partition, StreamKey stream) {
        if (storedVersions.get(partition, stream) == null) {
            announcedStreams.add(new StreamPlace(partition, stream));
        }
    }

    /// {@return the last version of a stream in the table, −1 if it has none; null if the stream
    /// was not announced}
    @Nullable Long lastVersion(PartitionId partition, StreamKey stream) {
        Long known = storedVersions.get(partition, stream);
        if (known != null) {
            return known;
        }
        fetch();
        return versions.get(new StreamPlace(partition, stream));
    }

    /// {@return whether the table is known to have no event with an id}
    boolean isAbsent(PartitionId partition, UUID id) {
        if (unusedIds.contains(id)) {
            return true;
        }
        fetch();
        return absentIds.contains(new IdPlace(partition, id));
    }

    private void fetch() {
        if (announcedIds.isEmpty() && announcedStreams.isEmpty()) {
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
        UUID highest = Arrays.stream(ids).max(UnusedIds.ORDER).orElse(null);
        Optional<UUID> next =
                database.query(connection -> find(connection, streams, ids, highest, found));
        announcedIds.removeAll(found);
        absentIds.addAll(announcedIds);
        // Other ids of this turn may lie in the present range, and were not announced.
        nextUnused = highest == null ? nextUnused : new UnusedIds(highest, next.orElse(null));
        announcedStreams.clear();
        announcedIds.clear();
    }

    /// Adds the versions of the streams.
    ///
    /// @param found receives the ids that exist
    /// @return the id in the table that follows `highest`
    private Optional<UUID> find(
            Connection connection,
            List<StreamPlace> streams,
            UUID[] ids,
            @Nullable UUID highest,
            Set<IdPlace> found)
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
            statement.setObject(5, highest, Types.OTHER);
            try (ResultSet rows = statement.executeQuery()) {
                UUID next = null;
                while (rows.next()) {
                    int place = rows.getInt(1);
                    if (place > 0) {
                        StreamPlace stream = streams.get(place - 1);
                        versions.put(stream, rows.getLong(2));
                        storedVersions.put(stream.partition(), stream.stream(), rows.getLong(2));
                    } else if (place < 0) {
                        next = rows.getObject(4, UUID.class);
                    } else {
                        found.add(
                                new IdPlace(
                                        new PartitionId(rows.getInt(3)),
                                        rows.getObject(4, UUID.class)));
                    }
                }
                return Optional.ofNullable(next);
            }
        }
    }

    /// Notes that the events of an entry have moved to the table. [#clear] must come first.
    void onStored(Entry entry) {
        if (!entry.hasEvents()) {
            return;
        }
        Transaction transaction = entry.transaction();
        for (int place = 0; place < transaction.streams().size(); place++) {
            storedVersions.put(
                    entry.partition(),
                    transaction.streams().get(place),
                    transaction.nextVersion(place) - 1);
        }
        for (Events event = transaction.events(); event.next(); ) {
            unusedIds = unusedIds.without(event.id());
        }
    }

    /// Forgets everything, since rows of the table are deleted or replaced.
    void reset() {
        clear();
        storedVersions.clear();
        unusedIds = UnusedIds.NONE;
    }

    /// Forgets the announcements and their answers.
    void clear() {
        if (nextUnused != null) {
            unusedIds = nextUnused;
            nextUnused = null;
        }
        announcedStreams.clear();
        announcedIds.clear();
        versions.clear();
        absentIds.clear();
    }
}
