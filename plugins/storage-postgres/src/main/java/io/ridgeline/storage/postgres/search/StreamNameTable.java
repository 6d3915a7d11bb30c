package io.ridgeline.storage.postgres.search;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.storage.postgres.sql.StoredText;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The SQL that reads the table `stream_name`.
public final class StreamNameTable {
    /// The first result tells whether the partition has substitutes for names. The prefix is
    /// checked after the limit, so that the search ends with the first name that lacks it.
    private static final String LIST =
            """
            SELECT FROM stream_name
            WHERE partition = ? AND (is_substitute(stream) OR is_substitute(partition_key)) LIMIT 1;
            SELECT partition_key, stream FROM (
              SELECT partition_key, stream FROM stream_name
              WHERE partition = ? AND (stream, partition_key) > (?, ?) AND index <= ?
              ORDER BY stream, partition_key LIMIT ?) AS next
            WHERE starts_with(stream, ?) ORDER BY stream, partition_key
            """;

    private StreamNameTable() {}

    /// {@return the first streams with a prefix after a given one; no list if the table cannot tell
    /// their order, because of the encoding of the database or of very long names}
    public static Optional<List<StreamKey>> list(
            Connection connection,
            PartitionId partition,
            String prefix,
            StreamKey after,
            long lastIndex,
            int countMax)
            throws SQLException {
        if (!StoredText.encoding(connection).equals(StoredText.UTF8)
                || Stream.of(prefix, after.stream(), after.partitionKey())
                        .anyMatch(text -> text.indexOf('\0') >= 0)) {
            return Optional.empty();
        }
        // No stream has an empty partition key.
        StreamKey beforePrefix = new StreamKey("", prefix);
        StreamKey start = StreamKey.BY_NAME.compare(after, beforePrefix) > 0 ? after : beforePrefix;
        try (PreparedStatement statement = connection.prepareStatement(LIST)) {
            statement.setInt(1, partition.value());
            statement.setInt(2, partition.value());
            statement.setString(3, start.stream());
            statement.setString(4, start.partitionKey());
            statement.setLong(5, lastIndex);
            statement.setInt(6, countMax);
            statement.setString(7, prefix);
            statement.execute();
            try (ResultSet substitutes = statement.getResultSet()) {
                if (substitutes.next()) {
                    return Optional.empty();
                }
            }
            statement.getMoreResults();
            List<StreamKey> found = new ArrayList<>();
            try (ResultSet rows = statement.getResultSet()) {
                while (rows.next()) {
                    found.add(new StreamKey(rows.getString(1), rows.getString(2)));
                }
            }
            return Optional.of(found);
        }
    }
}
