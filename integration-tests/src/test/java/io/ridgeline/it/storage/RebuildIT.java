package io.ridgeline.it.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.admin.Admin;
import io.ridgeline.admin.LayoutChange;
import io.ridgeline.client.Appender;
import io.ridgeline.client.Erase;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.it.process.ByteSearch;
import io.ridgeline.it.process.Findings;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.SegmentFiles;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A node without data copies the files of another node.
class RebuildIT {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final int STREAMS = 40;
    private static final int EVENTS = 1_200;
    private static final String COPIED = "copied bucket 0";

    /// Lets the copy of all events take about ten seconds.
    private static final String SLOW_RATE = "64K";

    private static Node.Launcher configure(Node.Launcher launcher) {
        return launcher.with("ridgeline.partitions", "4")
                .with("ridgeline.storage.file.segment-size", "64K")
                .with("ridgeline.storage.file.index-events", "200")
                .with("ridgeline.storage.file.pack-after", "1s");
    }

    private static RidgelineClient connect(String servers) {
        return RidgelineClient.builder().servers(servers).timeout(PATIENCE).build();
    }

    private static void fill(LocalCluster cluster, RidgelineClient client) {
        Random random = new Random(1);
        try (Appender appender = client.appender()) {
            for (int i = 0; i < EVENTS; i++) {
                byte[] noise = new byte[300];
                random.nextBytes(noise);
                String text =
                        "\"person %d says %s\""
                                .formatted(i % STREAMS, HexFormat.of().formatHex(noise));
                appender.add(client.append("s-" + i % STREAMS).event("Said", text));
            }
        }
        for (Node node : cluster.nodes()) {
            cluster.eventually(
                    PATIENCE,
                    () -> assertThat(SegmentFiles.countPacked(node.data())).isGreaterThan(8));
        }
    }

    /// {@return the events that a node has on its own disk}
    private static List<String> localEvents(Node node) {
        try (RidgelineClient client = connect("127.0.0.1:" + node.port());
                Stream<RecordedEvent> events = client.read(Source.all()).local().stream()) {
            return events.map(event -> event.id() + (event.isErased() ? "" : event.dataText()))
                    .sorted()
                    .toList();
        }
    }

    private static void awaitEqual(
            LocalCluster cluster, RidgelineClient client, int one, int other) {
        cluster.eventually(PATIENCE, () -> assertThat(cluster.partitionsOf(one)).hasSize(4));
        Findings.awaitHealthy(client);
        cluster.eventually(
                PATIENCE,
                () ->
                        assertThat(localEvents(cluster.node(one)))
                                .hasSizeGreaterThanOrEqualTo(EVENTS)
                                .isEqualTo(localEvents(cluster.node(other))));
    }

    private static void awaitCopying(LocalCluster cluster, int number) {
        Path data = cluster.node(number).data();
        cluster.eventually(PATIENCE, () -> assertThat(SegmentFiles.countPacked(data)).isPositive());
        assertThat(cluster.status(number).getWarningsList())
                .anyMatch(warning -> warning.startsWith("copying bucket 0 from node n1"));
    }

    @Test
    void aWipedNodeServesClientsWhileItCopiesAndAnErasureWaitsForIt() {
        Path folder = TestEnvironment.folder(RebuildIT.class, "erasure");
        try (LocalCluster cluster = LocalCluster.of(folder, 3, RebuildIT::configure).start();
                RidgelineClient client = connect(cluster.addresses())) {
            cluster.logOnFailure(() -> {
                fill(cluster, client);
                cluster.kill(3);
                cluster.wipe(3);
                cluster.launcher(3).with("ridgeline.limits.copy-rate", SLOW_RATE);
                Node rebuilt = cluster.restart(3);
                awaitCopying(cluster, 3);
                Findings.await(client, "JOINING", "n3");
                try (RidgelineClient direct = connect("127.0.0.1:" + rebuilt.port())) {
                    direct.append("s-1").event("Said", "\"more\"").send();
                    assertThat(direct.read(Source.stream("s-1")).linearizable().stream())
                            .hasSize(EVENTS / STREAMS + 1);
                }
                assertThat(ByteSearch.inFiles(rebuilt.data(), "person 7 ")).isNotEmpty();

                client.erasures().erase(Erase.stream("s-7"));
                cluster.eventually(
                        PATIENCE,
                        () -> assertThat(client.erasures().receipt().isFinished()).isTrue());
                assertThat(rebuilt.log()).contains(COPIED).doesNotContain(" ERROR ");
                assertThat(ByteSearch.inFiles(rebuilt.data(), "person 7 ")).isEmpty();
                awaitEqual(cluster, client, 3, 1);
            });
        }
    }

