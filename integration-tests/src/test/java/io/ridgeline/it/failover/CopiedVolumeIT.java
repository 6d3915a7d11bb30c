package io.ridgeline.it.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.Position;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.Source;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.storage.postgres.TestDatabase;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Nodes that start from an old copy of their data, with and without `--restored-copy` (H20).
@Tag("ci")
class CopiedVolumeIT {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @TempDir Path folder;

    @Test
    void aSingleNodeRefusesOnlyThePositionsBeyondTheCopy() throws IOException {
        Path data = folder.resolve("data");
        Node.Launcher launcher = Node.on(data).with("ridgeline.partitions", "2");
        Position kept = append(launcher, "Kept");
        copy(data, folder.resolve("snapshot"));
        Position lost = append(launcher, "Lost");
        copy(folder.resolve("snapshot"), data);

        assertThat(secure(launcher, "--dry-run")).containsExactly("FORKED", "FORKED");
        assertThat(secure(launcher)).containsExactly("FORKED", "FORKED");
        append(launcher, "New");

        try (Node node = launcher.start();
                RidgelineClient client = connect("127.0.0.1:" + node.port())) {
            assertThat(typesAfter(client, kept)).containsExactly("New");
            assertThatThrownBy(() -> typesAfter(client, lost))
                    .isInstanceOfSatisfying(
                            RidgelineException.class,
                            e -> assertThat(e.code()).isEqualTo(ErrorCode.HISTORY_MISMATCH));
            assertThat(Cli.inThisJvm(folder, node.port()).run("retention", "list").toString())
                    .contains("paused");
        }
    }

    @Test
    void theCommandWorksOnPostgresql() {
        try (TestDatabase database =
                TestDatabase.start(
                        TestEnvironment.folder(CopiedVolumeIT.class, "postgres"), Map.of())) {
            Node.Launcher launcher =
                    Node.on(folder.resolve("data")).with("ridgeline.partitions", "1");
            List<String> settings = new ArrayList<>(List.of("-Dridgeline.storage.type=postgres"));
            launcher.with("ridgeline.storage.type", "postgres");
            database.newSettings()
                    .forEach((key, value) -> {
                        launcher.with("ridgeline.storage.postgres." + key, value);
                        settings.add("-Dridgeline.storage.postgres." + key + "=" + value);
                    });
            Position kept = append(launcher, "Kept");

            assertThat(secure(launcher, settings.toArray(String[]::new))).containsExactly("FORKED");
            Position later = append(launcher, "New");

            assertThat(later.partitions().firstEntry().getValue().history()).isPositive();
            try (Node node = launcher.start();
                    RidgelineClient client = connect("127.0.0.1:" + node.port())) {
                assertThat(typesAfter(client, kept)).containsExactly("New");
            }
        }
    }

    @Test
    void aCopyInAClusterVotesOnlyAfterItHasCaughtUp() throws IOException {
        try (LocalCluster cluster = restoreN2WhileOnlyN1HasTheLastWrite()) {
            assertThat(secure(cluster.launcher(2), "--node", "n2")).containsOnly("VOTE_REVOKED");
            cluster.launch(2);
            cluster.launch(3);
            cluster.awaitReady(2);
            cluster.awaitReady(3);
            try (RidgelineClient client =
                    RidgelineClient.builder()
                            .servers(cluster.addresses())
                            .timeout(Duration.ofSeconds(5))
                            .build()) {
                assertThatThrownBy(() -> client.append("s").event("Refused", "{}").send())
                        .isInstanceOf(RidgelineException.class);
            }

            cluster.restart(1);
            cluster.eventually(
                    PATIENCE,
                    () ->
                            assertThat(cluster.node(2).log())
                                    .containsPattern("votes in (partition 0|2 partitions)"));
            cluster.kill(1);

            assertThat(types(cluster)).startsWith("Early", "Acknowledged");
        }
    }

