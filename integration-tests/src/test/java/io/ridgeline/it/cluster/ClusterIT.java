package io.ridgeline.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.grpc.StatusRuntimeException;
import io.ridgeline.api.v1.AppendRequest;
import io.ridgeline.api.v1.AppendResponse;
import io.ridgeline.api.v1.GetStatusResponse;
import io.ridgeline.api.v1.MemberStatus;
import io.ridgeline.client.Expect;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.it.events.GrpcError;
import io.ridgeline.it.events.Requests;
import io.ridgeline.it.events.StoredEvents;
import io.ridgeline.it.load.ClusterLoad;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.TestEnvironment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs three nodes as separate processes, connected by libp2p.
@Tag("ci")
class ClusterIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int WRITERS = 16;

    private static LocalCluster threeNodes(String name) {
        return LocalCluster.of(TestEnvironment.folder(ClusterIT.class, name), 3);
    }

    @Test
    void threeNodesFormOneCluster() {
        try (LocalCluster cluster = threeNodes("form").start()) {
            cluster.logOnFailure(() -> {
                for (int number : cluster.numbers()) {
                    GetStatusResponse status = cluster.status(number);
                    assertThat(status.getPartitionsList())
                            .hasSize(32)
                            .allSatisfy(each ->
                                    assertThat(each.getReplicasList())
                                            .containsExactly("n1", "n2", "n3"));
                    assertThat(status.getCluster()).isEqualTo(cluster.status(1).getCluster());
                    Awaitility.await("all members alive")
                            .atMost(PATIENCE)
                            .until(() ->
                                    states(cluster, number)
                                            .equals(List.of("alive", "alive", "alive")));
                }
            });
        }
    }

    /// Like an orchestrator that waits for each node to be ready before it starts the next one.
    @Test
    @Tag("long")
    void nodesThatStartOneAfterTheOtherFormOneCluster() {
        try (LocalCluster cluster = threeNodes("in-turn")) {
            cluster.logOnFailure(() -> {
                cluster.numbers().forEach(cluster::restart);
                try (RidgelineClient client = client(cluster.node(2))) {
                    client.append("in-turn").event("Written", "{}").timeout(PATIENCE).send();
                }
                String id = cluster.status(2).getCluster();
                cluster.kill(1);
                cluster.wipe(1);
                cluster.restart(1);
                for (int number : cluster.numbers()) {
                    assertThat(cluster.status(number).getCluster()).isEqualTo(id).isNotEmpty();
                }
            });
        }
    }

    @Test
    void eventsWrittenToAnyNodeAreReadFromAll() {
        try (LocalCluster cluster = threeNodes("any").start()) {
            cluster.logOnFailure(() -> {
                for (Node node : cluster.nodes()) {
                    try (RidgelineClient client =
                            RidgelineClient.connect("127.0.0.1:" + node.port())) {
                        for (int i = 0; i < 50; i++) {
                            client.append("any-" + node.port() + "-" + i)
                                    .event("Written", "{}")
                                    .send();
                        }
                    }
                }
                assertThat(equalHistories(cluster).size()).isEqualTo(150);
            });
        }
    }

    @Test
    @Tag("long")
    void nothingAcknowledgedIsLostWhenTheCoordinatorIsKilled() {
        try (LocalCluster cluster = threeNodes("kill").start()) {
            cluster.logOnFailure(() -> {
                ClusterLoad load =
                        ClusterLoad.start(cluster.addresses(), WRITERS, Duration.ofSeconds(30));
                try (load) {
                    load.awaitMore(200);
                    for (int round = 0; round < 2; round++) {
                        int coordinator = cluster.coordinatorOf(0);
                        cluster.kill(coordinator);
                        load.awaitMore(200);
                        cluster.restart(coordinator);
                        load.awaitMore(200);
                    }
                    load.finish();
                    assertThat(load.failures()).isEmpty();
                    load.check(equalHistories(cluster));
                }
            });
        }
    }

    @Test
    void linearizableReadsOnAnyNodeShowAcknowledgedEvents() {
        try (LocalCluster cluster = threeNodes("linearizable").start()) {
            cluster.logOnFailure(() -> {
                for (int i = 0; i < 30; i++) {
                    String stream = "seen-" + i;
                    Node writer = cluster.node(1 + i % 3);
                    Node reader = cluster.node(1 + (i + 1) % 3);
                    try (RidgelineClient to = client(writer);
                            RidgelineClient from = client(reader)) {
                        to.append(stream).event("Written", "{}").send();
                        try (var events =
                                from.read(Source.stream(stream)).linearizable().stream()) {
                            assertThat(events.count()).isEqualTo(1);
                        }
                    }
                }
            });
        }
    }

    /// Each client begins at another node, and only one of them coordinates the partition.
    @Test
    @Tag("long")
    void aClientNeverConflictsWithItsOwnAppends() {
        try (LocalCluster cluster = threeNodes("own-writes").start()) {
            cluster.logOnFailure(() -> {
                for (Node node : cluster.nodes()) {
                    String stream = "own-" + node.port();
                    try (RidgelineClient client = client(node)) {
                        for (int i = 0; i < 200; i++) {
                            long next;
                            try (var events = client.read(Source.stream(stream)).stream()) {
                                next = events.count();
                            }
                            Expect expect =
                                    next == 0 ? Expect.noStream() : Expect.version(next - 1);
                            client.append(stream).expect(expect).event("Written", "{}").send();
                        }
                    }
                    try (RidgelineClient client = client(node)) {
                        List<CompletableFuture<?>> results = new ArrayList<>();
                        for (int i = 0; i < 300; i++) {
                            String data = "x".repeat(i % 50 == 0 ? 600_000 : 10);
                            results.add(
                                    client.append(stream + "-async")
                                            .event("T" + i, data)
                                            .event("T" + i, data)
                                            .sendAsync());
                        }
                        results.forEach(CompletableFuture::join);
                        try (var events = client.read(Source.stream(stream + "-async")).stream()) {
                            assertThat(events.map(RecordedEvent::type).distinct())
                                    .containsExactlyElementsOf(
                                            IntStream.range(0, 300)
                                                    .mapToObj(i -> "T" + i)
                                                    .toList());
                        }
                    }
                }
            });
        }
    }

    @Test
    @Processes
    void aCoordinatorWithoutFollowersRefusesWritesUntilTheyAreBack() {
        try (LocalCluster cluster = threeNodes("minority").start()) {
            cluster.logOnFailure(() -> {
                int coordinator = cluster.coordinatorOf(partitionOf(cluster, "alone"));
                List<Integer> others =
                        cluster.numbers().stream().filter(each -> each != coordinator).toList();
                others.forEach(cluster::pause);
                Awaitility.await("a refusal")
                        .atMost(PATIENCE)
                        .until(() ->
                                append(cluster.node(coordinator), "alone")
                                        .equals("QUORUM_UNAVAILABLE"));
                others.forEach(cluster::resume);
                Awaitility.await("an acknowledgement")
                        .atMost(PATIENCE)
                        .until(() -> append(cluster.node(coordinator), "alone").isEmpty());
                equalHistories(cluster);
            });
        }
    }

    @Test
    void aNodeWithDifferentClusterSettingsIsRefusedWithTheDifference() {
        try (LocalCluster cluster = threeNodes("contradiction").start()) {
            cluster.logOnFailure(() -> {
                cluster.kill(3);
                Outcome changed =
                        cluster.launcher(3)
                                .replacing("ridgeline.partitions", "16")
                                .startExpectingFailure();
                assertThat(changed.exit()).isEqualTo(1);
                assertThat(changed.err()).contains("ridgeline.partitions", "expected 32");
                cluster.wipe(3);
                Outcome wiped =
                        cluster.launcher(3)
                                .replacing("ridgeline.replicas", "1")
                                .startExpectingFailure();
                assertThat(wiped.exit()).isEqualTo(1);
                assertThat(wiped.err()).contains("ridgeline.replicas", "expected 3", "node n");
                cluster.restart(3);
                assertThat(cluster.status(3).getCluster())
                        .isEqualTo(cluster.status(1).getCluster());
            });
        }
    }

    /// The other nodes remember the start time of its last process, and refuse older ones.
    @Test
    void aNodeWhoseClockWasAheadIsRebuiltOnAnEmptyDisk() {
        assumeTrue(LocalCluster.canShiftClocks(), "libfaketime is not installed");
        try (LocalCluster cluster = threeNodes("ahead").start()) {
            cluster.logOnFailure(() -> {
                cluster.kill(3);
                cluster.shiftClock(3, 10 * 24 * 3_600);
                cluster.restart(3);
                assertThat(append(cluster.node(3), "a")).isEmpty();
                cluster.kill(3);
                cluster.wipe(3);
                cluster.shiftClock(3, 0);
                cluster.restart(3);
                Awaitility.await("an acknowledgement")
                        .atMost(PATIENCE)
                        .until(() -> append(cluster.node(3), "a").isEmpty());
                equalHistories(cluster);
            });
        }
    }

    @Test
    @Tag("long")
    void aRollingRestartUnderLoadCausesNoClientErrors() {
        try (LocalCluster cluster = threeNodes("rolling").start()) {
            cluster.logOnFailure(() -> {
                ClusterLoad load =
                        ClusterLoad.start(cluster.addresses(), WRITERS, Duration.ofSeconds(30));
                try (load) {
                    load.awaitMore(200);
                    for (int number : cluster.numbers()) {
                        assertThat(cluster.terminate(number).exit()).isZero();
                        load.awaitMore(100);
                        cluster.restart(number);
                        load.awaitMore(100);
                    }
                    load.finish();
                    assertThat(load.failures()).isEmpty();
                    load.check(equalHistories(cluster));
                }
            });
        }
    }

    /// The timeout of an append includes its wait behind earlier ones, and large events are slow
    /// without the optimizing compiler.
    private static RidgelineClient client(Node node) {
        return RidgelineClient.builder()
                .servers("127.0.0.1:" + node.port())
                .timeout(PATIENCE)
                .build();
    }

    private static int partitionOf(LocalCluster cluster, String stream) {
        try (RidgelineClient client = RidgelineClient.connect(cluster.addresses())) {
            return client.append(stream).event("Written", "{}").send().partition();
        }
    }

    /// {@return the error code of a refused append; empty if it was accepted}
    private static String append(Node node, String stream) {
        AppendRequest request =
                AppendRequest.newBuilder()
                        .setTimeoutMillis(2_000)
                        .addEvents(Requests.event(stream, "Written", "{}"))
                        .build();
        try {
            AppendResponse _ = node.events().append(request);
            return "";
        } catch (StatusRuntimeException e) {
            assertThat(GrpcError.of(e).code())
                    .isIn("QUORUM_UNAVAILABLE", "TIMEOUT", "INDETERMINATE", "NOT_COORDINATOR");
            return GrpcError.of(e).code();
        }
    }

    /// Waits until all nodes return the same events.
    private static StoredEvents equalHistories(LocalCluster cluster) {
        Awaitility.await("equal watermarks")
                .atMost(PATIENCE)
                .until(() ->
                        new HashSet<>(
                                                cluster.numbers().stream()
                                                        .map(each -> watermarks(cluster, each))
                                                        .toList())
                                        .size()
                                == 1);
        List<StoredEvents> all =
                cluster.nodes().stream().map(node -> StoredEvents.local(node.events())).toList();
        all.forEach(each -> assertThat(each.partitions()).isEqualTo(all.getFirst().partitions()));
        return all.getFirst();
    }

    private static List<String> states(LocalCluster cluster, int number) {
        return cluster.status(number).getMembersList().stream()
                .map(MemberStatus::getState)
                .toList();
    }

    private static List<Long> watermarks(LocalCluster cluster, int number) {
        return cluster.status(number).getPartitionsList().stream()
                .map(each -> each.getWatermark())
                .toList();
    }
}
