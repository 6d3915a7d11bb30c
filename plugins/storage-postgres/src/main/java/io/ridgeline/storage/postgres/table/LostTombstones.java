package io.ridgeline.storage.postgres.table;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.event.Trim;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.LogPosition;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Optional;
import java.util.UUID;

/// Rebuilds a damaged tombstone from its row in the table `event`, since giving it up would reopen
/// its stream (decision 16).
public final class LostTombstones {
    /// The dry run of a repair may see a table without the column `ordinal`.
    private static final String SELECT =
            """
            SELECT partition_key, substr(stream, length(type) + 2), id, version,
              (extract(epoch FROM created_at) * 1000000)::bigint, (to_jsonb(v) ->> 'ordinal')::bigint
            FROM event v WHERE partition = ? AND sequence = ? AND type = '$trim'
            """;

    private LostTombstones() {}

    /// {@return the tombstone that has the checksum of a damaged row; empty if the entry was
    /// something else}
    public static Optional<Entry> rebuild(
            Connection connection, PartitionId partition, LogTable.Row damaged)
            throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(SELECT)) {
            statement.setInt(1, partition.value());
            statement.setLong(2, damaged.nextSequence() - 1);
            try (ResultSet rows = statement.executeQuery()) {
                if (damaged.checksum() == 0 || !rows.next()) {
                    return Optional.empty();
                }
                // The row lacks the trim's kind, so the checksum has to tell it.
                for (Trim.Kind kind : Trim.Kind.values()) {
                    Entry candidate = tombstone(kind, rows, partition, damaged);
                    if (damaged.matches(candidate)) {
                        return Optional.of(candidate);
                    }
                }
                return Optional.empty();
            }
        }
    }

    private static Entry tombstone(
            Trim.Kind kind, ResultSet event, PartitionId partition, LogTable.Row damaged)
            throws SQLException {
        Transaction tombstone =
                Trim.tombstone(new StreamKey(event.getString(1), event.getString(2)))
                        .toTransaction(kind, event.getObject(3, UUID.class), event.getLong(5));
        tombstone.assign(damaged.nextSequence() - 1, new long[] {event.getLong(4)});
        Trim.assign(tombstone, Trim.DELETED);
        long commitTime = event.getLong(6);
        return Entry.of(
                partition,
                new LogPosition(damaged.index(), damaged.epoch()),
                commitTime == 0 ? tombstone : tombstone.committedAt(commitTime));
    }
}
