package io.ridgeline.storage.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.spi.storage.EventStorageProvider;
import io.ridgeline.spi.storage.LogBucket;
import io.ridgeline.spi.tck.DurableStorageContract;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.HexFormat;
import java.util.Map;

/// Runs the contract of a storage.
class PostgresStorageContractTest extends DurableStorageContract {
    private final Map<String, String> settings = database().newSettings();

    TestDatabase database() {
        return TestDatabase.shared();
    }

    @Override
    protected EventStorageProvider provider() {
        return new PostgresStorageProvider();
    }

    @Override
    protected Map<String, String> settings() {
        return settings;
    }

    @Override
    protected boolean hasFilterIndex() {
        return true;
    }

    @Override
    protected boolean hasQueryIndex() {
        return true;
    }

    @Override
    protected boolean purgesTrimmedEvents() {
        return true;
    }

    @Override
    protected void damage(Path dataFolder, ByteBuffer entry) throws SQLException {
        byte[] bytes = new byte[entry.remaining()];
        entry.get(bytes);
        String encoded = "'\\x" + HexFormat.of().formatHex(bytes) + "'::bytea";
        int at = bytes.length - 3;
        int changed =
                TestDatabase.execute(
                        settings,
                        "UPDATE entry SET encoded = set_byte(encoded, %d, %d) WHERE encoded = %s"
                                .formatted(at, (bytes[at] & 0xFF) ^ 4, encoded));
        assertThat(changed).isEqualTo(1);
    }

    /// Searches the text of all rows of all tables, as a dump has it.
    @Override
    protected boolean isStored(Path dataFolder, byte[] bytes) throws SQLException {
        String tables =
                TestDatabase.query(
                        settings,
                        "SELECT string_agg(tablename, ',') FROM pg_tables WHERE schemaname = current_schema()");
        for (String table : tables.split(",", -1)) {
            String rows =
                    TestDatabase.query(
                            settings,
                            "SELECT coalesce(string_agg(t::text, ''), '') FROM " + table + " t");
            if (rows.contains(HexFormat.of().formatHex(bytes))
                    || rows.contains(new String(bytes, StandardCharsets.ISO_8859_1))
                    || (bytes.length == Integer.BYTES
                            && rows.contains("," + ByteBuffer.wrap(bytes).getInt() + ","))) {
                return true;
            }
        }
        return false;
    }

    @Override
    protected void deleteAll(Path dataFolder) throws SQLException {
        TestDatabase.execute(settings, "DROP SCHEMA " + settings.get("schema") + " CASCADE");
    }

    /// {@return the size of the tables, without the space that PostgreSQL has released for new
    /// rows}
    @Override
    protected long usedBytes(Path dataFolder, LogBucket bucket) throws SQLException {
        TestDatabase.execute(
                settings, "CREATE EXTENSION IF NOT EXISTS pg_freespacemap SCHEMA public");
        return Long.parseLong(
                TestDatabase.query(
                        settings,
                        """
                        SELECT sum(pg_relation_size(name)
                          - (SELECT coalesce(sum(public.pg_freespace(name, page)), 0)
                             FROM generate_series(0, pg_relation_size(name) / 8192 - 1) AS page))
                        FROM unnest('{entry,event}'::regclass[]) AS name
                        """));
    }
}
