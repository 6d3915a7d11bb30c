package io.ridgeline.it.http;

import static io.ridgeline.it.wire.Http.json;
import static io.ridgeline.it.wire.Http.problem;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cloudevents.CloudEvent;
import io.cloudevents.jackson.JsonFormat;
import io.restassured.response.Response;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.it.wire.Http;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// The HTTP API of one node without logins.
@Processes
class HttpApiIT {
    private static final Path FOLDER = TestEnvironment.folder(HttpApiIT.class, "node");
    private static final String SSE = "Accept: text/event-stream";
    private static final String JSON = "Content-Type: application/json";
    private static final String PAGE = "http://localhost:5173";

    private static Node node;
    private static Http http;

    @BeforeAll
    static void start() {
        node =
                Node.on(FOLDER.resolve("data"))
                        .with("ridgeline.partitions", "4")
                        .with("ridgeline.timings.request-timeout", "3s")
                        .with("ridgeline.http.origins", PAGE)
                        .with("ridgeline.http.hosts", "events.test")
                        .start();
        http = new Http(node.managementPort());
    }

    @AfterAll
    static void stop() {
        node.close();
        assertThat(node.log()).doesNotContain("ERROR", "Exception");
    }

    @Test
    void aStreamHasItsVersionAsItsEntityTag() {
        problem(http.given().get("/streams/tagged"), 404, "NOT_FOUND");
        problem(
                http.with("{'type':'A'}").header("If-Match", "*").post("/streams/tagged"),
                412,
                "VERSION_CONFLICT");
        http.with("[{'type':'A'},{'type':'B'}]")
                .header("If-None-Match", "*")
                .post("/streams/tagged")
                .then()
                .statusCode(201)
                .header("ETag", "\"1\"");
        problem(
                http.with("{'type':'X'}").header("If-Match", "\"0\"").post("/streams/tagged"),
                412,
                "VERSION_CONFLICT");
        problem(
                http.with("{'type':'X'}").post("/streams/tagged?expect=none"),
                409,
                "VERSION_CONFLICT");
        http.given().header("If-None-Match", "\"1\"").get("/streams/tagged").then().statusCode(304);
        http.with("{'type':'C'}")
                .header("If-Match", "\"1\"")
                .post("/streams/tagged")
                .then()
                .statusCode(201);

        http.given()
                .header("If-None-Match", "\"1\"")
                .get("/streams/tagged")
                .then()
                .statusCode(200)
                .header("ETag", "\"2\"");
        http.given().head("/streams/tagged").then().statusCode(200).header("ETag", "\"2\"");
        assertThat(http.types("/streams/tagged?from=1")).containsExactly("B", "C");
        assertThat(http.types("/streams/tagged?direction=backward&limit=2"))
                .containsExactly("C", "B");
        assertThat(http.types("/streams/tagged?consistency=local&type=A&type=C"))
                .containsExactly("A", "C");
    }

    @Test
    void eventsHaveTheJsonOfTheCommands() {
        String data = "{\"n\": 1.10, \"big\": 12345678901234567890123, \"text\": \"ä\\n\"}";
        String body =
                "\uFEFF{\"type\":\"A\",\"data\":"
                        + data
                        + ",\"tags\":{\"k\":[\"1\",\"2\"]}}\r\n{\"type\":\"B\",\"dataBase64\":\"AP8=\",\"metadata\":{\r\n}}\r\n";
        http.given()
                .contentType("application/x-ndjson")
                .body(body.getBytes(StandardCharsets.UTF_8))
                .post("/streams/same")
                .then()
                .statusCode(201);

        String lines =
                new String(
                        http.given()
                                .accept("application/x-ndjson")
                                .get("/streams/same")
                                .asByteArray(),
                        StandardCharsets.UTF_8);
        assertThat(lines)
                .contains(data)
                .isEqualTo(
                        Cli.inThisJvm(FOLDER, node.port())
                                .run("read", "--stream", "same", "--json")
                                .out());
        JsonNode repeat =
                json(
                        http.given()
                                .contentType("application/x-ndjson")
                                .body(lines.getBytes(StandardCharsets.UTF_8))
                                .post("/events"),
                        201);
        assertThat(repeat.get("duplicate").asBoolean()).isTrue();
        assertThat(http.read("/events/" + repeat.at("/events/0").asText()))
                .isEqualTo(http.read("/streams/same").at("/events/0"));
    }

