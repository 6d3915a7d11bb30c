package io.ridgeline.it.monitoring;

import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.ridgeline.it.process.Node;
import java.time.Duration;
import org.awaitility.Awaitility;

/// Asks a node's health service, as a load balancer of gRPC does.
final class Probes {
    private Probes() {}

    static void awaitGrpcHealth(Node node, String service, ServingStatus expected) {
        HealthCheckRequest request = HealthCheckRequest.newBuilder().setService(service).build();
        Awaitility.await("the health of '" + service + "'")
                .atMost(Duration.ofMinutes(1))
                .until(
                        () -> HealthGrpc.newBlockingStub(node.channel()).check(request).getStatus(),
                        expected::equals);
    }
}