    @Test
    @Tag("ci")
    @Processes
    void killsOfEitherSideLoseNothing() {
        Path folder = TestEnvironment.folder(RebuildIT.class, "kills");
        try (LocalCluster cluster = LocalCluster.of(folder, 3, RebuildIT::configure).start();
                RidgelineClient client = connect(cluster.addresses())) {
            cluster.logOnFailure(() -> {
                fill(cluster, client);
                cluster.kill(3);
                cluster.wipe(3);
                cluster.launcher(3).with("ridgeline.limits.copy-rate", SLOW_RATE);
                cluster.restart(3);
                awaitCopying(cluster, 3);
                cluster.kill(3);
                cluster.kill(1);
                cluster.launch(3);
                cluster.restart(1);
                cluster.awaitReady(3);
                cluster.eventually(PATIENCE, () -> awaitCopying(cluster, 3));
                cluster.kill(1);
                cluster.restart(1);
                client.append("s-1").event("Said", "\"more\"").send();
                awaitEqual(cluster, client, 3, 2);
                assertThat(cluster.node(3).log()).contains(COPIED).doesNotContain("cannot copy");

                // The source and its copy are different voters.
                cluster.kill(2);
                client.append("s-1").event("Said", "\"without n2\"").send();
                assertThat(client.read(Source.stream("s-1")).linearizable().stream())
                        .hasSize(EVENTS / STREAMS + 2);
            });
        }
    }

    @Test
    @Tag("ci")
    void aSourceWithDamageIsPassedOver() throws IOException {
        Path folder = TestEnvironment.folder(RebuildIT.class, "damage");
        try (LocalCluster cluster = LocalCluster.of(folder, 3, RebuildIT::configure).start();
                RidgelineClient client = connect(cluster.addresses())) {
            fill(cluster, client);
            assertThat(SegmentFiles.damage(cluster.node(1).data(), "person 0 ")).isPositive();
            cluster.logOnFailure(() -> {
                cluster.kill(3);
                cluster.wipe(3);
                Node rebuilt = cluster.restart(3);
                cluster.eventually(PATIENCE, () -> assertThat(rebuilt.log()).contains(COPIED));
                assertThat(rebuilt.log())
                        .contains("cannot copy bucket 0 from node n1: it has damage");
                cluster.eventually(
                        PATIENCE,
                        () ->
                                assertThat(localEvents(rebuilt))
                                        .isEqualTo(localEvents(cluster.node(2))));
                assertThat(rebuilt.log()).doesNotContain("found damaged");
            });
        }
    }

    @Test
    @Tag("ci")
    void aReplacementCopiesAllBucketsButANodeWithSomePartitionsCopiesEvents() {
        Path folder = TestEnvironment.folder(RebuildIT.class, "replace");
        try (LocalCluster cluster =
                LocalCluster.withMembersFile(
                        folder,
                        5,
                        launcher -> configure(launcher).with("ridgeline.buckets", "2"))) {
            List.of(4, 5).forEach(each -> cluster.launcher(each).with("ridgeline.found", "false"));
            cluster.list(1, 2, 3);
            cluster.join(1, 2, 3);
            try (RidgelineClient client = connect("127.0.0.1:" + cluster.node(1).port())) {
                cluster.logOnFailure(() -> {
                    fill(cluster, client);
                    cluster.kill(3);
                    cluster.list(1, 2, 4, 5);
                    cluster.join(4, 5);
                    changeLayout(cluster, client, LayoutChange.replace("n3", "n4"));
                    awaitEqual(cluster, client, 4, 1);
                    assertThat(cluster.node(4).log()).contains(COPIED, "copied bucket 1");

                    changeLayout(cluster, client, LayoutChange.add("n5"));
                    assertThat(cluster.partitionsOf(5)).hasSize(3);
                    // Three partitions are at most one whole bucket.
                    assertThat(cluster.node(5).log().lines())
                            .noneMatch(line -> line.contains(" ERROR "))
                            .filteredOn(line -> line.contains("copied bucket"))
                            .hasSizeLessThan(2);
                });
            }
        }
    }

    private static void changeLayout(
            LocalCluster cluster, RidgelineClient client, LayoutChange change) {
        Admin.of(client).changeLayout(change);
        cluster.eventually(
                PATIENCE, () -> assertThat(Admin.of(client).layout().settled()).isTrue());
    }
}