    @Test
    void anyNameWorksInAPathAndStaysOutOfTheMetrics() {
        Map.of(
                        "a%2Fb",
                        "a/b",
                        "50%25",
                        "50%",
                        "$.",
                        ".",
                        "$..",
                        "..",
                        "a%20b+c",
                        "a b+c",
                        "%C3%A4%F0%9F%98%80",
                        "ä😀",
                        "..%2F..%2Fq%2Fmetrics",
                        "../../q/metrics",
                        "secret%3F%23%3B",
                        "secret?#;")
                .forEach((segment, name) -> {
                    http.append("/streams/" + segment, "{'type':'Named'}");
                    assertThat(http.read("/streams/" + segment).findValuesAsText("stream"))
                            .containsExactly(name);
                    assertThat(http.types("/keys/" + segment)).containsExactly("Named");
                });
        http.given().get("/streams/secret/and/more").then().statusCode(404);
        assertThat(http.given().basePath("").get("/q/metrics").asString())
                .contains("uri=\"/v1/streams/{stream}\"")
                .doesNotContain("secret");
    }

    @Test
    void aRepeatWithAnIdempotencyKeyTakesEffectOnce() {
        Function<String, Response> post =
                body ->
                        http.with(body)
                                .header("Idempotency-Key", "k1")
                                .post("/streams/once?expect=none");
        JsonNode first = json(post.apply("[{'type':'A'},{'type':'A'}]"), 201);
        JsonNode repeat = json(post.apply("[{'type':'A'},{'type':'A'}]"), 201);

        assertThat(repeat.get("duplicate").asBoolean()).isTrue();
        assertThat(repeat.get("streams")).isEqualTo(first.get("streams"));
        // Ids that change between releases would turn a repeat into a second append.
        assertThat(first.at("/events/0").asText())
                .isEqualTo("7478bbde-0636-8016-9851-bfd937877e5f");
        for (String other :
                List.of(
                        "[{'type':'A'},{'type':'B'}]",
                        "{'type':'A'}",
                        "[{'type':'A'},{'type':'A'},{'type':'A'}]")) {
            assertThat(problem(post.apply(other), 422, "EVENT_ID_CONFLICT"))
                    .contains("Idempotency-Key");
        }
        assertThat(http.types("/streams/once")).hasSize(2);
    }

    @Test
    void aTransactionHasConditionsOnQueriesAndOnOtherKeys() {
        String claim =
                "{'events':[{'stream':'user-1','partitionKey':'users','type':'Claimed','tags':{'name':'ann'}},{'stream':'welcome','type':'Queued'}],"
                        + "'conditions':[{'partitionKey':'users','query':[{'tags':{'name':'ann'}}],'after':'%s'},{'stream':'ban','expect':%s}]}";
        String before = http.read("/keys/users?tag=name%3Dann").get("position").asText();

        problem(
                http.with(claim.formatted(before, "0")).post("/transactions"),
                409,
                "VERSION_CONFLICT");
        assertThat(
                        http.append("/transactions", claim.formatted(before, "'none'"))
                                .findValuesAsText("stream"))
                .containsExactly("user-1", "welcome");
        problem(
                http.with(claim.formatted(before, "'none'")).post("/transactions"),
                409,
                "QUERY_CONFLICT");
        problem(
                http.with(
                                claim.formatted(
                                        http.read("/keys/other").get("position").asText(), "'any'"))
                        .post("/transactions"),
                409,
                "POSITION_INVALID");

        assertThat(
                        http.types(
                                "/keys/users?query=%5B%7B%22types%22:%5B%22Claimed%22%5D%7D%5D&after="
                                        + before))
                .containsExactly("Claimed");
        assertThat(http.types("/streams/welcome")).containsExactly("Queued");
    }

