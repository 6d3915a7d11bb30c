package io.ridgeline.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.grpc.StatusRuntimeException;
import io.ridgeline.admin.Admin;
import io.ridgeline.admin.ClusterHealth;
import io.ridgeline.admin.ReplicaAction;
import io.ridgeline.api.v1.AppendRequest;
import io.ridgeline.api.v1.AppendResponse;
import io.ridgeline.api.v1.Consistency;
import io.ridgeline.api.v1.Direction;
import io.ridgeline.api.v1.EventStoreGrpc.EventStoreBlockingStub;
import io.ridgeline.api.v1.FinishUpgradeRequest;
import io.ridgeline.api.v1.GetEventRequest;
import io.ridgeline.api.v1.PartitionStatus;
import io.ridgeline.api.v1.ReadPartitionRequest;
import io.ridgeline.api.v1.ReadResponse;
import io.ridgeline.api.v1.ReadStreamRequest;
import io.ridgeline.api.v1.RecordedEvent;
import io.ridgeline.api.v1.SubscribeRequest;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.it.events.GrpcError;
import io.ridgeline.it.events.Requests;
import io.ridgeline.it.events.StoredEvents;
import io.ridgeline.it.events.SubscriptionReader;
import io.ridgeline.it.load.ClusterLoad;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.CommandTree;
import io.ridgeline.it.process.Findings;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.TestEnvironment;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Commands of operators on a cluster of three nodes. Each test leaves all nodes running.
@Tag("slow")
@Processes
class OperationsIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Path FOLDER = TestEnvironment.folder(OperationsIT.class, "cluster");

    private static LocalCluster cluster;
    private static RidgelineClient client;

    @BeforeAll
    static void start() {
        cluster =
                LocalCluster.of(
                                FOLDER,
                                3,
                                launcher -> launcher.with("ridgeline.limits.copy-rate", "256K"))
                        .start();
        client = RidgelineClient.connect(cluster.addresses());
        // A replica does not know it before it has the first entries of the log.
        Awaitility.await("the newest log version").atMost(PATIENCE).until(() -> isUpgraded(1));
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.close();
    }

    private static boolean isUpgraded(int node) {
        return cluster.status(node).getPartitionsList().stream()
                .mapToInt(PartitionStatus::getLogVersion)
                .allMatch(version -> version == TestEnvironment.NEWEST_LOG_VERSION);
    }

    private static Cli cli(int node) {
        return Cli.inThisJvm(FOLDER, cluster.node(node).port());
    }

    /// {@return the number of a node that does not coordinate a partition}
    private static int follower(int partition) {
        return cluster.coordinatorOf(partition) % 3 + 1;
    }

    @Test
    void quorumsChangeAfterADryRunAndALowerWriteQuorumNeedsConsent() {
        ClusterHealth.Quorums majority = new ClusterHealth.Quorums(3, 2, 2);
        awaitQuorums(majority);
        assertThat(quorum("7 --write 1 --dry-run --json").out())
                .isEqualToIgnoringWhitespace(
                        """
                        {"partition":7, "replicas":3, "before":{"write":2, "takeover":2},
                         "after":{"write":1, "takeover":3}, "dryRun":true}
                        """);
        Outcome unconfirmed = quorum("7 --write 1");
        assertThat(unconfirmed.exit()).isEqualTo(2);
        assertThat(unconfirmed.err()).contains("write quorum 2 → 1", "add --yes");
        assertThat(quorum("7 --write 1 --takeover 2 --yes").exit()).isOne();
        assertThat(quorum("7 99 --write 3").err()).contains("partition 99 does not exist");
        assertThat(Admin.of(client).health().quorums(7)).contains(majority);

        underLoad(() -> {
            assertThat(quorum("7 --write 1 --yes").exit()).isZero();
            awaitQuorums(new ClusterHealth.Quorums(3, 1, 3));
            assertThat(quorum("--all --write 2").out())
                    .contains("partition 7: write quorum 1 → 2 and takeover quorum 3 → 2")
                    .hasLineCount(32);
            awaitQuorums(majority);
        });
    }

    private static Outcome quorum(String arguments) {
        return CommandTree.run(
                "partition quorum %s --server %s"
                        .formatted(arguments, cluster.addresses())
                        .split(" ", -1));
    }

    private static void awaitQuorums(ClusterHealth.Quorums expected) {
        Awaitility.await()
                .atMost(PATIENCE)
                .untilAsserted(
                        () -> assertThat(Admin.of(client).health().quorums(7)).contains(expected));
    }

    @Test
    void aTransferUnderLoadLetsNoWriteFail() {
        underLoad(() -> {
            for (int partition = 0; partition < 32; partition++) {
                int target = follower(partition);
                Admin.of(client).transfer(partition, "n" + target);
                assertThat(cluster.coordinators(target)).containsEntry(partition, target);
            }
        });
    }

    /// Runs commands on a healthy cluster. No write may fail, and all nodes must have all events
    /// afterwards.
    private static void underLoad(Runnable commands) {
        cluster.logOnFailure(() -> {
            Findings.awaitHealthy(client);
            try (ClusterLoad load = ClusterLoad.start(cluster.addresses(), 4, PATIENCE)) {
                load.awaitMore(100);
                commands.run();
                load.awaitMore(100);
                load.finish();
                assertThat(load.failures()).isEmpty();
                Findings.awaitHealthy(client);
                for (Node node : cluster.nodes()) {
                    // A replica serves reads a moment after its coordinator has readmitted it.
                    Awaitility.await()
                            .atMost(PATIENCE)
                            .ignoreExceptionsInstanceOf(StatusRuntimeException.class)
                            .untilAsserted(() -> load.check(StoredEvents.of(node.events())));
                }
            }
        });
    }

    @Test
    void aTransferSurvivesTheLossOfTheCoordinator() {
        underLoad(() -> {
            int coordinator = cluster.coordinatorOf(1);
            int target = follower(1);
            Cli cli = cli(coordinator);
            cli.json("partition", "transfer", "1", "--to", "n" + target, "--dry-run");
            String started = "kind=\"Transfer\"";
            double before =
                    cluster.node(coordinator).metric("ridgeline_engine_events_total", started);
            cluster.pause(target);
            try (Command.Running transfer =
                    cli.command("partition", "transfer", "1", "--to", "n" + target).start()) {
                Awaitility.await()
                        .atMost(PATIENCE)
                        .until(() ->
                                cluster.node(coordinator)
                                                .metric("ridgeline_engine_events_total", started)
                                        > before);
                cluster.kill(coordinator);
                cluster.resume(target);
                transfer.await(PATIENCE);
            }
            cluster.restart(coordinator);
            Findings.awaitHealthy(client);

            Admin.of(client).transfer(1, "n" + target);

            assertThat(cluster.coordinators(target)).containsEntry(1, target);
        });
    }

    @Test
    void aDrainedReplicaStaysOutOfServiceUntilItIsReturned() {
        underLoad(() -> {
            int drained = cluster.coordinatorOf(2);
            String node = "n" + drained;
            cli(1).json("partition", "drain", "2", "--node", node, "--dry-run");
            assertThat(Admin.of(client).health().findings())
                    .noneMatch(each -> each.code().equals("DRAINED"));

            cli(1).json("partition", "drain", "2", "--node", node);

            assertThat(cli(1).run("status").out())
                    .contains(
                            "degraded (drained) on " + node + ": partition 2", "partition return");
            assertThat(
                            cli(1).error(
                                            1,
                                            "partition",
                                            "rebuild",
                                            "2",
                                            "--node",
                                            "n" + (drained % 3 + 1))
                                    .toString())
                    .contains("COMMAND_REFUSED", "needs 2 intact copies");
            int coordinator = cluster.coordinatorOf(2);
            assertThat(coordinator).isNotEqualTo(drained);
            cluster.kill(coordinator);
            cluster.restart(coordinator);
            Findings.await(client, "DRAINED", node);

            Admin.of(client).changeReplica(2, node, ReplicaAction.RETURN, false);
            coordinator = cluster.coordinatorOf(2);
            cluster.kill(coordinator);
            cluster.restart(coordinator);

            assertThat(
                            cli(1).json("partition", "return", "2", "--node", node, "--wait")
                                    .get("state")
                                    .asText())
                    .isEqualTo("synced");
        });
    }

    @Test
    void everythingIsReadableWhileEachNodeHasADrainedReplica() {
        underLoad(() -> {
            long events = StoredEvents.of(cluster.node(1).events()).size();
            cluster.numbers()
                    .forEach(each ->
                            Admin.of(client)
                                    .changeReplica(each, "n" + each, ReplicaAction.DRAIN, false));

            try (var all = client.read(Source.all()).linearizable().stream()) {
                assertThat(all.count()).isGreaterThanOrEqualTo(events);
            } finally {
                cluster.numbers()
                        .forEach(each ->
                                Admin.of(client)
                                        .changeReplica(
                                                each, "n" + each, ReplicaAction.RETURN, false));
            }
        });
    }

    @Test
    @Tag("long")
    void aRebuildSurvivesTheLossOfTheCoordinatorAndSyncLiftsItsRateLimit() {
        underLoad(() -> {
            int partition = 0;
            // The limit would allow these 40 MB in more time than the commands below wait.
            for (int i = 0; i < 200; i++) {
                partition =
                        client.append("large")
                                .event("Filled", "1".repeat(200_000))
                                .send()
                                .partition();
            }
            String number = Integer.toString(partition);
            int coordinator = cluster.coordinatorOf(partition);
            int rebuilt = follower(partition);
            Findings.awaitHealthy(client);

            cli(1).json("partition", "rebuild", number, "--node", "n" + rebuilt);
            Awaitility.await()
                    .atMost(PATIENCE)
                    .until(() ->
                            cluster.node(rebuilt)
                                    .log()
                                    .contains("deleted the data of partition " + number));
            cluster.kill(coordinator);
            cluster.restart(coordinator);
            Findings.await(client, "JOINING", "n" + rebuilt);
            Outcome synced =
                    cli(1).command("partition", "sync", number, "--node", "n" + rebuilt)
                            .run(PATIENCE);

            assertThat(synced.out()).as("%s", synced).contains("is up to date");
        });
    }

    @Test
    void aReplicaTakesOverByForce() {
        cluster.logOnFailure(() -> {
            int partition = 5;
            int target = follower(partition);
            // The client begins with the coordinator, which names the target.
            cli(cluster.coordinatorOf(partition))
                    .json("partition", "transfer", "5", "--to", "n" + target, "--force");
            assertThat(cluster.coordinators(target)).containsEntry(partition, target);
        });
    }

    @Test
    void aSkippedEventIsReplacedOnAllNodesForEver() {
        cluster.logOnFailure(() -> {
            String stream = "with-a-poisonous-event";
            AppendRequest request =
                    Requests.append(
                            Requests.event(stream, "Good", "1"),
                            Requests.event(stream, "Poisonous", "2"),
                            Requests.event(stream, "Good", "3"));
            AppendResponse first = cluster.node(1).events().append(request);
            List<RecordedEvent> before = stream(cluster.node(1), stream, Direction.FORWARD);
            RecordedEvent hidden =
                    before.get(1).toBuilder().setType("$skipped").clearData().build();
            List<RecordedEvent> after = List.of(before.get(0), hidden, before.get(2));

            JsonNode skipped =
                    cli(follower(hidden.getPartition()))
                            .json(
                                    "event",
                                    "skip",
                                    "%d:0:%d"
                                            .formatted(hidden.getPartition(), hidden.getSequence()),
                                    "--reason",
                                    "consumers fail",
                                    "--yes");
            assertThat(skipped.get("sequence").asLong()).isEqualTo(hidden.getSequence());
            cluster.nodes().forEach(node -> shows(node, after));

            int coordinator = cluster.coordinatorOf(hidden.getPartition());
            cluster.kill(coordinator);
            cluster.nodes().forEach(node -> shows(node, after));
            cluster.restart(coordinator);
            cluster.nodes().forEach(node -> shows(node, after));

            cluster.numbers().forEach(cluster::terminate);
            cluster.start();
            cluster.nodes().forEach(node -> shows(node, after));

            AppendResponse repeated = cluster.node(2).events().append(request);
            assertThat(repeated.getDuplicate()).isTrue();
            assertThat(repeated.getPosition()).isEqualTo(first.getPosition());
            assertThat(repeated.getStreamsList()).isEqualTo(first.getStreamsList());
        });
    }

    /// Requires that a node shows exactly these events of their stream, in whichever way they are
    /// read.
    private static void shows(Node node, List<RecordedEvent> events) {
        String stream = events.getFirst().getStream();
        RecordedEvent hidden = events.get(1);
        Awaitility.await("the events of a stream")
                .atMost(PATIENCE)
                .ignoreExceptionsInstanceOf(StatusRuntimeException.class)
                .untilAsserted(() ->
                        assertThat(stream(node, stream, Direction.FORWARD)).isEqualTo(events));
        assertThat(stream(node, stream, Direction.BACKWARD)).isEqualTo(events.reversed());
        for (Direction direction : List.of(Direction.FORWARD, Direction.BACKWARD)) {
            assertThat(
                            events(
                                    node.events()
                                            .readPartition(
                                                    ReadPartitionRequest.newBuilder()
                                                            .setPartition(hidden.getPartition())
                                                            .setFromSequence(hidden.getSequence())
                                                            .setDirection(direction)
                                                            .setLimit(1)
                                                            .build())))
                    .containsExactly(hidden);
        }
        assertThat(
                        node.events()
                                .getEvent(
                                        GetEventRequest.newBuilder().setId(hidden.getId()).build())
                                .getEvent())
                .isEqualTo(hidden);
        assertThat(subscribed(node.events(), stream)).isEqualTo(events);
    }

    private static List<RecordedEvent> stream(Node node, String stream, Direction direction) {
        return events(
                node.events()
                        .readStream(
                                ReadStreamRequest.newBuilder()
                                        .setStream(stream)
                                        .setDirection(direction)
                                        .setConsistency(Consistency.LINEARIZABLE)
                                        .build()));
    }

    private static List<RecordedEvent> events(Iterator<ReadResponse> answers) {
        List<RecordedEvent> events = new ArrayList<>();
        answers.forEachRemaining(answer -> events.addAll(answer.getEventsList()));
        return events;
    }

    private static List<RecordedEvent> subscribed(EventStoreBlockingStub node, String stream) {
        SubscribeRequest request =
                SubscribeRequest.newBuilder()
                        .setStream(SubscribeRequest.StreamSource.newBuilder().setStream(stream))
                        .build();
        try (SubscriptionReader reader = SubscriptionReader.start(node, request)) {
            return reader.until(reader::isLive).events();
        }
    }

    @Test
    void errorsTellTheNextStep() {
        cluster.logOnFailure(() -> {
            int coordinator = cluster.coordinatorOf(0);
            GrpcError elsewhere =
                    GrpcError.by(() ->
                            cluster.node(follower(0))
                                    .admin()
                                    .finishUpgrade(FinishUpgradeRequest.getDefaultInstance()));
            String address = "127.0.0.1:" + cluster.node(coordinator).port();
            assertThat(elsewhere.code()).isEqualTo("NOT_COORDINATOR");
            assertThat(elsewhere.metadata()).containsEntry("coordinator_address", address);
            assertThat(elsewhere.message()).contains("n" + coordinator + " at " + address);

            assertThat(cli(1).error(1, "partition", "transfer", "0", "--to", "n7").toString())
                    .contains("INVALID_REQUEST", "choose one of n1, n2, n3");
            assertThat(
                            cli(1).error(1, "event", "skip", "0:4:0", "--reason", "r", "--yes")
                                    .toString())
                    .contains("HISTORY_MISMATCH", "is in history 0");
            assertThat(cli(1).error(1, "partition", "drain", "0", "--node", "n7").toString())
                    .contains("choose one of [n1, n2, n3]");
            assertThat(cli(1).error(1, "partition", "recover", "0", "--dry-run").toString())
                    .contains("COMMAND_REFUSED");
            assertThat(
                            cli(1).error(1, "partition", "rejoin", "0", "--node", "n2", "--dry-run")
                                    .toString())
                    .contains("is not fenced");
        });
    }

    @Test
    void aTransferToANodeThatIsDownIsRefused() {
        cluster.logOnFailure(() -> {
            int target = follower(0);
            cluster.kill(target);
            JsonNode error =
                    cli(cluster.coordinatorOf(0))
                            .error(1, "partition", "transfer", "0", "--to", "n" + target);
            assertThat(error.get("error").asText()).isEqualTo("COMMAND_REFUSED");
            assertThat(error.get("message").asText()).contains("n" + target, "did not take over");
            cluster.restart(target);
        });
    }

    @Test
    void theLogsOfANewClusterUseTheNewestVersion() {
        cluster.logOnFailure(() -> {
            JsonNode status = cli(2).json("upgrade", "status");
            assertThat(status.get("finished").asBoolean()).as("%s", status).isTrue();
            assertThat(status.get("nodes")).hasSize(3).allMatch(node -> node.has("release"));
            assertThat(status.get("partitions"))
                    .hasSize(32)
                    .allMatch(log ->
                            log.get("logVersion").asInt() == TestEnvironment.NEWEST_LOG_VERSION);
            Outcome finish = cli(2).run("upgrade", "finish");
            assertThat(finish.exit()).as("%s", finish).isZero();
            assertThat(finish.out()).contains("nothing to do");
        });
    }
}
