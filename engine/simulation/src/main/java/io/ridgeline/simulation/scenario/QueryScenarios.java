package io.ridgeline.simulation.scenario;

import static io.ridgeline.simulation.scenario.ScenarioDriver.PARTITION;
import static io.ridgeline.simulation.scenario.ScenarioDriver.require;

import io.ridgeline.engine.command.AdminCommand;
import io.ridgeline.engine.query.QueryCursor;
import io.ridgeline.engine.request.AppendCondition;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.Expectation;
import io.ridgeline.engine.request.MetadataStreams;
import io.ridgeline.engine.request.PartitionPosition;
import io.ridgeline.engine.request.QueryCondition;
import io.ridgeline.engine.request.StreamCondition;
import io.ridgeline.simulation.checker.Operation;
import io.ridgeline.simulation.checker.QueryModel;
import io.ridgeline.simulation.client.QueryClient;
import io.ridgeline.simulation.cluster.SimNode;
import io.ridgeline.simulation.time.SeededRandom;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.Query;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Tag;
import io.ridgeline.spi.event.Trim;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.Search;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/// Scenarios with conditions by query, and with trims.
final class QueryScenarios {
    private static final int WRITERS = 16;
    private static final int SEATS = 5;
    private static final int COURSES_PER_STUDENT = 2;
    private static final StreamKey STREAM = new StreamKey("university", "s");

    private final ScenarioDriver driver;
    private final QueryClient client;
    private final SeededRandom random;

    QueryScenarios(ScenarioDriver driver) {
        this.driver = driver;
        this.client = driver.queryClient();
        this.random = driver.cluster().split("race", 0);
    }

    static List<Scenario> all() {
        return List.of(
                scenario(
                        "D1: sixteen writers race for seats across takeovers",
                        QueryScenarios::race,
                        "POSITION_IS_SEARCH_END",
                        "QUERY_INCLUDES_TAIL"),
                scenario(
                        "D3: positions from elsewhere, and matches under another key",
                        QueryScenarios::elsewhere,
                        "POSITION_OF_LINEAGE",
                        "HASH_IS_HINT"),
                scenario(
                        "D5: a wide condition is repeated",
                        QueryScenarios::wideCondition,
                        "QUERY_WORK_IS_LIMITED"),
                scenario(
                        "X1: trims beyond the end, backwards and repeated",
                        QueryScenarios::trims,
                        "TRIM_WITHIN_STREAM",
                        "TRIM_NEVER_FALLS",
                        "TRIM_HIDES_AT_ONCE"),
                scenario(
                        "X3: a trim is discarded",
                        QueryScenarios::discardedTrim,
                        "TRIM_COUNTS_WHEN_CONFIRMED"),
                scenario(
                        "X5: a replica catches up with purged events",
                        QueryScenarios::purgedCatchUp,
                        "PURGED_IS_HIDDEN"),
                scenario(
                        "X6: writes race with a tombstone, and follow it after a takeover",
                        QueryScenarios::tombstone,
                        "TOMBSTONE_IS_FINAL",
                        "TOMBSTONE_COVERS_METADATA",
                        "TOMBSTONE_INCLUDES_TAIL"),
                scenario(
                        "X6: a tombstone is discarded",
                        QueryScenarios::discardedTombstone,
                        "DELETED_WHEN_CONFIRMED"),
                scenario(
                        "X7: a stream is emptied and continued",
                        QueryScenarios::emptied,
                        "EMPTY_IGNORES_TRIMMED"),
                scenario(
                        "X8: a writer has cached a trimmed event",
                        QueryScenarios::cachedAndTrimmed,
                        "CONDITIONS_SEE_TRIMS"),
                scenario(
                        "S4: a writer has cached a skipped event",
                        QueryScenarios::cachedAndSkipped,
                        "CONDITIONS_SEE_SKIPS"));
    }

    private static Scenario scenario(
            String name, Consumer<QueryScenarios> script, String... rules) {
        return new Scenario(
                name,
                List.of(rules),
                new Scenario.Setup(3),
                driver -> script.accept(new QueryScenarios(driver)));
    }

