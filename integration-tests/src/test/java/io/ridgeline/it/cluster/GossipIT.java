package io.ridgeline.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.restassured.RestAssured;
import io.ridgeline.api.v1.GetStatusResponse;
import io.ridgeline.api.v1.MemberStatus;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.it.events.StoredEvents;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.spi.tck.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs three nodes as separate processes that find each other only by gossip.
class GossipIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String ALLOW = "ridgeline.topology.gossip.allow";
    private static final String KEY = "ridgeline.topology.gossip.cluster-key-file";

    private static LocalCluster threeNodes(String name) {
        return LocalCluster.gossiping(TestEnvironment.folder(GossipIT.class, name), 3);
    }

    @Test
    @Tag("ci")
    void nodesWithOneSeedFormAClusterAndRestartWithoutTheSeed() {
        try (LocalCluster cluster = threeNodes("seed")) {
            String allowed = cluster.identities();
            cluster.numbers().forEach(each -> cluster.launcher(each).with(ALLOW, allowed));
            cluster.start();
            cluster.logOnFailure(() -> {
                for (int number : cluster.numbers()) {
                    GetStatusResponse status = cluster.status(number);
                    assertThat(status.getCluster()).isEqualTo(cluster.status(1).getCluster());
                    assertThat(status.getPartitionsList())
                            .hasSize(32)
                            .allSatisfy(each ->
                                    assertThat(each.getReplicasList())
                                            .containsExactly("n1", "n2", "n3"));
                }
                write(cluster, 1, "before");

                assertThat(cluster.terminate(2).exit()).isZero();
                awaitState(cluster, 1, "n2", "down");
                Node again = withoutSeeds(cluster, 2);
                awaitState(cluster, 1, "n2", "alive");
                try (RidgelineClient client =
                        RidgelineClient.connect("127.0.0.1:" + again.port())) {
                    client.append("after").event("Written", "{}").send();
                }
                awaitEvents(cluster, 2);
            });
        }
    }

    @Test
    @Tag("ci")
    void aNodeThatLostItsDataRejoinsAsAFounder() {
        try (LocalCluster cluster = threeNodes("wiped")) {
            String allowed = cluster.identities();
            cluster.numbers().forEach(each -> cluster.launcher(each).with(ALLOW, allowed));
            cluster.start();
            cluster.logOnFailure(() -> {
                write(cluster, 1, "kept-by-others");
                awaitEvents(cluster, 1);
                cluster.kill(3);
                cluster.wipe(3);
                cluster.restart(3);
                assertThat(cluster.status(3).getCluster())
                        .isEqualTo(cluster.status(1).getCluster());
                awaitEvents(cluster, 1);
                awaitState(cluster, 1, "n3", "alive");
            });
        }
    }

    /// Kubernetes would otherwise evict a second node.
    @Test
    @Tag("long")
    @Processes
    void aNodeThatLostItsIdentityIsNotReady() throws IOException {
        Path folder = TestEnvironment.folder(GossipIT.class, "identity");
        try (LocalCluster cluster = LocalCluster.gossiping(folder, 3)) {
            Path key = key(folder.resolve("cluster.key"), 1);
            cluster.numbers()
                    .forEach(each ->
                            cluster.launcher(each)
                                    .with(KEY, key.toString())
                                    .with("ridgeline.partitions", "1"));
            cluster.start();
            cluster.kill(3);
            cluster.wipe(3);
            Files.delete(folder.resolve("n3/identity.key"));
            int port = FreePorts.tcp();
            cluster.launcher(3).options("--management-port", Integer.toString(port));

            Command.Running stranger = cluster.launchProcess(3);

            cluster.logOnFailure(() -> {
                Awaitility.await("the end of the start")
                        .atMost(Duration.ofMinutes(2))
                        .ignoreExceptions()
                        .until(() ->
                                RestAssured.given().port(port).get("/q/health/started").statusCode()
                                        == 200);
                RestAssured.given().port(port).get("/q/health/ready").then().statusCode(503);
                assertThat(stranger.err()).contains("have not admitted this one");
            });
        }
    }

    @Test
    @Tag("long")
    void aNodeThatJoinsLaterForwardsWrites() {
        Path folder = TestEnvironment.folder(GossipIT.class, "later");
        try (LocalCluster cluster = LocalCluster.gossiping(folder, 3)) {
            Path key = key(folder.resolve("cluster.key"), 1);
            cluster.numbers().forEach(each -> cluster.launcher(each).with(KEY, key.toString()));
            cluster.start();
            int fourth = cluster.addNode(3);
            cluster.launcher(fourth).with(KEY, key.toString());
            cluster.logOnFailure(() -> {
                cluster.restart(fourth);
                assertThat(cluster.status(fourth).getCluster())
                        .isEqualTo(cluster.status(1).getCluster());
                for (int number = 1; number <= 3; number++) {
                    awaitState(cluster, number, "n4", "alive");
                }
                write(cluster, fourth, "through-the-fourth");
                for (int number = 1; number <= 3; number++) {
                    int seenBy = number;
                    Awaitility.await("where clients reach the fourth")
                            .atMost(PATIENCE)
                            .until(() ->
                                    member(cluster, seenBy, "n4")
                                            .getClientAddress()
                                            .equals("127.0.0.1:" + cluster.node(fourth).port()));
                }
            });
        }
    }

    @Test
    @Processes
    void nodesThatAreNotAllowedOrHaveAnotherKeyAreIgnored() {
        Path folder = TestEnvironment.folder(GossipIT.class, "impostors");
        try (LocalCluster cluster = LocalCluster.gossiping(folder, 3)) {
            Path key = key(folder.resolve("cluster.key"), 1);
            Path otherKey = key(folder.resolve("other.key"), 2);
            String allowed = cluster.identities();
            cluster.numbers()
                    .forEach(each ->
                            cluster.launcher(each).with(ALLOW, allowed).with(KEY, key.toString()));
            cluster.start();
            int unlisted = cluster.addNode(1);
            int keyless = cluster.addNode(1);
            cluster.launcher(unlisted).with(KEY, key.toString());
            cluster.launcher(keyless).with(KEY, otherKey.toString());
            cluster.logOnFailure(() -> {
                List<Command.Running> impostors = new ArrayList<>();
                impostors.add(cluster.launchProcess(unlisted));
                impostors.add(cluster.launchProcess(keyless));
                awaitLog(cluster.node(1), "n4=", "is not in " + ALLOW);
                awaitLog(cluster.node(1), "another cluster key");
                for (Command.Running each : impostors) {
                    Awaitility.await("an impostor that waits")
                            .atMost(PATIENCE)
                            .until(() -> each.err().contains("not in a cluster yet"));
                }
                for (int number = 1; number <= 3; number++) {
                    assertThat(cluster.status(number).getMembersList())
                            .extracting(MemberStatus::getNode)
                            .containsExactly("n1", "n2", "n3");
                }
                write(cluster, 2, "undisturbed");
                for (Command.Running each : impostors) {
                    each.terminate();
                    assertThat(each.await(Duration.ofSeconds(30)).exit())
                            .as("told to stop while it waits: %s", each.err())
                            .isZero();
                }
            });
        }
    }

    @Test
    @Tag("ci")
    void aNodeWithoutAccessControlDoesNotStart() {
        try (LocalCluster cluster = threeNodes("open")) {
            Outcome refused = cluster.launcher(1).startExpectingFailure();
            assertThat(refused.exit()).isEqualTo(1);
            assertThat(refused.err()).contains(ALLOW, KEY);
        }
    }

    private static Path key(Path file, long seed) {
        byte[] bytes = new byte[32];
        new Random(seed).nextBytes(bytes);
        try {
            Files.createDirectories(file.toAbsolutePath().getParent());
            Files.writeString(file, Base64.getEncoder().encodeToString(bytes));
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
            return file.toAbsolutePath();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Node withoutSeeds(LocalCluster cluster, int number) {
        cluster.setLauncher(number, cluster.launcher(number).without(LocalCluster.SEEDS));
        return cluster.restart(number);
    }

    private static void write(LocalCluster cluster, int number, String stream) {
        try (RidgelineClient client =
                RidgelineClient.connect("127.0.0.1:" + cluster.node(number).port())) {
            client.append(stream).event("Written", "{}").send();
        }
    }

    private static void awaitEvents(LocalCluster cluster, int count) {
        Awaitility.await(count + " events on all nodes")
                .atMost(PATIENCE)
                .until(() ->
                        cluster.nodes().stream()
                                .allMatch(
                                        node -> StoredEvents.local(node.events()).size() == count));
    }

    private static void awaitState(LocalCluster cluster, int seenBy, String name, String state) {
        Awaitility.await(name + " " + state + " for n" + seenBy)
                .atMost(PATIENCE)
                .until(() -> member(cluster, seenBy, name).getState().equals(state));
    }

    private static MemberStatus member(LocalCluster cluster, int seenBy, String name) {
        return cluster.status(seenBy).getMembersList().stream()
                .filter(each -> each.getNode().equals(name))
                .findFirst()
                .orElse(MemberStatus.getDefaultInstance());
    }

    private static void awaitLog(Node node, String... parts) {
        Awaitility.await(String.join(" ", parts))
                .atMost(PATIENCE)
                .until(() ->
                        node.log()
                                .lines()
                                .anyMatch(
                                        line -> List.of(parts).stream().allMatch(line::contains)));
    }
}
