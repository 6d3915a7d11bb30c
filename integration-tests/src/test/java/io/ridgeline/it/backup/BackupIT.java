package io.ridgeline.it.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.grpc.StatusRuntimeException;
import io.ridgeline.admin.Admin;
import io.ridgeline.admin.NodeStatus;
import io.ridgeline.admin.QuorumRecovery;
import io.ridgeline.api.v1.AncestorHistory;
import io.ridgeline.api.v1.AuditRecord;
import io.ridgeline.api.v1.BackupPoint;
import io.ridgeline.api.v1.BeginRestoreRequest;
import io.ridgeline.api.v1.GetRoutingRequest;
import io.ridgeline.api.v1.ListAuditRecordsRequest;
import io.ridgeline.api.v1.SlotRange;
import io.ridgeline.api.v1.StoredTransaction;
import io.ridgeline.client.AppendResult;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.EventData;
import io.ridgeline.client.Expect;
import io.ridgeline.client.KeyOffsets;
import io.ridgeline.client.Position;
import io.ridgeline.client.Query;
import io.ridgeline.client.Read;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.Source;
import io.ridgeline.client.Subscription;
import io.ridgeline.it.events.Requests;
import io.ridgeline.it.events.StoredEvents;
import io.ridgeline.it.load.ClusterLoad;
import io.ridgeline.it.process.CodeBlock;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.Findings;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.spi.event.Ordinals;
import io.ridgeline.spi.event.Slots;
import io.ridgeline.storage.postgres.TestDatabase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/// Backs up one cluster of three nodes, of which the first uses PostgreSQL, and restores it in
/// several ways. The last test destroys its quorum.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("ci")
@Tag("slow")
@Processes
class BackupIT {
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int PARTITIONS = 4;

    private final Path folder = TestEnvironment.folder(BackupIT.class, "clusters");
    private final TestDatabase database = TestDatabase.start(folder.resolve("postgres"), Map.of());
    private final LocalCluster original = cluster("original", 3);
    private final RidgelineClient client = connect(original.addresses());
    private final List<Integer> partitionOfSlot = new ArrayList<>();

    @BeforeAll
    void start() {
        usePostgres(original).start();
        for (SlotRange range :
                original.node(1)
                        .events()
                        .getRouting(GetRoutingRequest.getDefaultInstance())
                        .getSlotsList()) {
            partitionOfSlot.addAll(Collections.nCopies(range.getCount(), range.getPartition()));
        }
    }

    @AfterAll
    void stop() {
        client.close();
        original.close();
        database.close();
    }

    @Test
    @Order(1)
    void theRunbookRestoresYesterdaysData() {
        // The times of events play no part.
        client.append("orders-1")
                .event(
                        EventData.json("Placed", "{}")
                                .withCreated(Instant.now().plus(Duration.ofDays(9))))
                .send();
        List<AppendResult> paid =
                IntStream.range(0, PARTITIONS)
                        .mapToObj(each ->
                                client.append(streamIn(each))
                                        .event("Paid", "1")
                                        .event("Shipped", "2")
                                        .send())
                        .toList();
        StoredEvents expected = events(original);
        // The mistake follows within milliseconds.
        Instant yesterday =
                Instant.EPOCH.plus(
                        Ordinals.toMicros(paid.getLast().lastOrdinal()), ChronoUnit.MICROS);
        client.append("orders-1")
                .event(EventData.json("Mistake", "{}").withCreated(Instant.EPOCH))
                .send();

        runbook("backup", original, yesterday);
        try (LocalCluster restored = cluster("yesterday", 1).start()) {
            assertThat(runbook("restore", restored, yesterday))
                    .contains("would restore 9 of the 10 events", "restored 9 of the 10 events");
            assertSameEvents(events(restored), expected);
            assertThat(restored.status(1).getRestoredFrom())
                    .isEqualTo(Admin.of(client).status().cluster());
            assertThat(
                            restored.node(1)
                                    .admin()
                                    .listAuditRecords(ListAuditRecordsRequest.getDefaultInstance())
                                    .getRecordsList())
                    .extracting(AuditRecord::getOperation)
                    .containsOnly("BeginRestore", "FinishRestore");
            assertFails(
                    "BACKUP_MISMATCH",
                    "new folder",
                    command(restored, "backup", "create", "backups"));
        }
    }

