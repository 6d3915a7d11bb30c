package io.ridgeline.it.workflows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.client.Append;
import io.ridgeline.client.AppendResult;
import io.ridgeline.client.Correlation;
import io.ridgeline.client.Expect;
import io.ridgeline.client.PendingTimer;
import io.ridgeline.client.Query;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.Tag;
import io.ridgeline.client.TimerChange;
import io.ridgeline.client.VersionConflictException;
import io.ridgeline.client.typed.Changes;
import io.ridgeline.client.typed.EventMappingException;
import io.ridgeline.client.typed.EventTag;
import io.ridgeline.client.typed.EventType;
import io.ridgeline.client.typed.TypedAggregates;
import io.ridgeline.client.typed.TypedClient;
import io.ridgeline.client.typed.TypedDecisions;
import io.ridgeline.client.typed.TypedEvents;
import io.ridgeline.client.typed.TypedTimer;
import io.ridgeline.testkit.TestStore;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Appends, aggregates and decisions that set and cancel timers.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CommandTimersIT {
    private static final Duration MONTH = Duration.ofDays(30);
    private static final TypedTimer<Event> PAYMENT = TypedTimer.after("payment", MONTH, new Due());

    sealed interface Event {}

    record Placed(@EventTag("order") String order) implements Event {}

    @EventType(value = "PaymentDue", schema = 2)
    record Due() implements Event {}

    record Order(int placed, int due) {
        Order apply(Event event) {
            return event instanceof Due ? new Order(placed, due + 1) : new Order(placed + 1, due);
        }
    }

    private final TestStore store = TestStore.start();
    private final RidgelineClient client = store.client();
    private final TypedEvents<Event> events = TypedClient.of(client).events(Event.class);
    private final TypedAggregates<Order, Event> orders = newOrders();

    @AfterAll
    void stop() {
        store.close();
    }

    private TypedAggregates<Order, Event> newOrders() {
        return events.aggregates(new Order(0, 0), Order::apply)
                .snapshots(Order.class, 1)
                .snapshotEvery(1)
                .build();
    }

    private List<RecordedEvent> read(String stream) {
        return client.read(Source.stream(stream)).linearizable().stream().toList();
    }

    private List<String> pending(String stream, String key) {
        return client.timers().pending(stream, key).stream().map(PendingTimer::name).toList();
    }

    @Test
    void aTimerCommitsOrFailsWithItsEvents() {
        Instant due = store.clock().instant().plus(MONTH).truncatedTo(ChronoUnit.SECONDS);
        AppendResult placed =
                client.append("plain")
                        .event("Placed", "{}")
                        .timer(TimerChange.at("payment", due, "PaymentDue").withTag("a", "b"))
                        .timer("reminder", MONTH, "ReminderDue")
                        .send();
        Append stale = client.append("plain").expect(Expect.noStream()).cancelTimer("payment");
        assertThatThrownBy(stale::send).isInstanceOf(VersionConflictException.class);
        client.append("plain").expect(Expect.version(0)).cancelTimer("reminder").send();

        assertThat(placed.lastVersion()).isZero();
        assertThat(client.timers().pending("plain")).map(PendingTimer::dueAt).containsExactly(due);
        store.advance(MONTH);
        List<RecordedEvent> stored = read("plain");
        assertThat(stored).map(RecordedEvent::type).containsExactly("Placed", "PaymentDue");
        assertThat(stored.get(1).tags()).containsExactly(new Tag("a", "b"));
        assertThat(Correlation.causationId(stored.get(1))).contains(stored.get(0).id().toString());
    }

    @Test
    void theStoreIsNotIdleWhileATimerIsDue() {
        Instant past = store.clock().instant().minus(MONTH);
        for (int count = 1; count <= 10; count++) {
            client.append("overdue").timer("late", past, "Due").send();
            store.awaitIdle();
            assertThat(read("overdue")).hasSize(count);
        }
    }

    @Test
    void aRepeatedAppendWithOnlyATimerNeverArmsItAgain() {
        TimerChange timer = TimerChange.after("only", MONTH, "Due");
        Append append = client.append("alone").timer(timer);
        AppendResult first = append.send();
        store.advance(MONTH);

        assertThat(append.send().isDuplicate()).isTrue();
        assertThat(pending("alone", "")).isEmpty();
        assertThat(first.streams()).isEmpty();
        assertThatThrownBy(first::lastVersion).hasMessageContaining("only timers");
        assertThat(client.append("alone").timer(timer).send().isDuplicate()).isFalse();
        assertThat(pending("alone", "")).containsExactly("only");
    }

    @Test
    void timersBelongToTheCurrentStreamOfEachPart() {
        client.appendAcross(
                        client.append("a").partitionKey("k").event("A", "{}").stream("b")
                                .timer("of-b", MONTH, "Due"),
                        client.append("c").event("C", "{}").timer("of-c", MONTH, "Due"))
                .send();

        assertThat(List.of(pending("a", "k"), pending("b", "k"), pending("c", "")))
                .containsExactly(List.of(), List.of("of-b"), List.of("of-c"));
        assertThatThrownBy(() -> client.appendAcross(client.append("c").cancelTimer("of-c")))
                .hasMessageContaining("key c has only timers");
        assertThatThrownBy(client.append("a").stream("b").cancelTimer("x")::send)
                .hasMessageContaining("need a partition key");
    }

    @Test
    void aCachedStateAndASnapshotBothGetTheEventOfATimer() {
        orders.executeWithTimers("cached", _ -> Changes.of(new Placed("1"), PAYMENT));
        store.advance(MONTH);

        assertThat(newOrders().load("cached").state()).isEqualTo(new Order(1, 1));
        assertThat(
                        orders.executeWithTimers(
                                        "cached",
                                        order ->
                                                order.due == 0
                                                        ? Changes.ofTimer(PAYMENT)
                                                        : Changes.none())
                                .state())
                .isEqualTo(new Order(1, 1));
        assertThat(pending("cached", "")).isEmpty();
    }

    @Test
    void aCommandDecidesAgainIfATimerFiresBeforeItsAppend() {
        orders.executeWithTimers("race", _ -> Changes.of(new Placed("1"), PAYMENT));
        List<Order> seen = new ArrayList<>();

        orders.executeWithTimers(
                "race",
                order -> {
                    seen.add(order);
                    client.timers().pending("race").forEach(client.timers()::fire);
                    return Changes.of(new Placed("2"), TypedTimer.cancel("payment"));
                });

        assertThat(seen).containsExactly(new Order(1, 0), new Order(1, 1));
    }

    @Test
    void aRepeatedCommandChangesNothingWhateverItDecides() {
        List<Function<Order, Changes<Event>>> firsts =
                List.of(_ -> Changes.ofTimer(PAYMENT), _ -> Changes.of(new Placed("1"), PAYMENT));
        List<Function<Order, Changes<Event>>> repeats = new ArrayList<>(firsts);
        repeats.add(_ -> Changes.of(new Placed("2")));
        repeats.add(_ -> Changes.ofTimer(TypedTimer.after("other", MONTH, new Due())));
        repeats.add(_ -> Changes.ofAll(List.of(), PAYMENT, TypedTimer.cancel("other")));
        repeats.add(_ -> {
            throw new IllegalStateException("too late");
        });
        for (int placed = 0; placed < firsts.size(); placed++) {
            String stream = "repeated-" + placed;
            orders.withCommandId("c").executeWithTimers(stream, firsts.get(placed));
            store.advance(MONTH);

            for (Function<Order, Changes<Event>> repeat : repeats) {
                assertThat(newOrders().withCommandId("c").executeWithTimers(stream, repeat).state())
                        .isEqualTo(new Order(placed, 1));
                assertThat(pending(stream, "")).isEmpty();
            }
            assertThatThrownBy(() ->
                            orders.withCommandId("new")
                                    .executeWithTimers(stream, repeats.getLast()))
                    .hasMessage("too late");
        }
    }

    @Test
    void aDecisionByQuerySeesTheEventOfATimerWithItsTags() {
        TypedDecisions<Order, Event> shop = events.decisions("shop", new Order(0, 0), Order::apply);
        Query query = Query.tags("order", "7");
        Function<Order, Changes<Event>> arm = _ -> Changes.ofTimer(PAYMENT.withTag("order", "7"));
        shop.executeWithTimers(query, "s", _ -> Changes.of(new Placed("7")));
        shop.withCommandId("c").executeWithTimers(query, "s", arm);
        store.advance(MONTH);

        assertThat(shop.withCommandId("c").executeWithTimers(query, "s", arm).state())
                .isEqualTo(new Order(1, 1));
        assertThat(pending("s", "shop")).isEmpty();
    }

    @Test
    void anEventWithDataIsRefusedForATimer() {
        Changes<Event> changes =
                Changes.of(new Placed("1"), TypedTimer.after("t", MONTH, new Placed("2")));

        assertThatThrownBy(() -> orders.executeWithTimers("refused", _ -> changes))
                .isInstanceOf(EventMappingException.class)
                .hasMessageContainingAll("timer t cannot have", "Placed", "the data {}");
        assertThat(read("refused")).isEmpty();
    }
}
