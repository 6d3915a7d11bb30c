package io.ridgeline.it.fronts;

import static io.ridgeline.it.fronts.ForgottenKeysIT.append;
import static io.ridgeline.it.fronts.ForgottenKeysIT.ownerOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.client.RidgelineClient;
import io.ridgeline.it.fronts.Driver.Kind;
import io.ridgeline.it.fronts.Driver.Proposal;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.TestEnvironment;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The check for forgotten keys during a rolling upgrade, with one replica of each partition.
@Tag("slow")
@Processes
class ForgottenKeysUpgradeIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final String SEAT = "seat-1";

    private final Path folder = TestEnvironment.folder(ForgottenKeysUpgradeIT.class, "cluster");

    @Test
    void aNodeOfThePreviousReleaseStopsNoCreationOfAStream() {
        Path previous = TestEnvironment.previousReleaseOrSkip();
        try (LocalCluster cluster =
                        LocalCluster.of(
                                        folder,
                                        2,
                                        each ->
                                                each.release(previous)
                                                        .replacing("ridgeline.partitions", "4")
                                                        .replacing("ridgeline.replicas", "1"))
                                .start();
                RidgelineClient mixed =
                        RidgelineClient.builder()
                                .servers(cluster.addresses())
                                .timeout(PATIENCE)
                                .build()) {
            String key =
                    IntStream.range(0, 100)
                            .mapToObj(i -> "show-" + i)
                            .filter(each -> ownerOf(cluster, mixed, each) == 1)
                            .findFirst()
                            .orElseThrow();
            append(mixed, SEAT, key);
            cluster.terminate(1);
            cluster.launcher(1).release(null);
            Node upgraded = cluster.restart(1);

            try (Driver front = Driver.of(Kind.GRPC, upgraded)) {
                Awaitility.await()
                        .atMost(PATIENCE)
                        .untilAsserted(() ->
                                assertThatThrownBy(() -> front.read(SEAT, 0))
                                        .hasMessageContaining("exists only under"));
                for (int i = 2; i < 20; i++) {
                    append(mixed, "seat-" + i, "");
                    assertThat(front.append(Proposal.of("seat-x" + i, "Sold"))).isZero();
                }
            }
            assertThat(cluster.node(2).log()).doesNotContain("ERROR", "violation");
        }
    }
}