    @Test
    void withoutTheCommandTheNodeWithTheLostEventsSaysSoAndKeepsThem() throws IOException {
        try (LocalCluster cluster = restoreN2WhileOnlyN1HasTheLastWrite()) {
            cluster.launch(2);
            cluster.restart(3);
            cluster.awaitReady(2);
            append(cluster, "Later");

            cluster.restart(1);
            cluster.eventually(
                    PATIENCE,
                    () ->
                            assertThat(cluster.node(1).log())
                                    .contains(
                                            "that the other nodes have lost", "#a-copy-of-a-volume")
                                    .doesNotContain("internal error"));

            cluster.numbers().forEach(cluster::kill);
            Cli cli = Cli.inThisJvm(folder, cluster.restart(1).port());
            cluster.eventually(
                    PATIENCE,
                    () -> {
                        JsonNode plan = cli.json("partition", "recover", "0", "--dry-run");
                        String token = plan.get("token").asText();
                        cli.json(
                                "partition",
                                "recover",
                                "0",
                                "--accept-loss",
                                token,
                                "--reason",
                                "copy");
                    });
            assertThat(types(cluster)).containsExactly("Early", "Acknowledged");
        }
    }

    /// {@return a stopped cluster} Its n2 has acknowledged the last write, and has forgotten it.
    private LocalCluster restoreN2WhileOnlyN1HasTheLastWrite() throws IOException {
        LocalCluster cluster =
                LocalCluster.of(folder, 3, node -> node.with("ridgeline.partitions", "1")).start();
        append(cluster, "Early");
        for (int node : cluster.numbers()) {
            try (RidgelineClient local = connect("127.0.0.1:" + cluster.node(node).port())) {
                assertThat(types(local)).containsExactly("Early");
            }
        }
        Path data = cluster.node(2).data();
        cluster.kill(2);
        copy(data, folder.resolve("snapshot"));
        cluster.restart(2);
        cluster.kill(3);
        append(cluster, "Acknowledged");
        assertThat(types(cluster)).containsExactly("Early", "Acknowledged");
        cluster.kill(2);
        cluster.terminate(1);
        copy(folder.resolve("snapshot"), data);
        return cluster;
    }

    /// {@return the action for each partition}
    private static List<String> secure(Node.Launcher launcher, String... more) {
        Outcome outcome =
                launcher.repairStorage(
                        Stream.concat(Stream.of("--restored-copy"), Stream.of(more))
                                .toArray(String[]::new));
        assertThat(outcome.exit()).as("%s", outcome).isZero();
        return outcome.lines().stream().map(line -> line.get("action").asText()).toList();
    }

    private void copy(Path from, Path to) throws IOException {
        TestEnvironment.delete(to);
        assertThat(Command.of(folder, "cp", "-a", from.toString(), to.toString()).run().exit())
                .isZero();
    }

    /// Runs a node for one append.
    ///
    /// @return the end of all partitions after it
    private static Position append(Node.Launcher launcher, String type) {
        try (Node node = launcher.start();
                RidgelineClient client = connect("127.0.0.1:" + node.port())) {
            client.append("s").event(type, "{}").send();
            return client.end(Source.all());
        }
    }

    private static void append(LocalCluster cluster, String type) {
        try (RidgelineClient client = connect(cluster.addresses())) {
            client.append("s").event(type, "{}").send();
        }
    }

    private static List<String> types(LocalCluster cluster) {
        try (RidgelineClient client = connect(cluster.addresses())) {
            return types(client);
        }
    }

    private static List<String> types(RidgelineClient client) {
        try (Stream<RecordedEvent> events =
                client.read(Source.stream("s")).linearizable().stream()) {
            return events.map(RecordedEvent::type).toList();
        }
    }

    private static List<String> typesAfter(RidgelineClient client, Position position) {
        try (Stream<RecordedEvent> events = client.read(Source.all()).after(position).stream()) {
            return events.map(RecordedEvent::type).toList();
        }
    }

    private static RidgelineClient connect(String servers) {
        return RidgelineClient.builder().servers(servers).timeout(PATIENCE).build();
    }
}
