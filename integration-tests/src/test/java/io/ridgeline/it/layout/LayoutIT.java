package io.ridgeline.it.layout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.ridgeline.admin.Admin;
import io.ridgeline.admin.LayoutChange;
import io.ridgeline.admin.LayoutStatus;
import io.ridgeline.api.v1.ChangeLayoutRequest;
import io.ridgeline.api.v1.GetStatusRequest;
import io.ridgeline.api.v1.MoveReplica;
import io.ridgeline.api.v1.PartitionStatus;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.EventHandler;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.Source;
import io.ridgeline.client.Subscription;
import io.ridgeline.it.load.ClusterLoad;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.TestEnvironment;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Adds, replaces and removes nodes under load, as `docs/operating/scaling.md` describes. No write
/// fails, and subscribers get every event once and in order.
class LayoutIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int PARTITIONS = 10;
    private static final int WRITERS = 4;
    private static final int WRITES = 1_000;

    @Test
    @Tag("long")
    @Processes
    void threeNodesGrowToFiveAndAllFoundersLeave() {
        Path folder = TestEnvironment.folder(LayoutIT.class, "manual");
        try (LocalCluster cluster = LocalCluster.withMembersFile(folder, 7, LayoutIT::configure)) {
            List.of(4, 5, 6)
                    .forEach(each -> cluster.launcher(each).with("ridgeline.found", "false"));
            cluster.list(1, 2, 3);
            cluster.join(1, 2, 3);
            underLoad(
                    cluster,
                    3,
                    (operations, load) -> {
                        load.awaitMore(WRITES);
                        cluster.list(1, 2, 3, 4, 5, 6);
                        cluster.join(4, 5, 6);
                        Cli cli = Cli.inThisJvm(folder, cluster.node(4).port());
                        refusalsAndDryRunsChangeNothing(cli, operations);

                        addReplaceAndRemove(cluster, operations);
                        moveWhileTheCoordinatorIsKilled(cluster, operations);
                        replaceTheLastFounderAfterItHasFailed(cluster, cli);
                    });
        }
    }

    private static void refusalsAndDryRunsChangeNothing(Cli cli, Admin operations) {
        assertThatThrownBy(() -> operations.changeLayout(LayoutChange.remove("n1")))
                .isInstanceOfSatisfying(
                        RidgelineException.class,
                        e -> assertThat(e.code()).isEqualTo(ErrorCode.WOULD_LOSE_REDUNDANCY));
        JsonNode plan = cli.json("node", "add", "n4", "n5", "--dry-run");
        // Two fifths of all replicas, and two more of the system partition.
        assertThat(plan.get("moves"))
                .hasSize(12 + 2)
                .allMatch(move -> move.get("bytes").asLong() > 0);
        assertThat(plan.get("copyMillis").asLong()).isPositive();
        assertThat(operations.layout().version()).isZero();
    }

    private static void addReplaceAndRemove(LocalCluster cluster, Admin operations) {
        changeAndWatchCopies(cluster, operations, LayoutChange.add("n4", "n5"));
        assertThat(List.of(1, 2, 3, 4, 5)).allMatch(each -> cluster.partitionsOf(each).size() == 6);
        awaitPreferredCoordinators(operations);

        Set<Integer> held = cluster.partitionsOf(1);
        changeAndWatchCopies(cluster, operations, LayoutChange.replace("n1", "n6"));
        assertThat(cluster.partitionsOf(6)).isEqualTo(held);

        changeAndWatchCopies(cluster, operations, LayoutChange.remove("n2"));
        for (int number : List.of(1, 2)) {
            assertThat(cluster.partitionsOf(number)).isEmpty();
            assertThat(cluster.status(number).hasSystemPartition()).isFalse();
            assertThat(cluster.terminate(number).exit()).isZero();
        }
    }

    /// Whenever it looks, three replicas of each partition have all events from before the change.
    private static void changeAndWatchCopies(
            LocalCluster cluster, Admin operations, LayoutChange change) {
        Map<Integer, Long> confirmed = new HashMap<>();
        replicas(cluster)
                .forEach(each ->
                        confirmed.merge(each.getPartition(), each.getWatermark(), Math::min));
        long old = operations.layout().version();
        operations.changeLayout(change);
        await(
                operations,
                layout -> {
                    assertThat(layout.partitions())
                            .allMatch(each ->
                                    each.coordinator().isEmpty() || each.members().size() >= 3);
                    List<PartitionStatus> replicas = replicas(cluster);
                    confirmed.forEach((partition, sequence) ->
                            assertThat(replicas)
                                    .filteredOn(each ->
                                            each.getPartition() == partition
                                                    && each.getWatermark() >= sequence)
                                    .hasSizeGreaterThanOrEqualTo(3));
                    return layout.version() > old && layout.settled();
                });
    }

    /// Asks older nodes first, so that a replica that moves to a newer one meanwhile is not missed.
    private static List<PartitionStatus> replicas(LocalCluster cluster) {
        return cluster.nodes().stream()
                .map(node -> node.admin().getStatus(GetStatusRequest.getDefaultInstance()))
                .flatMap(status -> status.getPartitionsList().stream())
                .toList();
    }

    private static void moveWhileTheCoordinatorIsKilled(LocalCluster cluster, Admin operations) {
        LayoutStatus layout = awaitPreferredCoordinators(operations);
        String executor = layout.partitions().getLast().coordinator();
        LayoutStatus.Partition moved =
                layout.partitions().stream()
                        .filter(each -> each.nodes().contains(executor))
                        .findFirst()
                        .orElseThrow();
        String from = moved.nodes().getLast();
        String to =
                nodes(layout).stream()
                        .filter(node -> !moved.nodes().contains(node))
                        .findFirst()
                        .orElseThrow();
        // The move cannot end before the coordinator is killed.
        cluster.pause(number(to));
        MoveReplica.Builder move =
                MoveReplica.newBuilder().setPartition(moved.partition()).setFrom(from).setTo(to);
        long version =
                cluster.node(number(executor))
                        .admin()
                        .changeLayout(ChangeLayoutRequest.newBuilder().setMoveReplica(move).build())
                        .getLayout()
                        .getVersion();
        cluster.kill(number(moved.coordinator()));
        cluster.resume(number(to));

        await(operations, now -> now.version() == version && now.settled());
        assertThat(cluster.partitionsOf(number(to))).contains(moved.partition());
        assertThat(cluster.partitionsOf(number(from))).doesNotContain(moved.partition());
        cluster.join(number(moved.coordinator()));
    }

    private static void replaceTheLastFounderAfterItHasFailed(LocalCluster cluster, Cli cli) {
        cluster.kill(3);
        cluster.list(4, 5, 6, 7);
        cluster.join(7);
        Outcome replaced =
                cli.command("node", "replace", "n3", "--by", "n7", "--wait").run(PATIENCE);
        assertThat(replaced.out()).as("%s", replaced).contains("is settled");

        cluster.kill(7);
        cluster.join(7);
        assertThat(cluster.status(7).getSystemPartition().getReplicasList())
                .containsExactly("n4", "n5", "n6", "n7");
        assertThat(cli.lines("balance", "--wait").getLast().get("settled").asBoolean()).isTrue();
        assertThat(cli.run("layout").out()).contains("2147483648", "n7").doesNotContain("n3");
    }

    @Test
    @Tag("ci")
    void oneNodeGrowsToThreeAndASpareReplacesItWithoutAnOperator() {
        try (LocalCluster cluster =
                LocalCluster.gossiping(TestEnvironment.folder(LayoutIT.class, "auto"), 1)) {
            List.of(1, 1, 2).forEach(cluster::addNode);
            String all = cluster.identities();
            for (int number : cluster.numbers()) {
                configure(cluster.launcher(number))
                        .with("ridgeline.balance", "auto")
                        .with("ridgeline.replace-after", "2s")
                        // The spare has never heard of the founder.
                        .with(
                                "ridgeline.topology.gossip.allow",
                                number == 4 ? all.substring(all.indexOf("n2=")) : all);
            }
            cluster.launcher(4)
                    .with("ridgeline.topology.gossip.founders", "none")
                    .with("ridgeline.topology.gossip.labels", "spare=true");
            cluster.join(1);
            underLoad(
                    cluster,
                    3,
                    (operations, _) -> {
                        cluster.join(2, 3);
                        await(
                                operations,
                                layout ->
                                        layout.settled()
                                                && nodes(layout).equals(List.of("n1", "n2", "n3")));
                        awaitPreferredCoordinators(operations);
                        cluster.restart(4);
                        cluster.kill(1);
                        await(
                                operations,
                                layout ->
                                        layout.settled()
                                                && nodes(layout).equals(List.of("n2", "n3", "n4")));
                        assertThat(cluster.status(2).getMembersList())
                                .noneMatch(member -> member.getNode().equals("n1"));
                    });
        }
    }

    @Test
    void theOnlyReplicaMovesToAnotherNode() {
        try (LocalCluster cluster =
                LocalCluster.withMembersFile(
                        TestEnvironment.folder(LayoutIT.class, "single"),
                        2,
                        launcher ->
                                configure(launcher)
                                        .with("ridgeline.replicas", "1")
                                        .with("ridgeline.buckets", "2"))) {
            cluster.list(1);
            cluster.join(1);
            underLoad(
                    cluster,
                    1,
                    (operations, _) -> {
                        cluster.list(1, 2);
                        cluster.join(2);
                        operations.changeLayout(LayoutChange.replace("n1", "n2"));
                        await(operations, layout -> layout.version() == 1 && layout.settled());
                        cluster.kill(1);
                        cluster.kill(2);
                        cluster.restart(2);
                    });
        }
    }

    private static Node.Launcher configure(Node.Launcher launcher) {
        return launcher.with("ridgeline.partitions", Integer.toString(PARTITIONS))
                .with("ridgeline.timings.hand-back", "1s");
    }

    /// Runs changes while clients write and subscribe, and checks all events afterwards. The
    /// clients are given only the address of the first node.
    private static void underLoad(
            LocalCluster cluster, int replicas, BiConsumer<Admin, ClusterLoad> changes) {
        String first = "127.0.0.1:" + cluster.node(1).port();
        Map<Integer, Long> received = new ConcurrentHashMap<>();
        EventHandler withoutGaps =
                event ->
                        assertThat(received.merge(event.partition(), 1L, Long::sum))
                                .isEqualTo(event.sequence() + 1);
        try (RidgelineClient client =
                        RidgelineClient.builder().servers(first).timeout(PATIENCE).build();
                ClusterLoad load = ClusterLoad.start(first, WRITERS, PATIENCE);
                Subscription subscription = client.subscribe(Source.all()).start(withoutGaps)) {
            cluster.logOnFailure(() -> {
                load.awaitMore(200);
                changes.accept(Admin.of(client), load);
                load.awaitMore(200);
                load.finish();
                assertThat(load.failures()).isEmpty();
                Awaitility.await()
                        .atMost(PATIENCE)
                        .untilAsserted(() -> {
                            assertThat(subscription.done()).isNotDone();
                            assertThat(received.values().stream().reduce(0L, Long::sum))
                                    .isEqualTo(load.acknowledged());
                            assertThat(replicas(cluster))
                                    .hasSize(replicas * PARTITIONS)
                                    .allMatch(each ->
                                            each.getWatermark() + 1
                                                    == received.getOrDefault(
                                                            each.getPartition(), 0L));
                        });
                try (var events = client.read(Source.all()).stream()) {
                    assertThat(events.count()).isEqualTo(load.acknowledged());
                }
                assertThat(cluster.logs()).doesNotContain("internal error", "lost data");
            });
        }
    }

    private static LayoutStatus awaitPreferredCoordinators(Admin operations) {
        return await(
                operations,
                layout ->
                        layout.partitions().stream()
                                .allMatch(each ->
                                        each.coordinator().equals(each.nodes().getFirst())));
    }

    private static LayoutStatus await(Admin operations, Predicate<LayoutStatus> condition) {
        return Awaitility.await()
                .atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(250))
                .until(operations::layout, condition);
    }

    private static List<String> nodes(LayoutStatus layout) {
        return layout.nodes().stream().map(LayoutStatus.Node::node).toList();
    }

    private static int number(String node) {
        return Integer.parseInt(node.substring(1));
    }
}
