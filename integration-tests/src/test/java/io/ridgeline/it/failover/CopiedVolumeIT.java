package io.ridgeline.it.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.ridgeline.admin.Admin;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.EventIterator;
import io.ridgeline.client.Position;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.Source;
import io.ridgeline.client.TimerChange;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.storage.postgres.TestDatabase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Nodes that start from a copy of their data, which may be older (H20, H22).
@Tag("ci")
@Tag("slow")
class CopiedVolumeIT {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    /// The sign by which a node can tell that its data is a copy.
    enum Sign {
        FOLDER,
        PEER,
        COMMAND,
        NONE
    }

    @TempDir Path folder;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSingleNodeRefusesOnlyThePositionsBeyondTheCopy(boolean isDeclared) throws IOException {
        Path data = folder.resolve("data");
        Node.Launcher launcher = Node.on(data).with("ridgeline.partitions", "2");
        Position kept = append(launcher, "Kept");
        copy(data, folder.resolve("snapshot"));
        Position lost = append(launcher, "Lost");
        copy(folder.resolve("snapshot"), data);

        if (isDeclared) {
            assertThat(secure(launcher, "--dry-run")).containsExactly("FORKED", "FORKED");
            assertThat(secure(launcher)).containsExactly("FORKED", "FORKED");
        }
        append(launcher, "New");

        try (Node node = launcher.start();
                RidgelineClient client = connect("127.0.0.1:" + node.port())) {
            assertThat(typesAfter(client, kept)).containsExactly("New");
            assertMismatch(() -> typesAfter(client, lost));
            String rules = Cli.inThisJvm(folder, node.port()).run("retention", "list").toString();
            assertThat(rules.contains("paused")).as(rules).isEqualTo(isDeclared);
        }
    }

    @Test
    void aRestartAndARenameAreNoCopy() throws IOException {
        Path data = folder.resolve("data");
        append(Node.on(data).with("ridgeline.partitions", "1"), "First");
        Path renamed = Files.move(data, folder.resolve("renamed"));
        Node.Launcher launcher = Node.on(renamed).with("ridgeline.partitions", "1");
        launcher.start().kill();

        Position end = append(launcher, "Second");

        assertThat(end.partitions().firstEntry().getValue().history()).isZero();
    }

    /// Most partitions are idle, and so have no event after the checkpoint.
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void movedFoldersJustStart(int nodes) throws IOException {
        try (LocalCluster cluster =
                LocalCluster.of(folder, nodes, node -> node.with("ridgeline.partitions", "4"))
                        .start()) {
            append(cluster, "First");
            String checkpoint;
            Position end;
            try (RidgelineClient client = connect(cluster.addresses())) {
                try (EventIterator events = client.read(Source.all()).iterator()) {
                    events.next();
                    checkpoint = events.checkpoint();
                }
                client.append("s").event("Second", "{}").send();
                end = client.end(Source.all());
            }
            List<Node> stopped = cluster.nodes();
            cluster.numbers().forEach(cluster::kill);
            for (Node node : stopped) {
                copy(node.data(), folder.resolve("moving"));
                copy(folder.resolve("moving"), node.data());
            }

            cluster.start();

            assertThat(cluster.logs()).contains("the data folder was copied or moved");
            try (RidgelineClient client = connect(cluster.addresses())) {
                client.append("s").timer(TimerChange.at("due", Instant.EPOCH, "Due")).send();
                cluster.eventually(
                        PATIENCE, () -> assertThat(typesAfter(client, end)).containsExactly("Due"));
                assertThat(
                                client.read(Source.all()).fromCheckpoint(checkpoint).stream()
                                        .map(RecordedEvent::type))
                        .containsExactly("Second", "Due");
                cluster.eventually(
                        PATIENCE, () -> assertThat(Admin.of(client).health().findings()).isEmpty());
            }
        }
    }

    @Test
    void aCopyFromBeforeTheNodeHadPeersIsRefused() throws IOException {
        try (LocalCluster cluster =
                LocalCluster.withMembersFile(
                        folder, 3, node -> node.with("ridgeline.partitions", "1"))) {
            cluster.list(1);
            cluster.join(1);
            append(cluster, "Early");
            Path data = cluster.node(1).data();
            cluster.kill(1);
            copy(data, folder.resolve("snapshot"));
            cluster.restart(1);
            cluster.list(1, 2, 3);
            List.of(2, 3).forEach(each -> cluster.launcher(each).with("ridgeline.found", "false"));
            cluster.join(2, 3);
            assertThat(
                            Cli.inThisJvm(folder, cluster.node(1).port())
                                    .run("node", "add", "n2", "n3", "--wait")
                                    .exit())
                    .isZero();
            append(cluster, "Acknowledged");
            cluster.kill(1);
            copy(folder.resolve("snapshot"), data);

            Outcome refused = cluster.launcher(1).startExpectingFailure();

            assertThat(refused.toString()).contains("start this node with an empty folder");
            assertThat(types(cluster)).containsExactly("Early", "Acknowledged");
        }
    }

