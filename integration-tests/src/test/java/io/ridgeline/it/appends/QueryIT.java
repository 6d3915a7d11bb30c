package io.ridgeline.it.appends;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.admin.Admin;
import io.ridgeline.admin.PartitionReport.State;
import io.ridgeline.api.v1.ReadQueryRequest;
import io.ridgeline.api.v1.ReadResponse;
import io.ridgeline.client.Append;
import io.ridgeline.client.AppendResult;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.EventData;
import io.ridgeline.client.Expect;
import io.ridgeline.client.InvalidRequestException;
import io.ridgeline.client.Position;
import io.ridgeline.client.Query;
import io.ridgeline.client.QueryConflictException;
import io.ridgeline.client.QueryResult;
import io.ridgeline.client.Read;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.Source;
import io.ridgeline.client.StreamRange;
import io.ridgeline.client.Subscription;
import io.ridgeline.client.SubscriptionBuilder;
import io.ridgeline.client.Trim;
import io.ridgeline.client.VersionConflictException;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.storage.postgres.TestDatabase;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Queries, their conditions and trims on three nodes, of which the first uses PostgreSQL. A
/// parameter is the number of the node that reads and coordinates.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class QueryIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final Query ENROLMENT =
            Query.tags("course", "c1").types("Defined", "Subscribed");

    private final Path folder = TestEnvironment.folder(QueryIT.class, "cluster");
    private final TestDatabase database = TestDatabase.start(folder.resolve("postgres"), Map.of());
    private final LocalCluster cluster = cluster("nodes", 3);
    private final RidgelineClient client = connect(cluster.addresses());
    private String key = "";

    private LocalCluster cluster(String name, int nodes) {
        return LocalCluster.of(
                folder.resolve(name),
                nodes,
                node ->
                        node.with("ridgeline.partitions", "2")
                                .with("ridgeline.storage.file.segment-size", "256K"));
    }

    @BeforeAll
    void start() {
        Node.Launcher first = cluster.launcher(1).with("ridgeline.storage.type", "postgres");
        database.newSettings()
                .forEach((name, value) -> first.with("ridgeline.storage.postgres." + name, value));
        cluster.start();
    }

    @AfterAll
    void stop() {
        client.close();
        cluster.close();
        database.close();
    }

    @BeforeEach
    void chooseKey() {
        key = UUID.randomUUID().toString();
    }

    private static RidgelineClient connect(String servers) {
        return RidgelineClient.builder()
                .servers(servers)
                .timeout(PATIENCE)
                .readTimeout(PATIENCE)
                .build();
    }

    private RidgelineClient connect(int node) {
        return connect("127.0.0.1:" + cluster.node(node).port());
    }

    private int partition() {
        return client.end(Source.key(key)).partitions().firstKey();
    }

    private void coordinateAt(int node) {
        Awaitility.await("the transfer")
                .atMost(PATIENCE)
                .ignoreExceptionsInstanceOf(RidgelineException.class)
                .untilAsserted(() -> Admin.of(client).transfer(partition(), "n" + node));
    }

    private static EventData event(String type, String course) {
        return EventData.json(type, "{}").withTag("course", course);
    }

    private Append append(String stream, EventData... events) {
        Append append = client.append(stream).partitionKey(key);
        List.of(events).forEach(append::event);
        return append;
    }

    private Append appendMany(String stream, int count) {
        return append(
                stream,
                Stream.generate(() -> event("Subscribed", "c1"))
                        .limit(count)
                        .toArray(EventData[]::new));
    }

    private Trim trim(String stream) {
        return client.trim(stream).partitionKey(key);
    }

    private static String name(RecordedEvent event) {
        return event.stream() + event.version();
    }

    private List<String> names(Read read) {
        try (Stream<RecordedEvent> events = read.linearizable().stream()) {
            return events.filter(event -> event.partitionKey().equals(key))
                    .map(QueryIT::name)
                    .toList();
        }
    }

    private Subscription collect(SubscriptionBuilder builder, List<String> names) {
        return builder.start(event -> {
            if (event.partitionKey().equals(key)) {
                names.add(name(event));
            }
        });
    }

    private static void awaitNames(List<String> names, String... expected) {
        Awaitility.await()
                .atMost(PATIENCE)
                .untilAsserted(() -> assertThat(names).containsExactly(expected));
    }

    private static void assertRefused(ErrorCode code, Append append) {
        assertThatThrownBy(append::send)
                .isInstanceOfSatisfying(
                        RidgelineException.class,
                        refused -> assertThat(refused.code()).isEqualTo(code));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aConditionFailsOnlyForMatchesAfterItsPosition(int node) {
        coordinateAt(node);
        append("a", event("Defined", "c1")).send();
        AppendResult last = append("b", event("Defined", "c2")).send();
        QueryResult seen = client.key(key).read(ENROLMENT);
        assertThat(seen.events()).extracting(QueryIT::name).containsExactly("a0");
        assertThat(seen.position()).isEqualTo(last.position());

        append("b", event("Subscribed", "c2"), event("Renamed", "c1")).send();
        IntStream.range(0, 10)
                .forEach(i -> client.append("other" + i).event(event("Subscribed", "c1")).send());
        Append winner =
                append("s", event("Subscribed", "c1")).expectNone(ENROLMENT, seen.position());
        AppendResult won = winner.send();

        assertThatThrownBy(
                        append("t", event("Subscribed", "c1"))
                                        .expectNone(ENROLMENT, seen.position())
                                ::send)
                .isInstanceOfSatisfying(
                        QueryConflictException.class,
                        conflict ->
                                assertThat(
                                                List.of(
                                                        conflict.eventId(),
                                                        conflict.stream(),
                                                        conflict.type(),
                                                        conflict.sequence()))
                                        .containsExactly(
                                                won.eventIds().getFirst(),
                                                "s",
                                                "Subscribed",
                                                won.lastSequence()));
        assertThat(winner.send().position()).isEqualTo(won.position());
        assertThat(client.key(key).read(ENROLMENT, seen.position()).events())
                .extracting(QueryIT::name)
                .containsExactly("s0");
    }

    @Test
    void thePositionOfAnotherKeyInTheSamePartitionIsRefused() {
        int partition = append("a", event("Defined", "c1")).send().partition();
        String other =
                IntStream.range(0, 100)
                        .mapToObj(i -> key + i)
                        .filter(each ->
                                client.end(Source.key(each)).partitions().containsKey(partition))
                        .findFirst()
                        .orElseThrow();
        Position seen = client.key(key).read(ENROLMENT).position();

        for (Position position : List.of(seen, Position.parse(seen.toString()))) {
            assertRefused(
                    ErrorCode.POSITION_INVALID,
                    client.append(other)
                            .event(event("Subscribed", "c1"))
                            .expectNone(ENROLMENT, position));
            append("a", event("Renamed", "c1")).expectNone(ENROLMENT, position).send();
        }

        // Clients in other languages pass the message back.
        List<ReadResponse> responses = new ArrayList<>();
        cluster.node(1)
                .events()
                .readQuery(ReadQueryRequest.newBuilder().setPartitionKey(key).build())
                .forEachRemaining(responses::add);
        assertThat(seen.toString())
                .startsWith("k%08x@".formatted(responses.getLast().getPosition().getKeyHash()));
    }

    @Test
    void positionsFromElsewhereAndInvalidQueriesAreRefused() {
        int partition = append("a", event("Defined", "c2")).send().partition();
        for (String position :
                List.of(
                        (1 - partition) + ":0:-1",
                        partition + ":1:0",
                        partition + ":0:999999999",
                        UUID.randomUUID() + "/" + partition + ":0:0")) {
            assertRefused(
                    ErrorCode.POSITION_INVALID,
                    appendMany("a", 1).expectNone(ENROLMENT, Position.parse(position)));
        }
        Query huge =
                Query.ofTypes(
                        IntStream.range(0, 257).mapToObj(i -> "T" + i).toArray(String[]::new));
        assertRefused(ErrorCode.TOO_LARGE, appendMany("a", 1).expectNone(huge, Position.START));
        assertRefused(
                ErrorCode.INVALID_REQUEST,
                appendMany("a", 1).expectNone(Query.tags("", "x"), Position.START));
        assertThatThrownBy(() -> client.key(key).read(Query.ofTypes("$trim")))
                .isInstanceOf(InvalidRequestException.class);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aWideConditionIsRefusedUntilItHasAPosition(int node) {
        coordinateAt(node);
        for (int i = 0; i < 26; i++) {
            Append half = append("a");
            IntStream.range(0, 1_000).forEach(n -> half.event(event("Defined", "c" + n % 2)));
            half.send();
        }
        Query both = Query.tags("course", "c0").tag("course", "c1");
        assertRefused(
                ErrorCode.CONDITION_TOO_WIDE, appendMany("a", 1).expectNone(both, Position.START));
        appendMany("a", 1).expectNone(both, client.key(key).read(both).position()).send();
        // The index knows that the rarest tag does not occur.
        appendMany("a", 1).expectNone(both.tag("course", "new"), Position.START).send();
        assertThat(client.key(key).read(Query.tags("course", "c0")).events()).hasSize(13_000);
    }

    @Test
    @Tag("ci")
    void racingWritersNeverOverbookACourseWhileItsCoordinatorIsKilled() throws Exception {
        int seats = 60;
        int victim = cluster.coordinatorOf(partition());
        AtomicInteger taken = new AtomicInteger();
        Callable<Boolean> writer =
                () -> {
                    while (true) {
                        QueryResult seen = client.key(key).read(ENROLMENT);
                        if (seen.events().size() >= seats) {
                            return true;
                        }
                        try {
                            append("seat" + seen.events().size(), event("Subscribed", "c1"))
                                    .expectNone(ENROLMENT, seen.position())
                                    .send();
                            if (taken.incrementAndGet() == seats / 2) {
                                cluster.kill(victim);
                            }
                        } catch (QueryConflictException _) {
                            // Another writer has the seat.
                        }
                    }
                };
        try (ExecutorService threads = Executors.newFixedThreadPool(16)) {
            for (Future<Boolean> each : threads.invokeAll(Collections.nCopies(16, writer))) {
                each.get();
            }
        }
        cluster.restart(victim);
        assertThat(taken).hasValue(seats);
        assertThat(names(client.read(Source.key(key))))
                .isEqualTo(
                        IntStream.range(0, seats).mapToObj(seat -> "seat" + seat + "0").toList());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void readsAndSubscriptionsTakeTheSameQuery(int node) {
        Query query = ENROLMENT.or(Query.ofTypes("Closed"));
        append("a", event("Defined", "c1"), event("Defined", "c2"), event("Closed", "c3")).send();
        List<String> got = new CopyOnWriteArrayList<>();
        try (RidgelineClient reader = connect(node);
                Subscription _ = collect(reader.subscribe(Source.key(key)).matching(query), got)) {
            append("a", event("Renamed", "c1"), event("Subscribed", "c1")).send();
            awaitNames(got, "a0", "a2", "a4");
            for (Source source : sources()) {
                assertThat(names(reader.read(source).matching(query))).isEqualTo(got);
            }
            assertThat(names(reader.read(Source.key(key)).matching(query).limit(2)))
                    .containsExactly("a0", "a2");
        }
    }

    private List<Source> sources() {
        return List.of(
                Source.stream("a", key),
                Source.key(key),
                Source.partition(partition()),
                Source.all());
    }

    @Test
    void theFirstEventAtATimeIsTheFirstInPartitionOrder() {
        Instant time = Instant.parse("2100-01-01T00:00:00Z");
        IntStream.of(-1, 5, -2, 0)
                .forEach(seconds ->
                        append("a", event("Defined", "c1").withCreated(time.plusSeconds(seconds)))
                                .send());
        assertThat(client.key(key).firstAt(time).map(QueryIT::name)).contains("a1");
        assertThat(client.key(key).firstAt(time.plusSeconds(5))).isPresent();
        assertThat(client.key(key).firstAt(time.plusSeconds(6))).isEmpty();
        assertThat(names(client.read(Source.all()).after(client.positionAt(Source.all(), time))))
                .containsExactly("a1", "a2", "a3");
        assertThat(client.positionAt(Source.all(), Instant.MAX))
                .isEqualTo(client.end(Source.all()));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void trimmedEventsAreGoneForEveryKindOfReader(int node) {
        coordinateAt(node);
        Position start = client.end(Source.all());
        AppendResult written = appendMany("a", 4).send();
        Trim trim = trim("a").keepLast(1);
        Position trimmed = trim.send();
        appendMany("a", 1).send();
        assertThat(trim.send()).isEqualTo(trimmed);
        trim("a").upTo(0).send();

        try (RidgelineClient reader = connect(node)) {
            for (Source source : sources()) {
                assertThat(names(reader.read(source).after(start))).containsExactly("a3", "a4");
                List<String> got = new CopyOnWriteArrayList<>();
                try (Subscription _ = collect(reader.subscribe(source).after(start), got)) {
                    awaitNames(got, "a3", "a4");
                }
            }
            assertThat(names(reader.read(Source.stream("a", key)).from(1)))
                    .containsExactly("a3", "a4");
            assertThat(names(reader.read(Source.stream("a", key)).backward()))
                    .containsExactly("a4", "a3");
            assertThat(names(reader.read(Source.partition(partition())).backward().limit(3)))
                    .containsExactly("a4", "a3");
            assertThat(reader.get(written.eventIds().get(2))).isEmpty();
            assertThat(reader.get(written.eventIds().get(3))).isPresent();
            assertThat(reader.range("a", key)).isEqualTo(new StreamRange(3, 4));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aTombstoneDeletesAStreamForGood(int node) {
        coordinateAt(node);
        Append first = appendMany("a", 3);
        first.send();
        appendMany("b", 1).send();
        List<String> got = new CopyOnWriteArrayList<>();
        try (RidgelineClient reader = connect(node);
                Subscription live = collect(reader.subscribe(Source.stream("a", key)), got)) {
            awaitNames(got, "a0", "a1", "a2");
            Trim tombstone = trim("a").tombstone();
            assertThatThrownBy(trim("a").tombstone().expect(Expect.version(1))::send)
                    .isInstanceOf(VersionConflictException.class);
            assertThat(tombstone.send()).isEqualTo(tombstone.send());
            trim("unused").tombstone().send();

            assertThat(first.send().isDuplicate()).isTrue();
            assertRefused(ErrorCode.STREAM_DELETED, appendMany("a", 1).expect(Expect.version(2)));
            assertRefused(
                    ErrorCode.STREAM_DELETED, appendMany("b", 1).stream("unused").event("T", "{}"));
            assertRefused(
                    ErrorCode.STREAM_DELETED, append("$$a", EventData.json("$metadata", "{}")));
            assertThatThrownBy(
                            client.appendAcross(
                                            client.append("other" + key).event("T", "{}"),
                                            appendMany("a", 1))
                                    ::send)
                    .hasMessageContaining("was deleted for good");
            assertThat(names(reader.read(Source.stream("a", key)))).isEmpty();
            assertThat(names(reader.read(Source.stream("a", key)).backward())).isEmpty();
            assertThat(names(reader.read(Source.all()))).containsExactly("b0");
            assertThat(reader.range("a", key)).isEqualTo(new StreamRange(3, 2));
            assertThat(
                            List.of(
                                    reader.isDeleted("a", key),
                                    reader.isDeleted("unused", key),
                                    reader.isDeleted("b", key)))
                    .containsExactly(true, true, false);
            assertThat(live.done()).isNotDone();
        }
        Cli cli = Cli.inThisJvm(folder, cluster.node(node).port());
        assertThat(cli.json("trim", "b", "--partition-key", key, "--tombstone", "--yes"))
                .hasToString("{\"deleted\":1,\"firstVersion\":1}");
        assertThat(
                        cli.run(
                                        "subscribe",
                                        "--stream",
                                        "b",
                                        "--partition-key",
                                        key,
                                        "--until-live")
                                .exit())
                .isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void anEmptiedStreamCanBeginAgain(int node) {
        coordinateAt(node);
        appendMany("a", 2).expect(Expect.empty()).send();
        assertRefused(ErrorCode.VERSION_CONFLICT, appendMany("a", 1).expect(Expect.empty()));
        trim("a").keepLast(0).expect(Expect.notEmpty()).send();
        assertThatThrownBy(appendMany("a", 1).expect(Expect.notEmpty())::send)
                .hasMessageContaining("has only trimmed events, expected not-empty");
        assertThat(appendMany("a", 1).expect(Expect.empty()).send().lastVersion()).isEqualTo(2);
    }

    @Test
    void aStreamContinuesAfterAllItsEventsWereTrimmed() {
        appendMany("a", 3).send();
        Cli cli = Cli.inThisJvm(folder, cluster.node(2).port());
        assertThat(cli.error(2, "trim", "a", "--partition-key", key, "--keep-last", "0").toString())
                .contains("--yes to delete 3 of the 3 events");
        assertThat(
                        cli.json("trim", "a", "--partition-key", key, "--up-to", "99", "--yes")
                                .toString())
                .isEqualTo("{\"deleted\":3,\"firstVersion\":3}");
        assertThat(client.range("a", key)).isEqualTo(new StreamRange(3, 2));
        List<String> got = new CopyOnWriteArrayList<>();
        try (Subscription _ = collect(client.subscribe(Source.stream("a", key)).fromEnd(), got)) {
            assertRefused(ErrorCode.VERSION_CONFLICT, appendMany("a", 1).expect(Expect.noStream()));
            appendMany("a", 1)
                    .expect(Expect.version(2))
                    .expectNone(ENROLMENT, Position.START)
                    .send();
            awaitNames(got, "a3");
        }
        assertThat(
                        cli.json("read", "--partition-key", key, "--tag", "course=c1")
                                .path("version")
                                .asInt())
                .isEqualTo(3);
    }

    @Test
    @Tag("ci")
    void purgedEventsStillAllowRetriesCatchUpVerificationAndRestore() {
        String secret = UUID.randomUUID().toString();
        EventData event = EventData.json("Secret", secret.repeat(4_000));
        AppendResult first = append("a", event).send();
        append("closed", EventData.json("Secret", secret.repeat(100))).send();
        for (int i = 0; i < 12; i++) {
            append("a", EventData.json("Filler", "1".repeat(140_000))).send();
        }
        awaitOnDisk(secret, true);
        trim("a").keepLast(1).send();
        trim("closed").tombstone().send();
        awaitOnDisk(secret, false);

        coordinateAt(2);
        assertThat(append("a", event).send().position()).isEqualTo(first.position());
        assertRefused(ErrorCode.EVENT_ID_CONFLICT, append("a", event.withMetadata("{}")));

        cluster.kill(3);
        cluster.wipe(3);
        cluster.restart(3);
        Awaitility.await("the readmission")
                .atMost(PATIENCE)
                .until(() ->
                        cluster.status(3).getPartitionsList().stream()
                                .allMatch(each -> each.getLog().getVoter()));
        try (RidgelineClient reader = connect(3)) {
            assertThat(names(reader.read(Source.key(key)))).containsExactly("a12");
        }
        Awaitility.await("the verification")
                .atMost(PATIENCE)
                .untilAsserted(() ->
                        assertThat(Admin.of(client).verify(first.partition(), true).replicas())
                                .hasSize(3)
                                .allMatch(replica -> replica.state() == State.INTACT));

        Cli.inThisJvm(folder, cluster.node(2).port())
                .json("backup", "create", path("backup"), "--timeout", "60s");
        try (LocalCluster restored = cluster("restored", 1).start();
                RidgelineClient reader = connect(restored.addresses())) {
            Cli.inThisJvm(folder, restored.node(1).port())
                    .json("restore", path("backup"), "--timeout", "60s");
            assertThat(names(reader.read(Source.all()))).containsExactly("a12");
            assertThat(reader.range("a", key)).isEqualTo(new StreamRange(12, 12));
            assertRefused(
                    ErrorCode.STREAM_DELETED,
                    reader.append("closed").partitionKey(key).event("T", "{}"));
        }
    }

    /// A running node deletes files while they are searched.
    private void awaitOnDisk(String text, boolean expected) {
        Awaitility.await()
                .atMost(PATIENCE)
                .ignoreExceptionsInstanceOf(UncheckedIOException.class)
                .until(() -> isOnDisk(text, 2) == expected);
    }

    private boolean isOnDisk(String text, int node) {
        try (Stream<Path> files = Files.walk(cluster.node(node).data())) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (Files.size(file) < 1 << 20
                        && Files.readString(file, StandardCharsets.ISO_8859_1).contains(text)) {
                    return true;
                }
            }
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String path(String name) {
        return folder.resolve(name).toString();
    }
}
