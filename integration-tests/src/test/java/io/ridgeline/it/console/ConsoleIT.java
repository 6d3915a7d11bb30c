package io.ridgeline.it.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.restassured.RestAssured;
import io.ridgeline.api.v1.ListAuditRecordsRequest;
import io.ridgeline.client.Append;
import io.ridgeline.client.AppendResult;
import io.ridgeline.client.EventData;
import io.ridgeline.client.GroupMember;
import io.ridgeline.client.Position;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.StreamPage;
import io.ridgeline.client.Subscription;
import io.ridgeline.it.process.Browser;
import io.ridgeline.it.process.Certificates;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.SlowDisk;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/// The console in a real browser, by keyboard, on three nodes with TLS and logins. The tests with
/// faults come last.
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Processes
class ConsoleIT {
    private static final Path FOLDER = TestEnvironment.folder(ConsoleIT.class, "cluster");
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String MARKUP = "<img src=x onerror=alert(1)>";
    private static final String ROWS = ".scroll tbody tr";
    private static final int ORDER_EVENTS = 70;

    private static Certificates certificates;
    private static LocalCluster cluster;
    private static RidgelineClient client;
    private static String admin;
    private static String reader;
    private static @Nullable Browser started;

    @BeforeAll
    static void start() throws IOException {
        certificates = new Certificates(Files.createDirectories(FOLDER.resolve("tls")), "olga");
        Path users = FOLDER.resolve("users.properties");
        admin = Cli.addUser(FOLDER, users, "alice", "--role", "admin");
        reader = Cli.addUser(FOLDER, users, "bob", "--role", "reader", "--streams", "orders-");
        Files.writeString(
                users,
                Files.readString(users)
                        + "olga.roles=operator\nolga.streams=orders-\nolga.certificate=CN=olga\n");
        cluster =
                LocalCluster.of(
                        FOLDER,
                        3,
                        node ->
                                certificates
                                        .configure(node)
                                        .replacing("ridgeline.tls.reload", "1h")
                                        .with("ridgeline.auth.users", users.toString()));
        cluster.start();
        client =
                RidgelineClient.builder()
                        .servers(cluster.addresses())
                        .tls(certificates.authority())
                        .token(admin)
                        .timeout(PATIENCE)
                        .build();
        Append orders = client.append("orders-1042");
        for (int i = 0; i < ORDER_EVENTS; i++) {
            orders.event(
                    EventData.json(
                                    i % 10 == 9 ? "OrderPaid" : "ItemAdded",
"""
{"order":9007199254740993,"customer":{"name":"Ada Lovelace","returning":true},\
"items":[{"sku":"TENT-%d","price":249.90}]}\
"""
                                            .formatted(i))
                            .withTag("region", i < 20 ? "us" : "eu"));
        }
        orders.send();
        client.append(MARKUP)
                .event(EventData.json(MARKUP, '"' + MARKUP + '"').withTag("k", MARKUP))
                .send();
        // The console shows the events that the answering node knows to be confirmed.
        for (Node node : cluster.nodes()) {
            try (RidgelineClient direct =
                            RidgelineClient.builder()
                                    .servers("127.0.0.1:" + node.port())
                                    .tls(certificates.authority())
                                    .token(admin)
                                    .readTimeout(PATIENCE)
                                    .build();
                    var events = direct.read(Source.all()).linearizable().stream()) {
                assertThat(events.count()).isEqualTo(ORDER_EVENTS + 1);
            }
        }
    }

    @AfterEach
    void requireNoScriptErrors() {
        if (started != null) {
            assertThat(started.errors()).isEmpty();
        }
    }

    @AfterAll
    static void stop() {
        try (LocalCluster _ = cluster;
                RidgelineClient _ = client) {
            if (started != null) {
                started.close();
            }
        }
    }

    private static Browser browser() {
        if (started == null) {
            started = new Browser(FOLDER);
        }
        started.resize(1360, 860);
        return started;
    }

    private static String console() {
        return "https://127.0.0.1:%d/console/".formatted(cluster.node(1).managementPort());
    }

    private static Browser enterToken(String token, String view) {
        Browser browser = browser();
        browser.open(console() + "logo.svg");
        browser.evaluate("sessionStorage.clear()");
        browser.open(console() + "#/" + view);
        browser.type("[name=token]", token + Browser.ENTER);
        return browser;
    }

