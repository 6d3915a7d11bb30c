package io.ridgeline.it.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Releases of an application that run side by side while an event changes, as the manual describes
/// it. None of them raises the number of its snapshots' format.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RollingDeploymentIT {
    private static final String CART =
            """
            public class App implements Function<List<String>, String> {
                sealed interface Event {}
                %s implements Event {}
                record Cart(String items) {}
                final TypedAggregates<Cart, Event> carts;
                public App(RidgelineClient client, TypedClient typed) {
                    carts = typed.events(EventTypes.of(Event.class)%s)
                            .aggregates(new Cart(""), (cart, event) -> new Cart(cart.items() + ((Added) event).%s()))
                            .snapshots(Cart.class, 1).snapshotEvery(2).build();
                }
                public String apply(List<String> request) {
                    if (request.contains("restart")) carts.clearCache();
                    return (request.get(1).isEmpty() ? carts.load(request.get(0)).state()
                            : carts.execute(request.get(0), cart -> List.of(new Added(request.get(1)))).state()).items();
                }
            }
            """;

    private static final String FIRST = CART.formatted("record Added(String item)", "", "item");

    private static final String PREPARED =
            CART.formatted("record Added(@JsonAlias(\"article\") String item)", "", "item");

    private static final String CHANGED =
            CART.formatted(
                    "@EventType(schema = 2) record Added(String article)",
                    """
                    .upcasting(Upcasters.builder().target("Added", 2).textStep("Added", 1, json -> json.replace("item", "article")).build())\
                    """,
                    "article");

    /// Stores an event with the usual types, or reads all events of a stream.
    private static final String VALUES =
            """
            public class App implements Function<List<String>, String> {
                enum Method { CARD; public String toString() { return "Credit card"; } }
                record Line(String item, BigDecimal price, double weight) {}
                record Paid(@EventTag("id") UUID id, Method method, Map<Method, Long> shares, Month month, List<Line> lines, Instant at,
                        LocalDate day, Duration delay, OffsetDateTime paid, ZonedDateTime arrival, String note) {
                    String inUtc() { return List.of(id, method, shares, month, lines, at, day, delay, paid.toInstant(), arrival.toInstant()) + note; }
                }
                static final ZonedDateTime TIME = ZonedDateTime.parse("2027-03-01T00:30+09:00[Asia/Tokyo]");
                static final Paid PAID = new Paid(new UUID(1, 2), Method.CARD, Map.of(Method.CARD, 5_000_000_000L), Month.MARCH,
                        List.of(new Line("té", new BigDecimal("1.50"), 0.1)), TIME.toInstant(), TIME.toLocalDate(), Duration.ofMillis(1_500),
                        TIME.toOffsetDateTime(), TIME, null);
                final TypedAggregates<Integer, Paid> payments;
                public App(RidgelineClient client, TypedClient typed) {
                    payments = typed.events(Paid.class).aggregates(0, (same, event) -> event.inUtc().equals(PAID.inUtc()) ? same + 1 : -9).cacheSize(0).build();
                }
                public String apply(List<String> request) {
                    return payments.withCommandId(request.get(1)).execute(request.get(0), count -> List.of(PAID)).state().toString();
                }
            }
            """;

    private final Path folder = TestEnvironment.folder(RollingDeploymentIT.class, "node");
    private final Node node =
            Node.on(folder.resolve("data")).with("ridgeline.partitions", "1").start();
    private final List<CompiledApplication> releases = new ArrayList<>();
    private final CompiledApplication first = release(FIRST, null);
    private final CompiledApplication prepared = release(PREPARED, null);
    private final CompiledApplication changed = release(CHANGED, null);

    private CompiledApplication release(String source, @Nullable Path client) {
        try {
            releases.add(
                    new CompiledApplication(
                            folder.resolve("release-" + releases.size()), source, client));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return releases.getLast();
    }

    @AfterAll
    void stop() throws IOException {
        for (CompiledApplication release : releases) {
            release.close();
        }
        node.close();
    }

    /// Runs commands and loads on random instances. Each answers with the right state, or refuses.
    ///
    /// @return for each instance, how often it has refused
    private static int[] run(String name, CompiledApplication.Instance... instances) {
        Random random = new Random(name.hashCode());
        Map<String, String> carts = new HashMap<>();
        int[] refusals = new int[instances.length];
        for (int step = 0; step < 150; step++) {
            int chosen = random.nextInt(instances.length);
            String cart = name + "-" + (step / 30 + random.nextInt(2));
            String item = random.nextInt(3) == 0 ? "" : step + " ";
            String answer =
                    instances[chosen].call(cart, item, random.nextBoolean() ? "restart" : "cached");
            if (answer.startsWith("refused")) {
                assertThat(answer).contains("the newer schema 2");
                refusals[chosen]++;
            } else {
                assertThat(answer)
                        .as("step %d on instance %d", step, chosen)
                        .isEqualTo(carts.merge(cart, item, String::concat));
            }
        }
        return refusals;
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void withTwoDeploymentsNoInstanceFailsOrHasAWrongState(int jackson)
            throws ReflectiveOperationException {
        CompiledApplication.Instance between = prepared.start(node, jackson);

        assertThat(run("one" + jackson, first.start(node, jackson), between)).containsOnly(0);
        assertThat(run("two" + jackson, between, changed.start(node, jackson))).containsOnly(0);
    }

    @Test
    void withOneDeploymentTheOldInstancesRefuseInsteadOfGuessing()
            throws ReflectiveOperationException {
        int[] refusals = run("hasty", first.start(node, 3), changed.start(node, 3));

        assertThat(refusals[0]).isPositive();
        assertThat(refusals[1]).isZero();
    }

    /// The answer is the sum, and the number of events that a load applies.
    @SuppressWarnings("InlineFormatString")
    private static final String SUMS =
            """
            public class App implements Function<List<String>, String> {
                record Added(int amount) {}
                record Part(int total) { Part plus(int amount) { return new Part(total + %d * amount); } }
                record Sum(List<Part> parts) { Sum apply(Added event) { return new Sum(List.of(parts.get(0).plus(%d * event.amount()))); } }
                final TypedAggregates<Sum, Added> sums;
                int applied;
                public App(RidgelineClient client, TypedClient typed) {
                    sums = typed.events(Added.class).aggregates(new Sum(List.of(new Part(0))), (sum, event) -> { applied++; return sum.apply(event); })
                            .snapshots(Sum.class, 1).snapshotEvery(2).cacheSize(0).build();
                }
                public String apply(List<String> request) {
                    if (request.contains("add")) sums.execute("sums", sum -> List.of(new Added(1), new Added(2)));
                    applied = 0;
                    return sums.load("sums").state().parts().get(0).total() + " " + applied;
                }
            }
            """;

    @Test
    void aSnapshotIsNotUsedAfterTheCodeOfTheStateOrOfAPartHasChanged()
            throws ReflectiveOperationException {
        release(SUMS.formatted(1, 1), null).start(node, 2).call("add");

        assertThat(release(SUMS.formatted(1, 1), null).start(node, 2).call()).isEqualTo("3 0");
        assertThat(release(SUMS.formatted(1, 2), null).start(node, 2).call()).isEqualTo("6 2");
        CompiledApplication.Instance last = release(SUMS.formatted(5, 2), null).start(node, 2);
        assertThat(List.of(last.call(), last.call())).containsExactly("30 2", "30 0");
    }

    @Test
    @Tag("ci")
    void thePreviousClientRefusesANewerSchemaAndSharesSnapshots()
            throws ReflectiveOperationException {
        CompiledApplication.Instance old =
                release(FIRST, TestEnvironment.previousReleaseOrSkip()).start(node, 2);
        CompiledApplication.Instance current = changed.start(node, 2);
        CompiledApplication.Instance same = first.start(node, 2);

        current.call("mixed", "tea ");
        assertThat(old.call("mixed", "jam ")).contains("refused", "the newer schema 2");

        assertThat(current.call("mixed", "", "restart")).isEqualTo("tea ");
        assertThat(run("clients", old, same)).containsOnly(0);
    }

    @Test
    @Tag("ci")
    void thisClientAndThePreviousOneReadEachOthersEventsAndRepeats()
            throws ReflectiveOperationException {
        CompiledApplication previous = release(VALUES, TestEnvironment.previousReleaseOrSkip());
        CompiledApplication current = release(VALUES, null);
        for (int jackson : List.of(2, 3)) {
            CompiledApplication.Instance old = previous.start(node, jackson);
            CompiledApplication.Instance now = current.start(node, jackson);
            String stream = "values-" + jackson;

            assertThat(
                            List.of(
                                    old.call(stream, "a"),
                                    now.call(stream, "b"),
                                    old.call(stream, "c"),
                                    now.call(stream, "a"),
                                    old.call(stream, "b")))
                    .containsExactly("1", "2", "3", "3", "3");
        }
    }
}
