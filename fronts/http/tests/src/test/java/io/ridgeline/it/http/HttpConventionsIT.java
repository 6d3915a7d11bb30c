package io.ridgeline.it.http;

import static io.ridgeline.it.wire.Http.json;
import static io.ridgeline.it.wire.Http.problem;
import static org.assertj.core.api.Assertions.assertThat;

import io.restassured.response.Response;
import io.restassured.specification.RequestSpecification;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.it.wire.Http;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// The HTTP API behaves as libraries and senders of CloudEvents expect.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class HttpConventionsIT {
    private static final String BATCH = "application/cloudevents-batch+json";
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final Path folder = TestEnvironment.folder(HttpConventionsIT.class, "node");
    private final Node node =
            Node.on(folder.resolve("data")).with("ridgeline.partitions", "2").start();
    private final Http http = new Http(node.managementPort());

    @AfterAll
    void stop() {
        node.close();
        assertThat(node.log()).doesNotContain("ERROR", "Exception");
    }

    @Test
    void anErasureThatFindsNothingFailsOrForATagGetsAWarning() {
        for (String dryRun : List.of("true", "false")) {
            problem(
                    http.with("{'stream':'preson-1','dryRun':%s}".formatted(dryRun))
                            .post("/erasures"),
                    404,
                    "NOT_FOUND");
            assertThat(
                            http.with("{'tag':{'mail':'nobody'},'dryRun':%s}".formatted(dryRun))
                                    .post("/erasures")
                                    .header("Warning"))
                    .contains("nothing has this tag");
        }
    }

    @Test
    void deletingAStreamThatDoesNotExistIsNoSuccess() {
        http.append("/streams/customer-7?partitionKey=tenant", "{'type':'A'}");

        for (String query : List.of("", "?keepLast=0", "?upToVersion=0", "?expect=any")) {
            assertThat(
                            problem(
                                    http.given().delete("/streams/customer-8" + query),
                                    404,
                                    "NOT_FOUND"))
                    .contains("partition key 'customer-8'");
        }
        for (int round = 0; round < 2; round++) {
            http.given().delete("/streams/customer-7?partitionKey=tenant").then().statusCode(204);
        }
        http.given().delete("/streams/unused?tombstone=true").then().statusCode(204);
        problem(http.with("{'type':'A'}").post("/streams/unused"), 410, "STREAM_DELETED");
    }

    @Test
    void headHasTheStatusOfGetAndLeavesNoSubscriptionOpen() {
        String id = http.append("/streams/head", "{'type':'A'}").at("/events/0").asText();
        for (String path :
                List.of(
                        "/events",
                        "/events?type=None",
                        "/events?limit=x",
                        "/events/" + id,
                        "/keys/head",
                        "/streams",
                        "/streams/head",
                        "/streams/none",
                        "/streams/head/metadata",
                        "/erasures/receipt",
                        "/openapi.json")) {
            assertThat(http.given().head(path).statusCode())
                    .as(path)
                    .isEqualTo(http.given().get(path).statusCode());
        }
        http.given().accept("text/event-stream").head("/events").then().statusCode(200);
        Awaitility.await().atMost(PATIENCE).until(node::holdsNoCall);
    }

    @Test
    void ifMatchTakesAListOfTags() {
        http.append("/streams/listed", "[{'type':'A'},{'type':'B'}]");
        problem(appendIfMatch("\"0\", \"7\""), 412, "VERSION_CONFLICT");
        appendIfMatch("\"0\", \"other\",W/\"1\"").then().statusCode(201).header("ETag", "\"2\"");
        assertThat(http.types("/streams/listed")).containsExactly("A", "B", "C");
    }

    private Response appendIfMatch(String tags) {
        return http.with("{'type':'C'}").header("If-Match", tags).post("/streams/listed");
    }

    @Test
    void aPreconditionOnAGroupIsChecked() {
        problem(putGroup("If-Match", 2), 412, "NOT_FOUND");
        putGroup("If-None-Match", 2).then().statusCode(200);
        problem(putGroup("If-None-Match", 3), 412, "COMMAND_REFUSED");
        assertThat(json(putGroup("If-Match", 2), 200).get("changed").asBoolean()).isFalse();
    }

    private Response putGroup(String precondition, int attempts) {
        return http.with("{'attempts':" + attempts + "}")
                .header(precondition, "*")
                .put("/groups/once");
    }

    @Test
    void serverSentEventsNameTheirCharset() throws IOException {
        try (Socket socket = http.open("GET", "/events?from=end", "Accept: text/event-stream")) {
            assertThat(Http.linesUntil(socket, "caught-up"))
                    .contains("content-type: text/event-stream; charset=utf-8");
        }
    }

    @Test
    void theLimitsOfUrlsAndNestingAreNamed() {
        // An open connection would keep the memory for its longest URL, which another test checks.
        Supplier<RequestSpecification> once = () -> http.given().header("Connection", "close");
        once.get().get("/events?limit=1" + types(500)).then().statusCode(200);
        assertThat(problem(once.get().get("/events?limit=1" + types(2_000)), 414, "TOO_LARGE"))
                .contains("URL");
        assertThat(
                        problem(
                                http.with("{'a':" + "[".repeat(5_000) + "]".repeat(5_000) + "}")
                                        .put("/streams/deep/metadata"),
                                400,
                                "INVALID_REQUEST"))
                .contains("nesting depth", "maximum allowed (1000");
    }

    private static String types(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> "&type=shop.OrderEvent" + i)
                .collect(Collectors.joining());
    }

    @Test
    void aCloudEventMayBeResentWithOtherAttributesButNotWithOtherData() {
        json(binary("resent", "1").header("ce-traceparent", "first").post("/events"), 201);

        assertThat(
                        json(
                                        binary("resent", "1")
                                                .header("ce-traceparent", "second")
                                                .post("/events"),
                                        201)
                                .get("duplicate")
                                .asBoolean())
                .isTrue();
        problem(binary("resent", "2").post("/events"), 409, "EVENT_ID_CONFLICT");
        assertThat(http.read("/streams/resent").get("events"))
                .singleElement()
                .satisfies(event ->
                        assertThat(event.at("/metadata/traceparent").asText()).isEqualTo("first"));
    }

    @Test
    void aBatchOverSeveralKeysMayBeResentOnlyAsAWhole() {
        json(batch("first", "a", "b"), 201);

        assertThat(json(batch("second", "a", "b"), 201).get("duplicate").asBoolean()).isTrue();
        problem(batch("second", "a", "b", "c"), 409, "EVENT_ID_CONFLICT");
        http.given().get("/streams/batch-c").then().statusCode(404);
    }

    private Response batch(String trace, String... names) {
        return http.with(
                        Stream.of(names)
                                .map(name ->
                                        "{'specversion':'1.0','id':'%1$s','source':'/batch','type':'T','subject':'batch-%1$s','traceparent':'%2$s','data':1}"
                                                .formatted(name, trace))
                                .collect(Collectors.joining(",", "[", "]")))
                .contentType(BATCH)
                .post("/events");
    }

    @Test
    void anEmptyBatchIsValidUnlessItHasACondition() {
        batch("none").then().statusCode(204);
        problem(
                http.with("[]").contentType(BATCH).post("/streams/any?expect=7"),
                400,
                "INVALID_REQUEST");
    }

    @Test
    void aHeaderOfACloudEventMayHaveAPlainPercentSign() {
        assertThat(
                        json(binary("50% off", "1").post("/events"), 201)
                                .at("/streams/0/stream")
                                .asText())
                .isEqualTo("50% off");
    }

    @Test
    void knativeGetsAnEmptyResponse() {
        Response response = binary("knative", "1").header("Prefer", "reply").post("/events");
        assertThat(response.statusCode()).isEqualTo(201);
        assertThat(response.asByteArray()).isEmpty();
        assertThat(http.types("/streams/knative")).containsExactly("T");
    }

    private RequestSpecification binary(String subject, String data) {
        return http.with(data)
                .header("ce-specversion", "1.0")
                .header("ce-source", "/shop")
                .header("ce-type", "T")
                .header("ce-id", subject)
                .header("ce-subject", subject);
    }
}
