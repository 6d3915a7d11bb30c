package io.ridgeline.it.fronts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.client.Erase;
import io.ridgeline.client.Expect;
import io.ridgeline.client.InvalidRequestException;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.it.fronts.Driver.Kind;
import io.ridgeline.it.fronts.Driver.Proposal;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.it.wire.Http;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A stream that exists only under a partition key is not empty: a call without a key fails.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ForgottenKeysIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final String SEAT = "seat-1";
    private static final String REFUSAL = "exists only under the partition key 'hamlet'";

    private final Path folder = TestEnvironment.folder(ForgottenKeysIT.class, "node");
    private final Node node =
            Node.on(folder.resolve("data")).with("ridgeline.partitions", "4").start();
    private final RidgelineClient client = RidgelineClient.connect("127.0.0.1:" + node.port());
    private final Http http = new Http(node.managementPort());
    private final Cli cli = Cli.inThisJvm(folder, node.port());

    @BeforeAll
    void sellTheSeat() {
        append(client, SEAT, "hamlet");
    }

    @AfterAll
    void stop() {
        client.close();
        node.close();
    }

    static void append(RidgelineClient with, String stream, String key) {
        with.append(stream).partitionKey(key).event("Sold", "{}").send();
    }

    private static void assertRefused(ThrowingCallable call) {
        assertThatThrownBy(call).hasMessageContaining(REFUSAL);
    }

    @ParameterizedTest
    @EnumSource
    void everyFrontRefusesTheCall(Kind kind) {
        try (Driver front = Driver.of(kind, node)) {
            assertRefused(() -> front.append(Proposal.of(SEAT, "Sold")));
            assertRefused(() -> front.append(Proposal.of(SEAT, "Sold").expecting("none")));
            assertRefused(() -> front.append(Proposal.of(SEAT, "Sold").expecting("0")));
            assertRefused(() -> front.read(SEAT, 0));
            assertRefused(() -> front.follow(SEAT));
            assertRefused(() -> front.delete(SEAT, false));
            assertRefused(() -> front.delete(SEAT, true));
        }
    }

    @Test
    void soDoTheOtherCallsOfJava() {
        var seats = client.aggregates(0, (sold, _) -> sold + 1).build();
        assertRefused(() -> seats.load(SEAT));
        assertRefused(() -> seats.execute(SEAT, _ -> List.of()));
        assertRefused(() -> client.range(SEAT, ""));
        assertRefused(() -> client.isDeleted(SEAT, ""));
        assertRefused(() -> client.read(Source.stream("$$" + SEAT)).first());
        assertRefused(() -> client.retention().setMetadata(SEAT, "", "{}", Expect.any()));
        assertRefused(() -> client.timers().pending(SEAT));
        assertRefused(() -> client.erasures().preview(Erase.stream(SEAT)));
        assertRefused(() -> client.group("seat").source(Source.stream(SEAT)).create());
        assertRefused(() ->
                client.appendAcross(
                                client.append("hall-1").event("T", "{}"),
                                client.append(SEAT).event("T", "{}"))
                        .send());
        assertRefused(() ->
                client.appendAcross(
                                client.append("hall-1").event("T", "{}"),
                                client.append(SEAT).expect(Expect.noStream()))
                        .send());
        assertThat(seats.load(SEAT, "hamlet").state()).isOne();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "GET | /streams/seat-1/metadata |",
                "PUT | /streams/seat-1/metadata | {}",
                "GET | /streams/seat-1/timers |",
                "PUT | /streams/seat-1/timers/pay | {'type':'T','delaySeconds':60}",
                "DELETE | /streams/seat-1/timers/pay |",
                "POST | /transactions | {'events':[{'stream':'seat-1','type':'T'}]}",
                "POST | /transactions | {'events':[{'stream':'hall-1','type':'T'},{'stream':'seat-1','type':'T'}]}",
                "POST | /transactions | {'events':[{'stream':'hall-1','type':'T'}],'conditions':[{'stream':'seat-1','expect':'none'}]}",
                "POST | /events | {'stream':'seat-1','type':'T'}",
                "POST | /erasures | {'stream':'seat-1'}",
                "PUT | /groups/seat | {'stream':'seat-1'}"
            })
    void soDoTheOtherRoutesOfHttp(String method, String path, String body) {
        var response = (body == null ? http.given() : http.with(body)).request(method, path);
        assertThat(Http.problem(response, 400, "INVALID_REQUEST")).contains(REFUSAL);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "erase --stream seat-1 --yes",
                "erase --stream seat-1 --receipt",
                "timer set seat-1 pay --type T --in 1h",
                "timer list --stream seat-1",
                "timer cancel seat-1 pay",
                "group create seat --stream seat-1"
            })
    void soDoTheOtherCommands(String command) {
        Outcome outcome = cli.run(command.split(" "));
        assertThat(outcome.exit()).isNotZero();
        assertThat(outcome.out() + outcome.err()).contains(REFUSAL);
    }

    @ParameterizedTest
    @ValueSource(strings = {"events", "stream", "append", "erase"})
    void soDoesTheConsole(String request) {
        String id = request.equals("append") ? UUID.randomUUID().toString() : "";
        assertThat(
                        new Console(node.managementPort())
                                .ask(
                                        request,
                                        "{'stream':'seat-1','by':'stream','id':'%s','type':'T','data':'{}'}"
                                                .formatted(id))
                                .asString())
                .contains(REFUSAL);
    }

    @Test
    void explicitKeysAndImportsCanBeginANamesake() throws IOException {
        List.of("java-1", "http-1", "body-1", "import-1")
                .forEach(stream -> append(client, stream, "hamlet"));
        assertThat(client.read(Source.stream("java-1", "java-1")).first()).isEmpty();

        append(client, "java-1", "macbeth");
        append(client, "java-1", "java-1");
        http.append("/streams/http-1?partitionKey=http-1", "{'type':'T'}");
        http.append(
                "/transactions",
                "{'events':[{'stream':'body-1','partitionKey':'body-1','type':'T'}]}");
        cli.json(
                "import",
                Files.writeString(
                                folder.resolve("in.jsonl"),
                                "{\"stream\":\"import-1\",\"type\":\"T\",\"data\":{}}\n")
                        .toString());

        for (String stream : List.of("java-1", "http-1", "body-1", "import-1")) {
            append(client, stream, "");
            assertThat(client.read(Source.stream(stream)).stream()).hasSize(2);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aNewNameWithAFinalSpaceIsRefused(Kind kind) {
        try (Driver front = Driver.of(kind, node)) {
            assertThatThrownBy(() -> front.append(Proposal.of("ap-1 ", "T")))
                    .hasMessageContaining("ends with a space");
            assertThatThrownBy(() -> front.read("ap-1 ", 0))
                    .hasMessageContaining("ends with a space");

            String existing = "ap-" + kind + " ";
            append(client, existing, existing);
            assertThat(front.append(Proposal.of(existing, "T"))).isOne();
        }
    }

    @Test
    void aRestartedNodeNamesTheKeyOnlyToUsersWhoMaySeeIt() {
        Path users = folder.resolve("users.properties");
        String rootToken = Cli.addUser(folder, users, "root", "--role", "admin");
        Map<String, String> tokens =
                Map.of(
                        "exists only under another partition key",
                        Cli.addUser(
                                folder, users, "seats", "--role", "reader", "--streams", "seat-"),
                        "may not",
                        Cli.addUser(
                                folder, users, "halls", "--role", "reader", "--streams", "hall-"),
                        REFUSAL,
                        rootToken);
        Node.Launcher launcher =
                Node.on(folder.resolve("guarded"))
                        .with("ridgeline.partitions", "2")
                        .with("ridgeline.auth.users", users.toString());
        try (Node first = launcher.start();
                JavaDriver root = JavaDriver.connect(first.port(), rootToken)) {
            append(root.client(), SEAT, "hamlet");
        }
        try (Node again = launcher.start()) {
            tokens.forEach((message, token) -> {
                try (JavaDriver user = JavaDriver.connect(again.port(), token)) {
                    assertThatThrownBy(() -> user.read(SEAT, 0)).hasMessageContaining(message);
                }
            });
        }
    }

    @Test
    void aNodeAsksOthersForThePartitionsThatItLacksButDoesNotNeedThem() {
        List<String> seats = IntStream.range(0, 12).mapToObj(i -> "seat-" + i).toList();
        try (LocalCluster cluster =
                        LocalCluster.of(
                                        folder.resolve("spread"),
                                        3,
                                        each ->
                                                each.replacing("ridgeline.partitions", "6")
                                                        .replacing("ridgeline.replicas", "1"))
                                .start();
                RidgelineClient spread =
                        RidgelineClient.builder()
                                .servers(cluster.addresses())
                                .timeout(Duration.ofSeconds(2))
                                .build()) {
            seats.forEach(seat -> append(spread, seat, "hamlet"));
            Awaitility.await()
                    .atMost(PATIENCE)
                    .untilAsserted(() ->
                            seats.forEach(seat ->
                                    assertRefused(() -> spread.read(Source.stream(seat)).first())));
            seats.forEach(seat ->
                    assertThatThrownBy(() -> append(spread, seat, ""))
                            .isInstanceOf(InvalidRequestException.class));

            int owner = ownerOf(cluster, spread, "hamlet");
            List<String> elsewhere =
                    IntStream.range(100, 130)
                            .mapToObj(i -> "seat-" + i)
                            .filter(seat -> ownerOf(cluster, spread, seat) != owner)
                            .toList();
            cluster.kill(owner);

            assertThat(elsewhere).isNotEmpty().allSatisfy(seat -> append(spread, seat, ""));
        }
    }

    static int ownerOf(LocalCluster cluster, RidgelineClient with, String key) {
        int partition = with.append("probe").partitionKey(key).event("T", "{}").send().partition();
        return cluster.numbers().stream()
                .filter(number -> cluster.partitionsOf(number).contains(partition))
                .findFirst()
                .orElseThrow();
    }
}