    /// Sends a request of the page, with the client certificate, and a token unless it is empty.
    private static JsonNode post(String token, String name, String json) throws Exception {
        return sendWithCertificate(
                HttpRequest.newBuilder(URI.create(console() + "api/" + name))
                        .header("X-Ridgeline-Console", "true")
                        .header("Authorization", "Bearer " + token)
                        .POST(HttpRequest.BodyPublishers.ofString(json.replace('\'', '"'))));
    }

    private static JsonNode sendWithCertificate(HttpRequest.Builder request) throws Exception {
        JdkSslContext tls =
                (JdkSslContext)
                        SslContextBuilder.forClient()
                                .sslProvider(SslProvider.JDK)
                                .trustManager(certificates.authority().toFile())
                                .keyManager(
                                        certificates.clientCertificate().toFile(),
                                        certificates.clientKey().toFile())
                                .build();
        try (HttpClient http = HttpClient.newBuilder().sslContext(tls.context()).build()) {
            return new ObjectMapper()
                    .readTree(
                            http.send(
                                            request.timeout(PATIENCE).build(),
                                            HttpResponse.BodyHandlers.ofString())
                                    .body());
        }
    }

    private static void awaitAnswer(String token, String name, String json, String... parts) {
        Awaitility.await()
                .atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .untilAsserted(
                        () -> assertThat(post(token, name, json).toString()).contains(parts));
    }

    @Test
    void aClientCertificateHasItsRightsOnAllNodes() throws Exception {
        awaitAnswer("", "nodes", "{}", "\"failures\":{}", "n3");
        awaitAnswer("", "events", "{'stream':'orders-1042'}", "PERMISSION_DENIED", "olga");
        awaitAnswer("", "streams", "{}", "orders-1042");
        assertThat(post("", "streams", "{'prefix':'<'}").get("items")).isEmpty();
    }

    @Test
    void theHttpApiOnTheSamePortTakesACertificateOrAToken() throws Exception {
        URI streams = URI.create(console()).resolve("/v1/streams");
        URI stream = URI.create(streams + "/orders-1042");

        assertThat(sendWithCertificate(HttpRequest.newBuilder(streams)).findValuesAsText("stream"))
                .containsExactly("orders-1042");
        assertThat(sendWithCertificate(HttpRequest.newBuilder(stream)).toString())
                .contains("PERMISSION_DENIED", "olga");
        assertThat(
                        sendWithCertificate(
                                        HttpRequest.newBuilder(stream)
                                                .header("Authorization", "Bearer " + reader))
                                .get("events"))
                .hasSize(ORDER_EVENTS);
    }

    @Test
    void requestsNeedALoginAndARole() {
        for (String name : List.of("nodes", "subscribers", "audit", "streams", "operation")) {
            awaitAnswer(reader, name, "{}", "PERMISSION_DENIED");
        }
        awaitAnswer(reader, "tail", "{'stream':'secret'}", "PERMISSION_DENIED");
        awaitAnswer("wrong", "events", "{}", "UNAUTHENTICATED");
    }

    @Test
    void everyOperationHasADryRun() {
        Map.ofEntries(
                        Map.entry("transfer", "partition 1"),
                        Map.entry("verify", "n3 intact"),
                        Map.entry("sync", "on n2 would copy 0 entries"),
                        Map.entry("drain", "can be drained"),
                        Map.entry("return", "can return"),
                        Map.entry("rebuild", "would be deleted"),
                        Map.entry("quorum", "write quorum 2 → 3"),
                        Map.entry("add", "no replica to move"),
                        Map.entry("replace", "n9"),
                        Map.entry("move", "n9"),
                        Map.entry("remove", "WOULD_LOSE_REDUNDANCY"),
                        Map.entry("balance", "no replica to move"),
                        Map.entry("split", "partition 1 continues in"),
                        Map.entry("merge", "enter both numbers"),
                        Map.entry("upgrade", "use the newest version"),
                        Map.entry("skip", "the last sequence is"),
                        Map.entry("recover", "COMMAND_REFUSED"),
                        Map.entry("rejoin", "is not fenced"))
                .forEach((operation, answer) ->
                        awaitAnswer(
                                "",
                                "operation",
"""
{'operation':'%s', 'partition':'1', 'partitions':'1', 'node':'n2',
 'nodes':'n2', 'to':'n9', 'sequence':'999999', 'reason':'test', 'write':'3'}\
"""
                                        .formatted(operation),
                                answer));
        awaitAnswer("", "audit", "{'user':'olga'}", "\"items\":[]", "\"failures\":{}");
    }

