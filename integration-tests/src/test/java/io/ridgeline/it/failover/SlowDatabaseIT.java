package io.ridgeline.it.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.admin.Admin;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.it.chaos.NetworkProxy;
import io.ridgeline.it.load.ClusterLoad;
import io.ridgeline.it.process.Findings;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.storage.postgres.TestDatabase;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Three nodes store their data in PostgreSQL, and the coordinator's database answers late. Unlike
/// a slow disk, that also delays the lookups of the shard.
@Tag("long")
@Processes
class SlowDatabaseIT {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final Path FOLDER = TestEnvironment.folder(SlowDatabaseIT.class, "cluster");
    private static final int DELAY_MILLIS = 200;

    /// The number of the database in the proxy.
    private static final int DATABASE = 0;

    @Test
    void aNodeWithASlowDatabaseHandsOverAndNoAppendFails() {
        try (TestDatabase database = TestDatabase.start(FOLDER.resolve("postgres"), Map.of());
                NetworkProxy network = new NetworkProxy();
                LocalCluster cluster =
                        LocalCluster.of(
                                FOLDER,
                                3,
                                launcher -> launcher.withoutHandBack().noticingSlowness())) {
            int port = URI.create("//" + database.address()).getPort();
            for (int node : cluster.numbers()) {
                useDatabase(cluster.launcher(node), node, network.link(node, DATABASE, port));
            }
            cluster.start();
            try (RidgelineClient client =
                            RidgelineClient.builder().servers(cluster.addresses()).build();
                    ClusterLoad load = ClusterLoad.start(cluster.addresses(), 8, PATIENCE)) {
                cluster.eventually(
                        PATIENCE,
                        () -> {
                            assertThat(Findings.diagnoses(cluster.node(1))).isEmpty();
                            client.lineage()
                                    .partitions()
                                    .forEach(each -> Admin.of(client).transfer(each, "n1"));
                            assertThat(cluster.coordinators(2).values()).containsOnly(1);
                        });
                load.awaitMore(200);

                network.slow(DATABASE, 1, DELAY_MILLIS);

                cluster.eventually(
                        PATIENCE,
                        () -> {
                            assertThat(Findings.diagnoses(cluster.node(1)))
                                    .singleElement()
                                    .asString()
                                    .contains(
                                            "its syncs take",
                                            "other nodes coordinate all its partitions");
                            assertThat(cluster.coordinators(2).values()).isSubsetOf(2, 3);
                        });
                load.awaitMore(200);
                network.heal();
                cluster.eventually(
                        PATIENCE, () -> assertThat(Findings.diagnoses(cluster.node(1))).isEmpty());
                load.finish();
                assertThat(load.failures()).isEmpty();
            }
        }
    }

    private static void useDatabase(Node.Launcher launcher, int node, int port) {
        launcher.with("ridgeline.storage.type", "postgres")
                .with(
                        "ridgeline.storage.postgres.url",
                        "jdbc:postgresql://127.0.0.1:" + port + "/postgres")
                .with("ridgeline.storage.postgres.username", "postgres")
                .with("ridgeline.storage.postgres.schema", "n" + node);
    }
}
