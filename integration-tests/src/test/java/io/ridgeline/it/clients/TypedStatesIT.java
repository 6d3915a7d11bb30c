package io.ridgeline.it.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.ridgeline.client.ClientHooks;
import io.ridgeline.client.EventData;
import io.ridgeline.client.Query;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Upcasters;
import io.ridgeline.client.process.ProcessDefinition;
import io.ridgeline.client.process.ProcessRunner;
import io.ridgeline.client.process.ProcessState;
import io.ridgeline.client.projection.Fold;
import io.ridgeline.client.projection.ReadModel;
import io.ridgeline.client.testing.DecisionFixture;
import io.ridgeline.client.testing.ProcessFixture;
import io.ridgeline.client.typed.Changes;
import io.ridgeline.client.typed.EventMappingException;
import io.ridgeline.client.typed.EventTag;
import io.ridgeline.client.typed.EventType;
import io.ridgeline.client.typed.EventTypes;
import io.ridgeline.client.typed.JsonMapping;
import io.ridgeline.client.typed.TypedClient;
import io.ridgeline.client.typed.TypedEvents;
import io.ridgeline.testkit.TestStore;
import java.lang.reflect.Executable;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.h2.jdbcx.JdbcDataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;

/// Every kind of typed state makes the same demands of stored events.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TypedStatesIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final JsonMapping JSON = TypedClient.defaultMapping();

    private enum Kind {
        AGGREGATE("TypedEvents.aggregates"),
        SNAPSHOT("TypedEvents.aggregates"),
        DECISION("TypedEvents.decisions"),
        FOLD("ProjectionBuilder.fold"),
        PROCESS("ProcessRunner.builder"),
        DECISION_FIXTURE("DecisionFixture.of"),
        PROCESS_FIXTURE("ProcessFixture.of");

        final String entryPoint;

        Kind(String entryPoint) {
            this.entryPoint = entryPoint;
        }
    }

    /// One stored event, and today's records.
    ///
    /// @param read the record that a mapper makes of it; null if a fixture cannot have the case,
    ///   since that takes records, and has neither old types nor old schemas
    /// @param expected the state, or a part of the error
    private record Case<E>(
            String name,
            Supplier<EventTypes<E>> types,
            String type,
            String json,
            @Nullable E read,
            boolean fails,
            String expected) {
        static <E> Case<E> loads(String name, Class<E> root, String json, E read) {
            return new Case<>(
                    name, () -> EventTypes.of(root), "Charged", json, read, false, read.toString());
        }

        static <E> Case<E> fails(String name, Class<E> root, String json, E read, String error) {
            return new Case<>(name, () -> EventTypes.of(root), "Charged", json, read, true, error);
        }

        String data() {
            return json.replace('\'', '"');
        }
    }

    sealed interface Event {}

    record Line(String item, int count) {}

    record Charged(String order, long cents, @Nullable Line line) implements Event {}

    sealed interface Declared {}

    @EventType("Charged")
    @JsonIgnoreProperties("coupon")
    record Tolerant(@JsonAlias("id") String order, @JsonSetter(nulls = Nulls.AS_EMPTY) long cents)
            implements Declared {}

    sealed interface Upcast {}

    @EventType(value = "Charged", schema = 2)
    record Second(long amount) implements Upcast {}

    sealed interface Clash {}

    record Paid() implements Clash {}

    @EventType("Paid")
    record Settled() implements Clash {}

    sealed interface Input {}

    record Started() implements Input {}

    private static final Upcasters STEPS =
            Upcasters.builder()
                    .target("Charged", 2)
                    .textStep("Charged", 1, json -> json.replace("cents", "amount"))
                    .build();

    private static final Charged FREE = new Charged("o1", 0, null);

    private static final List<Case<?>> CASES =
            List.of(
                    Case.loads("added components", Event.class, "{'order':'o1'}", FREE),
                    Case.loads(
                            "a removed component",
                            Event.class,
                            "{'order':'o1','cents':0,'line':null,'coupon':'c'}",
                            FREE),
                    Case.fails(
                            "a renamed component",
                            Event.class,
                            "{'order':'o1','amount':25,'line':null}",
                            FREE,
                            "@JsonAlias(\"amount\")"),
                    Case.fails(
                            "a renamed nested component",
                            Event.class,
                            "{'order':'o1','line':{'item':'tea','n':2}}",
                            new Charged("o1", 0, new Line("tea", 0)),
                            "has [n] in /line, but not [count]"),
                    Case.fails(
                            "null for a primitive",
                            Event.class,
                            "{'order':'o1','cents':null}",
                            FREE,
                            "null does not fit the type long"),
                    Case.fails(
                            "a fraction for an integer",
                            Event.class,
                            "{'order':'o1','cents':0.5}",
                            FREE,
                            "0.5 would be read as 0"),
                    Case.loads(
                            "a declared renaming and removal",
                            Declared.class,
                            "{'id':'o1','coupon':'c'}",
                            new Tolerant("o1", 0)),
                    Case.loads(
                            "a declared null",
                            Declared.class,
                            "{'order':'o1','cents':null}",
                            new Tolerant("o1", 0)),
                    new Case<>(
                            "an upcast renaming",
                            () -> EventTypes.of(Upcast.class).upcasting(STEPS),
                            "Charged",
                            "{'cents':25}",
                            null,
                            false,
                            "Second[amount=25]"),
                    new Case<>(
                            "a lost type",
                            () -> EventTypes.of(Event.class),
                            "Billed",
                            "{}",
                            null,
                            true,
                            "@EventType(\"Billed\")"),
                    new Case<>(
                            "an ignored type",
                            () -> EventTypes.of(Event.class).ignoring("Billed"),
                            "Billed",
                            "{}",
                            null,
                            false,
                            ""),
                    Case.fails(
                            "two records with one name",
                            Clash.class,
                            "{}",
                            new Paid(),
                            "both have the type Paid"));

    /// The state of all kinds is the text of its records.
    record Log<E>(String text) implements ProcessState<Log<E>, E> {
        @Override
        public Log<E> apply(E event) {
            return new Log<>(text + event);
        }

        @Override
        public boolean hasEnded() {
            return false;
        }
    }

    private final TestStore store = TestStore.start();
    private final RidgelineClient client = store.client();
    private final AtomicInteger names = new AtomicInteger();

    @AfterAll
    void stop() {
        store.close();
    }

    @Test
    void everyEntryPointThatBuildsATypedStateIsAKind() {
        List<String> found =
                new ClassFileImporter()
                                .withImportOption(new ImportOption.DoNotIncludeTests())
                                .withImportOption(location ->
                                        !location.contains("-tests.jar")
                                                && !location.contains("/internal/"))
                                .importPackages("io.ridgeline.client")
                                .stream()
                                .filter(type -> type.getModifiers().contains(JavaModifier.PUBLIC))
                                // Jackson 3 is not on the class path.
                                .filter(type -> !type.isAssignableTo(JsonMapping.class))
                                .<Class<?>>map(JavaClass::reflect)
                                .flatMap(type ->
                                        Stream.<Executable>concat(
                                                Arrays.stream(type.getDeclaredMethods()),
                                                Arrays.stream(type.getConstructors())))
                                .filter(method -> Modifier.isPublic(method.getModifiers()))
                                .filter(method ->
                                        Arrays.stream(method.getGenericParameterTypes())
                                                .anyMatch(TypedStatesIT::buildsStates))
                                .map(method ->
                                        method.getDeclaringClass().getSimpleName()
                                                + "."
                                                + method.getName())
                                .toList();

        assertThat(found)
                .hasSameElementsAs(
                        Arrays.stream(Kind.values()).map(kind -> kind.entryPoint).toList());
    }

    /// {@return whether a parameter is a process, or a function from a state and a record to a
    /// state}
    private static boolean buildsStates(Type parameter) {
        if (!(parameter instanceof ParameterizedType generic)) {
            return false;
        }
        Type[] arguments = generic.getActualTypeArguments();
        return generic.getRawType().equals(ProcessDefinition.class)
                || (generic.getRawType().equals(BiFunction.class)
                        && arguments[0].equals(arguments[2])
                        && arguments[1] instanceof TypeVariable);
    }

    @TestFactory
    Stream<DynamicTest> everyKindHandlesEveryCase() {
        return Arrays.stream(Kind.values())
                .flatMap(kind ->
                        CASES.stream()
                                .filter(each ->
                                        each.read() != null || !kind.name().endsWith("FIXTURE"))
                                .map(each ->
                                        DynamicTest.dynamicTest(
                                                kind + ": " + each.name(),
                                                () -> {
                                                    if (each.fails()) {
                                                        assertThatThrownBy(
                                                                        () -> stateOf(kind, each))
                                                                .hasMessageContaining(
                                                                        each.expected());
                                                    } else {
                                                        assertThat(stateOf(kind, each))
                                                                .isEqualTo(each.expected());
                                                    }
                                                })));
    }

    private <E> String stateOf(Kind kind, Case<E> given) {
        String name = "case" + names.incrementAndGet();
        String stream = name + "/events/7";
        client.append(stream)
                .event(EventData.json(given.type(), given.data()).withTag("case", name))
                .send();
        EventTypes<E> types = given.types().get();
        TypedClient typed = TypedClient.of(client, JSON, List.of(types));
        TypedEvents<E> events = typed.events(types.root());
        BiFunction<String, E, String> evolve = (text, event) -> text + event;
        E read = given.read();
        List<E> records = read == null ? List.of() : List.of(read);
        ProcessDefinition<Log<E>, E> process =
                ProcessDefinition.builder(name, types.root(), new Log<E>(""))
                        .onInputByStream(Input.class, "in-", (_, _) -> Changes.ofAll(records))
                        .build();
        return switch (kind) {
            case AGGREGATE -> events.aggregates("", evolve).build().load(stream).state();
            case SNAPSHOT -> {
                var aggregates =
                        events.aggregates("", evolve)
                                .snapshots(String.class, 1)
                                .snapshotEvery(1)
                                .cacheSize(0)
                                .build();
                aggregates.load(stream);
                await().atMost(PATIENCE)
                        .pollDelay(Duration.ZERO)
                        .until(() -> ClientHooks.of(client).appendsInFlight() == 0);
                yield aggregates.load(stream).state();
            }
            case DECISION ->
                    events.decisions(stream, "", evolve).load(types.query().tag("case", name));
            case FOLD -> foldOf(name, stream, typed, types.root());
            case PROCESS ->
                    ProcessRunner.builder(client, process).typed(typed).build().load("7").text();
            case DECISION_FIXTURE -> {
                DecisionFixture.of(types.root(), "", evolve)
                        .withMapping(writing(given))
                        .when(_ -> records)
                        .thenState("" + given.read());
                yield "" + given.read();
            }
            case PROCESS_FIXTURE -> {
                ProcessFixture.of(process)
                        .withMapping(writing(given))
                        .when(new Started())
                        .thenState(new Log<>("" + given.read()));
                yield "" + given.read();
            }
        };
    }

    private <E> String foldOf(String name, String stream, TypedClient typed, Class<E> root) {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:states-" + name + ";DB_CLOSE_DELAY=-1");
        Fold<String> fold =
                ReadModel.builder(client, database, name, 1)
                        .streamPrefix(stream)
                        .typed(() -> typed)
                        .fold(root, String.class, "", (text, event) -> text + event);
        try (fold) {
            fold.start();
            store.awaitIdle(PATIENCE);
            return fold.get(stream).orElse("");
        } finally {
            client.groups().delete(fold.group(), false);
        }
    }

    /// {@return a mapping that writes the record of a case in its stored form}
    private static JsonMapping writing(Case<?> given) {
        // A later call is the check's own, which asks for the properties that the mapper knows.
        AtomicBoolean isWritten = new AtomicBoolean();
        return new JsonMapping() {
            @Override
            public byte[] write(Object value) {
                return value.equals(given.read()) && !isWritten.getAndSet(true)
                        ? given.data().getBytes(StandardCharsets.UTF_8)
                        : JSON.write(value);
            }

            @Override
            public <T> T read(byte[] json, Class<T> type) {
                return JSON.read(json, type);
            }
        };
    }

    sealed interface University {}

    sealed interface Enrolment extends University {}

    record Enrolled(@EventTag("course") String course) implements Enrolment {}

    record Advised(@EventTag("course") String course) implements Enrolment {}

    record Graded(@EventTag("course") String course) implements University {}

    sealed interface Catalog {}

    record Listed(@EventTag("course") String course) implements Catalog {}

    /// {@return the number of enrolments after one more}
    private static int enrol(TypedClient typed, String key, String stream) {
        TypedEvents<Enrolment> events = typed.events(Enrolment.class);
        return events.decisions(key, 0, (count, _) -> count + 1)
                .execute(
                        events.types().query(Enrolled.class).tag("course", "c1"),
                        stream,
                        _ -> List.of(new Enrolled("c1")))
                .state();
    }

    private void append(String key, String stream, String type, String course) {
        client.append(stream)
                .partitionKey(key)
                .event(EventData.json(type, "{}").withTag("course", course))
                .send();
    }

    @Test
    void aQueryLeavesOutTheTypesOfItsOwnHierarchyAndThoseWithOtherTags() {
        append("own", "course", "Advised", "c1");
        append("own", "course", "Graded", "c1");
        append("own", "course", "Unknown", "c2");

        assertThat(enrol(TypedClient.of(client), "own", "course")).isOne();
    }

    @Test
    void aQueryLeavesOutTheTypesOfAnotherInterfaceThatTheClientKnows() {
        append("other", "catalog", "Listed", "c1");
        TypedClient typed = TypedClient.of(client);

        assertThatThrownBy(() -> enrol(typed, "other", "course"))
                .isInstanceOf(EventMappingException.class)
                .hasMessageContainingAll("Listed in stream catalog", "ignoring(\"Listed\")");
        typed.events(Catalog.class);
        assertThat(enrol(typed, "other", "course")).isOne();
        // In the command's own stream, only a declaration tells it from a renamed interface.
        assertThatThrownBy(() -> enrol(typed, "other", "catalog"))
                .hasMessageContaining("would overlook");
        assertThat(
                        enrol(
                                TypedClient.of(client, JSON, List.of(EventTypes.of(Catalog.class))),
                                "other",
                                "catalog"))
                .isEqualTo(2);
    }

    @Test
    void aClientReadsTheOtherTypesOfATagOnlyOnce() {
        TypedClient typed = TypedClient.of(client);
        enrol(typed, "once", "course");
        append("once", "course", "Unknown", "c1");

        assertThat(enrol(typed, "once", "student")).isEqualTo(2);
    }

    sealed interface Mailing {}

    @EventType("Enrolled")
    record Joined(@EventTag("list") String list) implements Mailing {}

    @Test
    void aQueryMustNotMatchTheNamesakeInAnotherInterface() {
        TypedClient typed = TypedClient.of(client);
        typed.events(Mailing.class);
        var decisions =
                typed.events(Enrolment.class).decisions("namesakes", 0, (count, _) -> count + 1);

        assertThat(enrol(typed, "namesakes", "course")).isOne();
        for (Query query : List.of(Query.ofTypes("Enrolled"), Query.all())) {
            assertThatThrownBy(() -> decisions.load(query))
                    .isInstanceOf(EventMappingException.class)
                    .hasMessageContaining("both have the type Enrolled");
        }
    }
}