    @Test
    void coordinatorsCanBeMoved() {
        awaitAnswer(
                admin,
                "operation",
                "{'operation':'transfer', 'partitions':'4, 5', 'node':'n3', 'execute':true}",
                "n3 coordinates partition 4",
                "n3 coordinates partition 5");
    }

    @Test
    void aPageOfStreamsEndsAfterALimitedAmountOfWork() {
        // The lookup of each stream reads this large entry.
        Append append =
                client.append("bulk-0")
                        .partitionKey("bulk")
                        .event(EventData.of("T", "a/b", new byte[400_000]));
        for (int i = 1; i < 60; i++) {
            append.stream("bulk-" + i).event("T", "{}");
        }
        append.send();
        Awaitility.await()
                .atMost(PATIENCE)
                .untilAsserted(() ->
                        assertThat(streamPages("bulk-"))
                                .allMatch(page -> page.streams().size() < 60)
                                .flatMap(StreamPage::streams)
                                .hasSize(60)
                                .doesNotHaveDuplicates());
    }

    @Test
    void theStreamWithExactlyTheNameComesFirst() {
        // A page of others is older.
        Append append = client.append("late-0").partitionKey("late");
        for (int i = 0; i < 60; i++) {
            append.stream("late-" + i).event("T", "{}");
        }
        append.stream("late").event("T", "{}").send();

        awaitAnswer(admin, "streams", "{'prefix':'late'}", "{\"items\":[{\"stream\":\"late\",");
        awaitAnswer("", "streams", "{'prefix':'late'}", "\"items\":[]");
    }

    @Test
    void aNameCannotReverseTheTextAroundIt() {
        client.append("turn-\u202eed").event("T", "\"\u009b\"").send();
        awaitAnswer(admin, "streams", "{'prefix':'turn-'}", "turn-");

        Browser browser = enterToken(admin, "streams?prefix=turn-");
        browser.awaitText(ROWS, "turn-\\u202eed");
        // The link has the real name.
        browser.press(ROWS + " a");
        browser.awaitText(ROWS, "\"\\u009b\"");
    }

    private static List<StreamPage> streamPages(String prefix) {
        List<StreamPage> pages = new ArrayList<>(List.of(client.streams(prefix, "", 1_000)));
        while (!pages.getLast().nextPageToken().isEmpty()) {
            pages.add(client.streams(prefix, pages.getLast().nextPageToken(), 1_000));
        }
        return pages;
    }

    @Test
    void aReaderSeesOnlyItsEvents() {
        Browser browser = enterToken("wrong", "events");
        browser.awaitText("[role=alert]", "No user has this token");
        browser.screenshot("login");
        enterToken(reader, "events");
        browser.awaitCount(ROWS, 50);
        browser.press(".more button");
        browser.awaitCount(".more", 0);
        assertThat(browser.texts(ROWS))
                .hasSize(ORDER_EVENTS)
                .doesNotHaveDuplicates()
                .allMatch(row -> row.contains("orders-1042"));
        assertThat(browser.texts("nav a"))
                .containsExactly(
                        "Events",
                        "Streams",
                        "Groups",
                        "Processes",
                        "Timers",
                        "Schemas",
                        "Overview");
        browser.press("nav [href$=overview]");
        browser.awaitText(ROWS, "n3", "alive");
        browser.press("#sign-out");
        browser.awaitText("button", "Sign in");
    }

