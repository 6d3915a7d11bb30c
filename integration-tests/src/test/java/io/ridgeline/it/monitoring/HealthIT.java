package io.ridgeline.it.monitoring;

import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.equalTo;

import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.reflection.v1.ServiceResponse;
import io.grpc.stub.StreamObserver;
import io.restassured.response.ValidatableResponse;
import io.restassured.specification.RequestSpecification;
import io.ridgeline.it.events.Requests;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Health checks, metrics and reflection of a running node.
@Processes
class HealthIT {
    private static Node node;

    @BeforeAll
    static void start() {
        node = Node.on(TestEnvironment.folder(HealthIT.class, "node").resolve("data")).start();
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"live", "ready", "started"})
    void probesReportUp(String probe) {
        management().get("/q/health/" + probe).then().statusCode(200).body("status", equalTo("UP"));
    }

    @Test
    void metricsAreAvailableToPrometheus() {
        node.events().append(Requests.append(Requests.event("measured", "Seen", "{}")));
        // The last phase ends after the answer was sent.
        Awaitility.await()
                .until(() ->
                        node.metric("ridgeline_append_phase_seconds_count", "phase=\"reply\"") > 0);
        management()
                .get("/q/metrics")
                .then()
                .statusCode(200)
                .body(containsString("ridgeline_append_phase_seconds_count{phase=\"queue\"} 1"))
                .body(containsString("ridgeline_append_phase_seconds_count{phase=\"confirm\"} 1"))
                .body(containsString("jvm_memory_used_bytes"));
    }

    /// A file size limit has the same effect as a failing disk.
    @Test
    void aFailedDiskIsReported() {
        Path folder = TestEnvironment.folder(HealthIT.class, "failing");
        try (Node failing = Node.on(folder.resolve("data")).start()) {
            well(failing).statusCode(200).body("status", equalTo("UP"));
            // The first event writes a new file for the format, whose failure counts as a full
            // disk.
            failing.events().append(Requests.append(Requests.event("kept", "Seen", "{}")));
            String pid = Long.toString(failing.process().pid());
            assertThat(Command.of(folder, "prlimit", "--pid", pid, "--fsize=0").run().exit())
                    .isZero();
            assertThatThrownBy(() ->
                            failing.events()
                                    .append(Requests.append(Requests.event("lost", "Seen", "{}"))))
                    .isInstanceOf(StatusRuntimeException.class);
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .untilAsserted(() ->
                            well(failing)
                                    .statusCode(503)
                                    .body("status", equalTo("DOWN"))
                                    .body(
                                            "checks[0].data.PARTITION_STOPPED",
                                            containsString("storage failed")));
        }
    }

    private static ValidatableResponse well(Node asked) {
        return given().baseUri("http://127.0.0.1")
                .port(asked.managementPort())
                .get("/q/health/well")
                .then();
    }

    @Test
    void probesAreNotAvailableOnTheClientPort() {
        RequestSpecification request = given().baseUri("http://127.0.0.1").port(node.port());
        // The client port serves only gRPC.
        assertThatThrownBy(() -> request.get("/q/health")).isInstanceOf(IOException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "ridgeline.v1.EventStore", "ridgeline.v1.Admin"})
    void grpcHealthReportsServing(String service) {
        Probes.awaitGrpcHealth(node, service, ServingStatus.SERVING);
    }

    @Test
    void reflectionListsTheServices() throws Exception {
        CompletableFuture<List<String>> services = new CompletableFuture<>();
        StreamObserver<ServerReflectionRequest> call =
                ServerReflectionGrpc.newStub(node.channel())
                        .serverReflectionInfo(new FirstAnswer(services));
        call.onNext(ServerReflectionRequest.newBuilder().setListServices("").build());
        assertThat(services.get(30, TimeUnit.SECONDS))
                .contains("ridgeline.v1.EventStore", "ridgeline.v1.Admin", "grpc.health.v1.Health");
        call.onCompleted();
    }

    private static RequestSpecification management() {
        return given().baseUri("http://127.0.0.1").port(node.managementPort());
    }

    private record FirstAnswer(CompletableFuture<List<String>> services)
            implements StreamObserver<ServerReflectionResponse> {
        @Override
        public void onNext(ServerReflectionResponse response) {
            services.complete(
                    response.getListServicesResponse().getServiceList().stream()
                            .map(ServiceResponse::getName)
                            .toList());
        }

        @Override
        public void onError(Throwable failure) {
            services.completeExceptionally(failure);
        }

        @Override
        public void onCompleted() {
            services.completeExceptionally(new IllegalStateException("no answer"));
        }
    }
}
