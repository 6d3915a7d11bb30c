package io.ridgeline.it.appends;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import com.fasterxml.jackson.databind.JsonNode;
import io.ridgeline.api.v1.AppendAcrossRequest;
import io.ridgeline.api.v1.GetBoundsRequest;
import io.ridgeline.client.Append;
import io.ridgeline.client.AppendAcross;
import io.ridgeline.client.AppendResult;
import io.ridgeline.client.EventIdConflictException;
import io.ridgeline.client.Expect;
import io.ridgeline.client.InvalidRequestException;
import io.ridgeline.client.Position;
import io.ridgeline.client.Query;
import io.ridgeline.client.QueryConflictException;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.Subscription;
import io.ridgeline.client.TransactionTag;
import io.ridgeline.client.VersionConflictException;
import io.ridgeline.client.WholeTransactions;
import io.ridgeline.it.events.GrpcError;
import io.ridgeline.it.events.Requests;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.spi.event.Ordinals;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Transactions over two partitions, each of which has its only replica on another node.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Processes
class TransactionIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final Path folder = TestEnvironment.folder(TransactionIT.class, "cluster");
    private final LocalCluster cluster = cluster("nodes", 2);
    private final RidgelineClient client = connect(cluster);

    /// A new key in the first partition, which is prepared.
    private String x = "";

    /// A new key in the second partition, which decides.
    private String y = "";

    private LocalCluster cluster(String name, int nodes) {
        return LocalCluster.of(
                        folder.resolve(name),
                        nodes,
                        node ->
                                node.with("ridgeline.partitions", "2")
                                        .with("ridgeline.replicas", "1")
                                        .with("ridgeline.buckets", "2"))
                .start();
    }

    private static RidgelineClient connect(LocalCluster to) {
        return RidgelineClient.builder().servers(to.addresses()).timeout(PATIENCE).build();
    }

    private String keyIn(int partition) {
        return Stream.generate(() -> UUID.randomUUID().toString())
                .filter(key -> client.end(Source.key(key)).partitions().containsKey(partition))
                .findFirst()
                .orElseThrow();
    }

    private int nodeOf(int partition) {
        return cluster.partitionsOf(1).contains(partition) ? 1 : 2;
    }

    @BeforeEach
    void chooseKeys() {
        x = keyIn(0);
        y = keyIn(1);
    }

    @AfterAll
    void stop() {
        client.close();
        cluster.close();
    }

    private Append write(String key) {
        return client.append(key).event("Booked", "1");
    }

    private long count(String key) {
        return client.range(key, "").count();
    }

    @Test
    void appendsInOrderEndAtAnotherBucket() {
        assertThat(client.appendInOrder(List.of(write(x), write(y), write(x)))).hasSize(1);

        assertThat(List.of(count(x), count(y))).containsExactly(1L, 0L);
    }

    @Test
    void aConflictInAnyPartPreventsAllOfThem() {
        assertThatThrownBy(client.appendAcross(write(x).expect(Expect.version(0)), write(y))::send)
                .isInstanceOf(VersionConflictException.class)
                .hasMessageContaining(x);
        assertThatThrownBy(client.appendAcross(write(x), write(y).expect(Expect.version(0)))::send)
                .isInstanceOf(VersionConflictException.class)
                .hasMessageContaining(y);
        Append taken = client.append(y).event("Booked", "1".repeat(100));
        taken.send();
        assertThatThrownBy(client.appendAcross(write(x), taken)::send)
                .isInstanceOf(EventIdConflictException.class);
        assertThatThrownBy(
                        client.appendAcross(
                                        write(x),
                                        client.append(y)
                                                .expectNone(
                                                        Query.ofTypes("Booked"), Position.START))
                                ::send)
                .isInstanceOf(QueryConflictException.class);
        assertThat(List.of(count(x), count(y))).containsExactly(0L, 1L);
    }

    @Test
    void aRetryGetsTheFirstResultAlthoughAConditionNoLongerHolds() {
        String watched = keyIn(0);
        AppendAcross transaction =
                client.appendAcross(
                        write(y).event("Noted", "2"),
                        client.append(watched).expect(Expect.noStream()),
                        write(x));
        AppendAcross.Result first = transaction.send();
        write(watched).send();
        AppendAcross.Result again = transaction.send();
        assertThat(again.position()).isEqualTo(first.position());
        assertThat(again.parts())
                .allMatch(AppendResult::isDuplicate)
                .extracting(AppendResult::lastVersion)
                .containsExactly(1L, 0L);
        assertThat(client.read(Source.stream(x)).first().flatMap(TransactionTag::of).orElseThrow())
                .extracting(TransactionTag::parts, TransactionTag::events)
                .containsExactly(2, 3);
    }

    @Test
    void invalidTransactionsAreRefused() {
        for (AppendAcross invalid :
                List.of(
                        client.appendAcross(),
                        client.appendAcross(write(x), write(x)),
                        client.appendAcross(client.append(x).expect(Expect.noStream())),
                        client.appendAcross(
                                IntStream.range(0, 17)
                                        .mapToObj(i -> write("many" + i))
                                        .toArray(Append[]::new)))) {
            assertThatThrownBy(invalid::send)
                    .isInstanceOf(InvalidRequestException.class)
                    .hasMessageContaining("parts");
        }
    }

    @Test
    void aLockOutlivesItsDriverAndCoordinatorUntilTheDecidingPartitionAnswers() {
        int prepares = nodeOf(0);
        int decides = nodeOf(1);
        String other = keyIn(0);
        Supplier<AppendAcrossRequest> both =
                () ->
                        AppendAcrossRequest.newBuilder()
                                .addParts(Requests.append(Requests.event(x, "Booked", "1")))
                                .addParts(Requests.append(Requests.event(y, "Booked", "1")))
                                .setTimeoutMillis(5_000)
                                .build();
        // The driver learns the epoch. Otherwise it would lock nothing.
        Awaitility.await()
                .atMost(PATIENCE)
                .ignoreExceptions()
                .untilAsserted(() -> cluster.node(prepares).events().appendAcross(both.get()));
        cluster.node(prepares).events().appendAcross(both.get());
        long before = count(x);
        cluster.kill(decides);
        AppendAcrossRequest stuck = both.get();
        assertThat(GrpcError.by(() -> cluster.node(prepares).events().appendAcross(stuck)).code())
                .isEqualTo("TIMEOUT");
        cluster.kill(prepares);
        cluster.restart(prepares);

        write(other).send();
        assertThat(count(other)).isOne();
        assertThat(
                        GrpcError.by(() ->
                                        cluster.node(prepares)
                                                .events()
                                                .append(
                                                        Requests.append(
                                                                Requests.event(x, "Late", "1"))))
                                .code())
                .isEqualTo("LOCKED");
        assertThat(
                        GrpcError.by(() ->
                                        cluster.node(prepares)
                                                .events()
                                                .getBounds(
                                                        GetBoundsRequest.newBuilder()
                                                                .setPartitionKey(x)
                                                                .build()))
                                .code())
                .isEqualTo("LOCKED");
        assertThat(
                        Cli.inThisJvm(folder, cluster.node(prepares).port())
                                .run("transaction", "list")
                                .out())
                .containsPattern("/2/2 +" + x + " +0 +1 ");

        CompletableFuture<AppendResult> waiting = write(x).sendAsync();
        cluster.restart(decides);
        assertThat(waiting.join().lastVersion()).isEqualTo(before);
        assertThat(count(y)).isEqualTo(before);
    }

    @Test
    void aRestoreReportsAHalfOfATransactionAndARetryCompletesIt() {
        Append[] parts = {write(x).expect(Expect.noStream()), write(y)};
        List<AppendResult> written = client.appendAcross(parts).send().parts();
        Cli.inThisJvm(folder, cluster.node(1).port()).json("backup", "create", path("backup"));
        String half =
                "0:0:%d,1:0:%d"
                        .formatted(
                                written.get(0).lastSequence(), written.get(1).lastSequence() - 1);
        try (LocalCluster restored = cluster("restored", 1);
                RidgelineClient again = connect(restored)) {
            Cli cli = Cli.inThisJvm(folder, restored.node(1).port());
            assertThat(
                            cli.json(
                                            "restore",
                                            path("backup"),
                                            "--to-position",
                                            half,
                                            "--accept-incomplete")
                                    .get("incompleteTransactions"))
                    .singleElement()
                    .asString()
                    .contains("\"missingEvents\":1", x);
            List<String> keys = new ArrayList<>();
            String checkpoint = catchUp(again, "", keys);
            assertThat(keys).doesNotContain(x);

            assertThat(again.appendAcross(parts).send().parts())
                    .extracting(AppendResult::isDuplicate)
                    .containsExactly(true, false);
            assertThat(cli.lines("transaction", "check")).isEmpty();
            keys.clear();
            catchUp(again, checkpoint, keys);
            assertThat(keys).containsExactly(x, y);
        }
    }

    @Test
    void aRestoreToTheTimeOfADecisionHasTheWholeTransaction() {
        Append[] parts = {write(x), write(y)};
        List<AppendResult> written = client.appendAcross(parts).send().parts();
        long decided = written.get(1).lastOrdinal();
        assertThat(written.get(0).lastOrdinal()).isGreaterThan(decided);
        write(x).send();
        Cli.inThisJvm(folder, cluster.node(1).port()).json("backup", "create", path("cut"));
        String time = Instant.EPOCH.plus(Ordinals.toMicros(decided), ChronoUnit.MICROS).toString();

        try (LocalCluster restored = cluster("completed", 1);
                RidgelineClient again = connect(restored)) {
            Cli cli = Cli.inThisJvm(folder, restored.node(1).port());
            JsonNode result = cli.json("restore", path("cut"), "--to-time", time);

            assertThat(result.get("incompleteTransactions")).isEmpty();
            assertThat(
                            cli.json("restore", path("cut"), "--to-time", time)
                                    .get("copiedEvents")
                                    .asLong())
                    .as("a repeat")
                    .isZero();
            assertThat(Position.parse(result.get("position").asText()).partitions())
                    .containsEntry(0, new Position.Place(0, written.get(0).firstSequence() - 1));
            assertThat(again.appendAcross(parts).send().parts())
                    .extracting(AppendResult::isDuplicate, AppendResult::lastOrdinal)
                    .containsExactly(
                            tuple(true, written.get(0).lastOrdinal()), tuple(true, decided));
            assertThat(again.append(x).event("Later", "{}").send().lastVersion()).isEqualTo(1);
        }
    }

    @Test
    void aBackupThatCutsTransactionsSavesTheirLateParts() {
        Map<String, String> pairs = new HashMap<>();
        for (int i = 0; i < 8; i++) {
            pairs.put(keyIn(0), keyIn(1));
        }
        long lead = leadOfDecisions(client.end(Source.all()));
        AtomicBoolean isEnding = new AtomicBoolean();
        List<CompletableFuture<?>> writers = new ArrayList<>();
        JsonNode backup;
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            pairs.forEach((prepared, deciding) ->
                    writers.add(
                            CompletableFuture.runAsync(
                                    () -> {
                                        while (!isEnding.get()) {
                                            client.appendAcross(write(prepared), write(deciding))
                                                    .send();
                                        }
                                    },
                                    threads)));
            try {
                Cli cli = Cli.inThisJvm(folder, cluster.node(1).port());
                backup =
                        Awaitility.await("a cut between a decision and its other part")
                                .atMost(PATIENCE.multipliedBy(3))
                                .until(
                                        () -> cli.json("backup", "create", path("busy")),
                                        each ->
                                                leadOfDecisions(
                                                                Position.parse(
                                                                        each.get("position")
                                                                                .asText()))
                                                        > lead);
            } finally {
                isEnding.set(true);
            }
        }
        writers.forEach(CompletableFuture::join);
        assertThat(folder.resolve("busy/backup-%06d".formatted(backup.get("backup").asInt())))
                .isDirectoryContaining("glob:**/p0-*.parts");

        try (LocalCluster restored = cluster("whole", 1);
                RidgelineClient again = connect(restored)) {
            JsonNode result =
                    Cli.inThisJvm(folder, restored.node(1).port()).json("restore", path("busy"));

            assertThat(result.get("incompleteTransactions")).isEmpty();
            assertThat(leadOfDecisions(again.end(Source.all()))).isEqualTo(lead);
            pairs.forEach((prepared, deciding) -> {
                List<Long> parts = ordinals(again, prepared);
                assertThat(parts)
                        .hasSameSizeAs(ordinals(again, deciding))
                        .isEqualTo(ordinals(client, prepared).subList(0, parts.size()));
            });
        }
    }

    /// {@return how many more events the second partition has than the first one}
    private static long leadOfDecisions(Position position) {
        Map<Integer, Position.Place> places = position.partitions();
        return Objects.requireNonNull(places.get(1)).sequence()
                - Objects.requireNonNull(places.get(0)).sequence();
    }

    private static List<Long> ordinals(RidgelineClient from, String stream) {
        try (Stream<RecordedEvent> events = from.read(Source.stream(stream)).stream()) {
            return events.map(RecordedEvent::ordinal).toList();
        }
    }

    /// Collects the keys of whole transactions, and returns the next checkpoint.
    private static String catchUp(RidgelineClient from, String checkpoint, List<String> keys) {
        String end = from.end(Source.all()).toString();
        CompletableFuture<String> next = new CompletableFuture<>();
        WholeTransactions whole =
                WholeTransactions.resume(
                        from,
                        checkpoint,
                        new WholeTransactions.Handler() {
                            @Override
                            public void onEvents(List<RecordedEvent> events) {
                                events.forEach(event -> keys.add(event.partitionKey()));
                            }

                            @Override
                            public void onCheckpoint(String reached) {
                                if (reached.startsWith(end)) {
                                    next.complete(reached);
                                }
                            }
                        });
        try (Subscription _ = from.subscribe(Source.all()).after(whole.start()).start(whole)) {
            return next.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
        }
    }

    private String path(String name) {
        return folder.resolve(name).toString();
    }
}
