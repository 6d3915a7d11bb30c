package io.ridgeline.it.projections;

import static io.ridgeline.it.projections.Accounts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.zaxxer.hikari.HikariDataSource;
import io.ridgeline.admin.Admin;
import io.ridgeline.admin.LayoutChange;
import io.ridgeline.api.v1.AppendRequest;
import io.ridgeline.api.v1.AppendResponse;
import io.ridgeline.api.v1.NewEvent;
import io.ridgeline.client.Aggregates;
import io.ridgeline.client.Append;
import io.ridgeline.client.ClientHooks;
import io.ridgeline.client.Decisions;
import io.ridgeline.client.Erase;
import io.ridgeline.client.EventData;
import io.ridgeline.client.MissingEventsException;
import io.ridgeline.client.Position;
import io.ridgeline.client.Query;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.StreamHistory;
import io.ridgeline.client.process.ProcessDefinition;
import io.ridgeline.client.process.ProcessRunner;
import io.ridgeline.client.process.ProcessState;
import io.ridgeline.client.projection.Fold;
import io.ridgeline.client.projection.ProjectionBuilder;
import io.ridgeline.client.projection.ReadModel;
import io.ridgeline.client.typed.Changes;
import io.ridgeline.client.typed.TypedClient;
import io.ridgeline.client.typed.TypedEvents;
import io.ridgeline.it.events.TextCodec;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.storage.postgres.TestDatabase;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Every way to lose events, against every kind of state. A state is the letters of its events.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MissingEventsIT {
    /// Stands for a state that was refused.
    private static final String REFUSED = "refused";

    sealed interface Event {}

    record Added(String letter) implements Event {}

    record Letters(String text) implements ProcessState<Letters, Event> {
        static final Letters NONE = new Letters("");

        @Override
        public Letters apply(Event event) {
            return new Letters(text + ((Added) event).letter());
        }

        @Override
        public boolean hasEnded() {
            return false;
        }
    }

    enum Allowed {
        NOTHING,
        TRIMMED,
        ERASED
    }

    /// A loss in a stream with the events a, b and c.
    ///
    /// @param remedy the option without which the state is refused
    /// @param state the state with that option
    record Loss(String name, Allowed remedy, String state, Consumer<Subject> cause) {
        @Override
        public String toString() {
            return name;
        }
    }

    /// @param builders the classes of the client that build such a state
    /// @param open returns a loader, which has met the stream before its loss if it can
    record Kind(
            String name,
            Set<String> builders,
            BiFunction<Subject, Allowed, Supplier<String>> open) {
        @Override
        public String toString() {
            return name;
        }
    }

    private final Path folder = TestEnvironment.folder(MissingEventsIT.class, "node");
    private final Node node =
            Node.on(folder.resolve("data")).with("ridgeline.partitions", "1").start();
    private final RidgelineClient client = RidgelineClient.connect("127.0.0.1:" + node.port());
    private final TypedEvents<Event> events = TypedClient.of(client).events(Event.class);
    private final HikariDataSource pool =
            Accounts.pool(Accounts.urlOf(TestDatabase.shared().newSettings()));
    private final AtomicInteger names = new AtomicInteger();
    private final List<ReadModel> models = new ArrayList<>();

    /// A stream that can also be read as the instance of a process.
    final class Subject {
        final String process = "p" + names.incrementAndGet();
        final String stream = process + "/events/1";

        Subject add(String letters) {
            letters.chars()
                    .forEach(letter ->
                            client.append(stream).event(event((char) letter, process)).send());
            return this;
        }

        RecordedEvent at(long version) {
            return client.read(Source.stream(stream)).from(version).first().orElseThrow();
        }

        Subject erase(long version) {
            client.erasures().erase(Erase.event(at(version).id()));
            return this;
        }

        Subject eraseAll() {
            client.erasures().erase(Erase.stream(stream));
            return this;
        }

        void skip(long version) {
            Admin.of(client).skip(at(version), "a test");
        }

        void keepLast(int count) {
            client.trim(stream).keepLast(count).send();
        }
    }

    private EventData event(char letter, String owner) {
        return events.encode(new Added(String.valueOf(letter))).withTag("owner", owner);
    }

    @AfterEach
    void closeModels() {
        models.forEach(ReadModel::close);
        models.clear();
    }

    @AfterAll
    void stop() {
        pool.close();
        client.close();
        node.close();
    }

    List<Loss> losses() {
        return List.of(
                new Loss("none", Allowed.NOTHING, "abc", _ -> {}),
                new Loss("first trimmed", Allowed.TRIMMED, "bc", it -> it.keepLast(2)),
                new Loss("all trimmed", Allowed.TRIMMED, "", it -> it.keepLast(0)),
                new Loss("first erased", Allowed.ERASED, "bc", it -> it.erase(0)),
                new Loss("middle erased", Allowed.ERASED, "ac", it -> it.erase(1)),
                new Loss("last erased", Allowed.ERASED, "ab", it -> it.erase(2)),
                new Loss("first skipped", Allowed.ERASED, "bc", it -> it.skip(0)),
                new Loss("middle skipped", Allowed.ERASED, "ac", it -> it.skip(1)),
                new Loss("wholly erased", Allowed.NOTHING, "", Subject::eraseAll),
                new Loss("continued", Allowed.NOTHING, "de", it -> it.eraseAll().add("de")),
                new Loss(
                        "erased in two steps",
                        Allowed.NOTHING,
                        "d",
                        it -> it.erase(1).eraseAll().add("d")),
                new Loss(
                        "erased again in part",
                        Allowed.ERASED,
                        "e",
                        it -> it.eraseAll().add("de").erase(3)));
    }

    private List<Kind> kinds() {
        Set<String> aggregates = Set.of("AggregateStates");
        return List.of(
                new Kind(
                        "aggregate",
                        aggregates,
                        (it, allowed) -> () -> aggregates(allowed).build().load(it.stream).state()),
                new Kind("cached aggregate", aggregates, this::cached),
                new Kind("snapshot", aggregates, this::snapshot),
                new Kind(
                        "transaction",
                        aggregates,
                        (it, allowed) ->
                                () -> {
                                    List<String> states = new ArrayList<>();
                                    client.transaction(tx ->
                                            states.add(
                                                    tx.load(
                                                            aggregates(allowed).build(),
                                                            it.stream)));
                                    return states.getLast();
                                }),
                new Kind(
                        "as of a version",
                        aggregates,
                        (it, allowed) ->
                                () -> aggregates(allowed).build().load(it.stream, 9).state()),
                new Kind(
                        "as of a time",
                        aggregates,
                        (it, allowed) ->
                                () ->
                                        aggregates(allowed)
                                                .build()
                                                .load(it.stream, Instant.MAX)
                                                .state()),
                new Kind(
                        "history",
                        Set.of("RidgelineClient"),
                        (it, allowed) -> () -> history(it, allowed)),
                new Kind("query", Set.of("QueryStates"), this::query),
                new Kind("process", Set.of("Decider"), this::process),
                new Kind("live fold", Set.of("FoldHandler"), this::liveFold),
                new Kind(
                        "rebuilt fold",
                        Set.of("FoldHandler"),
                        (it, allowed) -> () -> stateIn(fold(it, allowed), it)));
    }

    /// A class that gets events from the shared mechanism, or that has a function to evolve a state
    /// and reads events, builds states.
    @Test
    void everyClassThatBuildsStatesHasAKind() {
        Set<String> found = new TreeSet<>();
        for (JavaClass each : new ClassFileImporter().importPackages("io.ridgeline.client")) {
            boolean evolves =
                    each.getFields().stream().anyMatch(it -> it.getName().equals("evolve"));
            boolean builds =
                    each.getConstructorCallsFromSelf().stream()
                                    .anyMatch(it ->
                                            it.getTargetOwner().isEquivalentTo(StreamHistory.class))
                            || each.getMethodCallsFromSelf().stream()
                                    .anyMatch(call ->
                                            isOfClient(call, "history", "aggregates")
                                                    || (evolves
                                                            && isOfClient(
                                                                    call,
                                                                    "read",
                                                                    "subscribe",
                                                                    "group")));
            // The typed classes only wrap the others.
            if (builds && !each.getPackageName().endsWith(".typed")) {
                found.add(each.getSimpleName());
            }
        }
        assertThat(found)
                .containsExactlyInAnyOrderElementsOf(
                        kinds().stream()
                                .flatMap(it -> it.builders().stream())
                                .collect(Collectors.toSet()));
    }

    private static boolean isOfClient(JavaMethodCall call, String... methods) {
        // Commands read through EventCalls, which is not public.
        JavaClass owner = call.getTargetOwner();
        return (owner.isEquivalentTo(RidgelineClient.class)
                        || owner.getName().equals("io.ridgeline.client.EventCalls"))
                && List.of(methods).contains(call.getName());
    }

    @ParameterizedTest
    @MethodSource("losses")
    void aStateIsRightOrRefused(Loss loss) {
        List<String> expected = new ArrayList<>();
        List<String> found = new ArrayList<>();
        for (Kind kind : kinds()) {
            for (Allowed allowed : Allowed.values()) {
                if (isCoveredElsewhere(kind, loss, allowed)) {
                    continue;
                }
                Subject subject = new Subject().add("abc");
                Supplier<String> loader = kind.open().apply(subject, allowed);
                loss.cause().accept(subject);
                String cell = kind + ", allowing " + allowed + ": ";
                expected.add(cell + expected(kind, loss, allowed));
                found.add(cell + outcome(loader, loss));
                closeModels();
            }
        }
        assertThat(found).containsExactlyElementsOf(expected);
    }

    /// Any projection stops a rebuild at a trimmed event; see `ProjectionVersionsIT`. Folds take
    /// long to start, so they meet only the options that matter.
    private static boolean isCoveredElsewhere(Kind kind, Loss loss, Allowed allowed) {
        return kind.name().endsWith("fold")
                && allowed != loss.remedy()
                && (allowed != Allowed.NOTHING
                        || (loss.remedy() == Allowed.TRIMMED && kind.name().startsWith("rebuilt")));
    }

    private static String expected(Kind kind, Loss loss, Allowed allowed) {
        if (kind.name().equals("live fold") && loss.remedy() == Allowed.TRIMMED) {
            // It has applied these events before, and a trim does not take them out again.
            return "abc";
        } else if (kind.name().equals("process") && loss.remedy() == Allowed.TRIMMED) {
            // Its option is for inputs. An instance needs the records of all its decisions.
            return REFUSED;
        }
        return loss.remedy() == Allowed.NOTHING || loss.remedy() == allowed
                ? loss.state()
                : REFUSED;
    }

    private static String outcome(Supplier<String> loader, Loss loss) {
        try {
            return loader.get();
        } catch (MissingEventsException e) {
            assertThat(e)
                    .hasMessageContaining("/events/1")
                    .hasMessageContaining(
                            loss.remedy() == Allowed.TRIMMED ? "allowTrimmed()" : "allowErased()");
            return REFUSED;
        }
    }

    private String apply(String state, RecordedEvent event) {
        return state + ((Added) events.decode(event).orElseThrow()).letter();
    }

    private Aggregates.Builder<String> aggregates(Allowed allowed) {
        Aggregates.Builder<String> builder = client.aggregates("", this::apply);
        return switch (allowed) {
            case NOTHING -> builder;
            case TRIMMED -> builder.allowTrimmed();
            case ERASED -> builder.allowErased();
        };
    }

    private Supplier<String> cached(Subject subject, Allowed allowed) {
        Aggregates<String> aggregates = aggregates(allowed).build();
        aggregates.load(subject.stream);
        return () ->
                aggregates
                        .execute(subject.stream, _ -> List.of(event('!', "")))
                        .aggregate()
                        .state()
                        .replace("!", "");
    }

    private Aggregates<String> withSnapshots(Allowed allowed) {
        return aggregates(allowed).snapshots("1", new TextCodec()).snapshotEvery(1).build();
    }

    private void storeSnapshot(Subject subject, Allowed allowed) {
        withSnapshots(allowed).load(subject.stream);
        await().atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(5))
                .until(() -> ClientHooks.of(client).appendsInFlight() == 0);
    }

    private Supplier<String> snapshot(Subject subject, Allowed allowed) {
        storeSnapshot(subject, allowed);
        return () -> {
            storeSnapshot(subject, allowed);
            return withSnapshots(allowed).load(subject.stream).state();
        };
    }

    private String history(Subject subject, Allowed allowed) {
        StreamHistory history = client.history(subject.stream, "");
        return switch (allowed) {
            case NOTHING -> letters(history);
            case TRIMMED -> letters(history.allowTrimmed());
            case ERASED -> letters(history.allowErased());
        };
    }

    private String letters(StreamHistory history) {
        return history.stream().map(event -> apply("", event)).collect(Collectors.joining());
    }

    private Supplier<String> query(Subject subject, Allowed allowed) {
        Decisions<String> strict = client.key(subject.stream).decisions("", this::apply);
        Decisions<String> decisions =
                switch (allowed) {
                    case NOTHING -> strict;
                    case TRIMMED -> strict.allowTrimmed();
                    case ERASED -> strict.allowErased();
                };
        Query query = Query.tags("owner", subject.process);
        decisions.load(query);
        return () -> decisions.load(query);
    }

    private Supplier<String> process(Subject subject, Allowed allowed) {
        ProcessRunner.Builder<Letters, Event> builder =
                ProcessRunner.builder(
                        client,
                        ProcessDefinition.builder(subject.process, Event.class, Letters.NONE)
                                .streamPrefix("in-")
                                .onInput(
                                        Accounts.Viewed.class,
                                        (_, _) -> "1",
                                        (_, _) -> Changes.none())
                                .build());
        ProcessRunner<Letters, Event> runner =
                (allowed == Allowed.ERASED ? builder.allowErased() : builder).build();
        runner.load("1");
        return () -> runner.load("1").text();
    }

    private ProjectionBuilder projection(Subject subject) {
        return ReadModel.builder(client, pool, subject.process, 1)
                .streamPrefix(subject.stream)
                .timeout(PATIENCE);
    }

    private Fold<Letters> fold(Subject subject, Allowed allowed) {
        ProjectionBuilder builder =
                switch (allowed) {
                    case NOTHING -> projection(subject);
                    case TRIMMED -> projection(subject).allowTrimmed();
                    case ERASED -> projection(subject).allowErased();
                };
        Fold<Letters> fold = builder.fold(Event.class, Letters.class, Letters.NONE, Letters::apply);
        models.add(fold);
        return fold.start().after(Position.START);
    }

    private Supplier<String> liveFold(Subject subject, Allowed allowed) {
        Fold<Letters> fold = fold(subject, allowed);
        return () -> stateIn(fold.after(Position.START), subject);
    }

    private static String stateIn(Fold<Letters> fold, Subject subject) {
        return fold.get(subject.stream)
                .map(Letters::text)
                .orElse(fold.lostStreams().isEmpty() ? "" : REFUSED);
    }

    @Test
    void aLossAfterThePointDoesNotFailAPastState() {
        Aggregates<String> strict = aggregates(Allowed.NOTHING).build();
        Subject subject = new Subject().add("abc").erase(2);

        assertThat(strict.load(subject.stream, 1).state()).isEqualTo("ab");
        assertThat(strict.load(subject.stream, subject.at(1).commitTime().orElseThrow()).state())
                .isEqualTo("ab");
    }

    @Test
    void aPastStateOfOnlyErasedEventsIsRefusedUnlessTheWholeStreamWasErased() {
        Aggregates<String> strict = aggregates(Allowed.NOTHING).build();
        Subject subject = new Subject().add("abc").erase(0);

        assertThatThrownBy(() -> strict.load(subject.stream, 0))
                .isInstanceOf(MissingEventsException.class);
        assertThat(strict.load(subject.eraseAll().add("d").stream, 0).state()).isEmpty();
    }

    @Test
    void aHandlerGetsEachPlaceholder() {
        Subject subject = new Subject().add("abcd").erase(1);
        subject.skip(3);

        assertThat(
                        aggregates(Allowed.NOTHING)
                                .onErased((state, gone) -> state + gone.version())
                                .build()
                                .load(subject.stream)
                                .state())
                .isEqualTo("a1c3");
    }

    @Test
    void aSnapshotThatWasBuiltAroundMissingEventsWithoutACheckIsNotUsed() {
        Subject subject = new Subject().add("abc").erase(1);
        storeSnapshot(subject, Allowed.ERASED);
        String snapshots = "$snapshot/" + subject.stream;
        RecordedEvent stored = client.read(Source.stream(snapshots)).first().orElseThrow();
        // Release 0.5.0 writes neither the option nor the mark.
        String metadata =
                stored.metadataText()
                        .replace(";erased", "")
                        .replace(",\"placeholdersChecked\":\"true\"", "");
        AppendResponse _ =
                node.events()
                        .append(
                                AppendRequest.newBuilder()
                                        .setPartitionKey(subject.stream)
                                        .setErasureNotices(1)
                                        .setFirstVersion(0)
                                        .addEvents(
                                                NewEvent.newBuilder()
                                                        .setId(
                                                                ByteString.copyFromUtf8(
                                                                        "sixteen-bytes-id"))
                                                        .setStream(snapshots)
                                                        .setType(stored.type())
                                                        .setContentType(stored.contentType())
                                                        .setData(ByteString.copyFrom(stored.data()))
                                                        .setMetadata(
                                                                ByteString.copyFromUtf8(metadata)))
                                        .build());

        assertThatThrownBy(() -> withSnapshots(Allowed.NOTHING).load(subject.stream))
                .isInstanceOf(MissingEventsException.class);
    }

    @Test
    void aStreamThatWasWhollyErasedGetsSnapshotsAgain() {
        Subject subject = new Subject().add("abc").eraseAll().add("de");
        storeSnapshot(subject, Allowed.NOTHING);

        assertThat(
                        client.<String>aggregates("", (_, _) -> "evolved")
                                .snapshots("1", new TextCodec())
                                .build()
                                .load(subject.stream)
                                .state())
                .isEqualTo("de");
    }

    @Test
    void aQueryFailsOnlyForEventsThatMayHaveMatched() {
        String key = "university";
        Decisions<String> decisions = client.key(key).decisions("", this::apply);
        for (String owner : List.of("kept", "trimmed", "skipped", "erased")) {
            client.append(owner)
                    .partitionKey(key)
                    .event(event('a', owner))
                    .event(event('b', owner))
                    .send();
        }
        client.append("notes")
                .partitionKey(key)
                .event(EventData.json("Noted", "{}").withTag("by", "ann"))
                .event("Noted", "{}")
                .send();
        client.trim("trimmed").partitionKey(key).keepLast(1).send();
        Admin.of(client)
                .skip(client.read(Source.stream("skipped", key)).first().orElseThrow(), "a test");
        client.erasures().erase(Erase.tag("owner", "erased"));
        client.erasures().erase(Erase.tag("by", "ann"));
        Query added = Query.ofTypes("Added");

        assertThat(decisions.load(added.tag("owner", "kept"))).isEqualTo("ab");
        assertThat(decisions.load(added.tag("owner", "erased"))).isEmpty();
        for (String owner : List.of("trimmed", "skipped")) {
            assertThatThrownBy(() ->
                            decisions.execute(
                                    added.tag("owner", owner),
                                    owner,
                                    _ -> List.of(event('c', owner))))
                    .hasMessageContaining("version 0 of stream %s is %s", owner, owner);
        }
        assertThatThrownBy(() -> decisions.load(Query.tags("owner", "kept")))
                .as("an erased event may have had any tag")
                .hasMessageContaining("version 0 of stream notes is erased");
    }

    @Test
    void aQueryFindsARemovedMatchAmongManyOthers() {
        Subject subject = new Subject();
        for (int i = 0; i < 40; i++) {
            Append fillers = client.append(subject.stream);
            for (int k = 0; k < 50; k++) {
                fillers.event("Filler", "\"" + "x".repeat(500) + "\"");
            }
            fillers.send();
        }
        subject.add("ab").keepLast(2);
        Decisions<String> decisions = client.key(subject.stream).decisions("", this::apply);
        assertThat(decisions.load(Query.ofTypes("Added"))).isEqualTo("ab");

        subject.keepLast(1);
        assertThatThrownBy(() -> decisions.load(Query.ofTypes("Added")))
                .hasMessageContaining("version 2000 of");
    }

    @ParameterizedTest
    @ValueSource(strings = {"file", "postgres"})
    void aQueryFindsRemovalsBeforeAndAfterASplit(String storage) {
        Node.Launcher launcher =
                Node.on(folder.resolve(storage))
                        .with("ridgeline.partitions", "1")
                        .with("ridgeline.storage.type", storage);
        if (storage.equals("postgres")) {
            TestDatabase.shared()
                    .newSettings()
                    .forEach((name, value) ->
                            launcher.with("ridgeline.storage.postgres." + name, value));
        }
        try (Node other = launcher.start();
                RidgelineClient own = RidgelineClient.connect("127.0.0.1:" + other.port())) {
            List<String> streams =
                    List.of(
                            "trimmed-early",
                            "erased-early",
                            "trimmed-late",
                            "erased-late",
                            "whole");
            for (String stream : streams) {
                own.append(stream)
                        .partitionKey("key")
                        .event(EventData.json(stream, "{}").withTag("first", stream))
                        .event(stream, "{}")
                        .send();
            }
            own.trim("trimmed-early").partitionKey("key").keepLast(1).send();
            own.erasures().erase(Erase.tag("first", "erased-early"));
            Admin.of(own).changeLayout(LayoutChange.split(0));
            await().atMost(PATIENCE).until(() -> Admin.of(own).layout().settled());
            Decisions<Integer> counts = own.key("key").decisions(0, (count, _) -> count + 1);
            assertThat(counts.load(Query.ofTypes("trimmed-late", "erased-late"))).isEqualTo(4);

            own.trim("trimmed-late").partitionKey("key").keepLast(1).send();
            own.erasures().erase(Erase.tag("first", "erased-late"));
            own.trim("whole").partitionKey("key").tombstone().send();
            own.erasures().erase(Erase.stream("whole").underKey("key"));

            for (String stream : streams.subList(0, 4)) {
                assertThatThrownBy(() -> counts.load(Query.tags("first", stream).types(stream)))
                        .hasMessageContaining("version 0 of stream " + stream);
            }
            assertThat(counts.load(Query.ofTypes("whole"))).isZero();
        }
    }

    @Test
    void aDryRunNamesTheStreamsThatItLeavesPartlyErased() {
        client.append("payee").event(event('a', "payee")).event(event('b', "payee")).send();
        client.append("payer").event(event('a', "payer")).event(event('b', "payee")).send();

        assertThat(client.erasures().preview(Erase.tag("owner", "payee")).partlyErasedStreams())
                .containsExactly("payer");
        assertThat(client.erasures().preview(Erase.stream("payer")).partlyErasedStreams())
                .isEmpty();
        assertThat(
                        Cli.inThisJvm(folder, node.port())
                                .run("erase", "--tag", "owner=payee", "--dry-run")
                                .out())
                .contains("would leave partly erased", "\n  payer");
        client.erasures().erase(Erase.tag("owner", "payer"));
        assertThat(client.erasures().preview(Erase.tag("owner", "payee")).partlyErasedStreams())
                .isEmpty();
    }

    record Ranking(SortedSet<String> letters) {
        Ranking apply(Event event) {
            SortedSet<String> more = new TreeSet<>(letters);
            more.add(((Added) event).letter());
            return new Ranking(more);
        }
    }

    @Test
    void aFoldRefusesAStateThatLosesItsOrderInItsRow() {
        Subject subject = new Subject();
        Fold<Ranking> fold =
                projection(subject)
                        .fold(
                                Event.class,
                                Ranking.class,
                                new Ranking(new TreeSet<>(Comparator.reverseOrder())),
                                Ranking::apply);
        models.add(fold);
        fold.start().awaitReady(PATIENCE);
        client.group(fold.group()).attempts(1).create();
        subject.add("ab");

        Accounts.until(() ->
                assertThat(client.groups().parked(fold.group(), "", 1).streams().getFirst().error())
                        .contains("state.letters has another value, class or order"));
    }
}
