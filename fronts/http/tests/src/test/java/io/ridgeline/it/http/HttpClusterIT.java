package io.ridgeline.it.http;

import static io.ridgeline.it.wire.Http.json;
import static io.ridgeline.it.wire.Http.problem;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.restassured.RestAssured;
import io.restassured.response.Response;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.it.wire.Http;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The HTTP API of three nodes, each of which lacks some partitions.
@Tag("ci")
class HttpClusterIT {

    @Test
    void anyNodeServesEveryAcknowledgedWriteAndReportsTheLossOfAQuorum() throws IOException {
        try (LocalCluster cluster =
                LocalCluster.of(
                                TestEnvironment.folder(HttpClusterIT.class, "cluster"),
                                3,
                                launcher ->
                                        launcher.replacing("ridgeline.replicas", "2")
                                                .replacing("ridgeline.partitions", "6"))
                        .start()) {

            List<Http> nodes =
                    cluster.nodes().stream().map(node -> new Http(node.managementPort())).toList();
            readsAtOtherNodesSeeEachWrite(nodes);
            anyNodeServesAMember(nodes);
            aReadThatFailsMidwayIsBrokenOff(cluster, nodes.getFirst());
        }
    }

    /// The paused successor keeps the handover from ending.
    @Test
    @Processes
    void aStoppingNodeReportsThatItIsNotReadyAndStillServes() {
        try (LocalCluster cluster =
                LocalCluster.of(TestEnvironment.folder(HttpClusterIT.class, "stop"), 2).start()) {
            int stopping = cluster.coordinatorOf(0);
            Http node = new Http(cluster.node(stopping).managementPort());
            append(node, "/streams/order", "key", "{'type':'Placed'}");
            assertThat(node.types("/streams/order")).containsExactly("Placed");

            cluster.pause(3 - stopping);
            cluster.node(stopping).signal("TERM");
            String probe = "http://127.0.0.1:" + node.port() + "/q/health/ready";
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .pollInterval(Duration.ofMillis(10))
                    .until(() -> RestAssured.get(probe).statusCode() == 503);
            assertThat(node.types("/streams/order?consistency=local")).containsExactly("Placed");
        }
    }

    private static Response post(Http node, String stream, String key, String body) {
        return node.with(body).header("Idempotency-Key", key).post(stream);
    }

    /// Repeats an append until its outcome is known, as the errors ask a client to. A forwarded one
    /// times out after two seconds, which a large event can take beside other tests.
    private static JsonNode append(Http node, String stream, String key, String body) {
        return json(
                Awaitility.await()
                        .atMost(Duration.ofMinutes(1))
                        .pollDelay(Duration.ZERO)
                        .until(
                                () -> post(node, stream, key, body),
                                response -> !Set.of(503, 504).contains(response.statusCode())),
                201);
    }

    private static void readsAtOtherNodesSeeEachWrite(List<Http> nodes) {
        for (int i = 0; i < 18; i++) {
            String stream = "/streams/order-" + i;
            String key = "key-" + i;
            String body = "{'type':'" + key + "'}";
            Http writer = nodes.get(i % 3);
            Http reader = nodes.get((i + 1 + i / 9) % 3);
            String id = append(writer, stream, key, body).at("/events/0").asText();

            // Only the first read after a write can find a node that lags.
            JsonNode read =
                    reader.read(
                            List.of(
                                            stream,
                                            "/keys/order-" + i,
                                            "/events/" + id,
                                            "/events?direction=backward&limit=1")
                                    .get(i % 4));
            assertThat(read.findValuesAsText("type")).containsExactly(key);
            assertThat(json(post(reader, stream, key, body), 201).get("duplicate").asBoolean())
                    .isTrue();
        }
        for (Http node : nodes) {
            assertThat(node.read("/events").get("events"))
                    .hasSize(18)
                    .isEqualTo(nodes.getFirst().read("/events").get("events"));
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .untilAsserted(() ->
                            assertThat(node.read("/streams").findValuesAsText("stream"))
                                    .hasSize(18)
                                    .isSorted());
        }
    }

    private static void anyNodeServesAMember(List<Http> nodes) {
        json(nodes.get(0).given().put("/groups/mail"), 200);
        String member =
                "/groups/mail/members/"
                        + json(nodes.get(1).given().post("/groups/mail/members"), 201)
                                .get("member")
                                .asText();
        JsonNode batch = json(nodes.get(2).given().post(member + "/fetch?waitSeconds=60"), 200);
        assertThat(Http.types(batch)).startsWith("key-0");
        assertThat(
                        problem(
                                nodes.get(0).with("{'batch':99}").post(member + "/ack"),
                                409,
                                "COMMAND_REFUSED"))
                .contains("batch 99");
        assertThat(
                        nodes.get(0)
                                .with("{'batch':" + batch.get("batch") + "}")
                                .post(member + "/ack")
                                .statusCode())
                .isEqualTo(204);
        assertThat(nodes.get(2).given().delete(member).statusCode()).isEqualTo(204);
        problem(nodes.get(0).given().post(member + "/fetch"), 409, "ASSIGNMENT_LOST");
    }

    private static void aReadThatFailsMidwayIsBrokenOff(LocalCluster cluster, Http survivor)
            throws IOException {

        for (int i = 0; i < 36; i++) {
            String body = "{'type':'L','data':'" + "x".repeat(900_000) + "'}";
            append(survivor, "/streams/large-" + i, "large-" + i, body);
        }
        try (Socket socket = survivor.open("GET", "/events", "Accept: application/x-ndjson")) {
            Http.linesUntil(socket, "200 OK");
            cluster.kill(2);
            cluster.kill(3);

            String rest =
                    new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            // The last chunk, which would mark the body as complete, is missing.
            assertThat(rest.substring(rest.length() - 1_000))
                    .containsPattern("\\{\"status\":50[34],.*}\n\r\n$");
        }
        Response refused = survivor.given().get("/events");
        assertThat(refused.statusCode()).isIn(503, 504);
        assertThat(refused.header("Retry-After")).isNotNull();
        // An EventSource would not reconnect after another status.
        try (Socket socket =
                survivor.open("GET", "/streams/order-0", "Accept: text/event-stream")) {
            assertThat(Http.linesUntil(socket, "event: problem").getFirst()).contains("200");
        }
    }
}