    @Test
    @Order(2)
    void unfitClustersAndDamagedFilesAreRefusedBeforeAnythingChanges() throws IOException {
        append(0, "Saved");
        run(original, "backup", "create", "refused");
        assertFails(
                "COMMAND_REFUSED", "new, empty cluster", command(original, "restore", "refused"));
        try (LocalCluster other =
                LocalCluster.of(
                                folder.resolve("other"),
                                1,
                                node -> node.with("ridgeline.partitions", "2"))
                        .start()) {
            assertFails(
                    "BACKUP_MISMATCH",
                    "ridgeline.partitions=4",
                    command(other, "restore", "refused"));
        }

        Path file = folder.resolve("refused/backup-000001/p0-h0-0.events");
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, bytes);
        try (LocalCluster empty = cluster("empty", 1).start()) {
            assertFails(
                    "BACKUP_DAMAGED",
                    "p0-h0-0.events",
                    command(empty, "backup", "verify", "refused"));
            assertFails("BACKUP_DAMAGED", "p0-h0-0.events", command(empty, "restore", "refused"));
            assertThat(events(empty).size()).isZero();
            assertClientsWaitForRestore(empty);
            assertThat(empty.status(1).getWarningsList())
                    .anyMatch(each -> each.contains("restore is not finished"));
            assertFails(
                    "COMMAND_REFUSED", "repeat that restore", command(empty, "restore", "refused"));

            // A restore can be interrupted between a split and the restore of its children.
            succeeded(command(empty, "partition", "split", "0", "--wait").run(PATIENCE));
            assertThat(empty.status(1).getRestoredFrom())
                    .isEqualTo(Admin.of(client).status().cluster());
            assertThat(empty.status(1).getWarningsList())
                    .anyMatch(each -> each.contains("restore is not finished"));
        }
    }

    private void assertClientsWaitForRestore(LocalCluster empty) {
        try (RidgelineClient admin = connect(empty.addresses())) {
            Admin.of(admin)
                    .backups()
                    .beginRestore(
                            BeginRestoreRequest.newBuilder()
                                    .setRestoreId(UUID.randomUUID().toString())
                                    .addAncestors(
                                            AncestorHistory.newBuilder()
                                                    .setCluster(
                                                            Admin.of(client).status().cluster()))
                                    .build());
        }
        assertThatThrownBy(() ->
                        empty.node(1)
                                .events()
                                .append(
                                        Requests.append(
                                                Requests.event(streamIn(0), "Early", "{}"))))
                .hasMessageContainingAll("UNAVAILABLE", "being restored");
        assertThatThrownBy(() -> StoredEvents.local(empty.node(1).events()))
                .hasMessageContainingAll("UNAVAILABLE", "being restored");
    }

    @Test
    @Order(3)
    void aBackupUnderLoadAndItsRestoreSurviveKills() throws IOException {
        AppendResult transfer = transfer(client);
        // Several files per partition, so that the kills hit work in progress.
        for (int i = 0; i < 40; i++) {
            client.append(streamIn(i % 2)).event("Large", "1".repeat(250_000)).send();
        }
        List<ClusterLoad.Acknowledged> acknowledged;
        JsonNode backup;
        try (ClusterLoad load = ClusterLoad.start(original.addresses(), 2, TIMEOUT)) {
            load.awaitMore(100);
            kill(
                    command(original, "backup", "create", "load"),
                    () -> Files.exists(folder.resolve("load/backup-000001/p2-h0-0.events")));
            acknowledged = load.events();
            // The command creates the file again once it has connected.
            Files.delete(folder.resolve("load/lock"));
            try (Command.Running resumed = command(original, "backup", "create", "load").start()) {
                await(() -> Files.exists(folder.resolve("load/lock")));
                original.kill(1);
                backup = succeeded(resumed.await(PATIENCE)).json();
            }
            assertThat(backup.get("copiedEvents").asLong())
                    .isLessThan(backup.get("events").asLong());
            load.awaitMore(100);
        }
        original.restart(1);
        Admin.of(client)
                .skip(
                        transfer.partition(),
                        new Position.Place(0, transfer.lastSequence()),
                        "poison");
        JsonNode increment = run(original, "backup", "create", "load");
        assertThat(increment.get("copiedEvents").asLong())
                .isEqualTo(increment.get("events").asLong() - backup.get("events").asLong());

        try (LocalCluster restored = usePostgres(cluster("larger", 4)).start();
                RidgelineClient reader = connect(restored.addresses())) {
            String[] restore = {"restore", "load", "--backup", backup.get("backup").asText()};
            kill(
                    command(restored, restore),
                    () ->
                            restored.status(2).getPartitionsList().stream()
                                    .anyMatch(each -> each.getWatermark() >= 0));
            restored.kill(2);
            run(restored, restore);
            restored.restart(2);

            Position end = Position.parse(backup.get("position").asText());
            assertThat(acknowledged)
                    .allMatch(each -> each.sequence() <= sequence(end, each.partition()));
            try (Stream<RecordedEvent> all = client.read(Source.all()).ordered().stream()) {
                assertThat(
                                all.map(each -> each.sequence() > sequence(end, each.partition()))
                                        .toList())
                        .as("the backup has a beginning of the cluster order")
                        .isSorted();
            }
            assertReplicasHave(restored, end);
            AppendResult repeated = transfer(reader);
            assertThat(repeated.isDuplicate()).isTrue();
            assertThat(repeated.lastSequence()).isEqualTo(transfer.lastSequence());
            assertCheckpointsValidUpTo(end, restored);
        }
    }

    /// Compares each replica with the original: events as readers see them, and stored
    /// transactions.
    private void assertReplicasHave(LocalCluster restored, Position end) {
        StoredEvents expected = events(original);
        for (int node : restored.numbers()) {
            eventually(() ->
                    StoredEvents.local(restored.node(node).events(), restored.partitionsOf(node))
                            .partitions()
                            .forEach((partition, events) ->
                                    assertThat(
                                                    events.equals(
                                                            expected.partitions()
                                                                    .getOrDefault(
                                                                            partition, List.of())
                                                                    .subList(
                                                                            0,
                                                                            (int)
                                                                                            sequence(
                                                                                                    end,
                                                                                                    partition)
                                                                                    + 1)))
                                            .as("partition %d on n%d", partition, node)
                                            .isTrue()));
        }
        try (RidgelineClient reader = connect(restored.addresses())) {
            for (int partition = 0; partition < PARTITIONS; partition++) {
                assertThat(
                                transactions(reader, partition, end)
                                        .equals(transactions(client, partition, end)))
                        .as("the transactions of partition %d", partition)
                        .isTrue();
            }
        }
    }

    private static List<StoredTransaction> transactions(
            RidgelineClient from, int partition, Position end) {
        List<StoredTransaction> all = new ArrayList<>();
        BackupPoint point = Admin.of(from).backups().point(partition);
        for (long next = 0;
                next <= sequence(end, partition);
                next = all.getLast().getLastSequence() + 1) {
            all.addAll(Admin.of(from).backups().read(point, next, sequence(end, partition)));
        }
        return all;
    }

    /// Lets the restored cluster write past the end first.
    private void assertCheckpointsValidUpTo(Position end, LocalCluster restored) {
        try (RidgelineClient reader = connect(restored.addresses())) {
            for (int partition = 0; partition < PARTITIONS; partition++) {
                reader.append(streamIn(partition)).event("New", "1").event("New", "2").send();
            }
            assertThat(types(reader.read(Source.stream(streamIn(0))).after(end).atLeast(end)))
                    .containsExactly("New", "New");

            List<String> received = new CopyOnWriteArrayList<>();
            try (Subscription subscription =
                    reader.subscribe(Source.all())
                            .after(end)
                            .start(event -> received.add(event.type()))) {
                await(() -> received.size() >= 2 * PARTITIONS);
                assertThat(received).containsOnly("New");
                eventually(() ->
                        assertThat(types(reader.read(Source.all()).after(subscription.position())))
                                .isEmpty());
            }
            end.partitions()
                    .forEach((partition, place) -> {
                        SortedMap<Integer, Position.Place> later = new TreeMap<>(end.partitions());
                        later.put(
                                partition,
                                new Position.Place(place.history(), place.sequence() + 1));
                        // Not even the events of the other partitions arrive.
                        assertMismatch(
                                reader.read(Source.all())
                                        .after(new Position(end.cluster(), later))
                                        .limit(1));
                    });
            assertMismatch(
                    reader.read(Source.all())
                            .after(new Position(UUID.randomUUID(), end.partitions())));
        }
    }

    @Test
    @Order(4)
    @Tag("long")
    void aRecoveryBetweenTwoBackupsLeavesBothRestorable() {
        append(0, "Kept");
        Findings.awaitHealthy(client);
        eventually(() -> StoredEvents.of(original.node(3).events()));
        original.terminate(3);
        AppendResult lost = append(0, "Lost");
        StoredEvents beforeRecovery = events(original);
        String before = run(original, "backup", "create", "load").get("position").asText();
        original.kill(1);
        original.kill(2);
        original.launch(3);
        QuorumRecovery recovery = Admin.of(client).recovery();
        eventually(() -> {
            List<Integer> left =
                    Admin.of(client).status().partitions().stream()
                            .filter(each -> !each.role().equals("COORDINATING"))
                            .map(NodeStatus.Partition::partition)
                            .toList();
            if (!left.isEmpty()) {
                recovery.recover(recovery.plan(left, "n3"), "test");
            }
            assertThat(Admin.of(client).status().partitions())
                    .hasSize(PARTITIONS)
                    .allMatch(each -> each.role().equals("COORDINATING"));
        });
        original.awaitReady(3);
        assertThat(append(0, "Instead").lastSequence()).isEqualTo(lost.lastSequence());
        Position after =
                Position.parse(run(original, "backup", "create", "load").get("position").asText());

        try (LocalCluster restored = cluster("before", 1).start()) {
            run(restored, "restore", "load", "--to-position", before);
            assertSameEvents(events(restored), beforeRecovery);
        }
        try (LocalCluster restored = cluster("after", 1).start()) {
            run(restored, "restore", "load");
            run(restored, "backup", "create", "second-generation");
        }
        try (LocalCluster restored = cluster("again", 1).start();
                RidgelineClient reader = connect(restored.addresses())) {
            run(restored, "restore", "second-generation");
            restored.kill(1);
            restored.restart(1);
            assertSameEvents(events(restored), events(original));
            assertMismatch(reader.read(Source.all()).after(lost.position()));
            assertCheckpointsValidUpTo(after, restored);
        }
    }

    @Test
    @Order(0)
    void aRestoreRepeatsSplitsAndMerges() {
        String key = streamIn(0);
        try (LocalCluster source = cluster("split", 1, 1).start();
                RidgelineClient writer = connect(source.addresses())) {
            appendRounds(writer, 2);
            Position beforeSplit = writer.end(Source.all());
            run(source, "backup", "create", "splits");
            assertThat(
                            succeeded(
                                            command(source, "partition", "split", "0", "--wait")
                                                    .run(PATIENCE))
                                    .out())
                    .contains("\"children\":[4,5]");
            appendRounds(writer, 1);
            Position checkpoint = writer.end(Source.all());
            succeeded(command(source, "partition", "merge", "5", "2", "--wait").run(PATIENCE));
            appendRounds(writer, 1);
            writer.trim(key).upTo(0).send();
            run(source, "backup", "create", "splits");

            try (LocalCluster restored = cluster("split-restored", 3, 1).start();
                    RidgelineClient reader = connect(restored.addresses())) {
                kill(
                        command(restored, "restore", "splits"),
                        () -> reader.lineage().partitions().contains(4));
                run(restored, "restore", "splits");
                assertThat(reader.lineage()).isEqualTo(writer.lineage());
                for (Position after : List.of(Position.START, beforeSplit, checkpoint)) {
                    assertThat(places(reader, after)).isNotEmpty().isEqualTo(places(writer, after));
                }
                assertThat(offsets(reader, key)).hasSize(3).isEqualTo(offsets(writer, key));
                reader.append(key).expect(Expect.version(3)).event("Continued", "{}").send();
            }
            try (LocalCluster restored = cluster("split-undone", 1, PARTITIONS).start();
                    RidgelineClient reader = connect(restored.addresses())) {
                assertFails(
                        "BACKUP_MISMATCH",
                        "ridgeline.buckets=2",
                        command(restored, "restore", "splits"));
                run(restored, "restore", "splits", "--backup", "1");
                assertThat(reader.lineage().partitions()).hasSize(PARTITIONS);
                assertMismatch(reader.read(Source.all()).after(checkpoint));
            }
        }
    }

    /// Appends to streams of all partitions, and of both halves of each.
    private static void appendRounds(RidgelineClient writer, int rounds) {
        for (int i = 0; i < rounds * 40; i++) {
            writer.append("stream-" + i % 40).event("Counted", "{}").send();
        }
    }

    private static Set<String> places(RidgelineClient reader, Position after) {
        try (Stream<RecordedEvent> events =
                reader.read(Source.all()).after(after).linearizable().stream()) {
            return events.map(it ->
                            "%d:%d %s %s"
                                    .formatted(
                                            it.partition(), it.sequence(), it.id(), it.version()))
                    .collect(Collectors.toSet());
        }
    }

    private static List<Long> offsets(RidgelineClient reader, String key) {
        KeyOffsets offsets = reader.key(key).offsets();
        return reader.key(key).read(Query.all()).events().stream().map(offsets::of).toList();
    }

    /// Runs a code block of the manual, whose page has the same name.
    private String runbook(String block, LocalCluster cluster, Instant time) {
        Path page = TestEnvironment.root().resolve("docs/operating/" + block + ".md");
        String commands =
                CodeBlock.of(page, "sh " + block).replace("2026-03-01T18:00:00Z", time.toString());
        return succeeded(
                        Command.fromManual(
                                        folder,
                                        "ridgeline() { '"
                                                + TestEnvironment.script()
                                                + "' \"$@\"; }\n"
                                                + commands)
                                .with("RIDGELINE_SERVER", cluster.addresses())
                                .run(PATIENCE))
                .out();
    }

    private LocalCluster cluster(String name, int nodes) {
        return LocalCluster.of(
                folder.resolve(name),
                nodes,
                node -> node.with("ridgeline.partitions", Integer.toString(PARTITIONS)));
    }

    private LocalCluster cluster(String name, int nodes, int buckets) {
        return LocalCluster.of(
                folder.resolve(name),
                nodes,
                node ->
                        node.with("ridgeline.partitions", Integer.toString(PARTITIONS))
                                .with("ridgeline.buckets", Integer.toString(buckets)));
    }

    private LocalCluster usePostgres(LocalCluster cluster) {
        Node.Launcher first = cluster.launcher(1).with("ridgeline.storage.type", "postgres");
        database.newSettings()
                .forEach((key, value) -> first.with("ridgeline.storage.postgres." + key, value));
        return cluster;
    }

    private static RidgelineClient connect(String servers) {
        return RidgelineClient.builder()
                .servers(servers)
                .timeout(TIMEOUT)
                .readTimeout(PATIENCE)
                .build();
    }

    private Command command(LocalCluster cluster, String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.add("--json");
        if (!all.contains("verify")) {
            all.addAll(List.of("--server", cluster.addresses(), "--timeout", "60s"));
        }
        return Command.ridgeline(folder, all);
    }

    private JsonNode run(LocalCluster cluster, String... arguments) {
        return succeeded(command(cluster, arguments).run(PATIENCE)).json();
    }

    private static Outcome succeeded(Outcome outcome) {
        assertThat(outcome.exit()).as("%s", outcome).isZero();
        return outcome;
    }

    private static void kill(Command command, Callable<Boolean> when) {
        try (Command.Running running = command.start()) {
            await(when);
            running.process().destroyForcibly().onExit().join();
        }
    }

    private static void assertFails(String code, String text, Command command) {
        Outcome outcome = command.run(PATIENCE);
        assertThat(outcome.exit()).as("%s", outcome).isEqualTo(1);
        assertThat(outcome.err()).contains(code, text);
    }

    private AppendResult append(int partition, String type) {
        return client.append(streamIn(partition)).event(type, "{}").send();
    }

    private static AppendResult transfer(RidgelineClient to) {
        return to
                .append("account-1")
                .partitionKey("bank")
                .expect(Expect.noStream())
                .event(
                        EventData.json("Debited", "5")
                                .withId(new UUID(1, 1))
                                .withTag("by", "ann")
                                .withMetadata("{}")
                                .withSchemaId(7))
                .stream("account-2")
                .event(EventData.json("Credited", "5").withId(new UUID(1, 2)))
                .send();
    }

    private String streamIn(int partition) {
        return IntStream.range(0, 1_000)
                .mapToObj(i -> "stream-" + i)
                .filter(name -> partitionOfSlot.get(Slots.slotOf(name)) == partition)
                .findFirst()
                .orElseThrow();
    }

    private static long sequence(Position position, int partition) {
        return Objects.requireNonNull(position.partitions().get(partition)).sequence();
    }

    private static StoredEvents events(LocalCluster cluster) {
        return Awaitility.await()
                .atMost(PATIENCE)
                .ignoreExceptionsInstanceOf(StatusRuntimeException.class)
                .until(
                        () -> StoredEvents.of(cluster.node(cluster.anyRunning()).events()),
                        Objects::nonNull);
    }

    /// A restored partition begins with history 0.
    private static void assertSameEvents(StoredEvents restored, StoredEvents expected) {
        assertThat(restored.size()).isEqualTo(expected.size());
        expected.partitions()
                .forEach((partition, events) ->
                        assertThat(
                                        events.stream()
                                                .map(each ->
                                                        each.toBuilder().clearHistory().build())
                                                .toList()
                                                .equals(restored.partitions().get(partition)))
                                .as("partition %d", partition)
                                .isTrue());
    }

    private static List<String> types(Read read) {
        try (Stream<RecordedEvent> events = read.stream()) {
            return events.map(RecordedEvent::type).toList();
        }
    }

    private static void assertMismatch(Read read) {
        assertThatThrownBy(() -> types(read))
                .isInstanceOfSatisfying(
                        RidgelineException.class,
                        e -> assertThat(e.code()).isEqualTo(ErrorCode.HISTORY_MISMATCH));
    }

    private static void await(Callable<Boolean> condition) {
        Awaitility.await()
                .atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(25))
                .ignoreExceptionsInstanceOf(StatusRuntimeException.class)
                .until(condition);
    }

    private static void eventually(Runnable assertion) {
        Awaitility.await().atMost(PATIENCE).ignoreExceptions().untilAsserted(assertion::run);
    }
}
