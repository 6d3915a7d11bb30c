package io.ridgeline.storage.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.storage.Condition;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.ErasedEntries;
import io.ridgeline.spi.storage.EventStorage;
import io.ridgeline.spi.storage.LogBucket;
import io.ridgeline.spi.storage.PartitionLog;
import io.ridgeline.spi.tck.TestEntries;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ErasureTest {
    private static final PartitionId P = new PartitionId(3);
    private static final String SECRET = "Erika-Mustermann";

    private final Map<String, String> settings = TestDatabase.shared().newSettings();
    private final EventStorage storage = TestStorage.open(settings);
    private final LogBucket bucket = storage.bucket(0);
    private final PartitionLog log = bucket.open(P);
    private ErasedEntries erased = ErasedEntries.NONE;

    @AfterEach
    void close() {
        storage.close();
    }

    private String query(String sql) throws SQLException {
        return TestDatabase.query(settings, sql);
    }

    /// {@return an entry with an event of the stream `secret` between two of the stream `other`}
    private Entry next() {
        long sequence = log.state().nextSequence();
        return TestEntries.next(
                log,
                P,
                1,
                "k",
                List.of(
                        TestEntries.eventWithText(TestEntries.id(sequence), "other", "somebody"),
                        TestEntries.eventWithText(TestEntries.id(sequence + 1), "secret", SECRET),
                        TestEntries.event(
                                TestEntries.id(sequence + 2), "other", "T", List.of(), 0)));
    }

    private void erase(long... sequences) {
        Entry erasure = TestEntries.erasure(log, P, 1, sequences);
        log.append(erasure);
        bucket.sync();
        log.confirm(log.state().last());
        erased = erased.plus(List.of(erasure));
        log.erase(erased);
    }

    private void maintainUntil(Callable<Boolean> isDone) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (!isDone.call()) {
            assertThat(System.nanoTime() - deadline).as("time for background work").isNegative();
            bucket.maintain();
            LockSupport.parkNanos(2_000_000);
        }
    }

    private void awaitErasure() throws Exception {
        maintainUntil(() -> log.erasedIndex() == erased.lastIndex());
    }

    private String secretTerms() throws SQLException {
        return query(
                """
                SELECT (SELECT count(*) FROM event_term WHERE term IN (SELECT tag_terms(3, tags)))
                  + (SELECT count(*) FROM event_tag WHERE term IN (SELECT tag_terms(hashtextextended('k', 3), tags)))
                FROM (SELECT '{"person": ["%s"]}'::jsonb AS tags) AS wanted
                """
                        .formatted(SECRET));
    }

    @Test
    void theViewShowsAnErasedEventAsSkipped() throws Exception {
        log.append(next());
        erase(1);
        awaitErasure();
        assertThat(
                        query(
                                """
                                SELECT string_agg(concat_ws('|', stream, type, tags->'person'->>0, length(data_bytes)), ' ' ORDER BY sequence)
                                FROM events
                                """))
                .isEqualTo("other|T|somebody|64 secret|$skipped|0 other|T|0");
    }

    @Test
    void theHashesOfTagsGoWithTheLastEventThatHasThem() throws Exception {
        log.append(next());
        log.append(next());
        erase(1);
        awaitErasure();
        assertThat(secretTerms()).isEqualTo("2");
        erase(4);
        awaitErasure();
        assertThat(secretTerms()).isEqualTo("0");
    }

    @Test
    void aPurgeOfTheSameEntriesWritesNothingBack() throws Exception {
        int count = 1_500;
        for (int i = 0; i < count; i++) {
            log.append(next());
        }
        log.append(TestEntries.trim(log, P, 1, new StreamKey("k", "other"), 2L * count));
        erase(LongStream.range(0, 1_000).map(i -> 3 * i + 1).toArray());
        erase(LongStream.range(1_000, count).map(i -> 3 * i + 1).toArray());
        awaitErasure();
        maintainUntil(() -> query("SELECT count(waiting_since) FROM trimmed_stream").equals("0"));
        assertThat(query("SELECT count(*) FROM event WHERE tags IS NOT NULL")).isEqualTo("0");
        assertThat(
                        query(
                                "SELECT count(*) FROM entry WHERE position('%s'::bytea IN encoded) > 0"
                                        .formatted(SECRET)))
                .isEqualTo("0");
        assertThat(secretTerms()).isEqualTo("0");
    }

    @Test
    void anErasureWaitsForTheRepairOfADamagedEntry() throws Exception {
        Entry entry = next();
        log.append(entry);
        TestStorage.confirm(bucket, log);
        TestDatabase.execute(settings, "UPDATE entry SET encoded = set_byte(encoded, 50, 255)");
        erase(1);
        maintainUntil(() -> log.state().condition() instanceof Condition.Damaged);
        assertThat(log.erasedIndex()).isZero();
        assertThat(log.repair(entry)).isTrue();
        assertThat(secretTerms()).isEqualTo("0");
        awaitErasure();
    }

    @Test
    void thePreviousReleaseIsRefusedFromTheFirstErasedEntryOn() throws SQLException {
        String takeOver = "SET ridgeline.reads_trims = 'on'; UPDATE owner SET opened_at = now()";
        TestDatabase.execute(settings, takeOver);
        log.append(ErasedEntries.emptied(next()).orElseThrow());
        bucket.sync();
        assertThatThrownBy(() -> TestDatabase.execute(settings, takeOver))
                .hasMessageContaining("erased entries, which this release cannot read");
    }
}
