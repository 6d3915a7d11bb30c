package io.ridgeline.it.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.ridgeline.admin.Admin;
import io.ridgeline.admin.PartitionReport;
import io.ridgeline.admin.PartitionReport.Replica;
import io.ridgeline.admin.PartitionReport.State;
import io.ridgeline.api.v1.Consistency;
import io.ridgeline.api.v1.ReadStreamRequest;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.it.events.Requests;
import io.ridgeline.it.events.StoredEvents;
import io.ridgeline.it.load.ClusterLoad;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.SegmentFiles;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/// Damages full segments of running nodes. Only n3 scrubs, so damage elsewhere waits for the test.
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class VerifyIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Path FOLDER = TestEnvironment.folder(VerifyIT.class, "cluster");

    private static LocalCluster cluster;
    private static RidgelineClient client;

    @BeforeAll
    static void start() {
        cluster =
                LocalCluster.of(
                        FOLDER,
                        3,
                        launcher ->
                                launcher.with("ridgeline.partitions", "4")
                                        .with("ridgeline.storage.file.segment-size", "256K"));
        cluster.setLauncher(3, cluster.launcher(3).with("ridgeline.scrub.pause", "1s"));
        cluster.start();
        client = RidgelineClient.connect(cluster.addresses());
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.close();
    }

    /// Appends an event to a stream, fills its segment, and damages the event on a node.
    ///
    /// @return its partition
    private static int damage(int node, String stream) throws IOException {
        String data = UUID.randomUUID().toString();
        int partition =
                cluster.node(node)
                        .events()
                        .append(Requests.append(Requests.event(stream, "Victim", data)))
                        .getPosition()
                        .getPartition();
        for (int i = 0; i < 2; i++) {
            cluster.node(node)
                    .events()
                    .append(Requests.append(Requests.event(stream, "Filler", "x".repeat(140_000))));
        }
        // A linearizable read waits until this replica has confirmed the events.
        read(node, stream);
        assertThat(SegmentFiles.damage(cluster.node(node).data(), data)).isEqualTo(1);
        return partition;
    }

    private static void read(int node, String stream) {
        cluster.node(node)
                .events()
                .readStream(
                        ReadStreamRequest.newBuilder()
                                .setStream(stream)
                                .setConsistency(Consistency.LINEARIZABLE)
                                .build())
                .forEachRemaining(_ -> {});
    }

    private static List<State> states(int partition, boolean dryRun) {
        return Admin.of(client).verify(partition, dryRun).replicas().stream()
                .map(Replica::state)
                .toList();
    }

    private static void awaitIntact(int partition) {
        Awaitility.await("the repair")
                .atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(
                        () -> assertThat(states(partition, true)).containsOnly(State.INTACT));
    }

    @Test
    @Order(1)
    @Tag("ci")
    void scrubbingRepairsAnIdlePartition() throws IOException {
        int partition = damage(3, "scrubbed");
        Awaitility.await("the repair")
                .atMost(PATIENCE)
                .until(() -> cluster.node(3).log().contains("repaired damaged entries"));
        assertThat(states(partition, true)).containsOnly(State.INTACT);
    }

    @Test
    @Order(2)
    void damageThatAReadFindsIsRepaired() throws IOException {
        int partition = damage(2, "read");
        // This also evicts the event from the cache.
        assertThat(states(partition, true))
                .containsExactly(State.INTACT, State.DAMAGED, State.INTACT);
        assertThatThrownBy(() -> read(2, "read")).hasMessageContaining("is damaged");
        awaitIntact(partition);
        read(2, "read");
    }

    @Test
    @Order(3)
    @Tag("ci")
    void aDryRunUnderLoadNamesTheDamageAndTheNextStep() throws IOException {
        Cli cli = Cli.inThisJvm(FOLDER, cluster.node(3).port());
        int partition = damage(1, "reported");
        Admin.of(client).transfer(partition, "n1");
        try (ClusterLoad load = ClusterLoad.start(cluster.addresses(), 2, PATIENCE)) {
            load.awaitMore(50);
            Outcome dryRun = cli.run("partition", "verify", "--all", "--dry-run");
            assertThat(dryRun.out())
                    .contains(
                            "partition " + partition + ": n1 damaged, n2 intact, n3 intact;",
                            "n1: run 'ridgeline partition verify " + partition + "' to repair it");
            assertThat(dryRun.exit()).isEqualTo(1);
            assertThat(Admin.of(client).verify(partition, false))
                    .matches(PartitionReport::isIntact);
            load.finish();
            assertThat(load.failures()).isEmpty();
        }
    }

    /// No dry run comes first. Once a read has met the damage, the node repairs it by itself within
    /// five seconds, and the command might find nothing to repair.
    @Test
    @Order(4)
    @Tag("ci")
    void theCoordinatorIsRepairedUnderLoad() throws IOException {
        Cli cli = Cli.inThisJvm(FOLDER, cluster.node(3).port());
        int partition = damage(1, "loaded");
        Admin.of(client).transfer(partition, "n1");
        try (ClusterLoad load = ClusterLoad.start(cluster.addresses(), 2, PATIENCE)) {
            load.awaitMore(50);
            JsonNode report = cli.json("partition", "verify", String.valueOf(partition));
            assertThat(report.findValuesAsText("state"))
                    .containsExactly("REPAIRED", "INTACT", "INTACT");
            assertThat(states(partition, true)).containsOnly(State.INTACT);
            load.finish();
            assertThat(load.failures()).isEmpty();
            load.check(StoredEvents.of(cluster.node(1).events()));
        }
    }

    @Test
    @Order(5)
    @Tag("ci")
    void aFollowerIsRepairedAlthoughTheCoordinatorIsKilledHalfway() throws IOException {
        int partition = damage(2, "orphaned");
        assertThat(partition).as("a partition that is not verified first").isPositive();
        Admin.of(client).transfer(partition, "n1");
        try (ClusterLoad load = ClusterLoad.start(cluster.addresses(), 2, PATIENCE)) {
            load.awaitMore(50);
            List<PartitionReport> reports = new ArrayList<>();
            Admin.of(client)
                    .verifyAll(
                            false,
                            report -> {
                                reports.add(report);
                                if (report.partition() == partition - 1) {
                                    cluster.kill(1);
                                }
                            });
            assertThat(reports.get(partition).replicas())
                    .map(Replica::state)
                    .containsExactly(State.UNVERIFIED, State.REPAIRED, State.INTACT);
            load.awaitMore(50);
            load.finish();
            load.check(StoredEvents.of(cluster.node(2).events()));
        }
    }
}
