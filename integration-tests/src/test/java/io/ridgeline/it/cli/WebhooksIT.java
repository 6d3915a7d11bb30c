package io.ridgeline.it.cli;

import static io.ridgeline.it.cli.WebhookReceiver.reply;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.cloudevents.jackson.JsonFormat;
import io.ridgeline.client.CloudEvents;
import io.ridgeline.client.Erase;
import io.ridgeline.client.EventData;
import io.ridgeline.client.Group;
import io.ridgeline.client.GroupStatus;
import io.ridgeline.client.ParkedStream;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.it.cli.WebhookReceiver.Request;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.spi.tck.FreePorts;
import io.smallrye.certs.CertificateGenerator;
import io.smallrye.certs.CertificateRequest;
import io.smallrye.certs.Format;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// `ridgeline group forward`. Each test has a group of its own, for the streams that begin with its
/// name, and the official library verifies every request.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class WebhooksIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final String SECRET = "whsec_" + "b2xk".repeat(8);
    private static final String NEW_SECRET = "whsec_" + "bmV3".repeat(8);
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Path folder = TestEnvironment.folder(WebhooksIT.class, "node");
    private final Path secretFile = folder.resolve("webhook.secret");
    private final Node node =
            Node.on(folder.resolve("data")).with("ridgeline.partitions", "2").start();
    private final Cli cli = Cli.inThisJvm(folder, node.port());
    private final RidgelineClient client =
            RidgelineClient.builder().servers("127.0.0.1:" + node.port()).timeout(PATIENCE).build();
    private final List<WebhookReceiver> receivers = new ArrayList<>();

    private InetSocketAddress address = new InetSocketAddress(0);
    private String url = "";

    @BeforeEach
    void prepare() throws IOException {
        Files.writeString(secretFile, SECRET + "\n");
        address = new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), FreePorts.tcp());
        url = "http://127.0.0.1:" + address.getPort() + "/hook";
    }

    @AfterEach
    void verifySignatures() {
        List<Request> all = receivers.stream().flatMap(each -> each.requests().stream()).toList();
        receivers.forEach(WebhookReceiver::close);
        receivers.clear();
        assertThat(all)
                .allMatch(each -> each.isSignedWith(SECRET) || each.isSignedWith(NEW_SECRET));
    }

    @AfterAll
    void stop() {
        client.close();
        node.close();
    }

    private WebhookReceiver receive(WebhookReceiver.Script script) throws IOException {
        receivers.add(new WebhookReceiver(HttpServer.create(address, 0), script));
        return receivers.getLast();
    }

    /// {@return a group that parks a stream at its second failure}
    private Group group(String name) {
        return client.group(name)
                .streamPrefix(name + "-")
                .attempts(2)
                .backoff(Duration.ofMillis(1));
    }

    private void append(String... streams) {
        Stream.of(streams).forEach(each -> client.append(each).event("Happened", "{}").send());
    }

    private String[] arguments(String line) {
        List<String> all = new ArrayList<>(List.of(("group forward " + line).split(" ", -1)));
        all.addAll(List.of("--url", url, "--secret-file", secretFile.toString()));
        return all.toArray(String[]::new);
    }

    private Outcome forward(String line) {
        return succeeded(cli.run(arguments(line)));
    }

    private Command.Running start(String line) {
        return cli.command(arguments(line)).start();
    }

    private static Outcome succeeded(Outcome outcome) {
        assertThat(outcome.exit()).as("%s", outcome).isZero();
        return outcome;
    }

    private static void until(Callable<Boolean> condition) {
        Awaitility.await().atMost(PATIENCE).pollDelay(Duration.ZERO).until(condition);
    }

    /// {@return the events of a request, each as `stream@version`}
    private static List<String> names(Request request) {
        try {
            JsonNode body = JSON.readTree(request.body());
            return (body.isArray() ? body.valueStream() : Stream.of(body))
                    .map(each ->
                            each.get("subject").asText()
                                    + "@"
                                    + each.get("ridgelineversion").asText())
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<String> names(List<Request> requests) {
        return requests.stream().flatMap(each -> names(each).stream()).toList();
    }

    private List<ParkedStream> awaitParked(String group, int streams) {
        until(() -> client.groups().status(group).parkedStreams() == streams);
        return client.groups().parked(group, "", 100).streams();
    }

    private void assertNothingHasFailed(String group) {
        GroupStatus status = client.groups().status(group);
        assertThat(status.failedAttempts()).isZero();
        assertThat(status.parkedStreams()).isZero();
    }

    @Test
    void eventsArriveInOrderAsCloudEventsAndNoTextOfThemIsInAHeader() throws IOException {
        String stream = "text-\"ü😀\u2028X-Evil: 1.%0d%0a/../\u202e";
        client.append(stream)
                .event("a.b\u2029\\\"X-Evil: 2", "{\r\n\"a\":\"😀\"}")
                .event(EventData.of("Bytes", "image/png", new byte[] {-1, 0, '\n'}))
                .event(
                        EventData.json("Stored", "1")
                                .withMetadata(
                                        """
                                        {"specversion":"1.0","id":"a.b\\r\\nX-Evil: 3","source":"/s","type":"t"}\
                                        """))
                .send();
        group("text").create();
        WebhookReceiver receiver = receive((_, exchange) -> reply(exchange, 204, ""));

        assertThat(forward("text --count 3").out())
                .isEqualTo("forwarded: 3 events to http://127.0.0.1:" + address.getPort() + "\n");

        assertThat(receiver.requests())
                .map(Request::body)
                .isEqualTo(
                        client.read(Source.stream(stream)).stream()
                                .map(event -> new String(CloudEvents.toJson(event), UTF_8))
                                .toList());
        assertThat(receiver.requests())
                .allSatisfy(each -> {
                    assertThat(new JsonFormat().deserialize(each.body().getBytes(UTF_8)))
                            .isNotNull();
                    assertThat(each.target()).isEqualTo("POST /hook");
                    assertThat(each.header("Content-Type"))
                            .isEqualTo("application/cloudevents+json; charset=utf-8");
                    assertThat(each.header("webhook-id")).matches("msg_[0-9a-f]{32}");
                    assertThat(each.headers().entrySet().toString())
                            .doesNotContainIgnoringCase("evil");
                });
    }

    @Test
    void eventsWithTheSameIdHaveDifferentWebhookIds() throws IOException {
        EventData event = EventData.json("Happened", "{}").withId(new UUID(1, 2));
        group("twin").create();
        // Ids are unique only within a partition.
        for (int i = 0; i < 16; i++) {
            client.append("twin-" + i).event(event).sendAsync().handle((_, _) -> true).join();
        }
        WebhookReceiver receiver = receive((_, exchange) -> reply(exchange, 200, "ok"));

        forward("twin --count 2");

        assertThat(receiver.requests())
                .map(each -> each.header("webhook-id"))
                .hasSize(2)
                .doesNotHaveDuplicates();
    }

    @Test
    void aLongOutageParksNothingAndKeepsTheWebhookId() throws IOException {
        append("outage-a", "outage-a", "outage-b");
        group("outage").create();
        WebhookReceiver receiver =
                receive((request, exchange) -> {
                    exchange.getResponseHeaders().add("Retry-After", "0");
                    // The first three connections are closed without an answer.
                    if (request.number() > 23) {
                        reply(exchange, 202, "");
                    } else if (request.number() > 3) {
                        reply(exchange, List.of(429, 502, 503, 504).get(request.number() % 4), "");
                    }
                });

        Outcome outcome = forward("outage --count 3");

        List<Request> requests = receiver.requests();
        assertThat(names(requests.subList(23, requests.size())))
                .containsExactly("outage-a@0", "outage-a@1", "outage-b@0");
        assertThat(requests.subList(0, 24))
                .map(each -> each.header("webhook-id"))
                .containsOnly(requests.getFirst().header("webhook-id"));
        assertThat(outcome.err()).contains("uses up no attempts", "accepts events again");
        assertNothingHasFailed("outage");
    }

    @Test
    void aRejectedEventWaitsForRetryAfterAndOtherStreamsGoOn() throws IOException {
        append("later-1");
        group("later").shared().create();
        List<Long> nanos = new CopyOnWriteArrayList<>();
        WebhookReceiver receiver =
                receive((request, exchange) -> {
                    nanos.add(System.nanoTime());
                    if (request.number() == 1) {
                        append("later-2");
                    }
                    exchange.getResponseHeaders().add("Retry-After", "3");
                    WebhookReceiver.reply(exchange, request.number() == 1 ? 500 : 200, "");
                });

        assertThat(forward("later --count 2").exit()).isZero();

        assertThat(receiver.requests())
                .map(each -> each.body().contains("later-1"))
                .containsExactly(true, false, true);
        assertThat(Duration.ofNanos(nanos.get(2) - nanos.get(0)))
                .isGreaterThan(Duration.ofSeconds(3));
    }

    @Test
    @Tag("ci")
    void aReceiverThatIsNotListeningIsAwaited() throws IOException {
        append("down-a", "down-b");
        group("down").attempts(1).create();
        try (Command.Running member = start("down --count 2 --batch 10")) {
            until(() -> member.err().contains("no connection is accepted"));
            WebhookReceiver receiver = receive((_, exchange) -> reply(exchange, 204, ""));

            succeeded(member.await(PATIENCE));
            assertThat(names(receiver.requests())).containsExactly("down-a@0", "down-b@0");
        }
        assertNothingHasFailed("down");
    }

    @Test
    @Tag("ci")
    void aWaitingMemberOutlastsTheNodesTimeoutAndEndsAtASignal() throws IOException {
        append("wait-a");
        group("wait").attempts(1).create();
        WebhookReceiver receiver =
                receive((request, exchange) -> {
                    exchange.getResponseHeaders().add("Retry-After", "600");
                    reply(exchange, request.number() == 1 ? 429 : 204, "");
                });
        try (Command.Running member = start("wait")) {
            until(() -> member.err().contains("status 429"));
            long generation = client.groups().status("wait").members().getFirst().generation();
            Awaitility.await()
                    .during(Duration.ofSeconds(8))
                    .atMost(PATIENCE)
                    .untilAsserted(() ->
                            assertThat(client.groups().status("wait").members())
                                    .map(GroupStatus.Member::generation)
                                    .containsExactly(generation));

            member.terminate();
            Outcome outcome = member.await(PATIENCE);
            assertThat(outcome.exit()).isEqualTo(143);
            assertThat(outcome.err()).doesNotContain("joining again");
        }
        assertThat(receiver.requests()).hasSize(1);

        forward("wait --count 1");
        assertThat(names(receiver.requests())).containsExactly("wait-a@0", "wait-a@0");
        assertNothingHasFailed("wait");
    }

    @Test
    void anEventThatIsErasedDuringAnOutageIsReplacedByItsNotice() throws IOException {
        client.append("erased-a").event("Registered", "\"Ann\"").send();
        group("erased").erasureNotices().create();
        WebhookReceiver receiver =
                receive((request, exchange) -> {
                    if (request.number() == 1) {
                        client.erasures().erase(Erase.stream("erased-a"));
                    }
                    reply(exchange, request.body().contains("Ann") ? 503 : 204, "");
                });

        forward("erased --count 1");

        JsonNode notice = JSON.readTree(receiver.requests().getLast().body());
        assertThat(notice.get("type").asText()).isEqualTo("$erasure");
        assertThat(notice.get("subject").asText()).isEqualTo("$erased/erased-a");
        assertThat(notice.get("data"))
                .hasToString("{\"stream\":\"erased-a\",\"versions\":[[0,0]]}");
        assertThat(receiver.requests()).noneMatch(each -> each.body().contains("$skipped"));
    }

    @Test
    void aSecretIsRotatedWhileTheMemberRuns() throws IOException {
        append("rotate-a", "rotate-a", "rotate-a", "rotate-a");
        group("rotate").create();
        List<String> files = List.of(NEW_SECRET + "\r\n" + SECRET, "whsec_bmV3", NEW_SECRET, "");
        WebhookReceiver receiver =
                receive((request, exchange) -> {
                    Files.writeString(secretFile, files.get(request.number() - 1));
                    reply(exchange, 204, "");
                });

        Outcome outcome = forward("rotate --count 4");

        assertThat(receiver.requests())
                .map(each -> List.of(each.isSignedWith(SECRET), each.isSignedWith(NEW_SECRET)))
                .containsExactly(
                        List.of(true, false),
                        List.of(true, true),
                        List.of(true, true),
                        List.of(false, true));
        assertThat(outcome.err())
                .containsOnlyOnce("previous secrets")
                .doesNotContain("bmV3", "b2xk");
    }

    @Test
    void onlyThePoisonEventOfABatchIsParked() throws IOException {
        List<String> streams = IntStream.range(0, 12).mapToObj(i -> "batch-" + i).toList();
        streams.forEach(this::append);
        group("batch").shared().attempts(1).create();
        WebhookReceiver receiver =
                receive((request, exchange) ->
                        reply(exchange, names(request).contains("batch-2@0") ? 422 : 200, "bad"));

        Outcome outcome = forward("batch --batch 5 --count 11");

        assertThat(awaitParked("batch", 1))
                .extracting(ParkedStream::stream, ParkedStream::error)
                .containsExactly(tuple("batch-2", "status 422: bad"));
        List<Request> accepted =
                receiver.requests().stream()
                        .filter(each -> !names(each).contains("batch-2@0"))
                        .toList();
        assertThat(names(accepted)).hasSize(11).doesNotHaveDuplicates();
        assertThat(accepted).anyMatch(each -> names(each).size() > 1);
        assertThat(receiver.requests())
                .allMatch(each -> each.body().startsWith("[") && names(each).size() <= 5)
                .map(each -> each.header("Content-Type"))
                .containsOnly("application/cloudevents-batch+json; charset=utf-8");
        assertThat(outcome.err()).contains("is sent event by event");
    }

    @Test
    void aBatchThatBreaksTheConnectionIsSentEventByEvent() throws IOException {
        client.append("large-a")
                .event("Happened", "{}")
                .event("Happened", "{}")
                .event("Happened", "{}")
                .send();
        group("large").attempts(1).create();
        WebhookReceiver receiver =
                receive((request, exchange) -> {
                    if (names(request).size() == 1) {
                        reply(exchange, 204, "");
                    } else {
                        // A slow failure must not make the member give the rest back.
                        Thread.sleep(600);
                    }
                });

        Outcome outcome = forward("large --batch 3 --count 3");

        List<List<String>> requests = receiver.requests().stream().map(WebhooksIT::names).toList();
        assertThat(requests).filteredOn(each -> each.size() > 1).hasSize(1);
        assertThat(requests)
                .filteredOn(each -> each.size() == 1)
                .flatMap(each -> each)
                .containsExactly("large-a@0", "large-a@1", "large-a@2");
        assertThat(outcome.err()).contains("is sent event by event");
        assertNothingHasFailed("large");
    }

    @Test
    void aStatus204ThatAnnouncesABodyAcknowledges() throws IOException {
        append("sloppy-a");
        group("sloppy").create();
        WebhookReceiver receiver =
                receive((_, exchange) -> {
                    exchange.getResponseHeaders().add("Transfer-Encoding", "chunked");
                    reply(exchange, 204, "");
                });

        forward("sloppy --count 1");

        assertThat(receiver.requests()).hasSize(1);
    }

    @Test
    void streamsAreSentInParallelAndEachInOrder() throws IOException {
        append("parallel-a", "parallel-b", "parallel-a", "parallel-b");
        group("parallel").shared().create();
        CountDownLatch both = new CountDownLatch(2);
        WebhookReceiver receiver =
                receive((_, exchange) -> {
                    both.countDown();
                    both.await();
                    reply(exchange, 204, "");
                });

        forward("parallel --concurrency 2 --count 4");

        assertThat(names(receiver.requests()))
                .hasSize(4)
                .containsSubsequence("parallel-a@0", "parallel-a@1")
                .containsSubsequence("parallel-b@0", "parallel-b@1");
    }

    @Test
    void refusalsAreParkedWithAHarmlessReasonAndRedirectsAreNotFollowed() throws IOException {
        append("refuse-307", "refuse-401", "refuse-500", "refuse-200");
        group("refuse").shared().attempts(1).create();
        url = url.replace("//", "//ann:hush-1@") + "?token=hush-2";
        WebhookReceiver receiver =
                receive((request, exchange) -> {
                    exchange.getResponseHeaders().add("Location", "/moved?token=hush-2");
                    reply(
                            exchange,
                            Integer.parseInt(names(request).getFirst().substring(7, 10)),
                            "\u001b[2J\r\n\u0000\u202e" + request.target() + " hush-1");
                });

        Outcome outcome = forward("refuse --count 1");

        String text = "\\u001b[2J \\u0000\\u202ePOST ***?token=*** ***";
        assertThat(awaitParked("refuse", 3))
                .map(ParkedStream::error)
                .containsExactlyInAnyOrder(
                        "status 307: redirects are not followed; put the final address into --url",
                        "status 401: " + text,
                        "status 500: " + text);
        assertThat(outcome.out() + outcome.err()).contains(text).doesNotContain("hush", "\u001b");
        assertThat(receiver.requests())
                .extracting(Request::target, each -> each.header("Authorization"))
                .containsOnly(tuple("POST /hook?token=hush-2", "Basic YW5uOmh1c2gtMQ=="));
    }

    @Test
    @Tag("ci")
    void endlessAndDrippingAnswersAreCutOffAndTheirStatusCounts() throws IOException {
        append("long-500-flood", "long-500-drip", "long-200-flood", "long-200-drip");
        group("long").shared().attempts(1).create();
        CountDownLatch cutOff = new CountDownLatch(4);
        receive((request, exchange) -> {
            String name = names(request).getFirst();
            exchange.sendResponseHeaders(Integer.parseInt(name.substring(5, 8)), 0);
            byte[] part = "😀".repeat(name.contains("drip") ? 1 : 10_000).getBytes(UTF_8);
            try {
                while (true) {
                    exchange.getResponseBody().write(part);
                    exchange.getResponseBody().flush();
                    LockSupport.parkNanos(name.contains("drip") ? 50_000_000 : 0);
                }
            } catch (IOException _) {
                cutOff.countDown();
            }
        });

        forward("long --count 2");

        assertThat(awaitParked("long", 2))
                .allMatch(each -> each.stream().startsWith("long-500"))
                .allMatch(each -> each.error().matches("status 500(: 😀{1,300}…?)?"));
        until(() -> cutOff.getCount() == 0);
    }

    @Test
    @Tag("ci")
    void aTimeoutAfterSendingCountsAsAnAttempt() throws IOException {
        append("hang-a");
        group("hang").attempts(1).create();
        receive((_, _) -> new CountDownLatch(1).await());
        try (Command.Running _ = start("hang --request-timeout 2s")) {
            assertThat(awaitParked("hang", 1))
                    .map(ParkedStream::error)
                    .containsExactly("no answer within 2000 ms (--request-timeout)");
        }
    }

    @Test
    void aReceiverThatIsGoneEndsTheMemberAndParksNothing() throws IOException {
        append("gone-a");
        group("gone").attempts(1).create();
        AtomicBoolean isGone = new AtomicBoolean(true);
        receive((_, exchange) -> reply(exchange, isGone.get() ? 410 : 204, ""));

        assertThat(cli.error(1, arguments("gone")).toString()).contains("RECEIVER_GONE");

        isGone.set(false);
        assertThat(cli.json(arguments("gone --count 1")))
                .hasToString("{\"group\":\"gone\",\"events\":1}");
        assertNothingHasFailed("gone");
    }

    @Test
    @Tag("ci")
    void httpsNeedsATrustedCertificate() throws Exception {
        new CertificateGenerator(folder, true)
                .generate(
                        new CertificateRequest()
                                .withName("receiver")
                                .withCN("receiver")
                                .withFormats(List.of(Format.PKCS12, Format.PEM))
                                .withPassword("password")
                                .withSubjectAlternativeName("IP:127.0.0.1"));
        char[] password = "password".toCharArray();
        KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(
                KeyStore.getInstance(folder.resolve("receiver-keystore.p12").toFile(), password),
                password);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), null, null);
        HttpsServer server = HttpsServer.create(address, 0);
        server.setHttpsConfigurator(new HttpsConfigurator(context));
        receivers.add(new WebhookReceiver(server, (_, exchange) -> reply(exchange, 204, "")));
        url = url.replace("http:", "https:");
        append("tls-a");
        group("tls").attempts(1).create();
        String authority = " --receiver-ca " + folder.resolve("receiver-ca.crt");

        assertTlsFails("tls");
        // The certificate is trusted, but does not have this name.
        url = url.replace("127.0.0.1", "localhost");
        assertTlsFails("tls" + authority);
        url = url.replace("localhost", "127.0.0.1");

        forward("tls --count 1" + authority);
        assertNothingHasFailed("tls");
    }

    private void assertTlsFails(String arguments) throws IOException {
        try (Command.Running member = start(arguments)) {
            until(() -> member.err().contains("TLS has failed"));
            member.terminate();
            member.await(PATIENCE);
        }
        assertThat(receivers.getLast().requests()).isEmpty();
    }

    @Test
    void wrongArgumentsAreRefusedWithoutPrintingASecret() throws IOException {
        assertThat(cli.error(2, arguments("g --batch 0")).toString()).contains("from 1 to 4096");
        assertThat(
                        cli.error(2, "group", "forward", "g", "--url", url, "--secret-file", SECRET)
                                .toString())
                .contains("not the secret itself")
                .doesNotContain("b2xk");
        Files.writeString(secretFile, "");
        assertThat(cli.error(1, arguments("g")).toString()).contains("has 0 secrets");
        url = "127.0.0.1/hush";
        assertThat(cli.error(2, arguments("g")).toString())
                .contains("--url must begin with")
                .doesNotContain("hush");
    }
}
