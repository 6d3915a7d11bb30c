package io.ridgeline.it.workflows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.ridgeline.client.Position;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.process.ProcessDefinition;
import io.ridgeline.client.process.ProcessRunner;
import io.ridgeline.client.process.ProcessState;
import io.ridgeline.client.projection.ReadModel;
import io.ridgeline.client.typed.Changes;
import io.ridgeline.client.typed.TypedClient;
import io.ridgeline.client.typed.TypedTimer;
import io.ridgeline.storage.postgres.TestDatabase;
import io.ridgeline.testkit.TestStore;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Deploys the releases of one application under load, two at a time. Its process notes each input,
/// a handler books that in a ledger, and a projection lists the ledgers.
///
/// | release | change |
/// | --- | --- |
/// | 2 | the input `Paid`, and the event `Settled` |
/// | 3 | the prefix `card-` |
/// | 4 | a timer with another delay and event |
/// | 5 | version 2 of the projection |
class RollingReleasesIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final int INVOICES = 7;
    private static final int INPUTS_PER_STEP = 25;

    sealed interface Input {}

    record Issued(int number) implements Input {}

    record Paid(String invoice, int number) implements Input {}

    record CardChanged(int number) implements Input {}

    /// The events of all releases. The first one knows only some.
    sealed interface Event {}

    sealed interface FirstEvent extends Event {}

    record Noted(int number) implements FirstEvent {}

    record Due() implements FirstEvent {}

    record Reminded() implements FirstEvent {}

    record Settled(int number) implements Event {}

    record Overdue() implements Event {}

    sealed interface Entry {}

    record Booked(int number) implements Entry {}

    record Invoice<E>(List<E> events) implements ProcessState<Invoice<E>, E> {
        @Override
        public Invoice<E> apply(E event) {
            return new Invoice<>(Stream.concat(events.stream(), Stream.of(event)).toList());
        }

        @Override
        public boolean hasEnded() {
            return false;
        }
    }

    private final TestStore store = TestStore.start();
    private final RidgelineClient client = store.client();
    private final HikariDataSource pool = new HikariDataSource();
    private final List<Application> running = new ArrayList<>();
    private final Map<String, List<Integer>> written = new TreeMap<>();
    private final AtomicInteger inputs = new AtomicInteger();
    private volatile int newestRelease = 1;
    private volatile boolean isDone;
    private int issued;

    /// One copy of the application, with a client of its own.
    private final class Application implements AutoCloseable {
        final RidgelineClient own = RidgelineClient.connect(store.servers());
        final ProcessRunner<?, ?> process;
        final ReadModel ledgers;

        Application(int release) {
            ledgers = ledgers(own, release < 5 ? 1 : 2);
            process =
                    release == 1
                            ? ProcessRunner.builder(own, first()).build().start()
                            : ProcessRunner.builder(own, later(release)).build().start();
        }

        private ProcessDefinition<Invoice<FirstEvent>, FirstEvent> first() {
            return ProcessDefinition.builder(
                            "dunning", FirstEvent.class, new Invoice<>(List.<FirstEvent>of()))
                    .streamPrefix("invoice-")
                    .onInputByStream(
                            Issued.class,
                            "invoice-",
                            (_, it) ->
                                    Changes.of(new Noted(it.number()), timer(it, 900, new Due())))
                    .onTimer(Due.class, (_, _) -> Changes.of(new Reminded()))
                    .onEvent(
                            Noted.class,
                            (it, key, recorded) -> book(key, it.number(), recorded.id()))
                    .build();
        }

        private ProcessDefinition<Invoice<Event>, Event> later(int release) {
            var builder =
                    ProcessDefinition.builder(
                                    "dunning", Event.class, new Invoice<>(List.<Event>of()))
                            .streamPrefix("invoice-")
                            .onInputByStream(
                                    Issued.class,
                                    "invoice-",
                                    (_, it) ->
                                            Changes.of(
                                                    new Noted(it.number()),
                                                    release < 4
                                                            ? timer(it, 900, new Due())
                                                            : timer(it, 300, new Overdue())))
                            .onInput(
                                    Paid.class,
                                    (it, _) -> it.invoice(),
                                    (_, it) -> Changes.of(new Settled(it.number())))
                            .onTimer(Due.class, (_, _) -> Changes.of(new Reminded()))
                            .onEvent(
                                    Noted.class,
                                    (it, key, recorded) -> book(key, it.number(), recorded.id()))
                            .onEvent(
                                    Settled.class,
                                    (it, key, recorded) -> book(key, it.number(), recorded.id()));
            if (release >= 3) {
                builder.streamPrefix("card-")
                        .onInputByStream(
                                CardChanged.class,
                                "card-",
                                (_, it) -> Changes.of(new Noted(it.number())));
            }
            if (release >= 4) {
                builder.onTimer(Overdue.class, (_, _) -> Changes.of(new Reminded()));
            }
            return builder.build();
        }

        private void book(String invoice, int number, UUID id) {
            var entry = TypedClient.of(own).events(Entry.class);
            entry.aggregates(0, (count, _) -> count + 1)
                    .build()
                    .withCommandId(id.toString())
                    .execute("ledger-" + invoice, _ -> List.of(new Booked(number)));
        }

        @Override
        public void close() {
            process.close();
            ledgers.close();
            own.close();
        }
    }

    private static <E> TypedTimer<E> timer(Issued issued, int millis, E event) {
        return TypedTimer.after("t" + issued.number(), Duration.ofMillis(millis), event);
    }

    private ReadModel ledgers(RidgelineClient own, int version) {
        return ReadModel.builder(own, pool, "ledgers", version)
                .streamPrefix("ledger-")
                .tablesSql("CREATE TABLE entries (ledger text, place bigint, number int)")
                .on(
                        Booked.class,
                        (event, recorded, sql) ->
                                sql.update(
                                        "INSERT INTO entries VALUES (?, ?, ?)",
                                        recorded.stream(),
                                        recorded.version(),
                                        event.number()))
                .ignoreErasures()
                .build()
                .start();
    }

    private static Map<String, List<Integer>> rows(ReadModel model, Position end) {
        Map<String, List<Integer>> rows = new TreeMap<>();
        model.awaitReady(PATIENCE);
        model.after(end, PATIENCE)
                .query(
                        "SELECT ledger, number FROM entries ORDER BY place",
                        row -> Map.entry(row.getString(1), row.getInt(2)))
                .forEach(row ->
                        rows.computeIfAbsent(row.getKey(), _ -> new ArrayList<>())
                                .add(row.getValue()));
        return rows;
    }

    /// Writes the inputs of all releases so far, also after a step back, as other services would.
    private void write() {
        var events = TypedClient.of(client).events(Input.class);
        while (!isDone) {
            int number = inputs.get();
            String invoice = Integer.toString(number % INVOICES);
            int kind = number % Math.min(newestRelease, 3);
            Input input =
                    kind == 0
                            ? new Issued(number)
                            : kind == 1 ? new Paid(invoice, number) : new CardChanged(number);
            events.append((kind == 2 ? "card-" : "invoice-") + invoice, List.of(input)).send();
            written.computeIfAbsent("ledger-" + invoice, _ -> new ArrayList<>()).add(number);
            issued += kind == 0 ? 1 : 0;
            inputs.incrementAndGet();
            // A steady rate, however fast the machine is.
            await().pollDelay(Duration.ofMillis(20)).until(() -> true);
        }
    }

    private void awaitLoad() {
        int goal = inputs.get() + INPUTS_PER_STEP;
        await().atMost(PATIENCE).until(() -> inputs.get() >= goal);
    }

    @AfterEach
    void stop() {
        isDone = true;
        running.forEach(Application::close);
        pool.close();
        store.close();
    }

    @Test
    void everyInputTakesEffectOnceAndTheTablesEqualARebuild() throws SQLException {
        TestDatabase server = TestDatabase.shared();
        pool.setJdbcUrl(
                "jdbc:postgresql://%s/%s?user=postgres"
                        .formatted(server.address(), server.newDatabase("").get("schema")));
        running.add(new Application(1));
        CompletableFuture<Void> load =
                CompletableFuture.runAsync(this::write, Thread.ofPlatform().daemon()::start);

        for (int release : List.of(2, 1, 2, 3, 4, 5)) {
            awaitLoad();
            running.add(new Application(release));
            newestRelease = Math.max(newestRelease, release);
            awaitLoad();
            running.removeFirst().close();
        }
        awaitLoad();
        isDone = true;
        load.join();

        Application last = running.getFirst();
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(reminders(last)).isEqualTo(issued));
        for (String group : List.of("dunning.router", "dunning.decisions", "dunning.handlers")) {
            client.group(group).await(Position.START, PATIENCE);
        }
        Position end = client.end(Source.all());
        assertThat(client.timers().list().stream()).isEmpty();
        assertThat(reminders(last)).isEqualTo(issued);
        assertThat(rows(last.ledgers, end)).isEqualTo(written);
        try (ReadModel rebuilt = ledgers(client, 3)) {
            assertThat(rows(rebuilt, end)).isEqualTo(written);
        }
    }

    private static long reminders(Application application) {
        return IntStream.range(0, INVOICES)
                .mapToObj(key -> (Invoice<?>) application.process.load(Integer.toString(key)))
                .flatMap(invoice -> invoice.events().stream())
                .filter(Reminded.class::isInstance)
                .count();
    }
}