    /// Students subscribe to courses. Two limits make their queries overlap, and they read at
    /// replicas that may lag.
    void race() {
        driver.startUpgraded();
        List<SimNode> nodes = driver.cluster().nodes();
        for (int round = 0; round < 12; round++) {
            List<Operation> decided = new ArrayList<>();
            for (int student = 0; student < WRITERS; student++) {
                decide(random.pick(nodes), course(random.between(0, 3)), student(student))
                        .ifPresent(decided::add);
                if (random.chance(0.3) && !decided.isEmpty()) {
                    driver.append(random.pick(nodes), decided.removeFirst());
                    driver.run(random.nextDouble() / 500);
                }
            }
            decided.forEach(append -> driver.append(random.pick(nodes), append));
            driver.run(random.nextDouble() / 500);
            if (random.chance(0.5)) {
                driver.isolate(random.pick(nodes));
            }
            driver.forceTakeover(random.pick(nodes));
            driver.run(random.nextDouble() / 5);
            driver.heal();
            decided.forEach(append -> driver.append(random.pick(nodes), append));
            driver.run(random.nextDouble() / 5);
        }
        driver.run(3);
        QueryModel chosen = new QueryModel(driver.cluster().checker().events(PARTITION));
        ToIntFunction<Tag> count =
                tag ->
                        chosen.matches(
                                        new Search(STREAM.partitionKey(), anyOf(tag), -1),
                                        Long.MAX_VALUE)
                                .size();
        for (int i = 0; i < WRITERS; i++) {
            require(
                    count.applyAsInt(course(i)) <= SEATS
                            && count.applyAsInt(student(i)) <= COURSES_PER_STUDENT,
                    "capacities are kept",
                    "course or student " + i);
        }
    }

    private Optional<Operation> decide(SimNode node, Tag course, Tag student) {
        QueryClient.Seen both =
                client.read(node, PARTITION, STREAM.partitionKey(), anyOf(course, student));
        return both != null
                        && count(node, anyOf(course)) < SEATS
                        && count(node, anyOf(student)) < COURSES_PER_STUDENT
                ? Optional.of(
                        client.append(
                                PARTITION,
                                STREAM,
                                "subscribed",
                                List.of(course, student),
                                both.unchanged()))
                : Optional.empty();
    }

    private void elsewhere() {
        SimNode node = driver.startUpgraded();
        for (PartitionPosition position :
                List.of(
                        new PartitionPosition(new PartitionId(1), 0, 0),
                        new PartitionPosition(PARTITION, 1, 0),
                        new PartitionPosition(PARTITION, 0, 1))) {
            expect(
                    AppendResult.PositionInvalid.class,
                    driver.otherThan(node),
                    event(new QueryCondition(Query.ALL, position)));
        }
        write(node, firstEvent());
    }

    private void wideCondition() {
        SimNode node = driver.startUpgraded();
        ByteBuffer empty = ByteBuffer.allocate(0);
        for (int i = 0; i < 15; i++) {
            List<NewEvent> events =
                    Stream.generate(() ->
                                    new NewEvent(
                                            random.uuid(),
                                            "other",
                                            "opened",
                                            "",
                                            0,
                                            0,
                                            List.of(),
                                            empty,
                                            empty))
                            .limit(1_000)
                            .toList();
            write(
                    node,
                    driver.cluster()
                            .checker()
                            .history()
                            .add(PARTITION, "other", events, List.of()));
        }
        expect(AppendResult.ConditionTooWide.class, driver.otherThan(node), firstEvent());
        expect(AppendResult.Overloaded.class, node, firstEvent());
        write(
                node,
                event(new QueryCondition(Query.ALL, new PartitionPosition(PARTITION, 0, 14_990))));
        driver.run(1);
        expect(AppendResult.ConditionTooWide.class, node, firstEvent());
    }

    private void trims() {
        SimNode node = driver.startUpgraded();
        Operation first = event();
        write(node, first, event(), event(), trim(1), trim(0));
        requireEverywhere(1);
        Operation everything = trim(99);
        write(node, everything, firstEvent(), everything, first);
        requireEverywhere(1);
    }

    private void discardedTrim() {
        SimNode old = driver.startUpgraded();
        write(old, event());
        requireEverywhere(1);
        driver.isolate(old);
        driver.append(old, trim(0));
        driver.append(old, firstEvent());
        requireEverywhere(1);
        SimNode next = driver.otherThan(old);
        driver.forceTakeover(next);
        driver.run(0.5);
        expect(AppendResult.QueryConflict.class, next, firstEvent());
        driver.heal();
        requireEverywhere(1);
    }

    /// Nodes 0 and 2 purge. Node 1 copies their log, and must not serve an event whose content is
    /// gone.
    private void purgedCatchUp() {
        SimNode node = driver.startUpgraded();
        Operation first = event();
        write(node, first, event(), trim(0));
        SimNode copy = driver.node(1);
        driver.wipe(copy);
        driver.run(1);
        driver.start(copy);
        driver.await("readmission", 30, () -> driver.isVoter(copy));
        requireEverywhere(1);
        Entry beforeTrim = Objects.requireNonNull(first.chosen());
        new QueryCursor(new Search(STREAM.partitionKey(), Query.ALL, -1))
                .read(
                        Objects.requireNonNull(copy.storage().reader(PARTITION)),
                        beforeTrim.index(),
                        beforeTrim.transaction().lastSequence(),
                        Integer.MAX_VALUE,
                        (_, event) -> {
                            require(
                                    !event.isPurged(),
                                    "events are never changed",
                                    "read a purged event");
                            return true;
                        });
        driver.forceTakeover(copy);
        driver.run(0.5);
        write(copy, first);
    }

