package io.ridgeline.axon4;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ridgeline.adapter.testing.TestCluster;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.axonframework.common.jdbc.UnitOfWorkAwareConnectionProviderWrapper;
import org.axonframework.common.transaction.NoTransactionManager;
import org.axonframework.eventhandling.DomainEventMessage;
import org.axonframework.eventhandling.EventMessage;
import org.axonframework.eventhandling.GenericDomainEventMessage;
import org.axonframework.eventhandling.GenericEventMessage;
import org.axonframework.eventhandling.ReplayToken;
import org.axonframework.eventhandling.TrackedEventMessage;
import org.axonframework.eventhandling.TrackingToken;
import org.axonframework.eventhandling.WrappedToken;
import org.axonframework.eventsourcing.eventstore.EmbeddedEventStore;
import org.axonframework.eventsourcing.eventstore.EventStorageEngine;
import org.axonframework.eventsourcing.eventstore.EventStore;
import org.axonframework.eventsourcing.eventstore.jdbc.EventSchema;
import org.axonframework.eventsourcing.eventstore.jdbc.JdbcEventStorageEngine;
import org.axonframework.eventsourcing.eventstore.jdbc.PostgresEventTableFactory;
import org.axonframework.eventsourcing.eventstore.jpa.SQLStateResolver;
import org.axonframework.messaging.MetaData;
import org.axonframework.messaging.unitofwork.CurrentUnitOfWork;
import org.axonframework.messaging.unitofwork.DefaultUnitOfWork;
import org.axonframework.serialization.Serializer;
import org.axonframework.serialization.json.JacksonSerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.jdbc.core.JdbcTemplate;

/// Runs the same application on Axon's own storage in PostgreSQL and on Ridgeline, and compares
/// what it observes.
@Timeout(120)
class SameAsJdbcIT {
    private static final Serializer JSON = JacksonSerializer.defaultSerializer();
    private static final Instant START = Instant.parse("2020-01-01T00:00:00Z");

    private static EmbeddedPostgres postgres;

    private final String table = "events_" + UUID.randomUUID().toString().replace("-", "");
    private final String context = TestCluster.newContext();
    private final JdbcEventStorageEngine jdbc = jdbcEngine();
    private final RidgelineEventStorageEngine ridgeline =
            RidgelineEventStorageEngine.builder(TestCluster.ofSize(1).client())
                    .context(context)
                    .eventSerializer(JSON)
                    .snapshotSerializer(JSON)
                    .build();

    @BeforeAll
    static void start() throws IOException {
        postgres = EmbeddedPostgres.start();
    }

    @AfterAll
    static void stop() throws IOException {
        postgres.close();
    }

    private JdbcEventStorageEngine jdbcEngine() {
        JdbcEventStorageEngine engine =
                JdbcEventStorageEngine.builder()
                        .connectionProvider(
                                new UnitOfWorkAwareConnectionProviderWrapper(SameAsJdbcIT::connect))
                        .transactionManager(NoTransactionManager.INSTANCE)
                        .persistenceExceptionResolver(new SQLStateResolver())
                        .schema(
                                EventSchema.builder()
                                        .eventTable(table)
                                        .snapshotTable(table + "_snapshots")
                                        .build())
                        .eventSerializer(JSON)
                        .snapshotSerializer(JSON)
                        .build();
        engine.createSchema(PostgresEventTableFactory.INSTANCE);
        return engine;
    }

    /// The wrapper commits the connection of a unit of work with its root.
    private static Connection connect() throws SQLException {
        Connection connection = postgres.getPostgresDatabase().getConnection();
        connection.setAutoCommit(!CurrentUnitOfWork.isStarted());
        return connection;
    }

    private static DomainEventMessage<String> event(String aggregate, long number) {
        return new GenericDomainEventMessage<>("T", aggregate, number, aggregate + number);
    }

    private static void unitOfWork(Runnable work) {
        DefaultUnitOfWork.startAndGet(new GenericEventMessage<>("command")).execute(work);
    }

    private static void fail() {
        throw new IllegalStateException("refused");
    }

    /// Subscribes a handler for the event with a payload.
    private static void on(EventStore store, String payload, Runnable handler) {
        store.subscribe(events ->
                events.stream()
                        .filter(event -> event.getPayload().equals(payload))
                        .forEach(event -> unitOfWork(handler)));
    }