    @Test
    void aMajorityOfOlderCopiesWaitsForTheBestLog() throws IOException {
        try (LocalCluster cluster = cluster()) {
            append(cluster, "Early");
            List<Path> data = cluster.nodes().stream().map(Node::data).toList();
            for (int node : List.of(2, 3)) {
                cluster.kill(node);
                copy(data.get(node - 1), folder.resolve("snapshot" + node));
                cluster.restart(node);
            }
            append(cluster, "Acknowledged");
            awaitOnEachNode(cluster, "Early", "Acknowledged");
            cluster.numbers().forEach(cluster::kill);
            for (int node : List.of(2, 3)) {
                copy(folder.resolve("snapshot" + node), data.get(node - 1));
            }

            assertN2AndN3Wait(cluster);
            cluster.restart(1);

            assertThat(types(cluster)).containsExactly("Early", "Acknowledged");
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

    @ParameterizedTest
    @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
    void aCopyInAClusterVotesOnlyAfterItHasCaughtUp(Sign sign) throws IOException {
        try (LocalCluster cluster = restoreN2WhileOnlyN1HasTheLastWrite(sign)) {
            assertN2AndN3Wait(cluster);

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
    void withoutAnySignTheNodeWithTheLostEventsSaysSoAndKeepsThem() throws IOException {
        try (LocalCluster cluster = restoreN2WhileOnlyN1HasTheLastWrite(Sign.NONE)) {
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
                                            "that the other nodes have lost", "volume-snapshot.md")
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
    private LocalCluster restoreN2WhileOnlyN1HasTheLastWrite(Sign sign) throws IOException {
        LocalCluster cluster = cluster();
        append(cluster, "Early");
        // With a takeover that n3 misses, n2 and n3 would use its epoch again, and the logs would
        // look equal.
        if (cluster.coordinatorOf(0) != 1) {
            Cli.inThisJvm(folder, cluster.node(1).port())
                    .json("partition", "transfer", "0", "--to", "n1");
        }
        awaitOnEachNode(cluster, "Early");
        Path data = cluster.node(2).data();
        cluster.kill(2);
        copy(data, folder.resolve("snapshot"));
        if (sign == Sign.PEER) {
            cluster.restart(2);
            cluster.kill(1);
            // Only n2 and n3 can answer, so they have met.
            assertThat(types(cluster)).containsExactly("Early");
            cluster.restart(1);
            cluster.terminate(3);
        } else {
            cluster.restart(2);
            Path values = cluster.node(3).data().resolve("storage-file/values");
            cluster.kill(3);
            // Otherwise, n3 would remember that start.
            Files.deleteIfExists(values.resolve("peer-starts"));
            Files.deleteIfExists(values.resolve("peer-starts.copy"));
        }
        append(cluster, "Acknowledged");
        assertThat(types(cluster)).containsExactly("Early", "Acknowledged");
        cluster.kill(2);
        cluster.terminate(1);
        copy(folder.resolve("snapshot"), data);
        if (sign != Sign.FOLDER) {
            // A snapshot of the block device keeps the identity.
            Files.delete(data.resolve("folder-identity"));
        }
        if (sign == Sign.PEER) {
            // This run meets no peer.
            cluster.restart(2);
            cluster.kill(2);
        } else if (sign == Sign.COMMAND) {
            assertThat(secure(cluster.launcher(2), "--node", "n2")).containsOnly("VOTE_REVOKED");
        }
        return cluster;
    }

    private LocalCluster cluster() {
        return LocalCluster.of(folder, 3, node -> node.with("ridgeline.partitions", "1")).start();
    }

    private static void awaitOnEachNode(LocalCluster cluster, String... types) {
        for (Node node : cluster.nodes()) {
            try (RidgelineClient client = connect("127.0.0.1:" + node.port())) {
                cluster.eventually(
                        PATIENCE,
                        () ->
                                assertThat(
                                                client.read(Source.stream("s")).local().stream()
                                                        .map(RecordedEvent::type))
                                        .containsExactly(types));
            }
        }
    }

    private static void assertN2AndN3Wait(LocalCluster cluster) {
        cluster.launch(2);
        cluster.launch(3);
        cluster.awaitReady(2);
        cluster.awaitReady(3);
        try (RidgelineClient client =
                RidgelineClient.builder()
                        .servers(cluster.addresses())
                        .timeout(Duration.ofSeconds(5))
                        .build()) {
            assertThatThrownBy(() -> client.read(Source.stream("s")).first())
                    .isInstanceOf(RidgelineException.class);
        }
    }

    private static void assertMismatch(ThrowingCallable read) {
        assertThatThrownBy(read)
                .isInstanceOfSatisfying(
                        RidgelineException.class,
                        e -> assertThat(e.code()).isEqualTo(ErrorCode.HISTORY_MISMATCH));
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
        try (Stream<RecordedEvent> events = client.read(Source.stream("s")).stream()) {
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