    private void tombstone() {
        SimNode old = driver.startUpgraded();
        Operation first = event();
        Operation tombstone = newTombstone();
        write(old, first);
        driver.append(old, tombstone);
        expect(AppendResult.StreamDeleted.class, old, event());
        requireEverywhere(0);
        SimNode next = driver.otherThan(old);
        driver.forceTakeover(next);
        driver.run(0.5);
        write(old, first, tombstone);
        StreamKey metadata = new StreamKey(STREAM.partitionKey(), "$$" + STREAM.stream());
        for (Operation late :
                List.of(
                        event(),
                        trim(0),
                        newTombstone(),
                        client.append(PARTITION, metadata, MetadataStreams.TYPE, List.of()))) {
            expect(AppendResult.StreamDeleted.class, old, late);
        }
    }

    private void discardedTombstone() {
        SimNode old = driver.startUpgraded();
        driver.isolate(old);
        driver.append(old, newTombstone());
        driver.append(old, event());
        SimNode next = driver.otherThan(old);
        driver.forceTakeover(next);
        driver.run(0.5);
        write(next, event());
        driver.heal();
        requireEverywhere(1);
    }

    private void emptied() {
        SimNode node = driver.otherThan(driver.startUpgraded());
        AppendCondition empty = new StreamCondition(STREAM, new Expectation.Empty());
        AppendCondition notEmpty = new StreamCondition(STREAM, new Expectation.NotEmpty());
        write(node, event(empty), event(notEmpty), trim(0));
        expect(AppendResult.VersionConflict.class, node, event(empty));
        write(node, trim(1));
        expect(AppendResult.VersionConflict.class, node, event(notEmpty));
        write(node, event(empty));
        requireEverywhere(1);
    }

    private void cachedAndTrimmed() {
        SimNode node = driver.otherThan(driver.startUpgraded());
        AppendCondition whole = new StreamCondition(STREAM, new Expectation.NotTrimmed(0));
        write(node, event(whole), event(whole), trim(0));
        expect(AppendResult.VersionConflict.class, node, event(whole));
        write(node, event(new StreamCondition(STREAM, new Expectation.NotTrimmed(1))));
        requireEverywhere(2);
    }

    private void cachedAndSkipped() {
        SimNode coordinator = driver.startUpgraded();
        SimNode node = driver.otherThan(coordinator);
        AppendCondition none = new StreamCondition(STREAM, new Expectation.SkippedAtMost(0));
        write(node, event(none));
        // The partition begins with an event of another stream.
        skip(coordinator, 0);
        write(node, event(none));
        skip(coordinator, 1);
        expect(AppendResult.VersionConflict.class, node, event(none));
        write(node, event(new StreamCondition(STREAM, new Expectation.SkippedAtMost(1))));
    }

    private void skip(SimNode coordinator, long sequence) {
        driver.command(
                coordinator, reply -> new AdminCommand.SkipEvent(PARTITION, sequence, "", reply));
        driver.run(1);
    }

    private Operation newTombstone() {
        return driver.cluster()
                .checker()
                .history()
                .add(PARTITION, Trim.tombstone(STREAM), random.uuid());
    }

    private static Tag course(int number) {
        return new Tag("course", "c" + number);
    }

    private static Tag student(int number) {
        return new Tag("student", "s" + number);
    }

    private static Query anyOf(Tag... tags) {
        return new Query(
                Stream.of(tags).map(tag -> new Query.Item(List.of(), List.of(tag))).toList());
    }

    private Operation event(AppendCondition... conditions) {
        return client.append(PARTITION, STREAM, "defined", List.of(), conditions);
    }

    /// {@return an append that expects a key without events}
    private Operation firstEvent() {
        return event(new QueryCondition(Query.ALL, null));
    }

    private Operation trim(long lastVersion) {
        return driver.cluster()
                .checker()
                .history()
                .add(PARTITION, new Trim(STREAM, lastVersion, 0), random.uuid());
    }

    private void write(SimNode node, Operation... operations) {
        for (Operation operation : operations) {
            expect(AppendResult.Appended.class, node, operation);
        }
    }

    private void expect(Class<? extends AppendResult> type, SimNode node, Operation operation) {
        int before = operation.results().size();
        driver.append(node, operation);
        driver.await("answer", 5, () -> operation.results().size() > before);
        AppendResult result = operation.results().getLast();
        require(
                type.isInstance(result),
                "requests get the right answer",
                result + " instead of " + type.getSimpleName());
    }

    private int count(SimNode node, Query query) {
        return Objects.requireNonNull(client.read(node, PARTITION, STREAM.partitionKey(), query))
                .sequences()
                .size();
    }

    private void requireEverywhere(int events) {
        driver.run(0.5);
        for (SimNode node : driver.cluster().nodes()) {
            require(
                    count(node, Query.ALL) == events,
                    "trims delete what they name",
                    node.id() + " should have " + events + " events");
        }
    }
}
