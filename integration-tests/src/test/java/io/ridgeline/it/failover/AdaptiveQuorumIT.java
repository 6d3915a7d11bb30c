package io.ridgeline.it.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.api.v1.GetStatusRequest;
import io.ridgeline.it.events.StoredEvents;
import io.ridgeline.it.load.ClusterLoad;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.TestEnvironment;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/// Five replicas survive three failures, if there is time to adapt in between.
class AdaptiveQuorumIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final int PARTITIONS = 4;

    @Test
    void theReplicaSetShrinksAndGrowsBack() {
        Path folder = TestEnvironment.folder(AdaptiveQuorumIT.class, "cluster");
        try (LocalCluster cluster =
                        LocalCluster.of(folder, 5, AdaptiveQuorumIT::configure).start();
                ClusterLoad load = ClusterLoad.start(cluster.addresses(), 4, PATIENCE)) {
            cluster.logOnFailure(() -> {
                load.awaitMore(100);
                awaitReplicas(cluster, 5);
                cluster.kill(1);
                cluster.kill(2);
                awaitReplicas(cluster, 3);
                assertThat(Cli.inThisJvm(folder, cluster.node(5).port()).run("status").out())
                        .contains(
                                "fewer replicas: partitions 0-3",
                                "only 2 of 3",
                                "degraded (silent) on n1");
                assertThat(cluster.node(5).metric("ridgeline_quorum_write")).isEqualTo(2);
                assertThat(cluster.node(5).metric("ridgeline_quorum_partitions", "fewer_replicas"))
                        .isEqualTo(PARTITIONS);

                int third = cluster.coordinatorOf(0);
                cluster.kill(third);
                load.awaitMore(500);

                cluster.join(1, 2, third);
                awaitReplicas(cluster, 5);
                load.finish();
                assertThat(load.failures()).isEmpty();
                load.check(StoredEvents.of(cluster.node(1).events()));
            });
        }
    }

    private static Node.Launcher configure(Node.Launcher launcher) {
        return launcher.with("ridgeline.partitions", Integer.toString(PARTITIONS))
                .with("ridgeline.replicas", "5")
                .with("ridgeline.quorum.adapt", "replicas")
                .with("ridgeline.quorum.adapt-after", "3s");
    }

    /// Waits until all running nodes name a number of members.
    private static void awaitReplicas(LocalCluster cluster, int count) {
        Awaitility.await()
                .atMost(PATIENCE)
                .untilAsserted(() ->
                        assertThat(cluster.nodes())
                                .flatMap(node ->
                                        node.admin()
                                                .getStatus(GetStatusRequest.getDefaultInstance())
                                                .getPartitionsList())
                                .allMatch(each ->
                                        each.getReplicasCount() == count
                                                && each.getLog().getVoter()));
    }
}