    private static Named<Consumer<EventStore>> application(
            String name, Consumer<EventStore> steps) {
        return Named.of(name, steps);
    }

    static Stream<Named<Consumer<EventStore>>> applications() {
        return Stream.of(
                application(
                        "a handler fails",
                        store -> {
                            on(store, "a1", SameAsJdbcIT::fail);
                            unitOfWork(() -> store.publish(event("a", 0)));
                            unitOfWork(() -> store.publish(event("a", 1), event("b", 0)));
                        }),
                application(
                        "a handler fails without a unit of work",
                        store -> {
                            on(store, "a0", SameAsJdbcIT::fail);
                            store.publish(event("a", 0));
                        }),
                application(
                        "a command is repeated after its handler has failed",
                        store -> {
                            on(store, "b0", SameAsJdbcIT::fail);
                            assertThat(
                                            catchThrowable(() ->
                                                    unitOfWork(() ->
                                                            store.publish(
                                                                    event("a", 0), event("b", 0)))))
                                    .hasMessage("refused");
                            unitOfWork(() -> store.publish(event("a", 0)));
                        }),
                application(
                        "a handler loads the aggregate and continues it",
                        store -> {
                            on(
                                    store,
                                    "a0",
                                    () ->
                                            store.publish(
                                                    event(
                                                            "a",
                                                            store.readEvents("a")
                                                                    .asStream()
                                                                    .count())));
                            on(
                                    store,
                                    "a1",
                                    () ->
                                            store.publish(
                                                    event(
                                                            "a",
                                                            store.lastSequenceNumberFor("a")
                                                                            .orElseThrow()
                                                                    + 1)));
                            unitOfWork(() -> store.publish(event("a", 0)));
                        }),
                application(
                        "the handler of a handler's event fails",
                        store -> {
                            on(store, "a0", () -> store.publish(event("b", 0)));
                            on(store, "b0", SameAsJdbcIT::fail);
                            unitOfWork(() -> store.publish(event("a", 0)));
                        }),
                application(
                        "the event of a handler has a used number",
                        store -> {
                            unitOfWork(() -> store.publish(event("b", 0), event("b", 1)));
                            on(store, "a0", () -> store.publish(event("b", 1)));
                            unitOfWork(() -> store.publish(event("a", 0)));
                        }),
                application(
                        "a nested command fails, and the outer one continues",
                        store ->
                                unitOfWork(() -> {
                                    store.publish(event("a", 0));
                                    assertThat(
                                                    catchThrowable(() ->
                                                            unitOfWork(() -> {
                                                                store.publish(event("b", 0));
                                                                fail();
                                                            })))
                                            .hasMessage("refused");
                                })),
                application(
                        "a later step of the preparation fails",
                        store ->
                                unitOfWork(() -> {
                                    store.publish(event("a", 0));
                                    CurrentUnitOfWork.get().onPrepareCommit(work -> fail());
                                })));
    }

    @ParameterizedTest
    @MethodSource("applications")
    void anApplicationEndsWithTheSameFailureAndEvents(Consumer<EventStore> application) {
        EmbeddedEventStore reference = EmbeddedEventStore.builder().storageEngine(jdbc).build();
        try {
            assertThat(outcome(application, new RidgelineEventStore(ridgeline), ridgeline))
                    .isEqualTo(outcome(application, reference, jdbc));
        } finally {
            reference.shutDown();
        }
    }

    private static String outcome(
            Consumer<EventStore> application, EventStore store, EventStorageEngine engine) {
        Throwable failure = catchThrowable(() -> application.accept(store));
        return (failure == null ? "done" : failure.getClass().getSimpleName())
                + " "
                + payloads(after(engine, null));
    }

    private static List<TrackedEventMessage<?>> after(
            EventStorageEngine engine, @Nullable TrackingToken token) {
        return engine.readEvents(token, false).<TrackedEventMessage<?>>map(event -> event).toList();
    }

    private static List<Object> payloads(List<TrackedEventMessage<?>> events) {
        return events.stream().<Object>map(EventMessage::getPayload).toList();
    }

