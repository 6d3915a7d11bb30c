package io.ridgeline.it.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.client.Erase;
import io.ridgeline.client.EventData;
import io.ridgeline.client.EventIdConflictException;
import io.ridgeline.client.Query;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.typed.EventTag;
import io.ridgeline.client.typed.TypedClient;
import io.ridgeline.client.typed.TypedEvents;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.TestEnvironment;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The guarantees that aggregates and decisions by query share, typed and plain.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CommandsIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    record Added(String item) {}

    enum Kind {
        TYPED_AGGREGATE,
        PLAIN_AGGREGATE,
        TYPED_DECISION,
        PLAIN_DECISION
    }

    /// One instance of an application. Its state is the items of a stream.
    private interface Cart {
        /// {@return the state after the command}
        String add(@Nullable String commandId, UnaryOperator<String> decide);
    }

    private final Node node =
            Node.on(TestEnvironment.folder(CommandsIT.class, "node").resolve("data"))
                    .with("ridgeline.partitions", "2")
                    .with("ridgeline.schema.validation", "enforce")
                    .start();
    private final RidgelineClient client =
            RidgelineClient.builder().servers("127.0.0.1:" + node.port()).timeout(PATIENCE).build();
    private final TypedEvents<Added> events = TypedClient.of(client).events(Added.class);

    @AfterAll
    void stop() {
        client.close();
        node.close();
    }

    private static String apply(String items, Added event) {
        if (event.item().equals("poison")) {
            throw new ArithmeticException("cannot apply");
        }
        return items + event.item();
    }

    private Cart cart(Kind kind, String stream) {
        BiFunction<String, RecordedEvent, String> plain =
                (items, event) -> apply(items, events.decode(event).orElseThrow());
        var typedAggregates =
                events.aggregates("", CommandsIT::apply).allowTrimmed().allowErased().build();
        var aggregates = client.aggregates("", plain).allowTrimmed().allowErased().build();
        var typedDecisions =
                events.decisions(stream, "", CommandsIT::apply).allowTrimmed().allowErased();
        var decisions = client.key(stream).decisions("", plain).allowTrimmed().allowErased();
        Query all = events.types().query();
        return (id, decide) -> {
            Function<String, List<Added>> records =
                    items -> List.of(new Added(decide.apply(items)));
            Function<String, List<EventData>> data =
                    records.andThen(list -> List.of(events.encode(list.getFirst())));
            return switch (kind) {
                case TYPED_AGGREGATE ->
                        (id == null ? typedAggregates : typedAggregates.withCommandId(id))
                                .execute(stream, records)
                                .state();
                case PLAIN_AGGREGATE ->
                        (id == null ? aggregates : aggregates.withCommandId(id))
                                .execute(stream, data)
                                .aggregate()
                                .state();
                case TYPED_DECISION ->
                        (id == null ? typedDecisions : typedDecisions.withCommandId(id))
                                .execute(all, stream, records)
                                .state();
                case PLAIN_DECISION ->
                        (id == null ? decisions : decisions.withCommandId(id))
                                .execute(all, stream, data)
                                .state();
            };
        };
    }

    private static String refuse(String items) {
        throw new IllegalStateException("refused at " + items);
    }

    @ParameterizedTest
    @EnumSource(names = {"TYPED_AGGREGATE", "TYPED_DECISION"})
    void anEventThatCannotBeAppliedIsNotStored(Kind kind) {
        Cart cart = cart(kind, "poisoned-" + kind);
        cart.add(null, _ -> "a");

        assertThatThrownBy(() -> cart.add(null, _ -> "poison"))
                .isInstanceOf(ArithmeticException.class);
        assertThat(cart(kind, "poisoned-" + kind).add(null, _ -> "b")).isEqualTo("ab");
    }

    @ParameterizedTest
    @EnumSource
    void aRepeatReturnsTheLatestStateAlsoFromAnOutdatedCache(Kind kind) {
        String stream = "repeated-" + kind;
        List<Cart> outdated = List.of(cart(kind, stream), cart(kind, stream), cart(kind, stream));
        client.append(stream).event(events.encode(new Added("secret"))).send();
        outdated.forEach(each ->
                assertThatThrownBy(() -> each.add(null, CommandsIT::refuse))
                        .hasMessage("refused at secret"));
        cart(kind, stream).add("k", _ -> "a");
        cart(kind, stream).add(null, _ -> "b");
        client.erasures()
                .erase(Erase.event(client.read(Source.stream(stream)).first().orElseThrow().id()));

        assertThat(
                        List.of(
                                outdated.get(0).add("k", _ -> "a"),
                                outdated.get(1).add("k", _ -> "other"),
                                outdated.get(2).add("k", CommandsIT::refuse)))
                .containsOnly("ab");
    }

    @ParameterizedTest
    @EnumSource
    void aRepeatSucceedsAfterItsEventsWereTrimmed(Kind kind) {
        String stream = "trimmed-" + kind;
        Cart cart = cart(kind, stream);
        cart.add("k", _ -> "a");
        cart.add(null, _ -> "b");
        client.trim(stream).keepLast(1).send();

        assertThat(
                        List.of(
                                cart.add("k", CommandsIT::refuse),
                                cart.add("k", _ -> "a"),
                                cart.add("k", _ -> "other")))
                .containsOnly("b");
        assertThatThrownBy(() -> cart.add("new", CommandsIT::refuse)).hasMessage("refused at b");
        assertThat(cart.add("new", _ -> "c")).isEqualTo("bc");
    }

    @ParameterizedTest
    @EnumSource
    void aConflictOfTheDecisionsOwnCallIsNoRepeat(Kind kind) {
        EventData taken = EventData.json("T", "1");
        client.append("own-" + kind).event(taken).send();

        assertThatThrownBy(() ->
                        cart(kind, "caller-" + kind)
                                .add(
                                        "k",
                                        _ ->
                                                client.append("own-" + kind)
                                                        .event(
                                                                EventData.json("T", "2")
                                                                        .withId(taken.id()))
                                                        .send()
                                                        .position()
                                                        .toString()))
                .isInstanceOf(EventIdConflictException.class);
    }

    record Reserved(@EventTag("show") int show) {}

    @Test
    void decisionsOfOneClientTakeTurnsAndReadEachMatchOnce() {
        TypedEvents<Reserved> seats = TypedClient.of(client).events(Reserved.class);
        List<Future<Integer>> results;
        try (ExecutorService threads = Executors.newFixedThreadPool(32)) {
            results =
                    IntStream.range(0, 320)
                            .mapToObj(guest ->
                                    threads.submit(() -> {
                                        AtomicInteger applied = new AtomicInteger();
                                        int taken =
                                                seats.decisions(
                                                                "shows",
                                                                0,
                                                                (count, _) -> {
                                                                    applied.incrementAndGet();
                                                                    return count + 1;
                                                                })
                                                        .withAttemptsMax(1)
                                                        .execute(
                                                                Query.tags("show", "1")
                                                                        .or(
                                                                                Query.tags(
                                                                                        "guest",
                                                                                        ""
                                                                                                + guest)),
                                                                "booking-" + guest,
                                                                _ -> List.of(new Reserved(1)))
                                                        .state();
                                        assertThat(applied).hasValue(taken);
                                        return taken;
                                    }))
                            .toList();
        }

        assertThat(results)
                .map(Future::get)
                .containsExactlyInAnyOrderElementsOf(
                        IntStream.rangeClosed(1, 320).boxed().toList());
    }

    @Test
    void aDecisionThatWaitsForAnotherOnItsQueryDoesNotHang() {
        try (RidgelineClient impatient =
                RidgelineClient.builder()
                        .servers("127.0.0.1:" + node.port())
                        .timeout(Duration.ofSeconds(5))
                        .build()) {
            var counts =
                    TypedClient.of(impatient)
                            .events(Added.class)
                            .decisions("nested", 0, (count, _) -> count + 1);
            Function<Integer, List<Added>> add = _ -> List.of(new Added(""));

            assertThat(
                            counts.execute(
                                            Query.all(),
                                            "outer",
                                            count -> {
                                                if (count == 0) {
                                                    CompletableFuture.runAsync(
                                                                    () ->
                                                                            counts.execute(
                                                                                    Query.all(),
                                                                                    "inner",
                                                                                    add),
                                                                    Thread::startVirtualThread)
                                                            .join();
                                                }
                                                return add.apply(count);
                                            })
                                    .state())
                    .isEqualTo(2);
        }
    }

    @Test
    void theBuilderSuppliesTheKeyAndAForgottenOneIsRefused() {
        var keyed = events.aggregates("", CommandsIT::apply).partitionKey(_ -> "tenant").build();
        keyed.execute("keyed", _ -> List.of(new Added("a")));
        keyed.clearCache();

        assertThat(
                        List.of(
                                keyed.load("keyed").state(),
                                keyed.load("keyed", "tenant").state(),
                                keyed.load("keyed", "keyed").state()))
                .containsExactly("a", "a", "");
        assertThatThrownBy(() -> events.aggregates("", CommandsIT::apply).build().load("keyed"))
                .hasMessageContaining("exists only under the partition key 'tenant'");
    }
}