    @Test
    void eventsAreFoundByStreamTypeAndTag() {
        Browser browser = enterToken(admin, "streams");
        browser.type("[name=prefix]", "orders-" + Browser.ENTER);
        browser.awaitText(".filters", "Open by exact name");
        browser.awaitCount(ROWS, 1);
        browser.press(ROWS + " a");
        browser.awaitCount(ROWS, 50);
        browser.press("#theme");
        assertThat(browser.evaluate("getComputedStyle(document.body).colorScheme").asText())
                .isIn("dark", "light");
        browser.press(ROWS + " button");
        browser.awaitText("dialog pre", "{\n  \"order\": 9007199254740993,\n", "249.90");
        browser.screenshot("event");
        browser.type("dialog button", Browser.ESCAPE);
        browser.awaitCount("dialog[open]", 0);
        browser.press("#theme");
        browser.type("[name=type]", "OrderPaid");
        browser.type("[name=tag]", "region=us" + Browser.ENTER);
        browser.awaitCount(ROWS, 2);
        browser.awaitText(ROWS, "TENT-9", "TENT-19");

        browser.press("nav [href$=streams]");
        browser.type("[name=prefix]", "orders-" + Browser.ENTER);
        browser.awaitText(".filters", "Events of these streams");
        browser.screenshot("streams");
        browser.press(".filters [href*='events?prefix']");
        browser.awaitCount(ROWS, 50);
        browser.type("[name=type]", "OrderPaid");
        browser.type("[name=tag]", "region=us" + Browser.ENTER);
        browser.awaitCount(ROWS, 2);
        browser.screenshot("filters");
    }

    @Test
    void theNewestEventsOfAllPartitionsComeFirstAndAreFoundByTimeAndId() {
        List<AppendResult> results = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            results.add(
                    client.append("customers-" + i)
                            .event("CustomerRegistered", "{\"name\":\"Customer %d\"}".formatted(i))
                            .send());
            results.add(
                    client.append("baskets-" + i)
                            .event(
                                    EventData.json(
                                                    "BasketOpened",
                                                    "{\"customer\":%d,\"currency\":\"EUR\"}"
                                                            .formatted(i))
                                            .withTag("region", i % 3 == 0 ? "us" : "eu"))
                            .send());
        }
        List<String> newestFirst =
                results.reversed().stream().map(it -> it.streams().getFirst().stream()).toList();
        String streams = ROWS + " td:nth-child(2)";
        Browser browser = enterToken(admin, "events");
        Awaitility.await()
                .atMost(PATIENCE)
                .untilAsserted(() -> {
                    browser.press(".filters .primary");
                    browser.awaitCount(ROWS, 50);
                    assertThat(browser.texts(streams)).isEqualTo(newestFirst.subList(0, 50));
                });
        browser.press("#theme");
        browser.screenshot("events");
        browser.press("#theme");
        browser.press(".more button");
        browser.awaitCount(ROWS, 100);
        assertThat(browser.texts(streams).subList(0, 60)).isEqualTo(newestFirst);

        browser.type("[name=type]", "BasketOpened");
        browser.type("[name=until]", results.get(5).commitTime().orElseThrow() + Browser.ENTER);
        browser.awaitCount(ROWS, 3);
        assertThat(browser.texts(streams)).containsExactly("baskets-2", "baskets-1", "baskets-0");
        browser.press("nav [href$=events]");
        browser.awaitCount(ROWS, 50);
        browser.type("[name=id]", results.get(40).eventIds().getFirst() + Browser.ENTER);
        browser.awaitCount(ROWS, 1);
        browser.press(ROWS + " button");
        browser.awaitText("dialog", "customers-20", Long.toString(results.get(40).lastOrdinal()));

