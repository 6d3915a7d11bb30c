package io.ridgeline.storage.postgres.search;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Tag;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.support.FilterTerm;
import io.ridgeline.storage.postgres.sql.StoredText;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.LongStream;

/// The SQL that reads the posting lists in the table `event_term`, for one search.
///
/// @param sequenceEnd the end of the range to search
public record TermTable(PartitionId partition, Direction direction, long sequenceEnd) {
    private static final int BLOCK_BITS = 6;

    /// {@return the next sequences with a term; none only at the end of the range}
    ///
    /// @param rowsMax the number of rows to read at a time, each with up to 64 sequences
    public long[] postings(Connection connection, FilterTerm term, long from, int rowsMax)
            throws SQLException {
        boolean isForward = direction == Direction.FORWARD;
        long next = from;
        while (next >= 0 && next < sequenceEnd) {
            Map<Long, Long> blocks = blocks(connection, term, next >> BLOCK_BITS, rowsMax);
            if (blocks.isEmpty()) {
                break;
            }
            LongStream.Builder found = LongStream.builder();
            for (Map.Entry<Long, Long> block : blocks.entrySet()) {
                long first = block.getKey() << BLOCK_BITS;
                for (int i = 0; i < Long.SIZE; i++) {
                    int bit = isForward ? i : Long.SIZE - 1 - i;
                    long sequence = first + bit;
                    if ((block.getValue() >>> bit & 1) != 0
                            && sequence < sequenceEnd
                            && (isForward ? sequence >= from : sequence <= from)) {
                        found.add(sequence);
                    }
                }
                next = isForward ? first + Long.SIZE : first - 1;
            }
            long[] sequences = found.build().toArray();
            if (sequences.length > 0) {
                return sequences;
            }
        }
        return new long[0];
    }

    /// {@return the bits of the next blocks with a term} `WITH TIES` completes the last block. A
    /// literal limit keeps the planner from expecting many rows.
    private Map<Long, Long> blocks(Connection connection, FilterTerm term, long from, int rowsMax)
            throws SQLException {
        String sql =
                "SELECT block, bits FROM event_term WHERE partition = ? AND term = hashtextextended(?, "
                        + switch (term) {
                            case FilterTerm.Typed _ -> "1";
                            case FilterTerm.Category _ -> "2";
                            case FilterTerm.Tagged _ -> "hashtextextended(?, 3)";
                        }
                        + (direction == Direction.FORWARD
                                ? ") AND block >= ? ORDER BY block"
                                : ") AND block <= ? ORDER BY block DESC")
                        + " FETCH FIRST "
                        + rowsMax
                        + " ROWS WITH TIES";
        StoredText stored = StoredText.of(connection);
        String[] texts =
                switch (term) {
                    case FilterTerm.Typed(String type) -> new String[] {stored.name(type)};
                    case FilterTerm.Category(String prefix) -> new String[] {stored.prefix(prefix)};
                    case FilterTerm.Tagged(Tag tag) ->
                            new String[] {stored.text(tag.value()), stored.text(tag.key())};
                };
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            statement.setInt(1, partition.value());
            for (int i = 0; i < texts.length; i++) {
                // PostgreSQL refuses the character zero, so no stored event has it.
                statement.setString(2 + i, texts[i].replace('\0', '\1'));
            }
            statement.setLong(2 + texts.length, from);
            Map<Long, Long> blocks = new LinkedHashMap<>();
            try (ResultSet rows = statement.executeQuery()) {
                while (rows.next()) {
                    blocks.merge(rows.getLong(1), rows.getLong(2), (one, other) -> one | other);
                }
            }
            return blocks;
        }
    }
}