    /// Writes events as three instances do that reserve blocks of indexes, and imports them.
    private void importTableOfSeveralInstances() {
        Random random = new Random(1);
        JdbcTemplate database = new JdbcTemplate(postgres.getPostgresDatabase());
        long[] nextIndexes = {1, 51, 101};
        Map<String, Long> counts = new HashMap<>();
        for (int i = 0; i < 30; i++) {
            String aggregate = String.valueOf((char) ('a' + random.nextInt(8)));
            long number = counts.merge(aggregate, 1L, Long::sum) - 1;
            database.execute(
                    "SELECT setval('%s_globalindex_seq', %d, false)"
                            .formatted(table, nextIndexes[random.nextInt(3)]++));
            // Axon keeps gaps only before recent events.
            Instant time = i % 2 == 0 ? START.plusSeconds(i) : Instant.now().plusSeconds(3_600);
            jdbc.appendEvents(
                    new GenericDomainEventMessage<>(
                            "T",
                            aggregate,
                            number,
                            aggregate + number,
                            MetaData.emptyInstance(),
                            UUID.randomUUID().toString(),
                            time));
        }
        TestCluster.ridgeline(
                "import",
                "--from",
                "axon-jdbc",
                postgres.getJdbcUrl("postgres", "postgres"),
                "--table",
                table,
                "--context",
                context,
                "--server",
                TestCluster.ofSize(1).servers());
    }

    @Test
    void everyTokenOfATableWithSeveralWritersCarriesOver() {
        importTableOfSeveralInstances();
        List<TrackedEventMessage<?>> before = after(jdbc, null);
        jdbc.appendEvents(event("new", 0));
        ridgeline.appendEvents(event("new", 0));
        List<TrackedEventMessage<?>> all = after(ridgeline, null);
        assertThat(payloads(all)).hasSize(31).isNotEqualTo(payloads(after(jdbc, null)));

        for (TrackedEventMessage<?> seen : before) {
            List<TrackedEventMessage<?>> rest = after(ridgeline, seen.trackingToken());
            List<Object> expected =
                    new ArrayList<>(
                            payloads(before.subList(before.indexOf(seen) + 1, before.size())));
            expected.add("new0");
            assertThat(payloads(rest))
                    .as("after %s", seen.trackingToken())
                    .containsExactlyInAnyOrderElementsOf(expected);
            requireResumable(rest, rest.size() / 2);
        }
        for (int i = 0; i < all.size(); i++) {
            requireResumable(all, i);
        }

        TrackingToken caughtUp = before.get(before.size() - 1).trackingToken();
        for (TrackingToken atReset : List.of(caughtUp, all.get(29).trackingToken())) {
            assertThat(replayed(all, atReset))
                    .containsExactlyInAnyOrderElementsOf(replayed(before, caughtUp))
                    .hasSize(30);
        }

        for (TrackedEventMessage<?> event : all) {
            Instant time = event.getTimestamp();
            assertThat(payloads(after(ridgeline, ridgeline.createTokenAt(time))))
                    .isEqualTo(
                            payloads(
                                    all.stream()
                                            .dropWhile(each -> each.getTimestamp().isBefore(time))
                                            .toList()));
        }
    }

    /// A processor continues after each token, and a pooled one drops the events that its token
    /// covers.
    private void requireResumable(List<TrackedEventMessage<?>> events, int last) {
        TrackingToken token = events.get(last).trackingToken();
        List<Object> rest = payloads(events.subList(last + 1, events.size()));
        assertThat(payloads(after(ridgeline, token))).as("after %s", token).isEqualTo(rest);
        assertThat(
                        payloads(
                                events.stream()
                                        .filter(event -> !token.covers(event.trackingToken()))
                                        .toList()))
                .as("not covered by %s", token)
                .isEqualTo(rest);
    }

    /// {@return the events that a processor marks as replayed after a reset}
    private static List<Object> replayed(
            List<TrackedEventMessage<?>> events, TrackingToken atReset) {
        List<Object> marked = new ArrayList<>();
        TrackingToken token = ReplayToken.createReplayToken(atReset);
        for (TrackedEventMessage<?> event : events) {
            token = WrappedToken.advance(token, event.trackingToken());
            if (ReplayToken.isReplay(token)) {
                marked.add(event.getPayload());
            }
        }
        return marked;
    }
}
