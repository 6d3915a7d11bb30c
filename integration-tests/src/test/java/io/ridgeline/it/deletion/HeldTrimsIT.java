package io.ridgeline.it.deletion;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.ridgeline.admin.Admin;
import io.ridgeline.client.Append;
import io.ridgeline.client.Erase;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.EventData;
import io.ridgeline.client.Group;
import io.ridgeline.client.GroupMember;
import io.ridgeline.client.ParkedSelection;
import io.ridgeline.client.Position;
import io.ridgeline.client.RetentionRule;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.Source;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.it.wire.Http;
import io.ridgeline.it.wire.KurrentDbCalls;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.event.Trim;
import io.ridgeline.storage.postgres.TestDatabase;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// No trim takes events away from a group. Three nodes, of which the first uses PostgreSQL. Each
/// test has a group and streams of its own.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class HeldTrimsIT {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    enum Deletion {
        JAVA_TRIM,
        JAVA_TOMBSTONE,
        CLI,
        HTTP,
        METADATA,
        KURRENTDB_DELETE,
        KURRENTDB_TOMBSTONE
    }

    enum Force {
        JAVA,
        CLI_AFTER_A_TOMBSTONE,
        HTTP,
        RULE
    }

    private final Path folder = TestEnvironment.folder(HeldTrimsIT.class, "cluster");
    private final TestDatabase database = TestDatabase.start(folder.resolve("postgres"), Map.of());
    private final LocalCluster cluster =
            LocalCluster.of(
                    folder.resolve("nodes"),
                    3,
                    node ->
                            node.with("ridgeline.partitions", "2")
                                    .with("ridgeline.retention.interval", "1s"));
    private final RidgelineClient client =
            RidgelineClient.builder()
                    .servers(cluster.addresses())
                    .timeout(PATIENCE)
                    .readTimeout(PATIENCE)
                    .build();
    private String name = "";
    private String stream = "";

    @BeforeAll
    void start() {
        Node.Launcher first = cluster.launcher(1).with("ridgeline.storage.type", "postgres");
        database.newSettings()
                .forEach((key, value) -> first.with("ridgeline.storage.postgres." + key, value));
        cluster.start();
    }

    @AfterAll
    void stop() {
        client.close();
        cluster.close();
        database.close();
    }

    @BeforeEach
    void chooseNames() {
        name = "g" + UUID.randomUUID();
        stream = name + "-1";
    }

    @Test
    @Order(1)
    void aClusterWithoutGroupsFreesEventsWithTheTrimItself() {
        append(2);
        client.trim(stream).upTo(1).send();
        assertThat(trims()).map(Trim::kindOf).containsExactly(Trim.Kind.PLAIN);
    }

    @ParameterizedTest
    @EnumSource
    void aGroupGetsTheEventsThatReadersHaveLost(Deletion deletion) throws Exception {
        group().create();
        append(2);

        delete(deletion);

        assertThat(client.range(stream, "").count()).isZero();
        until(() -> assertThat(client.groups().status(name).lagEvents()).hasValue(2));
        assertThat(freedEnd()).isZero();
        assertThat(consume(group())).containsExactly("0", "1");
        awaitFreed(2);
        assertThat(client.groups().status(name).gap()).isEmpty();
    }

    private void delete(Deletion deletion) throws Exception {
        switch (deletion) {
            case JAVA_TRIM -> client.trim(stream).keepLast(0).send();
            case JAVA_TOMBSTONE -> client.trim(stream).tombstone().send();
            case CLI -> cli().json("trim", stream, "--up-to", "1", "--yes");
            case HTTP -> http().given().delete("/streams/" + stream).then().statusCode(204);
            case METADATA ->
                    http().with("{'$tb':2}")
                            .put("/streams/" + stream + "/metadata?enforce=true")
                            .then()
                            .statusCode(204);
            case KURRENTDB_DELETE ->
                    assertThat(
                                    KurrentDbCalls.call(
                                            cluster.node(2).channel(), "streams/delete", stream))
                            .isEqualTo(Status.Code.OK);
            case KURRENTDB_TOMBSTONE ->
                    assertThat(
                                    KurrentDbCalls.call(
                                            cluster.node(2).channel(), "streams/tombstone", stream))
                            .isEqualTo(Status.Code.OK);
        }
    }

    @Test
    void everyModeAndFilterGetsThemOnEveryNode() {
        List<UnaryOperator<Group>> kinds =
                List.of(Group::shared, Group::byEvent, each -> each.tag("size", "s"));
        for (int i = 0; i < kinds.size(); i++) {
            kinds.get(i).apply(client.group(name + i).streamPrefix(name)).create();
        }
        append(2);
        client.trim(stream).tombstone().send();
        for (int i = 0; i < kinds.size(); i++) {
            assertThat(freedEnd()).isZero();
            try (RidgelineClient ofNode =
                    RidgelineClient.connect("127.0.0.1:" + cluster.node(i + 1).port())) {
                assertThat(
                                consume(
                                        name + i,
                                        kinds.get(i)
                                                .apply(ofNode.group(name + i).streamPrefix(name))))
                        .containsExactlyInAnyOrder("0", "1");
            }
        }
        awaitFreed(2);
    }

    @Test
    void aLaterGroupGetsAndKeepsOnlyTheEventsOfLaterTrims() {
        client.group(name + "-old").streamPrefix(name).create();
        append(3);
        client.trim(stream).upTo(0).send();
        group().create();
        client.trim(stream).upTo(1).send();

        until(() -> assertThat(client.groups().status(name).lagEvents()).hasValue(2));
        client.groups().delete(name + "-old", false);

        awaitFreed(1);
        assertThat(consume(group())).containsExactly("1", "2");
        awaitFreed(2);
    }

    @Test
    void aParkedStreamKeepsItsEventsUntilItIsRetried() {
        append(3);
        try (GroupMember _ =
                group().attempts(1)
                        .start(event -> {
                            if (event.version() == 1) {
                                throw new IllegalStateException("not yet");
                            }
                        })) {
            until(() -> assertThat(client.groups().status(name).parkedStreams()).isOne());
        }
        client.trim(stream).tombstone().send();
        awaitFreed(1);

        client.groups().retry(name, ParkedSelection.ALL);

        assertThat(consume(group())).containsExactly("1", "2");
        awaitFreed(3);
    }

    @Test
    void aMemberKeepsTheEventsThatItHasReadAheadUnlessTheyAreErased() {
        append(3);
        UUID erased =
                client.read(Source.stream(stream)).linearizable().stream().toList().get(1).id();
        List<String> seen = new CopyOnWriteArrayList<>();
        CompletableFuture<Boolean> deleted = new CompletableFuture<>();
        try (GroupMember _ =
                group().batchEvents(1)
                        .start(event -> {
                            seen.add(event.dataText());
                            deleted.join();
                        })) {
            try {
                until(() -> assertThat(seen).isNotEmpty());
                client.trim(stream).tombstone().send();
                client.erasures().erase(Erase.event(erased));
                until(() -> assertThat(client.groups().status(name).lagEvents()).hasValue(2));
            } finally {
                deleted.complete(true);
            }
            client.group(name).await(Position.START, PATIENCE);
        }
        assertThat(seen).containsExactly("0", "2");
    }

    @Test
    void retentionDoesNotFreeTheEventsThatAnEarlierTrimHolds() {
        group().type("Measured").create();
        append(1);
        client.append(stream).event("Other", "1").event("Other", "2").send();
        client.trim(stream).upTo(0).send();

        client.retention().set(RetentionRule.ofPrefix(name).withMaxCount(1));
        until(() -> assertThat(client.range(stream, "").firstVersion()).isEqualTo(2));

        assertThat(freedEnd()).isZero();
        assertThat(consume(group().type("Measured"))).containsExactly("0");
        awaitFreed(2);
    }

    @Test
    void aGroupHoldsNoSnapshotOfAnAdapter() {
        stream = name + "-snapshots/7";
        group().create();
        client.append(stream)
                .event(EventData.json("State", "0").withTag("axon-sequence", "4"))
                .send();
        client.trim(stream).upTo(0).send();
        awaitFreed(1);
    }

    @ParameterizedTest
    @EnumSource
    void aForcedTrimLeavesAGapUntilAnOperatorAcceptsIt(Force force) {
        group().create();
        append(2);

        switch (force) {
            case JAVA -> client.trim(stream).upTo(0).force().send();
            case CLI_AFTER_A_TOMBSTONE -> {
                client.trim(stream).tombstone().send();
                cli().json("trim", stream, "--tombstone", "--force", "--yes");
            }
            case HTTP ->
                    http().given()
                            .delete("/streams/" + stream + "?keepLast=1&force=true")
                            .then()
                            .statusCode(204);
            case RULE ->
                    client.retention()
                            .set(RetentionRule.ofPrefix(name).withMaxCount(1).ignoringGroups());
        }

        awaitFreed(force == Force.CLI_AFTER_A_TOMBSTONE ? 2 : 1);
        assertThat(cli().json("group", "show", name).get("gap").asText())
                .contains("version 0 of stream " + stream);
        until(() -> assertThat(cli().run("health").out()).contains("GROUP_GAP", name));
        cli().json("group", "resume", name);
        assertAwaitFails();
        cli().json("group", "resume", name, "--accept-gap");
        assertThat(consume(group()))
                .isEqualTo(force == Force.CLI_AFTER_A_TOMBSTONE ? List.of() : List.of("1"));
    }

    @Test
    void heldEventsAndGapsSurviveASplitAndARestartOfAllNodes() {
        group().create();
        String forced = name + "-2";
        client.append(forced).event("Measured", "lost").send();
        client.trim(forced).upTo(0).force().send();
        until(() -> assertThat(client.groups().status(name).gap()).contains(forced));
        int parent = append(1);
        cli().json("partition", "split", Integer.toString(parent));
        until(() ->
                assertThat(client.end(Source.stream(stream)).partitions())
                        .doesNotContainKey(parent));
        client.append(stream).event("Measured", "1").send();
        client.trim(stream).tombstone().send();

        cluster.numbers().forEach(cluster::kill);
        cluster.numbers().forEach(cluster::launch);
        cluster.numbers().forEach(cluster::awaitReady);

        assertAwaitFails();
        client.groups().acceptGap(name);
        assertThat(consume(group())).containsExactly("0", "1");
        awaitFreed(2);
        until(() -> assertThat(trims(parent)).map(Trim::freedEnd).contains(1L));
    }

    private void assertAwaitFails() {
        assertThatThrownBy(() -> client.group(name).await(Position.START, PATIENCE))
                .isInstanceOfSatisfying(
                        RidgelineException.class,
                        e -> assertThat(e.code()).isEqualTo(ErrorCode.GROUP_BLOCKED))
                .hasMessageContaining("--accept-gap");
    }

    private Group group() {
        return client.group(name).streamPrefix(name);
    }

    /// {@return the partition}
    private int append(int count) {
        Append append = client.append(stream);
        for (int i = 0; i < count; i++) {
            append.event(EventData.json("Measured", Integer.toString(i)).withTag("size", "s"));
        }
        return append.send().partition();
    }

    private List<String> consume(Group group) {
        return consume(name, group);
    }

    private List<String> consume(String groupName, Group group) {
        List<String> seen = new CopyOnWriteArrayList<>();
        try (GroupMember _ = group.start(event -> seen.add(event.dataText()))) {
            client.group(groupName).await(Position.START, PATIENCE);
        }
        return seen;
    }

    /// {@return the stored trims of the stream in its present partition}
    private List<Transaction> trims() {
        return trims(client.end(Source.stream(stream)).partitions().keySet().iterator().next());
    }

    private List<Transaction> trims(int partition) {
        var point = Admin.of(client).backups().point(partition);
        assertThat(point.getLastSequence())
                .as("the end of partition %d", partition)
                .isNotNegative();
        return Admin.of(client).backups().read(point, 0, point.getLastSequence()).stream()
                .map(stored -> Transaction.parse(stored.getPayload().asReadOnlyByteBuffer()))
                .filter(each -> each.isTrim() && Trim.of(each).stream().stream().equals(stream))
                .toList();
    }

    private long freedEnd() {
        long end = client.range(stream, "").lastVersion() + 1;
        return Math.min(end, trims().stream().mapToLong(Trim::freedEnd).max().orElse(0));
    }

    private void awaitFreed(long version) {
        until(() -> assertThat(freedEnd()).isEqualTo(version));
    }

    private static void until(ThrowingRunnable assertion) {
        Awaitility.await().atMost(PATIENCE).untilAsserted(assertion);
    }

    private Cli cli() {
        return Cli.inThisJvm(folder, cluster.node(2).port());
    }

    private Http http() {
        return new Http(cluster.node(3).managementPort());
    }
}