        browser.open(console() + "#/events?stream=baskets-0&until=2023-01-01");
        browser.awaitText("main", "No events found.");
        browser.open(console() + "#/events?stream=baskets-0&until=2090-01-01+18:00");
        browser.awaitText(ROWS, "BasketOpened");
        awaitAnswer(admin, "events", "{'until':'2026-02-30'}", "is not a time");
        awaitAnswer(admin, "events", "{'id':'1-2-3-4-5'}", "enter a whole UUID");
        awaitAnswer(
                reader,
                "events",
                "{'id':'%s'}".formatted(results.getFirst().eventIds().getFirst()),
                "\"items\":[]");
    }

    @Test
    void anEventWithMarkupIsShownAsTextAndCanBeSkipped() {
        Browser browser = enterToken(admin, "streams?prefix=%3C");
        browser.awaitText(ROWS, MARKUP);
        browser.press(ROWS + " a");
        browser.press(ROWS + " button");
        browser.awaitText("dialog pre", MARKUP);
        assertThat(browser.texts("main img")).isEmpty();

        browser.press("dialog [href*=skip]");
        browser.type("[name=reason]", "malicious");
        dryRun(browser);
        assertThat(typeOfMarkupEvent()).isEqualTo(MARKUP);
        browser.type("#understood", " ");
        browser.screenshot("operations");
        browser.press("#execute");
        browser.awaitText("#outcome", "Done");
        assertThat(typeOfMarkupEvent()).isEqualTo("$skipped");
        browser.press("nav [href$=audit]");
        browser.awaitText(ROWS, "alice", "Skip event", "malicious");
        browser.screenshot("audit");
    }

    @Test
    void eventsAreErasedAfterADryRunAndAConfirmation() {
        String stream = "patient " + MARKUP;
        client.append(stream)
                .event(EventData.json("Admitted", "1").withTag("name", "Ada =" + MARKUP))
                .event("Examined", "2")
                .send();
        Browser browser = enterToken(admin, "erasure");
        browser.press("nav [href$='by=tag']");
        browser.type("[name=tagKey]", "name");
        browser.type("[name=tagValue]", "Ada");
        browser.press("#dry-run");
        browser.awaitText("#outcome", "Nothing to do");
        browser.awaitCount("#execute", 0);
        browser.type("[name=tagValue]", " =" + MARKUP);
        dryRun(browser);
        browser.awaitText("#outcome", "1 record in 1 stream would be erased", stream);
        assertThat(browser.texts("main img")).isEmpty();
        assertThat(browser.evaluate("location.href").asText()).doesNotContain("Ada");
        browser.press("#execute");
        assertThat(erased(stream)).as("without the confirmation").containsExactly(false, false);

        browser.type("#understood", " ");
        browser.awaitText("#receipt", "n3");
        browser.screenshot("erasure");
        browser.press("#execute");
        browser.awaitText("#outcome", "Done", "1 record in 1 stream erased");
        assertThat(erased(stream)).containsExactly(true, false);
        browser.awaitText(
                "#receipt", "All erasures are finished", "n1", "n2", "n3", "Out of reach");

        browser.open(console() + "#/events?prefix=patient&type=Examined");
        browser.press(ROWS + " button");
        browser.press("dialog [href*=erasure]");
        dryRun(browser);
        browser.type("#understood", " ");
        browser.press("#execute");
        browser.awaitText("#outcome", "Done");
        assertThat(erased(stream)).containsExactly(true, true);
    }

    private static List<Boolean> erased(String stream) {
        try (var events = client.read(Source.stream(stream)).linearizable().stream()) {
            return events.map(RecordedEvent::isErased).toList();
        }
    }

    @Test
    void anErasureIsADryRunByDefaultAndNeedsItsRole() {
        String orders = "{'by':'stream', 'stream':'orders-1042'";
        awaitAnswer(admin, "erase", orders + "}", "\"dryRun\":true", "\"events\":" + ORDER_EVENTS);
        awaitAnswer(admin, "erase", "{'by':'key', 'key':'orders-1042'}", "\"streams\":1");
        awaitAnswer(admin, "erase", "{'by':'key', 'execute':true}", "INVALID_REQUEST");
        awaitAnswer("", "erase", orders + ", 'execute':true}", "PERMISSION_DENIED");
        awaitAnswer("", "receipt", "{}", "outOfReach");
        awaitAnswer(reader, "receipt", "{}", "PERMISSION_DENIED");
    }

    @Test
    @Order(Order.DEFAULT + 1)
    void parkedStreamsAreFoundRetriedAndSkipped() {
        Set<String> handled = ConcurrentHashMap.newKeySet();
        AtomicBoolean isFixed = new AtomicBoolean();
        for (String stream : List.of("orders-7", "orders-8", "orders-9")) {
            client.append(stream).event("OrderBilled", "{}").send();
        }
        try (GroupMember _ =
                client.group("billing")
                        .shared()
                        .streamPrefix("orders-")
                        .type("OrderBilled")
                        .attempts(2)
                        .member("billing-0")
                        .listener(new GroupMember.Listener() {})
                        .start(event -> {
                            if (!isFixed.get() && !event.stream().equals("orders-9")) {
                                throw new IllegalStateException(
                                        event.stream().equals("orders-7")
                                                ? "the card has expired"
                                                : "unknown currency " + MARKUP);
                            }
                            handled.add(event.stream());
                        })) {
            String parked = "#parked tbody tr";
            Browser browser = enterToken(reader, "groups");
            browser.awaitText(ROWS, "billing", "shared");
            browser.screenshot("groups");
            browser.press(ROWS + " a");
            browser.awaitText(parked, "the card has expired", MARKUP);
            assertThat(browser.texts("main img, main button")).isEmpty();
            awaitAnswer(
                    reader,
                    "operation",
                    "{'operation':'group-pause', 'group':'billing', 'execute':true}",
                    "PERMISSION_DENIED");
            awaitAnswer(
                    admin,
                    "operation",
                    "{'operation':'group-skip', 'group':'billing', 'all':true, 'execute':true}",
                    "repeat the dry run");

            enterToken(admin, "overview");
            browser.awaitText("#findings", "Group billing has 2 parked streams");
            browser.press("#findings [href$='group=billing']");
            browser.awaitCount(parked, 2);
            browser.awaitText("#members", "billing-0", "100 %");
            browser.screenshot("group");
            browser.press("[name=group-pause]");
            browser.awaitText(".group-facts", "paused");
            browser.press("[name=group-resume]:enabled");
            browser.awaitText("#outcome", "delivers events again");

            browser.press(parked + ":last-child [name=group-skip]");
            browser.awaitText("#outcome", "Dry run", "orders-8 at version 0");
            browser.type("#understood", " ");
            browser.screenshot("group-skip");
            browser.press("#execute");
            browser.awaitText("#outcome", "Done");
            browser.awaitCount(parked, 1);
            isFixed.set(true);
            browser.press(parked + " [name=group-retry]");
            browser.awaitText("#parked", "No stream is parked.");
            client.group("billing").await(Position.START, PATIENCE);
            assertThat(handled).containsExactlyInAnyOrder("orders-7", "orders-9");
        }
        client.groups().delete("billing", false);
    }

    /// Repeats the dry run while a takeover makes it fail.
    private static void dryRun(Browser browser) {
        Awaitility.await()
                .atMost(PATIENCE)
                .untilAsserted(() -> {
                    browser.press("#dry-run");
                    browser.awaitCount("fieldset:enabled", 1);
                    assertThat(browser.texts("#outcome").getFirst())
                            .contains("Dry run: nothing has changed");
                });
    }

    private static String typeOfMarkupEvent() {
        try (var events = client.read(Source.stream(MARKUP)).linearizable().stream()) {
            return events.findFirst().orElseThrow().type();
        }
    }

    @Test
    void withoutLoginsOtherSitesAndHostNamesAreRefused() {
        Browser browser = browser();
        try (Node open =
                Node.on(TestEnvironment.folder(ConsoleIT.class, "open").resolve("data"))
                        .with("ridgeline.console.hosts", "known.test")
                        .start()) {
            browser.open("http://rebound.test:" + open.managementPort());
            browser.awaitText("[role=alert]", "ridgeline.console.hosts");
            browser.open("http://known.test:%d/console".formatted(open.managementPort()));
            browser.awaitText("[data-node=n1]", "Coordinates 32 of 32");

            // A page of another site, without the content security policy of the console.
            browser.open("http://other.test:%d/q/health/live".formatted(open.managementPort()));
            browser.evaluate(
"""
fetch(arguments[0], {method: 'POST', headers: {'X-Ridgeline-Console': 'true'},
    body: '{"operation": "balance", "execute": true, "token": 0}'}).catch(() => null)\
""",
                    "http://known.test:%d/console/api/operation".formatted(open.managementPort()));
            assertThat(
                            open.admin()
                                    .listAuditRecords(ListAuditRecordsRequest.getDefaultInstance())
                                    .getRecordsList())
                    .isEmpty();
            Awaitility.await("the browser's report")
                    .atMost(PATIENCE)
                    .until(() -> browser.errors().toString().contains("CORS"));
        }
    }

    @Test
    void theConsoleCanBeTurnedOff() {
        try (Node off =
                Node.on(TestEnvironment.folder(ConsoleIT.class, "off").resolve("data"))
                        .with("ridgeline.console.enabled", "false")
                        .start()) {
            String console = "http://127.0.0.1:%d/console/".formatted(off.managementPort());
            RestAssured.get(console).then().statusCode(404);
            RestAssured.post(console + "api/session").then().statusCode(404);
        }
    }

    @Test
    @Order(Order.DEFAULT + 1)
    void aLayoutChangeNeedsTheVersionOfItsDryRun() {
        awaitAnswer(
                admin,
                "operation",
                "{'operation':'balance', 'execute':true, 'token':'99'}",
                "COMMAND_REFUSED");
        Browser browser = enterToken(admin, "operations?operation=balance");
        dryRun(browser);
        browser.press("#execute");
        browser.awaitText("#outcome", "Done", " to move");
    }

    @Test
    @Order(Order.DEFAULT + 2)
    void aSlowDiskIsShownAtTheTop() {
        Browser browser = enterToken(admin, "overview");
        browser.awaitCount(".node", 3);
        try (ScheduledExecutorService load = Executors.newSingleThreadScheduledExecutor()) {
            ScheduledFuture<?> _ =
                    load.scheduleWithFixedDelay(
                            ConsoleIT::appendSomewhere, 0, 20, TimeUnit.MILLISECONDS);

            try (SlowDisk _ = new SlowDisk(FOLDER, cluster.node(2), Duration.ofMillis(200))) {
                browser.awaitText("#findings", "Disk slow: n2", "DISK_SLOW", "Next step");
                browser.awaitText("[data-node=n2] .facts .warning", "Disk sync");
                browser.awaitCount("history-chart canvas", 3);
                browser.awaitText("#phases", "fsync", "n2");

                browser.screenshot("overview");
                browser.resize(390, 1600);
                assertThat(browser.evaluate("document.documentElement.scrollWidth").asInt())
                        .isLessThanOrEqualTo(390);
                browser.screenshot("phone");
            }
        }
    }

    private static void appendSomewhere() {
        CompletableFuture<?> _ =
                client.append("carts-" + UUID.randomUUID()).event("CartCreated", "{}").sendAsync();
    }

    @Test
    @Order(Order.DEFAULT + 3)
    void theLiveTailAndTheMapSurviveAKilledNode() {
        Browser browser = enterToken(admin, "events?type=Shipped");
        browser.press("[name=live]");
        browser.awaitText("#tail", "live");
        client.append("parcels-1").event("Packed", "{}").event("Shipped", "\"before\"").send();
        browser.awaitText(ROWS, "before");
        cluster.kill(3);
        client.append("parcels-2").event("Shipped", "\"after\"").send();
        browser.awaitText(ROWS, "after");
        assertThat(browser.texts(ROWS)).hasSize(2);

        browser.press("nav [href$=overview]");
        browser.awaitText("[data-node=n3]", "no answer", "Coordinates 0 of 32");
        browser.awaitText("#findings", "Node unreachable: n3");
        browser.screenshot("killed");
        browser.press("nav [href$=partitions]");
        browser.awaitText(ROWS, "n3 silent");
        browser.screenshot("partitions");
        try (Subscription _ =
                client.subscribe(Source.stream("orders-1042")).name("billing").start(_ -> {})) {
            browser.press("nav [href$=subscribers]");
            browser.awaitText(ROWS, "billing", "stream orders-1042");
            browser.awaitText(".notice", "no answer from n3");
            // Leaving the tail has ended its subscription.
            browser.awaitCount(ROWS, 1);
        }
    }

    @Test
    @Tag("long")
    @Order(Order.DEFAULT + 4)
    void aLostQuorumIsRecoveredOnlyWithTheTokenOfADryRun() {
        Browser browser = enterToken(admin, "overview");
        cluster.nodes().stream().skip(1).forEach(Node::kill);
        browser.awaitText("#findings", "PARTITION_UNAVAILABLE");
        awaitAnswer(
                admin,
                "operation",
                "{'operation':'recover', 'partitions':'1', 'reason':'fire', 'execute':true}",
                "repeat the dry run");
        browser.open(console() + "#/operations?operation=recover&partitions=1&reason=fire");
        dryRun(browser);
        browser.type("#understood", " ");
        browser.press("#execute");
        browser.awaitText("#outcome", "Done", "partition 1 continues");
        browser.press("nav [href$=overview]");
        browser.awaitText("#findings", "QUORUM_REDUCED");
    }
}
