package io.ridgeline.storage.postgres.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.Ordinals;
import io.ridgeline.spi.event.Query;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Tag;
import io.ridgeline.spi.event.Trim;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.spi.storage.EventStorage;
import io.ridgeline.spi.storage.LogBucket;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.storage.PartitionLog;
import io.ridgeline.spi.storage.Search;
import io.ridgeline.spi.storage.Selection;
import io.ridgeline.spi.tck.SearchResult;
import io.ridgeline.spi.tck.SelectionResult;
import io.ridgeline.spi.tck.TestEntries;
import io.ridgeline.storage.postgres.PostgresStorageProvider;
import io.ridgeline.storage.postgres.TestDatabase;
import io.ridgeline.storage.postgres.TestStorage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class QuerySchemaTest {
    private static final PartitionId P = new PartitionId(3);
    private static final List<Tag> TAGS = List.of(new Tag("a", "1"), new Tag("a", "2"));
    private static final Search SEARCH =
            new Search("k", new Query(List.of(new Query.Item(List.of("T"), TAGS))), -1);

    private final Map<String, String> settings = TestDatabase.shared().newSettings();
    private EventStorage storage = TestStorage.open(settings);
    private LogBucket bucket = storage.bucket(0);
    private PartitionLog log = bucket.open(P);

    @AfterEach
    void close() {
        storage.close();
    }

    private void reopen() {
        storage.close();
        storage = TestStorage.open(settings);
        bucket = storage.bucket(0);
        log = bucket.open(P);
    }

    private void append(int count, int dataBytes) {
        for (int i = 0; i < count; i++) {
            UUID id = TestEntries.id(log.state().nextSequence());
            log.append(
                    TestEntries.next(
                            log,
                            P,
                            1,
                            "k",
                            List.of(TestEntries.event(id, "s", "T", TAGS, dataBytes))));
        }
        confirm();
    }

    private void confirm() {
        bucket.sync();
        log.confirm(log.state().last());
        while (bucket.maintain()) {
            LockSupport.parkNanos(1_000_000);
        }
    }

    private List<Long> matches(Search search) {
        return SearchResult.of(log.reader(), search, log.state().last().index(), 1 << 20)
                .sequences();
    }

    private List<Long> selected() {
        Selection selection = new Selection(List.of(), SEARCH.query());
        long last = log.state().last().index();
        return SelectionResult.of(log.reader(), selection, 0, Direction.FORWARD, last, 1 << 20)
                .sequences();
    }

    private List<StreamKey> streams() {
        return log.reader().streams("", new StreamKey("", ""), Long.MAX_VALUE, 10).orElseThrow();
    }

    private long number(String sql) throws SQLException {
        return Long.parseLong(TestDatabase.query(settings, sql));
    }

    private List<String> problems() {
        storage.close();
        return new PostgresStorageProvider().verify(TestStorage.context(settings)).problems();
    }

    @Test
    void eventsOfThePreviousReleaseAreIndexedWithoutANewVersion() throws SQLException {
        append(3, 1);
        TestDatabase.execute(
                settings,
                """
                DROP FUNCTION refuse_unerasing_release, is_erased CASCADE;
                DROP INDEX entry_erased;
                ALTER TABLE trimmed_stream DROP COLUMN erased_index, DROP COLUMN erased_locks_index;
                DROP FUNCTION refuse_untimed_release CASCADE;
                ALTER TABLE event DROP COLUMN ordinal CASCADE;
                DROP FUNCTION add_terms, delete_terms, filter_terms, is_substitute CASCADE;
                DROP TABLE event_term, stream_name;
                DROP FUNCTION add_tags, delete_tags, tag_terms, refuse_old_release CASCADE;
                DROP TABLE event_tag, trimmed_stream, query_version CASCADE;
                DROP INDEX entry_locks, event_key, event_key_type, event_key_sample
                """);
        assertThat(problems()).isEmpty();
        reopen();
        assertThat(matches(SEARCH)).containsExactly(0L, 1L, 2L);
        assertThat(number("SELECT max(version) FROM schema_version")).isEqualTo(1);
        TestDatabase.execute(settings, "DELETE FROM event_tag WHERE sequence = 1");
        assertThat(problems()).containsExactly("the table event_tag lacks 2 tags");
    }

    @Test
    void laterScriptsReachADatabaseOfThePreviousRelease() throws SQLException {
        append(1, 1);
        TestDatabase.execute(
                settings,
                """
                DROP FUNCTION refuse_unerasing_release, is_erased CASCADE;
                DROP INDEX entry_erased;
                ALTER TABLE trimmed_stream DROP COLUMN erased_index, DROP COLUMN erased_locks_index;
                DROP FUNCTION refuse_untimed_release CASCADE;
                ALTER TABLE event DROP COLUMN ordinal CASCADE;
                DROP FUNCTION add_terms, delete_terms, filter_terms, is_substitute CASCADE;
                DROP TABLE event_term, stream_name, query_version;
                ALTER FUNCTION json_or_null PARALLEL SAFE
                """);
        reopen();
        assertThat(
                        TestDatabase.query(
                                settings,
                                "SELECT proparallel FROM pg_proc WHERE oid = 'json_or_null'::regproc"))
                .isEqualTo("u");
        assertThat(number("SELECT max(version) FROM query_version"))
                .isEqualTo(QuerySchema.SCRIPTS.size());
        // The previous release refuses any other version.
        assertThat(number("SELECT max(version) FROM schema_version")).isEqualTo(1);
        assertThat(matches(SEARCH)).containsExactly(0L);
        assertThat(selected()).containsExactly(0L);
        assertThat(streams()).containsExactly(new StreamKey("k", "s"));
        assertThat(number("SELECT ordinal FROM events")).isEqualTo(Ordinals.untimed(P, 0));

        TestDatabase.execute(settings, "DELETE FROM event_term; DELETE FROM stream_name");
        assertThat(problems())
                .containsExactly(
                        "the table event_term lacks 3 types, categories or tags",
                        "the table stream_name lacks 1 streams");
    }

    /// An edit would never reach existing databases. Add a script, and its line here.
    @Test
    void everyScriptIsUsedAndNoneIsEdited() throws IOException {
        Path resources = Path.of("src/main/resources");
        Map<String, String> checksums = new TreeMap<>();
        try (Stream<Path> files = Files.walk(resources.resolve("db"))) {
            for (Path script : files.filter(Files::isRegularFile).toList()) {
                CRC32 crc = new CRC32();
                Files.readAllLines(script)
                        .forEach(
                                line -> crc.update((line + "\n").getBytes(StandardCharsets.UTF_8)));
                checksums.put(
                        resources.relativize(script).toString(), Long.toHexString(crc.getValue()));
            }
        }
        assertThat(checksums)
                .isEqualTo(
                        Map.of(
                                "db/ridgeline/V1__create_tables.sql",
                                "28911c7b",
                                "db/ridgeline-query/V1__index_types_and_tags.sql",
                                "1b5122c2",
                                "db/ridgeline-query/V2__read_all_json.sql",
                                "4c09d2db",
                                "db/ridgeline-query/V3__index_filters_and_names.sql",
                                "2cfeb1a3",
                                "db/ridgeline-query/V4__show_commit_times.sql",
                                "78a82c04",
                                "db/ridgeline-query/V5__erase_events.sql",
                                "8fa9319e"));
        assertThat(checksums.keySet())
                .containsExactlyInAnyOrderElementsOf(
                        Stream.concat(Schema.SCRIPTS.stream(), QuerySchema.SCRIPTS.stream())
                                .toList());
    }

    @Test
    void thePreviousReleaseIsRefusedFromTheFirstTrimOn() throws SQLException {
        String takeOver = "UPDATE owner SET opened_at = now()";
        append(1, 1);
        TestDatabase.execute(settings, takeOver);
        log.append(TestEntries.trim(log, P, 1, new StreamKey("k", "s"), 1));
        bucket.sync();
        assertThatThrownBy(() -> TestDatabase.execute(settings, takeOver))
                .hasMessageContaining("upgrade this node");
    }

    @Test
    void thePreviousReleaseIsRefusedFromLogVersion6On() throws SQLException {
        String takeOver = "SET ridgeline.reads_trims = 'on'; UPDATE owner SET opened_at = now()";
        appendConfiguration(5);
        TestDatabase.execute(settings, takeOver);
        appendConfiguration(6);
        assertThatThrownBy(() -> TestDatabase.execute(settings, takeOver))
                .hasMessageContaining("commit times, which this release cannot read");
        reopen();
    }

    private void appendConfiguration(int logVersion) {
        log.append(
                Entry.of(
                        P,
                        new LogPosition(log.state().last().index() + 1, 1),
                        EntryKind.CONFIGURATION,
                        ByteBuffer.wrap(new byte[] {(byte) logVersion})));
        bucket.sync();
    }

    @Test
    void theViewHasOrdinalsAndCommitTimesThatSurviveAPurge() throws Exception {
        append(1, 1_000);
        long time = Ordinals.next(Ordinals.atMicros(1_798_106_400_000_032L), 5, 2);
        List<NewEvent> events =
                List.of(
                        TestEntries.event(TestEntries.id(1), "s", "T", TAGS, 1_000),
                        TestEntries.event(TestEntries.id(2), "s", "T", List.of(), 0));
        Entry untimed = TestEntries.next(log, P, 1, "k", events);
        log.append(Entry.of(P, untimed.position(), untimed.transaction().committedAt(time)));
        confirm();
        String places =
                "SELECT string_agg(concat_ws('@', ordinal, extract(epoch FROM committed_at)), ' ' ORDER BY ordinal) FROM events";
        String last = (time + 1) + "@1798106400.000032";
        assertThat(TestDatabase.query(settings, places))
                .isEqualTo("%d %d@1798106400.000032 %s", Ordinals.untimed(P, 0), time, last);

        log.append(TestEntries.trim(log, P, 1, new StreamKey("k", "s"), 2));
        confirm();
        bucket.maintain();
        Awaitility.await().until(() -> number("SELECT max(length(encoded)) FROM entry") < 1_000);
        assertThat(TestDatabase.query(settings, places)).isEqualTo(last);
        reopen();
        assertThat(
                        log.reader()
                                .transactions(2, Direction.FORWARD, 2, 1)
                                .getFirst()
                                .transaction()
                                .commitTime())
                .isEqualTo(time);
        assertThat(problems()).isEmpty();
    }

    @Test
    void recentAndPrefetchedSearchesNeedNoFurtherQuery() throws SQLException {
        // More than stays in memory.
        append(6, 500_000);
        assertThat(matches(SEARCH)).hasSize(6);
        List<Search> unique =
                List.of(new Search("x", SEARCH.query(), -1), new Search("y", SEARCH.query(), -1));
        unique.forEach(log::prefetch);
        assertThat(matches(unique.getFirst())).isEmpty();
        TestDatabase.execute(settings, "DROP TABLE event, entry CASCADE");
        assertThat(matches(unique.getLast())).isEmpty();
        assertThat(matches(SEARCH.after(3))).containsExactly(4L, 5L);
    }

    @Test
    void aLongSearchInMemorySeesEachNewTag() {
        append(300, 1);
        for (String value : List.of("truncated", "replacement")) {
            List<Tag> tags = List.of(new Tag("a", value));
            Search search =
                    new Search("k", new Query(List.of(new Query.Item(List.of(), tags))), -1);
            assertThat(matches(search)).isEmpty();
            log.truncateAfter(300);
            log.append(
                    TestEntries.next(
                            log,
                            P,
                            1,
                            "k",
                            List.of(TestEntries.event(TestEntries.id(300), "s", "T", tags, 1))));
            assertThat(matches(search)).containsExactly(300L);
        }
    }

    @Test
    void aTombstoneHidesAndPurgesAllEventsOfItsStream() throws Exception {
        append(300, 1_000);
        log.append(TestEntries.trim(log, P, 1, new StreamKey("k", "s"), Trim.DELETED));
        confirm();
        assertThat(number("SELECT count(*) FROM events")).isZero();
        awaitPurge();
        assertThat(number("SELECT count(*) FROM event_tag")).isZero();
        assertThat(problems()).isEmpty();
    }

    private void awaitPurge() throws Exception {
        bucket.maintain();
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (number("SELECT count(waiting_since) FROM trimmed_stream") > 0) {
            assertThat(System.nanoTime() - deadline).as("time to purge").isNegative();
            Thread.sleep(20);
        }
    }

    @Test
    void aPurgeContinuesAfterARestartAndShrinksTheRows() throws Exception {
        append(300, 1_000);
        log.append(TestEntries.trim(log, P, 1, new StreamKey("k", "s"), 299));
        confirm();
        reopen();
        awaitPurge();
        assertThat(number("SELECT sum(pg_column_size(encoded)) FROM entry")).isLessThan(45_000);
        assertThat(number("SELECT count(*) FROM event_tag")).isEqualTo(2);
        assertThat(number("SELECT sum(length(data_bytes)) FROM events WHERE stream = 's'"))
                .isEqualTo(1_000);
        assertThat(matches(SEARCH)).containsExactly(299L);
        assertThat(selected()).containsExactly(299L);
        assertThat(streams()).containsExactly(new StreamKey("k", "s"));
        assertThat(number("SELECT count(*) FROM event_term WHERE term <> hashtextextended('T', 1)"))
                .as("rows for the two tags, and for the type and the category of the trim")
                .isEqualTo(4);
        assertThat(problems()).isEmpty();
    }

    @Test
    void theViewOmitsTrimsAndTrimmedOrPurgedEvents() throws SQLException {
        // The tables have only a short form of this name. Empty events are never purged.
        String stream = "s".repeat(700);
        for (int i = 0; i < 4; i++) {
            NewEvent empty = TestEntries.event(TestEntries.id(i), stream, "T", List.of(), 0);
            log.append(TestEntries.next(log, P, 1, i == 0 ? "other" : "k", List.of(empty)));
        }
        NewEvent large = TestEntries.event(TestEntries.id(4), "purged", "T", TAGS, 100);
        log.append(TestEntries.next(log, P, 1, "k", List.of(large)).purge(_ -> true));
        for (int firstVersion = 1; firstVersion <= 2; firstVersion++) {
            log.append(TestEntries.trim(log, P, 1, new StreamKey("k", stream), firstVersion));
            confirm();
        }
        assertThat(
                        TestDatabase.query(
                                settings,
                                "SELECT array_agg(sequence ORDER BY sequence)::text FROM events"))
                .isEqualTo("{0,3}");
    }
}
