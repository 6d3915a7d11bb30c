package io.ridgeline.it.http;

import static io.ridgeline.it.wire.Http.problem;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.restassured.response.Response;
import io.ridgeline.admin.Admin;
import io.ridgeline.admin.LayoutChange;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.StreamPage;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.it.wire.Http;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// The list of streams at three nodes with logins. Each partition has only one replica.
class HttpListingIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final Path FOLDER = TestEnvironment.folder(HttpListingIT.class, "cluster");
    private static final Path USERS = FOLDER.resolve("users.properties");
    private static final String ADMIN = Cli.addUser(FOLDER, USERS, "root", "--role", "admin");
    private static final String READER = Cli.addUser(FOLDER, USERS, "reader", "--role", "reader");
    private static final String LIMITED =
            Cli.addUser(FOLDER, USERS, "limited", "--role", "operator", "--streams", "shop-own-");
    private static final List<String> FOREIGN = names("shop-foreign-", 20);
    private static final List<String> OWN = names("shop-own-", 20);

    /// The token for the first page of a scan of the logs.
    private static final String SCAN = "0:0";

    private static LocalCluster cluster;
    private static RidgelineClient client;

    @BeforeAll
    static void start() {
        cluster =
                LocalCluster.of(
                                FOLDER,
                                3,
                                launcher ->
                                        launcher.replacing("ridgeline.replicas", "1")
                                                .replacing("ridgeline.partitions", "3")
                                                .with("ridgeline.auth.users", USERS.toString())
                                                .loggingIn(ADMIN))
                        .start();
        client =
                RidgelineClient.builder()
                        .servers(cluster.addresses())
                        .token(ADMIN)
                        .timeout(PATIENCE)
                        .build();
        FOREIGN.forEach(HttpListingIT::append);
        OWN.forEach(HttpListingIT::append);
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.close();
    }

    private static List<String> names(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(each -> prefix + (1_000 + each)).toList();
    }

    private static void append(String stream) {
        client.append(stream).event("Happened", "{}").send();
    }

    private static Http http(int number) {
        return new Http(cluster.node(number).managementPort());
    }

    private static Response get(int number, String query, String token) {
        return http(number)
                .given()
                .header("Authorization", "Bearer " + token)
                .get("/streams?" + query);
    }

    private static List<String> list(int number, String query, String token) {
        return list(number, query, "", token);
    }

    private static List<String> list(int number, String query, String pageToken, String token) {
        return http(number).streams(query, pageToken, token).stream()
                .map(each -> each.get("stream").asText())
                .toList();
    }

    @Test
    void eachNodeListsAllStreamsInTheOrderOfTheirNames() {
        append(OWN.getFirst());
        List<StreamPage.Summary> expected = client.streams("shop-", "", 1_000).streams();
        assertThat(expected).hasSize(FOREIGN.size() + OWN.size());

        for (int number : cluster.numbers()) {
            assertThat(cluster.partitionsOf(number)).doesNotContainSequence(0, 1, 2);
            assertThat(http(number).streams("prefix=shop-&limit=7", "", ADMIN))
                    .map(HttpListingIT::summary)
                    .isEqualTo(expected);
        }
    }

    private static StreamPage.Summary summary(JsonNode stream) {
        return new StreamPage.Summary(
                stream.get("stream").asText(),
                stream.get("partitionKey").asText(),
                stream.get("partition").asInt(),
                stream.get("lastVersion").asLong(),
                stream.get("events").asLong(),
                Instant.parse(stream.get("lastChange").asText()));
    }

    @Test
    void theRightsOfTheCallerApplyToThePartitionsOfOtherNodes() {
        for (int number : cluster.numbers()) {
            assertThat(list(number, "limit=3", LIMITED)).isEqualTo(OWN);
            assertThat(list(number, "prefix=shop-foreign-", LIMITED)).isEmpty();
            assertThat(list(number, "limit=3", SCAN, LIMITED))
                    .containsExactlyInAnyOrderElementsOf(OWN);
            problem(get(number, "limit=3", READER), 403, "PERMISSION_DENIED");
        }
    }

    @Test
    void tokensOfTheClientAndOfAScanWorkAtAnyNode() {
        String token = client.streams("shop-own-", "", 1).nextPageToken();

        for (int number : cluster.numbers()) {
            assertThat(list(number, "prefix=shop-own-&limit=7", token, ADMIN))
                    .isEqualTo(OWN.subList(1, OWN.size()));
            assertThat(list(number, "prefix=shop-own-&limit=7", SCAN, ADMIN))
                    .containsExactlyInAnyOrderElementsOf(OWN);
        }
    }

    @Test
    void aStreamIsListedOnceItsAppendIsAcknowledged() {
        for (String stream : names("new-", 9)) {
            append(stream);
            for (int number : cluster.numbers()) {
                assertThat(list(number, "prefix=" + stream, ADMIN)).containsExactly(stream);
            }
        }
    }

    @Test
    void namesThatExceedOneAnswerOfAPeerAreAllListed() {
        List<String> streams = names("long-" + "x".repeat(490), 200);
        String key = "k".repeat(500);
        streams.forEach(
                stream -> client.append(stream).partitionKey(key).event("Happened", "{}").send());

        for (int number : cluster.numbers()) {
            assertThat(list(number, "prefix=long-&limit=1000", ADMIN)).isEqualTo(streams);
        }
    }

    @Test
    void streamsFromBeforeAndAfterASplitAreListedOnce() {
        List<String> streams = names("split-", 40);
        streams.subList(0, 20).forEach(HttpListingIT::append);
        Admin.of(client).changeLayout(LayoutChange.split(0));
        cluster.eventually(
                PATIENCE,
                () -> {
                    var layout = Admin.of(client).layout();
                    assertThat(layout.partition(4)).isPresent();
                    assertThat(layout.settled()).isTrue();
                });
        streams.subList(10, 40).forEach(HttpListingIT::append);

        for (int number : cluster.numbers()) {
            assertThat(list(number, "prefix=split-&limit=7", ADMIN)).isEqualTo(streams);
        }
    }

    @Test
    void aPartitionWithoutAReachableReplicaGivesATemporaryErrorInsteadOfAShorterList() {
        cluster.kill(3);
        try {
            Response refused = get(1, "prefix=shop-own-", ADMIN);
            assertThat(refused.statusCode()).as(refused.asString()).isEqualTo(503);
            assertThat(refused.header("Retry-After")).isNotNull();
        } finally {
            cluster.restart(3);
        }
        for (int number : cluster.numbers()) {
            cluster.eventually(
                    PATIENCE,
                    () -> assertThat(list(number, "prefix=shop-own-", ADMIN)).isEqualTo(OWN));
        }
    }
}
