package io.ridgeline.storage.postgres.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.event.Trim;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EventStorage;
import io.ridgeline.spi.storage.LogBucket;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.storage.PartitionLog;
import io.ridgeline.storage.postgres.TestDatabase;
import io.ridgeline.storage.postgres.TestStorage;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class LostTombstonesTest {
    private static final PartitionId P = new PartitionId(3);

    @ParameterizedTest
    @EnumSource(Trim.Kind.class)
    void aDamagedTombstoneOfAnyKindIsRebuiltExactly(Trim.Kind kind) throws SQLException {
        Map<String, String> settings = TestDatabase.shared().newSettings();
        Transaction tombstone =
                Trim.tombstone(new StreamKey("k", "s")).toTransaction(kind, new UUID(1, 2), 7);
        tombstone.assign(0, new long[] {0});
        Trim.assign(tombstone, Trim.DELETED);
        Entry entry = Entry.of(P, new LogPosition(1, 1), tombstone);
        try (EventStorage storage = TestStorage.open(settings)) {
            LogBucket bucket = storage.bucket(0);
            PartitionLog log = bucket.open(P);
            log.append(entry);
            TestStorage.confirm(bucket, log);
        }
        LogTable.Row damaged =
                new LogTable.Row(
                        1,
                        1,
                        entry.kind().code(),
                        entry.originalChecksum(),
                        ByteBuffer.allocate(0),
                        1);

        try (Connection connection =
                DriverManager.getConnection(settings.get("url"), settings.get("username"), "")) {
            connection.setSchema(settings.get("schema"));

            assertThat(LostTombstones.rebuild(connection, P, damaged).map(Entry::encoded))
                    .contains(entry.encoded());
        }
    }
}
