package io.ridgeline.it.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.Source;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.it.wire.Http;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Clients and nodes of this release together with those of the previous one.
@Tag("slow")
@Processes
class MixedReleasesIT {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final Path previous = TestEnvironment.previousReleaseOrSkip();

    private LocalCluster clusterOfThePreviousRelease(Path folder) {
        return LocalCluster.of(
                folder,
                3,
                launcher -> launcher.release(previous).with("ridgeline.partitions", "4"));
    }

    @Test
    void anApplicationOfThePreviousReleaseRunsThroughARollingUpgrade() throws IOException {
        Path folder = TestEnvironment.folder(MixedReleasesIT.class, "application");
        LocalCluster planned = clusterOfThePreviousRelease(folder);
        UpgradeSteps steps = new UpgradeSteps(planned, folder);
        try (LocalCluster cluster = planned.start();
                Command.Running shop =
                        shop(folder, cluster).with("SHOP_TOKEN", steps.shopToken()).start()) {
            awaitOrders(shop);
            steps.registerASchema();
            for (int number : cluster.numbers()) {
                assertThat(cluster.terminate(number).exit()).isZero();
                cluster.launcher(number).release(null);
                cluster.restart(number);
                awaitOrders(shop);
                steps.assertNothingIsEnforced();
            }
            steps.finish();
            awaitOrders(shop);
            Files.createFile(folder.resolve("stop"));

            Outcome outcome = shop.await(PATIENCE);

            assertThat(outcome.exit()).as("%s", outcome).isZero();
            assertThat(cluster.logs()).doesNotContain("was copied or moved", "remembers a run");
        }
    }

    private Command shop(Path folder, LocalCluster cluster) {
        return Command.of(
                folder,
                Path.of(System.getProperty("java.home"), "bin/java").toString(),
                "-XX:TieredStopAtLevel=1",
                "--class-path",
                previous.resolve("cli/target/ridgeline-cli.jar").toString(),
                TestEnvironment.root()
                        .resolve("integration-tests/src/test/resources/upgrade/Shop.java")
                        .toString(),
                cluster.addresses());
    }

    private static void awaitOrders(Command.Running shop) {
        long reports = shop.out().lines().count();
        Awaitility.await("further orders")
                .atMost(PATIENCE)
                .until(() -> !shop.process().isAlive() || shop.out().lines().count() > reports + 1);
        assertThat(shop.process().isAlive()).as(shop.err()).isTrue();
    }

    @Test
    void readsHaveTheSameDefaultsAtNodesOfBothReleases() {
        Path folder = TestEnvironment.folder(MixedReleasesIT.class, "reads");
        try (LocalCluster cluster = clusterOfThePreviousRelease(folder)) {
            cluster.launcher(1).release(null);
            cluster.start();
            List<String> streams = IntStream.range(0, 20).mapToObj(each -> "s-" + each).toList();
            try (RidgelineClient client = connect(cluster, 3, PATIENCE)) {
                streams.forEach(stream -> client.append(stream).event("Written", "{}").send());
            }
            for (int number : List.of(1, 2)) {
                try (RidgelineClient client = connect(cluster, number, PATIENCE)) {
                    assertThat(client.read(Source.all()).stream().map(RecordedEvent::stream))
                            .isEqualTo(streams);
                }
            }

            cluster.kill(3);
            cluster.kill(2);
            assertAnswersOnlyLocalReads(cluster, 1);
            cluster.kill(1);
            cluster.restart(2);
            assertAnswersOnlyLocalReads(cluster, 2);
        }
    }

    /// The previous release cannot be asked for names, so its logs are scanned, in any order.
    @Test
    void aNewNodeListsTheStreamsOfPartitionsThatOnlyOldNodesHave() {
        Path folder = TestEnvironment.folder(MixedReleasesIT.class, "listing");
        try (LocalCluster cluster =
                LocalCluster.of(
                        folder,
                        2,
                        launcher ->
                                launcher.replacing("ridgeline.replicas", "1")
                                        .replacing("ridgeline.partitions", "2"))) {
            cluster.launcher(2).release(previous);
            cluster.start();
            List<String> streams = IntStream.range(0, 20).mapToObj(each -> "s-" + each).toList();
            try (RidgelineClient client = connect(cluster, 2, PATIENCE)) {
                streams.forEach(stream -> client.append(stream).event("Written", "{}").send());
            }

            List<JsonNode> listed =
                    new Http(cluster.node(1).managementPort()).streams("limit=3", "", "");

            assertThat(listed)
                    .map(each -> each.get("stream").asText())
                    .containsExactlyInAnyOrderElementsOf(streams);
            assertThat(listed).map(each -> each.get("partition").asInt()).contains(0, 1);
            assertThat(cluster.partitionsOf(1)).doesNotContainSequence(0, 1);
            assertThat(cluster.node(2).log()).doesNotContain("Malformed", "malformed");
        }
    }

    private static void assertAnswersOnlyLocalReads(LocalCluster cluster, int number) {
        try (RidgelineClient client = connect(cluster, number, Duration.ofSeconds(3))) {
            Source first = Source.stream("s-0");
            cluster.eventually(
                    PATIENCE, () -> assertThat(client.read(first).local().stream()).hasSize(1));
            for (Source source : List.of(first, Source.all())) {
                assertThatThrownBy(() -> client.read(source).first())
                        .isInstanceOf(RidgelineException.class);
            }
        }
    }

    private static RidgelineClient connect(LocalCluster cluster, int number, Duration timeout) {
        return RidgelineClient.builder()
                .servers("127.0.0.1:" + cluster.node(number).port())
                .timeout(timeout)
                .build();
    }
}
