package io.ridgeline.it.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.it.process.Node;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A load with snapshots returns what a load without them returns, for generated records and
/// states. The second release of the application changes each of them, and keeps the number of the
/// format. `-Dit.seed` selects other ones.
class SnapshotEquivalenceIT {
    private static final int AGGREGATES = 40;

    /// A component of a state.
    ///
    /// @param update its next value, from its value `v` and the event's number `n`
    /// @param probe what a decision can find out about `v`
    private record Component(String type, String initial, String update, String probe) {
        Component(String type, String initial, String update) {
            this(type, initial, update, "v");
        }
    }

    private static final List<Component> KEPT =
            List.of(
                    new Component("long", "0", "v * 31 + n"),
                    new Component("String", "null", "n % 5 == 0 ? null : v + \"é\" + n"),
                    new Component("double", "0", "v / 3 - n"),
                    new Component(
                            "BigDecimal",
                            "BigDecimal.ZERO",
                            "v.add(BigDecimal.valueOf(n * 10L, 2))"),
                    new Component(
                            "List<Line>",
                            "List.of()",
                            "List.copyOf(with(new ArrayList<>(v), new Line(\"i\" + n, n)))"),
                    new Component(
                            "Set<Size>",
                            "Set.of()",
                            "Set.copyOf(with(new HashSet<>(v), Size.values()[n % 3]))",
                            "new TreeSet<>(v)"),
                    new Component(
                            "Map<Integer, String>",
                            "Map.of()",
                            "put(new HashMap<>(v), n, \"x\")",
                            "new TreeMap<>(v)"),
                    new Component(
                            "Map<String, Long>",
                            "Map.of()",
                            "put(new LinkedHashMap<>(v), \"k\" + n, (long) n)"),
                    new Component(
                            "SortedSet<String>",
                            "new TreeSet<>()",
                            "with(new TreeSet<>(v), \"k\" + n)"),
                    new Component(
                            "Optional<Size>",
                            "Optional.empty()",
                            "Optional.of(Size.values()[n % 3]).filter(it -> n % 4 > 0)"),
                    new Component(
                            "ZonedDateTime",
                            "ZonedDateTime.parse(\"2027-03-01T00:30+01:00[Europe/Paris]\")",
                            "v.plusDays(n)"),
                    new Component(
                            "OffsetDateTime",
                            "OffsetDateTime.parse(\"2027-03-01T00:30+01:00\")",
                            "v.plusNanos(n)"));

    /// Most of these equal their decoded copy.
    private static final List<Component> LOST =
            List.of(
                    new Component(
                            "Set<String>", "Set.of()", "with(new LinkedHashSet<>(v), \"k\" + n)"),
                    new Component(
                            "SortedSet<Integer>",
                            "new TreeSet<Integer>(Comparator.reverseOrder())",
                            "with(new TreeSet<>(v), n)"),
                    new Component(
                            "SortedMap<String, Integer>",
                            "new TreeMap<>(String.CASE_INSENSITIVE_ORDER)",
                            "put(new TreeMap<>(v), \"k\", n)",
                            "v.get(\"K\")"),
                    new Component(
                            "Map<String, Integer>",
                            "Map.of()",
                            "Collections.unmodifiableMap(put(new TreeMap<>(String.CASE_INSENSITIVE_ORDER), \"k\", n))",
                            "v.get(\"K\")"),
                    new Component(
                            "Map<String, Object>",
                            "Map.of()",
                            "Map.of(\"k\", (long) n)",
                            "v.get(\"k\") instanceof Long"),
                    new Component(
                            "Collection<Integer>", "Set.of()", "Set.of(n)", "v instanceof Set"),
                    new Component("Entity", "new Entity()", "v.plus(n)", "v.hidden"),
                    new Component(
                            "Entity",
                            "new Entity()",
                            "n % 2 == 0 ? new Special() : new Entity()",
                            "v instanceof Special"),
                    new Component(
                            "Date", "new Date(0)", "new java.sql.Timestamp(n)", "v.getClass()"));

    @SuppressWarnings("InlineFormatString")
    private static final String APP =
            """
            public class App implements Function<List<String>, String> {
                enum Size { S, M, L }
                record Line(String item, int count) {}
                public static class Entity {
                    public int id;
                    int hidden;
                    Entity plus(int n) { Entity next = new Entity(); next.hidden = hidden + n; return next; }
                    public boolean equals(Object other) { return other instanceof Entity it && it.id == id; }
                    public int hashCode() { return id; }
                }
                static class Special extends Entity {}
                interface State<S, E> { S apply(E event); String probe(); }
                static <T, C extends Collection<T>> C with(C all, T one) { all.add(one); return all; }
                static <K, V, M extends Map<K, V>> M put(M all, K key, V value) { all.put(key, value); return all; }
                %s
                final TypedClient typed;
                int applied;
                public App(RidgelineClient client, TypedClient typed) { this.typed = typed; }
                <S extends State<S, E>, E> String run(List<String> request, Class<S> state, S initial, Class<E> type, IntFunction<E> event) {
                    var builder = typed.events(type).aggregates(initial, (S before, E next) -> { applied++; return before.apply(next); });
                    var aggregates = (request.get(2).equals("plain") ? builder : builder.snapshots(state, 1).snapshotEvery(3)).build();
                    applied = 0;
                    S after = request.get(3).isEmpty() ? aggregates.load(request.get(1)).state()
                            : aggregates.execute(request.get(1), it -> List.of(event.apply(Integer.parseInt(request.get(3))))).state();
                    return applied + " " + after.probe();
                }
                public String apply(List<String> request) {
                    return switch (request.get(0)) { %s default -> throw new IllegalArgumentException(); };
                }
            }
            """;

