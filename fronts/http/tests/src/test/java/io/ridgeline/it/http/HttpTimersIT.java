package io.ridgeline.it.http;

import static io.ridgeline.it.wire.Http.problem;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.restassured.response.Response;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.it.wire.Http;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Timers in the HTTP API.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class HttpTimersIT {
    private static final String KEY = "Idempotency-Key";
    private static final String IN_A_DAY = "{'type':'Due','delaySeconds':86400}";

    private final Node node =
            Node.on(TestEnvironment.folder(HttpTimersIT.class, "node").resolve("data"))
                    .with("ridgeline.partitions", "2")
                    .start();
    private final Http http = new Http(node.managementPort());

    @AfterAll
    void stop() {
        node.close();
        assertThat(node.log()).doesNotContain("ERROR", "Exception");
    }

    private List<String> names(String stream) {
        return http.read("/streams/" + stream + "/timers").get("timers").findValuesAsText("name");
    }

    @Test
    void aTimerIsSetListedAndCancelled() {
        String url = "/streams/order-1/timers/payment?partitionKey=shop";
        http.with(
                        "{'type':'Due','dueAt':'2100-01-01T01:00:00+01:00','tags':{'a':['1','2']},'metadata':{'m':1.10}}")
                .put(url)
                .then()
                .statusCode(204);

        String list = "/streams/order-1/timers?partitionKey=shop";
        assertThat(http.given().get(list).asString())
                .contains(
                        "\"stream\":\"order-1\",\"partitionKey\":\"shop\",\"name\":\"payment\"",
                        "\"type\":\"Due\",\"dueAt\":\"2100-01-01T00:00:00Z\"",
                        "\"metadata\":{\"m\":1.10},\"tags\":{\"a\":[\"1\",\"2\"]}",
                        "\"nextPageToken\":null");
        assertThat(names("order-1")).isEmpty();

        for (int round = 0; round < 2; round++) {
            http.given().delete(url).then().statusCode(204);
            assertThat(http.read(list).get("timers")).isEmpty();
        }
    }

    @Test
    void theEventContinuesTheTraceOfTheRequest() {
        String trace = "4bf92f3577b34da6a3ce929d0e0e4736";
        http.with("{'type':'Rang','delaySeconds':0.001}")
                .header("traceparent", "00-" + trace + "-00f067aa0ba902b7-01")
                .put("/streams/traced/timers/t")
                .then()
                .statusCode(204);

        Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> names("traced").isEmpty());
        JsonNode event = http.read("/streams/traced").at("/events/0");
        assertThat(event.get("type").asText()).isEqualTo("Rang");
        assertThat(event.at("/metadata/traceparent").asText()).contains(trace);
    }

    @Test
    void timersUnderSeveralKeysContinueTheTraceOfTheRequest() {
        String trace = "4bf92f3577b34da6a3ce929d0e0e4737";
        http.with(
                        "{'events':[{'stream':'traced-a','type':'T','data':{}},{'stream':'traced-b','type':'T','data':{}}],'timers':[{'stream':'traced-a','name':'t','type':'Rang','delaySeconds':86400}]}")
                .header("traceparent", "00-" + trace + "-00f067aa0ba902b7-01")
                .post("/transactions")
                .then()
                .statusCode(201);

        assertThat(
                        http.read("/streams/traced-a/timers")
                                .at("/timers/0/metadata/traceparent")
                                .asText())
                .contains(trace);
    }

    @Test
    void aRepeatNeitherSetsNorCancelsAgain() {
        String url = "/streams/repeated/timers/t";
        String withId =
                "{'type':'Due','delaySeconds':86400,'id':'%s'}".formatted(UUID.randomUUID());
        http.with(withId).put(url).then().statusCode(204);
        http.with(IN_A_DAY).header(KEY, "set").put(url).then().statusCode(204);
        http.given().header(KEY, "cancel").delete(url).then().statusCode(204);

        http.with(withId).put(url).then().statusCode(204);
        http.with(IN_A_DAY).header(KEY, "set").put(url).then().statusCode(204);
        String due = "{'type':'Due','dueAt':'%d-01-01T00:00:00Z'}";
        for (String other :
                List.of(
                        "{'type':'Other','delaySeconds':86400}",
                        "{'type':'Due','delaySeconds':86401}",
                        due.formatted(2090))) {
            problem(http.with(other).header(KEY, "set").put(url), 422, "EVENT_ID_CONFLICT");
        }
        String dated = "/streams/dated/timers/t";
        http.with(due.formatted(2090)).header(KEY, "set").put(dated).then().statusCode(204);
        http.with(due.formatted(2090)).header(KEY, "set").put(dated).then().statusCode(204);
        problem(
                http.with(due.formatted(2091)).header(KEY, "set").put(dated),
                422,
                "EVENT_ID_CONFLICT");
        assertThat(names("repeated")).isEmpty();

        http.with(IN_A_DAY).put(url).then().statusCode(204);
        http.given().header(KEY, "cancel").delete(url).then().statusCode(204);
        assertThat(names("repeated")).containsExactly("t");
    }

    @Test
    void timersCommitWithTheEventsOfATransaction() {
        String placed =
                """
                {'timers':[{'stream':'order-2','name':'payment','type':'Due','delaySeconds':86400}],
                 'events':[{'stream':'order-2','type':'Placed','id':'%s'}]}
                """
                        .formatted(UUID.randomUUID());
        String paid =
                """
                {'events':[{'stream':'order-2','type':'Paid'},{'stream':'account-2','type':'Credited'}],
                 'timers':[{'stream':'order-2','name':'payment','cancel':true}],
                 'conditions':[{'stream':'order-2','expect':%d}]}
                """;
        http.append("/transactions", placed);

        problem(http.with(paid.formatted(7)).post("/transactions"), 409, "VERSION_CONFLICT");
        assertThat(names("order-2")).containsExactly("payment");
        http.append("/transactions", paid.formatted(0));
        assertThat(http.append("/transactions", placed).get("duplicate").asBoolean()).isTrue();

        assertThat(names("order-2")).isEmpty();
        assertThat(http.types("/streams/order-2")).containsExactly("Placed", "Paid");
    }

    @Test
    void aTransactionMayHaveOnlyTimers() {
        String body =
                """
                {'timers':[{'stream':'alone','name':'a','type':'A','delaySeconds':86400},
                           {'stream':'alone','name':'b','type':'B','delaySeconds':86400}]}
                """;
        for (boolean isRepeat : new boolean[] {false, true}) {
            JsonNode result =
                    Http.json(http.with(body).header(KEY, "alone").post("/transactions"), 201);
            assertThat(result.get("duplicate").asBoolean()).isEqualTo(isRepeat);
            assertThat(result.get("streams")).isEmpty();
        }
        assertThat(names("alone")).containsExactlyInAnyOrder("a", "b");
    }

    @Test
    void aRequestHasAsManyTimersAndBytesAsInGrpc() {
        postTimers("many", 1_000, 250).then().statusCode(201);
        postTimers("large", 4, 1_000_000).then().statusCode(201);
        problem(postTimers("more", 1_001, 1), 413, "TOO_LARGE");
        problem(postTimers("larger", 5, 1_000_000), 413, "TOO_LARGE");
    }

    @Test
    void aRequestHasAsManyConditionsAsInGrpc() {
        postConditions(1_000).then().statusCode(201);
        problem(postConditions(1_001), 413, "TOO_LARGE");
    }

    private Response postConditions(int count) {
        return http.with(
                        IntStream.range(0, count)
                                .mapToObj(i ->
                                        "{'stream':'%0500d','partitionKey':'guarded','expect':'none'}"
                                                .formatted(i))
                                .collect(
                                        Collectors.joining(
                                                ",",
                                                "{'events':[{'stream':'guarded','type':'T'}],'conditions':[",
                                                "]}")))
                .post("/transactions");
    }

    private Response postTimers(String stream, int count, int bytes) {
        return http.with(
                        IntStream.range(0, count)
                                .mapToObj(i ->
                                        "{'stream':'%s','name':'t%d','type':'Due','delaySeconds':900,'metadata':'%s'}"
                                                .formatted(stream, i, "m".repeat(bytes)))
                                .collect(Collectors.joining(",", "{'timers':[", "]}")))
                .post("/transactions");
    }

    @Test
    void invalidRequestsNameTheirCause() {
        String url = "/streams/invalid/timers/t";
        Map.of(
                        "",
                        "type is missing",
                        "{'type':'T'}",
                        "exactly one of delaySeconds and dueAt",
                        "{'type':'T','delaySeconds':1,'dueAt':'2100-01-01T00:00:00Z'}",
                        "exactly one of",
                        "{'type':'T','delaySeconds':-1}",
                        "delaySeconds: is not a number of seconds",
                        "{'type':'T','delaySeconds':1e999999999}",
                        "delaySeconds: is not a number of seconds",
                        "{'type':'T','delaySeconds':999999999999}",
                        "100 years",
                        "{'type':'T','dueAt':'2100-01-01 10:00'}",
                        "not a time with a zone",
                        "{'type':'T','dueAt':900}",
                        "looks like a delay",
                        "{'type':'T','delaySeconds':1,'data':{}}",
                        "data: is not a known field",
                        "{'type':'T','delaySeconds':1,'id':'7'}",
                        "id: is not a UUID")
                .forEach((body, cause) ->
                        assertThat(problem(http.with(body).put(url), 400, "INVALID_REQUEST"))
                                .contains(cause));
        Map.of(
                        "{'name':'t','cancel':true}", "timers[0]: stream is missing",
                        "{'stream':'invalid','name':'t','cancel':true,'type':'T'}",
                                "cannot have type",
                        "{'stream':'invalid','name':'a/b','cancel':true}", "name")
                .forEach((timer, cause) ->
                        assertThat(
                                        problem(
                                                http.with("{'timers':[" + timer + "]}")
                                                        .post("/transactions"),
                                                400,
                                                "INVALID_REQUEST"))
                                .contains(cause));
        problem(http.with(IN_A_DAY).header("If-None-Match", "*").put(url), 400, "INVALID_REQUEST");
        problem(http.with(IN_A_DAY).delete(url), 400, "INVALID_REQUEST");
        problem(http.with(IN_A_DAY).put(url + "?expect=exists"), 409, "VERSION_CONFLICT");
        assertThat(names("invalid")).isEmpty();
    }
}
