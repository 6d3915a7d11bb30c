package io.ridgeline.it.workflows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.client.Aggregate;
import io.ridgeline.client.Aggregates;
import io.ridgeline.client.CommandTransaction;
import io.ridgeline.client.Erase;
import io.ridgeline.client.EventData;
import io.ridgeline.client.MissingEventsException;
import io.ridgeline.client.PendingTimer;
import io.ridgeline.client.Position;
import io.ridgeline.client.Query;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.typed.Changes;
import io.ridgeline.client.typed.EventTag;
import io.ridgeline.client.typed.TypedAggregates;
import io.ridgeline.client.typed.TypedClient;
import io.ridgeline.client.typed.TypedDecisions;
import io.ridgeline.client.typed.TypedEvents;
import io.ridgeline.client.typed.TypedResult;
import io.ridgeline.client.typed.TypedTimer;
import io.ridgeline.client.typed.TypedTransaction;
import io.ridgeline.testkit.TestStore;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Transactions over aggregates, repeated commands, and past states. A stream `KEY/NAME` has the
/// partition key `KEY`, and any other stream is its own key.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AggregateTransactionsIT {
    private static final Duration MONTH = Duration.ofDays(30);

    sealed interface Event {}

    record Booked(@EventTag("kind") String kind, int amount) implements Event {}

    record Due() implements Event {}

    private final TestStore store = TestStore.start();
    private final RidgelineClient client = store.client();
    private final TypedClient typed = TypedClient.of(client);
    private final TypedEvents<Event> events = typed.events(Event.class);
    private final TypedAggregates<Integer, Event> accounts = newAccounts();

    /// Shares neither the cache nor the turns, like another instance of the application.
    private final TypedAggregates<Integer, Event> elsewhere = newAccounts();

    @AfterAll
    void stop() {
        store.close();
    }

    private TypedAggregates<Integer, Event> newAccounts() {
        return events.aggregates(0, AggregateTransactionsIT::apply)
                .partitionKey(AggregateTransactionsIT::keyOf)
                .build();
    }

    private static String keyOf(String stream) {
        return stream.split("/", -1)[0];
    }

    private static int apply(int balance, Event event) {
        return event instanceof Booked booked ? balance + booked.amount() : balance;
    }

    private static List<Event> book(int balance, int amount) {
        if (balance + amount < 0) {
            throw new IllegalStateException("too little");
        }
        return List.of(new Booked("plain", amount));
    }

    private void deposit(String stream, int amount) {
        // Another thread, since a transaction's own thread refuses single commands.
        CompletableFuture.runAsync(() -> elsewhere.execute(stream, it -> book(it, amount))).join();
    }

    private Consumer<TypedTransaction> transfer(String from, String to, int amount) {
        return tx -> {
            tx.execute(accounts, to, balance -> book(balance, amount));
            tx.execute(accounts, from, balance -> book(balance, -amount));
        };
    }

    private List<Integer> balances(String... streams) {
        return List.of(streams).stream().map(stream -> elsewhere.load(stream).state()).toList();
    }

    private List<RecordedEvent> read(String stream) {
        return client.read(Source.stream(stream, keyOf(stream))).stream().toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"all-", "all/"})
    void allOrNothingIsStored(String prefix) {
        String ann = prefix + "ann";
        String bob = prefix + "bob";
        deposit(ann, 7);

        TypedTransaction.Result result = typed.transaction(transfer(ann, bob, 5));
        assertThatThrownBy(() -> typed.transaction(transfer(ann, bob, 5))).hasMessage("too little");

        assertThat(balances(ann, bob)).containsExactly(2, 5);
        assertThat(accounts.load(ann)).isEqualTo(new Aggregate<>(2, 1));
        assertThat(result.eventsOf(accounts, ann)).containsExactly(new Booked("plain", -5));
        assertThat(result.isRepeat()).isFalse();
        assertThat(result.position()).isNotEqualTo(Position.START);
    }

    @Test
    void aSharedKeyTakesOneOrdinaryCommit() {
        deposit("one/ann", 5);
        typed.transaction(transfer("one/ann", "one/bob", 5));

        RecordedEvent credit = read("one/bob").getLast();
        RecordedEvent debit = read("one/ann").getLast();
        assertThat(debit.sequence()).isEqualTo(credit.sequence() + 1);
        assertThat(debit.commitTime()).isEqualTo(credit.commitTime());
        assertThat(debit.tags()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"read-", "read/"})
    void anAggregateThatWasOnlyReadIsCheckedToo(String prefix) {
        AtomicInteger runs = new AtomicInteger();
        typed.transaction(tx -> {
            int limit = tx.load(accounts, prefix + "limit");
            if (runs.incrementAndGet() == 1) {
                deposit(prefix + "limit", 9);
            }
            tx.execute(accounts, prefix + "copy", balance -> book(balance, limit));
        });

        assertThat(runs).hasValue(2);
        assertThat(balances(prefix + "copy")).containsExactly(9);
    }

    @ParameterizedTest
    @ValueSource(strings = {"query-", "query/"})
    void aQueryIsCheckedAndSeesTheEarlierCalls(String prefix) {
        String key = keyOf(prefix + "other");
        TypedDecisions<Integer, Event> sums =
                events.decisions(key, 0, AggregateTransactionsIT::apply);
        List<Integer> seen = new ArrayList<>();
        typed.transaction(tx -> {
            tx.execute(accounts, prefix + "own", balance -> book(balance, 1));
            seen.add(tx.load(sums, Query.tags("kind", "plain")));
            if (seen.size() == 1) {
                deposit(prefix + "other", 10);
            }
        });

        int own = prefix.endsWith("/") ? 1 : 0;
        assertThat(seen).containsExactly(own, own + 10);
        assertThat(balances(prefix + "own")).containsExactly(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"stale-", "stale/"})
    void anOutdatedCacheChangesNoOutcome(String prefix) {
        String ann = prefix + "ann";
        String bob = prefix + "bob";
        deposit(ann, 1);
        typed.transaction(transfer(ann, bob, 1));

        // By the cache, this would be refused.
        deposit(ann, 5);
        typed.transaction(transfer(ann, bob, 2));
        // By the cache, this would be allowed.
        deposit(ann, -3);
        assertThatThrownBy(() -> typed.transaction(transfer(ann, bob, 1))).hasMessage("too little");
        assertThat(balances(ann, bob)).containsExactly(0, 3);

        deposit(ann, 7);
        AtomicInteger seen = new AtomicInteger();
        typed.transaction(tx -> seen.set(tx.load(accounts, ann)));
        assertThat(seen).hasValue(7);

        // An erasure leaves the version as it is.
        client.erasures().erase(Erase.stream(ann).underKey(keyOf(ann)));
        typed.transaction(tx -> {
            int limit = tx.load(accounts, ann);
            tx.execute(accounts, bob, balance -> book(balance, limit + 1));
        });
        assertThat(balances(bob)).containsExactly(4);
    }

    @Test
    void aRefusalCountsOnlyIfItsStatesExistedTogether() {
        deposit("torn-ann", 5);
        AtomicInteger runs = new AtomicInteger();
        typed.transaction(tx -> {
            int ann = tx.load(accounts, "torn-ann");
            if (runs.incrementAndGet() == 1) {
                deposit("torn-ann", -5);
                deposit("torn-bob", 5);
            }
            if (ann + tx.load(accounts, "torn-bob") != 5) {
                throw new IllegalStateException("the sum is wrong");
            }
        });

        assertThat(runs).hasValue(2);
    }

    @Test
    void laterCallsSeeTheEventsOfEarlierOnes() {
        Aggregates<List<Long>> versions =
                client.aggregates(
                                List.<Long>of(),
                                (seen, event) -> {
                                    List<Long> more = new ArrayList<>(seen);
                                    more.add(event.version());
                                    return List.copyOf(more);
                                })
                        .build();
        CommandTransaction.Result result =
                client.transaction(tx -> {
                    for (String stream : List.of("own-a", "own-b", "own-a")) {
                        tx.execute(versions, stream, it -> List.of(EventData.json("T", "" + it)));
                    }
                    assertThat(tx.load(versions, "own-a")).containsExactly(0L, 1L);
                });

        assertThat(result.events()).map(RecordedEvent::dataText).containsExactly("[]", "[]", "[0]");
        assertThat(result.eventsOf("own-a"))
                .map(RecordedEvent::ordinal)
                .isEqualTo(read("own-a").stream().map(RecordedEvent::ordinal).toList());
    }

    @Test
    void transfersInOppositeDirectionsNeitherDeadlockNorGiveUp() {
        List<String> streams = List.of("hot-a", "hot-b", "hot/c", "hot/d");
        streams.forEach(stream -> deposit(stream, 1_000));
        try (ExecutorService threads = Executors.newFixedThreadPool(16)) {
            IntStream.range(0, 96)
                    .mapToObj(i ->
                            transfer(streams.get(i % 4), streams.get((i + 1 + i / 4 % 3) % 4), 1))
                    .map(body -> CompletableFuture.runAsync(() -> typed.transaction(body), threads))
                    .toList()
                    .forEach(CompletableFuture::join);
        }

        assertThat(balances(streams.toArray(String[]::new))).containsOnly(1_000);
        assertThat(read("hot-a")).hasSize(49);
    }

    @ParameterizedTest
    @ValueSource(strings = {"again-", "again/"})
    void aRepeatReturnsTheFirstEventsWhateverItDecides(String prefix) {
        String ann = prefix + "ann";
        String bob = prefix + "bob";
        deposit(ann, 10);
        Position first = typed.transaction("r1", transfer(ann, bob, 4)).position();

        List<Consumer<TypedTransaction>> repeats =
                List.of(
                        transfer(ann, bob, 4),
                        transfer(ann, bob, 1),
                        transfer(ann, bob, 100),
                        tx -> tx.load(accounts, bob),
                        tx -> {
                            tx.load(accounts, bob);
                            tx.execute(accounts, ann, balance -> book(balance, -4));
                        });
        for (Consumer<TypedTransaction> repeat : repeats) {
            TypedTransaction.Result result = typed.transaction("r1", repeat);
            assertThat(result.isRepeat()).isTrue();
            assertThat(result.position()).isEqualTo(first);
            assertThat(result.eventsOf(accounts, ann)).containsExactly(new Booked("plain", -4));
            assertThat(result.eventsOf(accounts, bob)).containsExactly(new Booked("plain", 4));
        }
        assertThat(balances(ann, bob)).containsExactly(6, 4);
        assertThat(typed.transaction("r1", transfer(ann, prefix + "cyd", 1)).isRepeat()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"timed-", "timed/"})
    void timersCommitWithTheEvents(String prefix) {
        Consumer<TypedTransaction> body =
                tx -> {
                    tx.execute(accounts, prefix + "a", balance -> book(balance, 1));
                    tx.executeWithTimers(
                            accounts,
                            prefix + "b",
                            _ ->
                                    Changes.of(
                                            new Booked("plain", 1),
                                            TypedTimer.after("due", MONTH, new Due())));
                };
        typed.transaction("t", body);
        assertThat(client.timers().pending(prefix + "b", keyOf(prefix + "b")))
                .map(PendingTimer::name)
                .containsExactly("due");
        store.advance(MONTH);

        assertThat(typed.transaction("t", body).isRepeat()).isTrue();
        assertThat(read(prefix + "b")).map(RecordedEvent::type).containsExactly("Booked", "Due");
        assertThat(client.timers().pending(prefix + "b", keyOf(prefix + "b"))).isEmpty();
    }

    @Test
    void aRepeatIsNoticedEvenIfItWouldWriteToAnotherKey() {
        Consumer<TypedTransaction> body =
                tx ->
                        tx.execute(
                                accounts, "payee-" + tx.load(accounts, "order"), it -> book(it, 5));
        typed.transaction("pay", body);
        deposit("order", 1);

        assertThat(typed.transaction("pay", body).eventsOf(accounts, "payee-0")).hasSize(1);
        assertThat(balances("payee-0", "payee-1")).containsExactly(5, 0);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 10})
    void anErasureBeforeTheCommitIsAConflict(int cacheSize) {
        TypedAggregates<Integer, Event> own =
                events.aggregates(0, AggregateTransactionsIT::apply).cacheSize(cacheSize).build();
        String stream = "erased-" + cacheSize;
        deposit(stream, 5);
        AtomicInteger runs = new AtomicInteger();
        typed.transaction(tx -> {
            tx.execute(own, stream, balance -> book(0, balance + 1));
            if (runs.incrementAndGet() == 1) {
                client.erasures().erase(Erase.stream(stream));
            }
        });

        assertThat(runs).hasValue(2);
        assertThat(balances(stream)).containsExactly(1);
    }

    @Test
    void aRepeatWithOnlyATimerDoesNotSetItAgain() {
        Consumer<TypedTransaction> body =
                tx ->
                        tx.executeWithTimers(
                                accounts,
                                "alone",
                                _ -> Changes.ofTimer(TypedTimer.after("due", MONTH, new Due())));
        assertThat(typed.transaction("t", body).isRepeat()).isFalse();
        store.advance(MONTH);

        assertThat(typed.transaction("t", body).isRepeat()).isTrue();
        assertThat(typed.transaction("t", tx -> tx.load(accounts, "alone")).isRepeat()).isTrue();
        assertThat(client.timers().pending("alone")).isEmpty();
    }

    @Test
    void callsThatWouldEscapeTheTransactionAreRefused() {
        List<TypedTransaction> kept = new ArrayList<>();
        typed.transaction(kept::add);

        assertThatThrownBy(() -> kept.getFirst().load(accounts, "escape"))
                .hasMessageContaining("only in its body");
        assertThatThrownBy(
                        () -> typed.transaction(_ -> accounts.execute("escape", it -> book(it, 1))))
                .hasMessageContaining("would commit by itself");
        assertThatThrownBy(() ->
                        typed.transaction(tx -> tx.load(accounts.withCommandId("x"), "escape")))
                .hasMessageContaining("give the id to the transaction");
        assertThat(read("escape")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 32, 70})
    void aRepeatedCommandReturnsWhatItsFirstAttemptStored(int count) {
        String stream = "ledger-" + count;
        List<Event> issued = Collections.nCopies(count, new Booked("plain", 1));
        TypedResult<Integer, Event> first =
                accounts.withCommandId("1").execute(stream, _ -> issued);
        deposit(stream, 100);
        TypedDecisions<Integer, Event> sums =
                events.decisions(stream, 0, AggregateTransactionsIT::apply).withCommandId("1");

        assertThat(first.isRepeat()).isFalse();
        for (List<Event> decided : List.of(issued, book(0, 5), List.<Event>of())) {
            assertThat(
                            List.of(
                                    accounts.withCommandId("1").execute(stream, _ -> decided),
                                    sums.execute(Query.all(), stream, _ -> decided)))
                    .allSatisfy(again -> {
                        assertThat(again.isRepeat()).isTrue();
                        assertThat(again.events()).isEqualTo(issued);
                        assertThat(again.state()).isEqualTo(count + 100);
                        assertThat(again.position()).isEqualTo(first.position());
                        assertThat(again.append().orElseThrow().lastVersion()).isEqualTo(count - 1);
                    });
        }
    }

    @Test
    void aPastStateHasTheEventsUpToItsTimeOrVersion() {
        deposit("past", 1);
        store.advance(MONTH);
        deposit("past", 10);
        Instant first = read("past").getFirst().commitTime().orElseThrow();

        assertThat(accounts.load("past", first.minusNanos(1))).isEqualTo(new Aggregate<>(0, -1));
        assertThat(accounts.load("past", first)).isEqualTo(new Aggregate<>(1, 0));
        assertThat(accounts.load("past", 0)).isEqualTo(new Aggregate<>(1, 0));
        assertThat(accounts.load("past", Instant.MAX)).isEqualTo(new Aggregate<>(11, 1));
        assertThat(accounts.load("past", 9)).isEqualTo(new Aggregate<>(11, 1));

        client.trim("past").keepLast(1).send();
        assertThatThrownBy(() -> accounts.load("past", first))
                .isInstanceOf(MissingEventsException.class);
        assertThatThrownBy(() -> typed.transaction(tx -> tx.load(accounts, "past")))
                .isInstanceOf(MissingEventsException.class);
    }
}