    /// One aggregate in one release.
    ///
    /// @param hasFactor whether its event has a second component, which the state depends on
    private record Model(int number, List<Component> components, boolean hasFactor) {
        static Model generate(int number, Random random) {
            List<Component> components = new ArrayList<>();
            random.ints(1 + random.nextInt(3), 0, KEPT.size())
                    .forEach(i -> components.add(KEPT.get(i)));
            if (number % 2 == 1) {
                components.add(LOST.get(number / 2 % LOST.size()));
            }
            return new Model(number, components, false);
        }

        Model changed(Random random) {
            List<Component> more = new ArrayList<>(components);
            more.add(KEPT.get(random.nextInt(KEPT.size())));
            return random.nextBoolean()
                    ? new Model(number, more, false)
                    : new Model(number, components, true);
        }

        private String each(String separator, BiFunction<Component, String, String> text) {
            return IntStream.range(0, components.size())
                    .mapToObj(i -> text.apply(components.get(i), "c" + i))
                    .collect(Collectors.joining(separator));
        }

        String declarations() {
            return """
            record E%d(int n%s) {}
            record S%1$d(%s) implements State<S%1$d, E%1$d> {
                public S%1$d apply(E%1$d event) { int n = event.n()%s; return new S%1$d(%s); }
                public String probe() { return "" + %s; }
            }
            """
                    .formatted(
                            number,
                            hasFactor ? ", int factor" : "",
                            each(", ", (it, name) -> it.type + " " + name),
                            hasFactor ? " * (1 + event.factor())" : "",
                            each(", ", (it, name) -> it.update.replaceAll("\\bv\\b", name)),
                            each(
                                    " + \"|\" + ",
                                    (it, name) ->
                                            "(" + it.probe.replaceAll("\\bv\\b", name) + ")"));
        }

        String call() {
            return "case \"%d\" -> run(request, S%1$d.class, new S%1$d(%s), E%1$d.class, n -> new E%1$d(n%s));\n"
                    .formatted(number, each(", ", (it, _) -> it.initial), hasFactor ? ", 2" : "");
        }
    }

    private static String sourceOf(List<Model> models) {
        return APP.formatted(
                models.stream().map(Model::declarations).collect(Collectors.joining()),
                models.stream().map(Model::call).collect(Collectors.joining()));
    }

    @Test
    void snapshotsNeverChangeWhatADecisionSees(@TempDir Path folder) throws Exception {
        String given = System.getProperty("it.seed", "");
        long seed = given.isEmpty() ? 1 : Long.parseLong(given);
        Random random = new Random(seed);
        List<Model> models =
                IntStream.range(0, AGGREGATES).mapToObj(i -> Model.generate(i, random)).toList();
        List<Model> changed = models.stream().map(model -> model.changed(random)).toList();
        try (Node node = Node.on(folder.resolve("data")).with("ridgeline.partitions", "1").start();
                CompiledApplication first =
                        new CompiledApplication(folder.resolve("first"), sourceOf(models), null);
                CompiledApplication second =
                        new CompiledApplication(
                                folder.resolve("second"), sourceOf(changed), null)) {
            for (int jackson : List.of(2, 3)) {
                List<CompiledApplication.Instance> instances =
                        List.of(first.start(node, jackson), second.start(node, jackson));
                for (Model model : models) {
                    boolean hasUsedSnapshot =
                            compare(
                                    instances,
                                    model,
                                    "seed-%d-jackson-%d-model-%d"
                                            .formatted(seed, jackson, model.number),
                                    random);

                    assertThat(
                                    hasUsedSnapshot
                                            || model.components.stream().anyMatch(LOST::contains))
                            .as("%s has used a snapshot with Jackson %d", model, jackson)
                            .isTrue();
                }
            }
        }
    }

    /// {@return whether any load has applied fewer events than the stream has}
    private static boolean compare(
            List<CompiledApplication.Instance> instances,
            Model model,
            String stream,
            Random random) {
        String number = Integer.toString(model.number);
        boolean hasUsedSnapshot = false;
        for (int step = 0; step < 10; step++) {
            instances
                    .get(step < 4 ? 0 : random.nextInt(2))
                    .call(number, stream, "snapshots", Integer.toString(random.nextInt(50)));
            CompiledApplication.Instance reader = instances.get(step < 4 ? 0 : random.nextInt(2));
            String[] plain = reader.call(number, stream, "plain", "").split(" ", 2);
            String[] quick = reader.call(number, stream, "snapshots", "").split(" ", 2);

            assertThat(plain[0]).as(plain[1]).isEqualTo(Integer.toString(step + 1));
            assertThat(quick[1]).as("%s: %s", stream, model).isEqualTo(plain[1]);
            hasUsedSnapshot |= !quick[0].equals(plain[0]);
        }
        return hasUsedSnapshot;
    }
}