    @Test
    void allEventsComeInPagesOfOneOrder() {
        IntStream.range(0, 5)
                .forEach(i -> http.append("/streams/page-" + i, "{'type':'P" + i + "'}"));
        JsonNode first = http.read("/events?prefix=page-&limit=2");

        assertThat(Http.types(first)).containsExactly("P0", "P1");
        assertThat(http.types("/events?prefix=page-&after=" + first.get("checkpoint").asText()))
                .containsExactly("P2", "P3", "P4");
        assertThat(
                        http.types(
                                "/events?streamPattern=%5Epage-%5B0-3%5D&afterOrdinal="
                                        + first.at("/events/1/ordinal").textValue()))
                .containsExactly("P2", "P3");
        assertThat(http.types("/events?prefix=page-&direction=backward&limit=1"))
                .containsExactly("P4");
        assertThat(
                        http.types(
                                "/events?prefix=page-&from="
                                        + first.at("/events/1/commitTime").asText()))
                .startsWith("P1");
        JsonNode names = http.read("/streams?prefix=page-&limit=3");
        assertThat(names.findValuesAsText("stream")).containsExactly("page-0", "page-1", "page-2");
        assertThat(
                        http.read(
                                        "/streams?prefix=page-&pageToken="
                                                + names.get("nextPageToken").asText())
                                .findValuesAsText("stream"))
                .containsExactly("page-3", "page-4");
    }

    @Test
    void aSubscriptionResumesAfterEachOfItsMessages() throws IOException {
        http.append(
                "/streams/live",
                "[{'type':'A','data':{\n'x':'\\n\\ndata: forged'\n}},{'type':'B'},{'type':'C'}]");
        for (String path : List.of("/events?prefix=live", "/streams/live", "/keys/live")) {
            List<String> all = follow(path);
            assertThat(eventsOf(all)).containsExactly("A", "B", "C");
            int seen = 0;
            for (int i = 0; i < all.size(); i++) {
                if (all.get(i).startsWith("id: ")) {
                    seen += eventsOf(all.subList(i, Math.min(i + 2, all.size()))).size();
                    assertThat(eventsOf(follow(path, "Last-Event-ID: " + all.get(i).substring(4))))
                            .as(path)
                            .isEqualTo(List.of("A", "B", "C").subList(seen, 3));
                }
            }
            assertThat(seen).isEqualTo(3);
        }
    }

    private static List<String> follow(String path, String... headers) throws IOException {
        try (Socket socket =
                http.open(
                        "GET",
                        path,
                        Stream.concat(Stream.of(SSE), Stream.of(headers)).toArray(String[]::new))) {
            return Http.linesUntil(socket, "event: caught-up");
        }
    }

    private static List<String> eventsOf(List<String> lines) {
        return lines.stream()
                .filter(line -> line.startsWith("data: ") && !line.equals("data: {}"))
                .map(line -> Outcome.parse(line.substring(6)).get("type").asText())
                .toList();
    }

    @Test
    void closedAndStalledConnectionsFreeTheirSubscriptionsAndMemory() throws IOException {
        for (int i = 0; i < 4; i++) {
            http.append(
                    "/streams/large",
                    Stream.generate(() -> "{'type':'L','data':'" + "x".repeat(900_000) + "'}")
                            .limit(3)
                            .collect(Collectors.joining("\n")));
        }
        try (Socket socket = http.open("GET", "/events?from=end", SSE)) {
            Http.linesUntil(socket, "caught-up");
            awaitMetric(1, "ridgeline_subscriptions");
        }
        awaitMetric(0, "ridgeline_subscriptions");

        try (Socket reader = http.open("GET", "/streams/large", SSE);
                Socket writer = http.open("POST", "/streams/large", JSON, "Content-Length: 100")) {
            writer.getOutputStream().write('{');
            Http.linesUntil(reader, "200 OK");
            assertThat(Http.linesUntil(writer, "request-timeout").getFirst()).contains("408");
            awaitMetric(0, "ridgeline_subscriptions");
            awaitMetric(0, "ridgeline_memory_used_bytes", "requests");
            awaitMetric(0, "ridgeline_memory_used_bytes", "responses");
        }
        assertThat(http.types("/streams/large")).hasSize(12);
    }

