package io.ridgeline.server;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.hasItem;

import grpc.health.v1.HealthGrpc;
import grpc.health.v1.HealthOuterClass.HealthCheckRequest;
import grpc.health.v1.HealthOuterClass.HealthCheckResponse;
import io.grpc.ManagedChannel;
import io.quarkus.test.common.QuarkusTestResource;
import io.quarkus.test.junit.QuarkusTest;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@QuarkusTest
@QuarkusTestResource(TestNode.class)
class HealthApiTest {

    @ParameterizedTest
    @CsvSource({"live,buckets", "ready,coordinated", "started,recovered", "well,findings"})
    void theManagementPortServesHealthChecks(String probe, String check) {
        given().port(TestNode.managementPort())
                .get("/q/health/" + probe)
                .then()
                .statusCode(200)
                .body("status", equalTo("UP"))
                .body("checks.name", hasItem(check));
    }

    @Test
    void theManagementPortServesMetrics() {
        given().port(TestNode.managementPort())
                .get("/q/metrics")
                .then()
                .statusCode(200)
                .body(containsString("ridgeline_ready 1.0"))
                .body(containsString("ridgeline_sync_seconds"))
                .body(containsString("ridgeline_queue_appends"));
    }

    @Test
    void theGrpcHealthServiceReportsServing() {
        ManagedChannel channel = TestNode.channel();
        try {
            HealthGrpc.HealthBlockingStub health = HealthGrpc.newBlockingStub(channel);
            Awaitility.await()
                    .atMost(1, TimeUnit.MINUTES)
                    .until(
                            () -> health.check(HealthCheckRequest.getDefaultInstance()).getStatus(),
                            HealthCheckResponse.ServingStatus.SERVING::equals);
        } finally {
            channel.shutdownNow();
        }
    }
}
