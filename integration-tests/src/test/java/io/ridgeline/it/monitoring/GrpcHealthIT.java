package io.ridgeline.it.monitoring;

import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.restassured.RestAssured;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Processes;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The health service of gRPC sends callers away from a node that has lost its majority.
@Processes
class GrpcHealthIT {
    @TempDir Path folder;

    @Test
    void aNodeServesOnlyWhileItReachesAMajority() {
        try (LocalCluster cluster =
                LocalCluster.of(
                                folder,
                                3,
                                node -> node.noticingSlowness().with("ridgeline.partitions", "1"))
                        .start()) {
            await(cluster, ServingStatus.SERVING);
            cluster.pause(2);
            cluster.pause(3);
            await(cluster, ServingStatus.NOT_SERVING);
            // Orchestrators keep the node, which can still serve local reads.
            int port = cluster.node(1).managementPort();
            RestAssured.get("http://127.0.0.1:" + port + "/q/health/ready").then().statusCode(200);
            cluster.resume(2);
            cluster.resume(3);
            await(cluster, ServingStatus.SERVING);
        }
    }

    private static void await(LocalCluster cluster, ServingStatus expected) {
        for (String service : List.of("", "ridgeline.v1.EventStore")) {
            Probes.awaitGrpcHealth(cluster.node(1), service, expected);
        }
    }
}