    private static void awaitMetric(double value, String name, String... labels) {
        Awaitility.await(name)
                .atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(node.metric(name, labels)).isEqualTo(value));
    }

    @Test
    void concurrentAppendsEachGetTheirOwnResultOverBothVersionsOfHttp() {
        for (HttpClient.Version version : HttpClient.Version.values()) {
            String base = "http://127.0.0.1:" + http.port() + "/v1/streams/" + version;
            try (HttpClient client = HttpClient.newBuilder().version(version).build()) {
                HttpResponse<String> missing =
                        client.sendAsync(
                                        HttpRequest.newBuilder(URI.create(base)).build(),
                                        BodyHandlers.ofString())
                                .join();
                assertThat(List.of(missing.statusCode(), missing.version()))
                        .containsExactly(404, version);
                var responses =
                        IntStream.range(0, 60)
                                .mapToObj(i ->
                                        client.sendAsync(
                                                HttpRequest.newBuilder(
                                                                URI.create(
                                                                        base
                                                                                + i
                                                                                + (i % 3 == 1
                                                                                        ? "?expect=exists"
                                                                                        : "")))
                                                        .header("Content-Type", "application/json")
                                                        .POST(
                                                                BodyPublishers.ofString(
                                                                        i % 3 == 2
                                                                                ? "{\"type\":\"$\"}"
                                                                                : "{\"type\":\"A\"}"))
                                                        .build(),
                                                BodyHandlers.ofString()))
                                .toList();
                for (int i = 0; i < responses.size(); i++) {
                    HttpResponse<String> response = responses.get(i).join();
                    assertThat(response.statusCode()).isEqualTo(List.of(201, 409, 400).get(i % 3));
                    assertThat(response.body())
                            .contains(i % 3 == 2 ? "type" : "\"" + version + i + "\"");
                }
            }
        }
    }

    @Test
    void aStreamCanBeTrimmedDescribedAndDeleted() {
        http.append("/streams/old", "[{'type':'A'},{'type':'B'},{'type':'C'}]");
        assertThat(http.read("/streams/old/metadata")).isEmpty();
        http.with("{'owner':'ann'}")
                .header("If-None-Match", "*")
                .put("/streams/old/metadata")
                .then()
                .statusCode(204)
                .header("ETag", "\"0\"");
        problem(
                http.with("{}").header("If-Match", "\"1\"").put("/streams/old/metadata"),
                412,
                "VERSION_CONFLICT");
        assertThat(http.read("/streams/old/metadata").get("owner").asText()).isEqualTo("ann");

        problem(
                http.given().header("If-Match", "\"1\"").delete("/streams/old"),
                412,
                "VERSION_CONFLICT");
        problem(http.with("{'keepLast':2}").delete("/streams/old"), 400, "INVALID_REQUEST");
        http.given().delete("/streams/old?upToVersion=0").then().statusCode(204);
        assertThat(http.types("/streams/old")).containsExactly("B", "C");
        http.given().delete("/streams/old").then().statusCode(204);
        assertThat(http.types("/streams/old")).isEmpty();
        assertThat(
                        http.append("/streams/old?expect=empty", "{'type':'D'}")
                                .at("/streams/0/firstVersion")
                                .asInt())
                .isEqualTo(3);

        http.given().delete("/streams/old?tombstone=true").then().statusCode(204);
        problem(http.given().get("/streams/old"), 410, "STREAM_DELETED");
        problem(
                http.given().accept("text/event-stream").get("/streams/old"),
                410,
                "STREAM_DELETED");
        problem(http.with("{'type':'E'}").post("/streams/old"), 410, "STREAM_DELETED");
    }

    @Test
    void bothModesOfACloudEventAreStoredAlikeAndReadBack() {
        String event =
                "{'specversion':'1.0','id':'1','source':'/shop','type':'Sold','subject':'cloud ä','datacontenttype':'application/json','data':{'n':1.0}}";
        String id =
                json(
                                http.with(event)
                                        .contentType("application/cloudevents+json")
                                        .post("/events"),
                                201)
                        .at("/events/0")
                        .asText();
        JsonNode binary =
                json(
                        http.with("{'n':1.0}")
                                .headers(
                                        "ce-specversion",
                                        "1.0",
                                        "CE-Id",
                                        "\"1\"",
                                        "ce-source",
                                        "/shop",
                                        "ce-type",
                                        "Sold",
                                        "ce-subject",
                                        "cloud%20%C3%A4")
                                .post("/events"),
                        201);
        assertThat(binary.get("duplicate").asBoolean()).isTrue();

        var back =
                (ObjectNode)
                        json(
                                http.given()
                                        .accept("application/cloudevents+json")
                                        .get("/events/" + id),
                                200);
        assertThat(back.remove(List.of("ridgelineordinal", "ridgelineversion")))
                .isEqualTo(Outcome.parse(event.replace('\'', '"')));

        http.given()
                .contentType("image/png")
                .body(new byte[] {0, -1})
                .headers(
                        "ce-specversion",
                        "1.0",
                        "ce-id",
                        "2",
                        "ce-source",
                        "/shop",
                        "ce-type",
                        "Seen")
                .post("/streams/cloud")
                .then()
                .statusCode(201);
        http.append("/streams/cloud", "{'type':'Plain','data':[1]}");
        List<CloudEvent> read =
                json(
                                http.given()
                                        .accept("application/cloudevents-batch+json")
                                        .get("/streams/cloud"),
                                200)
                        .valueStream()
                        .map(each ->
                                new JsonFormat()
                                        .deserialize(
                                                each.toString().getBytes(StandardCharsets.UTF_8)))
                        .toList();
        assertThat(read)
                .map(each ->
                        each.getSource()
                                + " "
                                + each.getType()
                                + " "
                                + HexFormat.of()
                                        .formatHex(
                                                Objects.requireNonNull(each.getData()).toBytes()))
                .containsExactly("/shop Seen 00ff", "/v1/streams/cloud Plain 5b315d");
    }

    @Test
    void theEventsOfAMemberComeAgainUntilTheyAreAcknowledged() {
        http.append("/streams/work", "[{'type':'A'},{'type':'B'},{'type':'C'}]");
        json(http.with("{'stream':'work','backoffMillis':1}").put("/groups/work"), 200);
        String silent = join("{'timeoutSeconds':2}");
        assertThat(Http.types(fetch(silent))).containsExactly("A", "B", "C");

        String member = join("{}");
        JsonNode lost = fetch(member);
        problem(http.given().post(silent + "/fetch"), 409, "ASSIGNMENT_LOST");
        JsonNode again = fetch(member);
        assertThat(Http.types(again)).containsExactly("A", "B", "C");
        problem(ack(member, lost, ""), 409, "COMMAND_REFUSED");
        problem(ack(member, again, ",'error':'which one?'"), 400, "INVALID_REQUEST");
        for (int i = 0; i < 2; i++) {
            ack(member, again, ",'handled':1,'error':'no'").then().statusCode(204);
        }

        JsonNode retry = fetch(member);
        assertThat(Http.types(retry)).containsExactly("B");
        assertThat(retry.get("attempt").asInt()).isEqualTo(2);
        ack(member, retry, "").then().statusCode(204);
        ack(member, fetch(member), "").then().statusCode(204);
        http.given().post(member + "/fetch?waitSeconds=0").then().statusCode(204);
        http.given().delete(member).then().statusCode(204);
        problem(http.given().post(member + "/fetch"), 409, "ASSIGNMENT_LOST");
        problem(http.given().post("/groups/unknown/members"), 404, "NOT_FOUND");
    }

    @Test
    void aFailedEventOfAGroupByEventHoldsBackNoOther() {
        http.append("/streams/jobs", "[{'type':'A'},{'type':'B'},{'type':'C'}]");
        json(
                http.with("{'stream':'jobs','mode':'by-event','affinity':'all','attempts':1}")
                        .put("/groups/jobs"),
                200);
        String member =
                "/groups/jobs/members/"
                        + json(http.with("{}").post("/groups/jobs/members"), 201)
                                .get("member")
                                .asText();
        ack(member, fetch(member), ",'handled':0,'error':'no'").then().statusCode(204);
        assertThat(Http.types(fetch(member))).containsExactly("B", "C");
        http.given().delete(member).then().statusCode(204);
        problem(
                http.with("{'mode':'shared','affinity':'all'}").put("/groups/other"),
                400,
                "INVALID_REQUEST");
    }

    private static String join(String options) {
        return "/groups/work/members/"
                + json(http.with(options).post("/groups/work/members"), 201).get("member").asText();
    }

    private static JsonNode fetch(String member) {
        return json(http.given().post(member + "/fetch?waitSeconds=60"), 200);
    }

    private static Response ack(String member, JsonNode batch, String more) {
        return http.with("{'batch':" + batch.get("batch") + more + "}").post(member + "/ack");
    }

    @Test
    void eventsAreErasedByEachSelectionAfterADryRun() {
        String id =
                http.append("/streams/gone-1", "{'type':'A','data':'secret'}")
                        .at("/events/0")
                        .asText();
        http.append("/streams/gone-2", "[{'type':'A','tags':{'user':'ä=1'}},{'type':'B'}]");
        http.append("/streams/gone-3?partitionKey=home", "{'type':'A'}");
        http.append("/streams/gone-4", "{'type':'A'}");
        List<String> selections =
                List.of(
                        "'event':'" + id + "'",
                        "'tag':{'user':'ä=1'}",
                        "'stream':'gone-3','partitionKey':'home'",
                        "'key':'gone-4'");
        for (int i = 0; i < selections.size(); i++) {
            for (boolean dryRun : List.of(true, false)) {
                assertThat(
                                json(
                                        http.with(
                                                        "{%s,'dryRun':%s}"
                                                                .formatted(
                                                                        selections.get(i), dryRun))
                                                .post("/erasures"),
                                        200))
                        .hasToString(
                                "{'dryRun':%s,'events':1,'streams':1,'exampleStreams':['gone-%d'],'lowerBound':false%s}"
                                        .formatted(
                                                dryRun,
                                                i + 1,
                                                dryRun && i == 1
                                                        ? ",'partlyErasedStreams':['gone-2']"
                                                        : "")
                                        .replace('\'', '"'));
            }
        }
        assertThat(json(http.with("{'key':'gone-4'}").post("/erasures"), 200).get("events").asInt())
                .isZero();

        assertThat(http.read("/streams/gone-1").toString())
                .contains("\"erased\":true")
                .doesNotContain("secret");
        assertThat(http.types("/streams/gone-2")).containsExactly("$skipped", "B");
        Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .until(() -> http.read("/erasures/receipt").get("finished").asBoolean());
        JsonNode receipt = http.read("/erasures/receipt");
        assertThat(receipt.at("/nodes/0/state").asText()).isEqualTo("finished");
        assertThat(receipt.get("outOfReach")).isNotEmpty();
    }

    @Test
    void filtersIncludeTheNoticesOfErasuresOnRequest() throws IOException {
        http.append("/streams/noticed", "[{'type':'A','tags':{'user':'8'}},{'type':'B'}]");
        json(http.with("{'tag':{'user':'8'}}").post("/erasures"), 200);

        for (String path : List.of("/events?prefix=noticed&type=B", "/keys/noticed?type=B")) {
            assertThat(http.types(path)).containsExactly("B");
            assertThat(http.types(path + "&erasureNotices=true")).containsExactly("B", "$erasure");
            try (Socket socket = http.open("GET", path + "&erasureNotices=true", SSE)) {
                assertThat(Http.linesUntil(socket, "caught-up"))
                        .anyMatch(line -> line.contains("$erased/noticed"));
            }
        }
        json(
                http.with("{'filter':{'prefixes':['noticed'],'types':['C'],'erasureNotices':true}}")
                        .put("/groups/forget"),
                200);
        String member =
                "/groups/forget/members/"
                        + json(http.given().post("/groups/forget/members"), 201)
                                .get("member")
                                .asText();
        assertThat(Http.types(fetch(member))).contains("$erasure");
        http.given().delete(member).then().statusCode(204);
    }

    @Test
    void pagesOfOtherOriginsNeverWriteAndReadOnlyIfTheyAreListed() {
        JsonNode paths = http.read("/openapi.json").get("paths");
        paths.properties()
                .forEach(path ->
                        path.getValue()
                                .fieldNames()
                                .forEachRemaining(name -> {
                                    if (name.equals("parameters")) {
                                        return;
                                    }
                                    String method = name.toUpperCase(Locale.ROOT);
                                    String url =
                                            path.getKey()
                                                    .substring("/v1".length())
                                                    .replaceAll("\\{\\w+}", "foreign");
                                    for (List<String> header :
                                            List.of(
                                                    List.of("Origin", "https://other.test"),
                                                    List.of("Origin", "null"),
                                                    List.of("Sec-Fetch-Site", "cross-site"),
                                                    List.of("Host", "rebound.test"))) {
                                        http.with("{'type':'A'}")
                                                .header(header.getFirst(), header.getLast())
                                                .header("Authorization", "Bearer any")
                                                .request(method, url)
                                                .then()
                                                .statusCode(403)
                                                .header(
                                                        "Access-Control-Allow-Origin",
                                                        (String) null);
                                    }
                                    boolean isRead = method.equals("GET") || method.equals("HEAD");
                                    http.given()
                                            .headers(
                                                    "Origin",
                                                    PAGE,
                                                    "Access-Control-Request-Method",
                                                    method)
                                            .options(url)
                                            .then()
                                            .statusCode(isRead ? 204 : 403);
                                    if (!isRead) {
                                        http.with("{'type':'A'}")
                                                .header("Origin", PAGE)
                                                .request(method, url)
                                                .then()
                                                .statusCode(403);
                                    }
                                }));

        http.given()
                .header("Origin", PAGE)
                .get("/streams/foreign")
                .then()
                .statusCode(404)
                .header("Access-Control-Allow-Origin", PAGE);
        http.with("{'type':'A'}")
                .headers("Host", "events.test:9000", "Origin", "http://events.test:9000")
                .post("/streams/own")
                .then()
                .statusCode(201);
    }

    @Test
    void badInputIsRefusedWithItsCause() throws IOException {
        String rows =
                """
                POST /streams/bad?expected=0 | {'type':'A'} | there are expect, partitionKey
                POST /streams/bad?expect=-1 | {'type':'A'} | none, exists
                POST /streams/bad?expect=0&expect=1 | {'type':'A'} | more than once
                POST /streams/bad?expect= | {'type':'A'} | has no value
                POST /streams/bad | {'type':'A','payload':1} | unknown field 'payload'
                POST /streams/bad | {'type':'A',} | near character 13: Unexpected character
                POST /streams/bad | {'type':'A'}{'type': | cut off
                POST /streams/bad | [] | has no events
                POST /streams/bad | {'type':'A','stream':'other'} | differ from those in the URL
                POST /streams/bad | {'type':'A','timestamp':'2024-01-01 10:00'} | time with a zone
                POST /streams/$bad | {'type':'A'} | $
                POST /streams/%FF | {'type':'A'} | UTF-8
                POST /events | {'type':'A'} | stream is missing
                POST /transactions | {'event':[]} | there are events, conditions
                POST /transactions | [{'stream':'bad','type':'A'}] | expected an object
                POST /transactions | {'events':[{'stream':'bad','type':'A'}],'conditions':[{'stream':'bad','version':1}]} | conditions[0].version
                POST /transactions | {'events':[{'stream':'bad','type':'A'}],'conditions':[{'query':[]}]} | needs a partitionKey
                PUT /streams/bad/metadata | [1] | not an object
                PUT /groups/bad | {'mode':'any'} | exclusive, shared or by-event
                PUT /groups/bad | {'filter':{'types':'A'}} | filter.types: is not an array
                DELETE /streams/bad?keepLast=1&tombstone=true |  | together with keepLast
                POST /erasures | {'dryRun':true} | exactly one of stream, key, tag, event
                POST /erasures | {'stream':'bad','key':'bad'} | exactly one of
                POST /erasures?dryRun=true | {'stream':'bad'} | it has none
                POST /erasures | {'stream':'bad','dry_run':true} | not a known field
                POST /erasures | {'stream':'bad','dryRun':'yes'} | neither true nor false
                POST /erasures | {'tag':{'a':'1'},'partitionKey':''} | partitionKey: is empty
                POST /erasures | {'tag':{'a':['1','2']}} | has 2 tags
                POST /erasures | {'event':'7'} | not a UUID
                GET /events?erasureNotices=1 |  | expected false or true
                GET /events?after=nonsense |  | checkpoint
                GET /events?from=yesterday |  | expected start, end, or a time
                GET /events?from=end |  | text/event-stream
                GET /events?limit=99999999999999999999 |  | whole number
                GET /events?typePattern=%28 |  | pattern
                GET /events?query=%7B |  | not valid JSON
                GET /events/7 |  | UUID
                GET /keys/bad?after=7 |  | not a position
                GET /keys/bad?tag=a |  | KEY=VALUE
                """;
        for (String row : rows.lines().toList()) {
            String[] cells = row.split(" \\| ", -1);
            String[] request = cells[0].split(" ", -1);
            assertThat(
                            problem(
                                    http.with(cells[1]).request(request[0], request[1]),
                                    400,
                                    "INVALID_REQUEST"))
                    .as(row)
                    .contains(cells[2]);
        }
        assertThat(
                        problem(
                                http.with("{}").contentType("text/plain").post("/streams/bad"),
                                415,
                                "INVALID_REQUEST"))
                .contains("-H 'Content-Type: application/json'");
        problem(http.given().accept("text/csv").get("/events"), 406, "INVALID_REQUEST");
        http.given().put("/events").then().statusCode(405).header("Allow", "POST, GET, HEAD");
        String manyTags =
                IntStream.range(0, 50_000)
                        .mapToObj(i -> "'" + i + "'")
                        .collect(Collectors.joining(",", "{'type':'A','tags':{'k':[", "]}}"));
        for (String large :
                List.of(
                        "{'type':'A'}".repeat(1_001),
                        manyTags,
                        "{'type':'A','data':'" + "x".repeat(1 << 20) + "'}",
                        "{'type':'A','data':'" + "x".repeat(6 << 20) + "'}")) {
            problem(http.with(large).post("/streams/bad"), 413, "TOO_LARGE");
        }
        try (Socket announced =
                        http.open(
                                "POST",
                                "/streams/bad",
                                JSON,
                                "Content-Length: 99999999999",
                                "Expect: 100-continue");
                Socket escape = http.open("GET", "/streams/100%")) {
            assertThat(Http.linesUntil(announced, "transaction-bytes").getFirst()).contains("413");
            assertThat(Http.linesUntil(escape, "%25").getFirst()).contains("400");
        }
        http.given().get("/streams/bad").then().statusCode(404);
    }

    @Test
    void aRepeatedErasureWithAnIdempotencyKeyLeavesNewerEventsAlone() {
        for (int round = 0; round < 2; round++) {
            http.append("/streams/returning", "{'type':'A'}");
            json(
                    http.with("{'stream':'returning'}")
                            .header("Idempotency-Key", "once")
                            .post("/erasures"),
                    200);
        }
        assertThat(http.types("/streams/returning")).containsExactly("$skipped", "A");
        problem(
                http.with("{'key':'returning'}")
                        .header("Idempotency-Key", "once")
                        .post("/erasures"),
                409,
                "EVENT_ID_CONFLICT");
    }

    @Test
    void anEntityTagDoesNotConfirmErasedOrDeletedEvents() {
        http.append("/streams/cached-1", "{'type':'A'}");
        http.append("/streams/cached-2", "{'type':'A'}");
        assertThat(http.with("{'name':'secret'}").put("/streams/cached-1/metadata").statusCode())
                .isLessThan(300);
        json(http.with("{'stream':'cached-1'}").post("/erasures"), 200);
        http.given().delete("/streams/cached-2").then().statusCode(204);
        for (String path : List.of("cached-1", "cached-2", "cached-1/metadata")) {
            http.given()
                    .header("If-None-Match", "\"0\"")
                    .get("/streams/" + path)
                    .then()
                    .statusCode(200)
                    .header("ETag", "\"0\"");
        }
        http.given()
                .header("If-None-Match", "\"0\"")
                .head("/streams/cached-1")
                .then()
                .statusCode(200);
        assertThat(http.read("/streams/cached-1/metadata")).hasToString("{}");
    }
}
