package io.ridgeline.it.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.api.v1.FinishUpgradeRequest;
import io.ridgeline.api.v1.MemberStatus;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.it.events.GrpcError;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.FutureVersionNode;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.TestEnvironment;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/// Nodes of this release meet one of a much later release, with which they share no protocol
/// version.
@Processes
class ProtocolVersionIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int CURRENT = TestEnvironment.NEWEST_LOG_VERSION;
    private static final int LATER_MIN = CURRENT + 1;
    private static final int LATER_MAX = CURRENT + 3;
    private static final String LATER_RANGE = LATER_MIN + " to " + LATER_MAX;

    @Test
    void aNodeWithANewerProtocolIsIgnoredUntilItIsDowngraded() {
        try (LocalCluster cluster = threeNodes("refused").start()) {
            cluster.logOnFailure(() -> {
                assertThat(cluster.status(1).getMembersList())
                        .allSatisfy(each -> {
                            assertThat(each.getProtocolMin()).isEqualTo(CURRENT - 1);
                            assertThat(each.getProtocolMax()).isEqualTo(CURRENT);
                            assertThat(each.getProtocol()).isEqualTo(CURRENT);
                        });
                cluster.terminate(3);
                try (FutureVersionNode _ =
                        new FutureVersionNode(cluster, 3, LATER_MIN, LATER_MAX)) {
                    for (int number : List.of(1, 2)) {
                        Awaitility.await("n" + number + " to refuse n3")
                                .atMost(PATIENCE)
                                .until(() ->
                                        statusOfThirdNode(cluster, number).getProtocolMin()
                                                == LATER_MIN);
                        assertThat(statusOfThirdNode(cluster, number))
                                .satisfies(each -> {
                                    assertThat(each.getProtocolMax()).isEqualTo(LATER_MAX);
                                    assertThat(each.getProtocol()).isZero();
                                });
                        Awaitility.await("n" + number + " to hear nothing of n3")
                                .atMost(PATIENCE)
                                .until(() ->
                                        !statusOfThirdNode(cluster, number)
                                                .getState()
                                                .equals("alive"));
                        assertThat(cluster.node(number).log())
                                .contains(
                                        "node n3 speaks protocol versions "
                                                + LATER_RANGE
                                                + ", this node "
                                                + (CURRENT - 1)
                                                + " to "
                                                + CURRENT
                                                + ": they share none",
                                        "upgrade this node first, to a release that speaks "
                                                + LATER_MIN,
                                        "docs/operating/upgrade.md");
                    }
                    write(cluster);
                    GrpcError outdated =
                            GrpcError.by(() ->
                                    cluster.node(1)
                                            .admin()
                                            .finishUpgrade(
                                                    FinishUpgradeRequest.getDefaultInstance()));
                    assertThat(outdated.code()).isEqualTo("COMMAND_REFUSED");
                    assertThat(outdated.message())
                            .contains("n3 supports version " + LATER_MAX, "upgrade n1");
                }
                cluster.restart(3);
                Awaitility.await("n3")
                        .atMost(PATIENCE)
                        .until(() -> statusOfThirdNode(cluster, 1).getState().equals("alive"));
                assertThat(statusOfThirdNode(cluster, 1).getProtocol()).isEqualTo(CURRENT);
                write(cluster);
            });
        }
    }

    @Test
    void aNodeWithoutACommonVersionShutsDownWithInstructions() {
        try (LocalCluster cluster = threeNodes("alone").start()) {
            cluster.numbers().forEach(cluster::terminate);
            try (FutureVersionNode _ = new FutureVersionNode(cluster, 1, LATER_MIN, LATER_MAX);
                    FutureVersionNode _ = new FutureVersionNode(cluster, 2, LATER_MIN, LATER_MIN)) {
                Command.Running third = cluster.launchProcess(3);
                Outcome outcome = third.await(PATIENCE);
                assertThat(outcome.exit()).as(third.err()).isEqualTo(1);
                assertThat(outcome.err())
                        .contains(
                                "this node speaks protocol versions " + (CURRENT - 1),
                                "node n1 speaks " + LATER_RANGE + ", node n2 speaks " + LATER_MIN,
                                "start a release of Ridgeline here",
                                "docs/operating/upgrade.md");
            }
        }
    }

    private static LocalCluster threeNodes(String name) {
        return LocalCluster.of(TestEnvironment.folder(ProtocolVersionIT.class, name), 3);
    }

    private static MemberStatus statusOfThirdNode(LocalCluster cluster, int seenBy) {
        return cluster.status(seenBy).getMembers(2);
    }

    private static void write(LocalCluster cluster) {
        try (RidgelineClient client = RidgelineClient.connect(cluster.addresses())) {
            client.append("stream").event("Written", "{}").send();
        }
    }
}
