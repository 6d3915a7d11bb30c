package io.ridgeline.it.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import io.restassured.RestAssured;
import io.restassured.response.Response;
import io.ridgeline.client.Append;
import io.ridgeline.client.AppendResult;
import io.ridgeline.client.EventData;
import io.ridgeline.client.Expect;
import io.ridgeline.client.Group;
import io.ridgeline.client.GroupAffinity;
import io.ridgeline.client.GroupMember;
import io.ridgeline.client.GroupStatus;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RetentionRule;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.SchemaDefinition;
import io.ridgeline.client.Source;
import io.ridgeline.client.TimerChange;
import io.ridgeline.client.process.ProcessDefinition;
import io.ridgeline.client.process.ProcessRunner;
import io.ridgeline.client.process.ProcessState;
import io.ridgeline.client.projection.ReadModel;
import io.ridgeline.client.typed.Changes;
import io.ridgeline.client.typed.TypedClient;
import io.ridgeline.client.typed.TypedTimer;
import io.ridgeline.it.process.Browser;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.h2.jdbcx.JdbcDataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The console's views for the developers of an application, in a real browser, on one node with
/// logins. The reader and the writer are limited to the streams of `shop-`.
@Tag("ci")
@Tag("slow")
class ApplicationConsoleIT {
    private static final Path FOLDER = TestEnvironment.folder(ApplicationConsoleIT.class, "node");
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String MARKUP = "<img src=x onerror=alert(1)>";
    private static final String ROWS = ".scroll tbody tr";

    private static Node node;
    private static RidgelineClient client;
    private static String admin;
    private static String reader;
    private static String writer;
    private static @Nullable Browser started;
    private static String signedIn = "";

    @BeforeAll
    static void start() throws IOException {
        Path users = FOLDER.resolve("users.properties");
        admin = Cli.addUser(FOLDER, users, "alice", "--role", "admin");
        reader = Cli.addUser(FOLDER, users, "bob", "--role", "reader", "--streams", "shop-");
        writer = Cli.addUser(FOLDER, users, "carol", "--role", "writer", "--streams", "shop-");
        node =
                Node.on(FOLDER.resolve("data"))
                        .with("ridgeline.auth.users", users.toString())
                        // The console must also show events that were stored although they do not
                        // match.
                        .with("ridgeline.schema.validation", "warn")
                        .start();
        client =
                RidgelineClient.builder()
                        .servers("127.0.0.1:" + node.port())
                        .token(admin)
                        .timeout(PATIENCE)
                        .build();
    }

    @AfterEach
    void requireNoScriptErrorsAndNoMarkupFromUsers() {
        if (started != null) {
            assertThat(started.errors()).isEmpty();
            assertThat(started.texts("main img")).isEmpty();
        }
    }

    @AfterAll
    static void stop() {
        try (Node _ = node;
                RidgelineClient _ = client) {
            if (started != null) {
                started.close();
            }
        }
    }

    private static String console() {
        return "http://127.0.0.1:%d/console/".formatted(node.managementPort());
    }

    private static Browser open(String token, String view) {
        if (started == null) {
            started = new Browser(FOLDER);
            started.resize(1360, 860);
        }
        if (!token.equals(signedIn)) {
            started.open(console() + "logo.svg");
            started.evaluate("sessionStorage.setItem('ridgeline-token', arguments[0])", token);
            signedIn = token;
        }
        started.open(console() + "#/" + view);
        return started;
    }

    private static void fill(Browser browser, String name, String value) {
        browser.evaluate("document.getElementsByName(arguments[0])[0].value = ''", name);
        browser.type("[name=%s]".formatted(name), value);
    }

    sealed interface Input {}

    record Ordered(String text) implements Input {}

    sealed interface Step {}

    record Noted(String text) implements Step {}

    record Due() implements Step {}

    record Checkout(boolean hasEnded) implements ProcessState<Checkout, Step> {
        @Override
        public Checkout apply(Step step) {
            return this;
        }
    }

    private static ProcessRunner<Checkout, Step> startCheckout(String name, AtomicBoolean isDown) {
        TypedTimer<Step> timer = TypedTimer.after("payment", Duration.ofDays(9), new Due());
        ProcessDefinition<Checkout, Step> process =
                ProcessDefinition.builder(name, Step.class, new Checkout(false))
                        .streamPrefix("shop-sale-")
                        .onInputByStream(
                                Ordered.class,
                                "shop-sale-",
                                (_, it) -> Changes.of(new Noted(it.text()), timer))
                        .onTimer(Due.class, (_, _) -> Changes.none())
                        .onEvent(
                                Noted.class,
                                (_, _, _) -> {
                                    if (isDown.get()) {
                                        throw new IllegalStateException("down " + MARKUP);
                                    }
                                })
                        .build();
        return ProcessRunner.builder(client, process).attempts(1).build().start();
    }

    @Test
    void anInstanceOfAProcessIsShownWithinTheUsersStreamsAndOnlyOperatorsRetryIt() {
        AtomicBoolean isDown = new AtomicBoolean(true);
        try (var _ = startCheckout("shop-checkout", isDown);
                var _ = startCheckout("secret", new AtomicBoolean())) {
            TypedClient.of(client)
                    .events(Input.class)
                    .append("shop-sale-7", List.of(new Ordered(MARKUP)))
                    .send();

            Browser browser = open(reader, "processes");
            browser.awaitText(ROWS, "shop-checkout");
            assertThat(browser.texts(ROWS)).hasSize(1);
            browser.press(ROWS + " a");
            browser.awaitText("#failures", "handler", "down " + MARKUP);
            browser.press("#failures tbody a");
            browser.awaitText("#events", "Noted", MARKUP);
            browser.awaitText("#timers", "payment", "Due");
            browser.awaitText("#failures", "down " + MARKUP);
            assertThat(browser.texts("[name=process-retry]")).isEmpty();
            open(reader, "processes?process=secret&key=7")
                    .awaitText("[role=alert]", "no process 'secret'");

            isDown.set(false);
            open(admin, "processes?process=shop-checkout&key=7").awaitText("#failures", "handler");
            browser.screenshot("process");
            browser.press("[name=process-retry]");
            browser.awaitText("#failures", "retries 1 failure", "Nothing is parked");
        } finally {
            // Other tests count the groups and the timers.
            for (String name : List.of("shop-checkout", "secret")) {
                Stream.of(".router", ".decisions", ".handlers")
                        .forEach(it -> client.groups().delete(name + it, false));
                client.timers().pending(name + "/events/7").forEach(client.timers()::cancel);
            }
        }
    }

    private static ConditionFactory patiently() {
        return Awaitility.await().atMost(PATIENCE).pollDelay(Duration.ZERO).pollInSameThread();
    }

    /// Chooses an option by its value. Typing its text would depend on the browser's timer.
    private static void choose(Browser browser, String name, String value) {
        browser.awaitCount("select[name=%s]".formatted(name), 1);
        browser.evaluate(
                """
                Object.assign(document.querySelector(`select[name=${arguments[0]}]`), {value: arguments[1]})
                  .dispatchEvent(new Event('change', {bubbles: true}))\
                """,
                name,
                value);
    }

    /// Refreshes the table of the groups until it contains some texts.
    private static void awaitGroups(Browser browser, String... texts) {
        patiently()
                .untilAsserted(() -> {
                    String shown = String.join("\n", browser.texts("#progress"));
                    if (!Stream.of(texts).allMatch(shown::contains)) {
                        browser.press("#progress button");
                    }
                    assertThat(shown).contains(texts);
                });
    }

    /// Sends a request of the page. Single quotes stand for double quotes.
    private static String post(String token, String name, String json) {
        return send(token, name, json, "X-Ridgeline-Console").asString();
    }

    private static Response send(String token, String name, String json, String header) {
        return RestAssured.given()
                .header(header, "true")
                .header("Authorization", "Bearer " + token)
                .contentType("application/json")
                .body(json.replace('\'', '"'))
                .post(console() + "api/" + name);
    }

    private static AppendResult appendEffect(
            String stream, String type, String json, Object cause) {
        String metadata =
                """
                {"$causationId":"%s","$correlationId":"checkout-8f3a",\
                "traceparent":"00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01"}\
                """
                        .formatted(cause);
        return client.append(stream)
                .event(EventData.json(type, json).withMetadata(metadata))
                .send();
    }

    private static UUID id(AppendResult result) {
        return result.eventIds().getFirst();
    }

    private static GroupMember failAtVersion(Group group, long version) {
        return group.attempts(1)
                .listener(new GroupMember.Listener() {})
                .start(event -> {
                    if (event.version() == version) {
                        throw new IllegalStateException("the mail server refused the address");
                    }
                });
    }

    @Test
    void theGroupsShowEachProjectionWithItsVersions() {
        JdbcDataSource database = new JdbcDataSource();
        database.setUrl("jdbc:h2:mem:console;DB_CLOSE_DELAY=-1");
        IntFunction<ReadModel> version =
                number ->
                        ReadModel.builder(client, database, "sales", number)
                                .streamPrefix("sale-")
                                .tablesSql("CREATE TABLE sales (id VARCHAR)")
                                .onEvent((event, sql) ->
                                        sql.batch("INSERT INTO sales VALUES (?)", event.stream()))
                                .ignoreErasures()
                                .build();
        version.apply(1).start().close();
        try (ReadModel current = version.apply(2).start()) {
            current.after(
                    client.append("sale-1").event("Sold", "{}").send().position(),
                    Duration.ofMinutes(1));

            Browser browser = open(admin, "groups?prefix=sales");

            browser.awaitText(
                    "main",
                    "Caught up in",
                    "sales\tv1\tneither running nor retired\t0\t1",
                    "sales\tv2\tlive\t1\t0");
            browser.screenshot("projections");
        } finally {
            Stream.of("sales.v1", "sales.v2")
                    .forEach(group -> client.groups().delete(group, false));
        }
    }

    @Test
    void anEventShowsItsCausesItsEffectsAndItsGroups() {
        UUID checkout =
                id(client.append("carts-17").event("CartCheckedOut", "{\"items\":2}").send());
        AppendResult order =
                appendEffect("shop-order-17", "OrderPlaced", "{\"totalCents\":24990}", checkout);
        UUID payment =
                id(
                        appendEffect(
                                "shop-payment-17",
                                "PaymentRequested",
                                "{\"cents\":24990}",
                                id(order)));
        appendEffect("stock-tent", "StockReserved", "{\"sku\":\"TENT-2\"}", id(order));
        appendEffect("shop-order-17", "OrderPaid", "{\"method\":\"card\"}", payment);
        appendEffect("shop-order-18", "OrderPlaced", "{}", MARKUP);
        client.group("reports").type("OrderPlaced").create();
        client.group("unrelated").streamPrefix("shop-order-").type("Other").create();
        try (GroupMember _ =
                        failAtVersion(
                                client.group("receipts").shared().streamPrefix("shop-order-17"),
                                0);
                GroupMember _ = client.group("orders").streamPrefix("shop-order-").start(_ -> {})) {
            Browser browser = open(admin, "events?stream=shop-order-17&version=0");
            browser.awaitText("dialog", "OrderPlaced", "24990");
            browser.screenshot("event");
            browser.press("dialog [href*=causes]");
            browser.awaitText("#scan", "Finished", "3 effects in 4 events");
            assertThat(browser.texts(".tree .link"))
                    .containsExactly(
                            "CartCheckedOut",
                            "OrderPlaced",
                            "PaymentRequested",
                            "OrderPaid",
                            "StockReserved");
            assertThat(browser.texts(".tree ul ul ul .link")).containsExactly("OrderPaid");
            browser.awaitText("#causes", "checkout-8f3a", "4bf92f3577b34da6a3ce929d0e0e4736");
            awaitGroups(
                    browser,
                    "orders\texclusive\tpassed",
                    "receipts\tshared\tparked",
                    "refused the address",
                    "reports\texclusive\tpending");
            assertThat(browser.texts("#progress " + ROWS)).hasSize(3);
            browser.screenshot("causes");

            browser.press(".tree ul ul ul [href*=causes]");
            awaitGroups(browser, "receipts\tshared\tblocked", "Waits for version 0");

            open(reader, "causes?stream=shop-order-17&version=0");
            browser.awaitText("#causes", checkout + " was not found", "Finished");
            assertThat(browser.texts(".tree .link"))
                    .containsExactly("OrderPlaced", "PaymentRequested", "OrderPaid");
            browser.awaitText("#progress", "orders", "receipts");
            assertThat(browser.texts("#progress " + ROWS)).hasSize(2);
            open(reader, "causes?stream=shop-order-18&version=0");
            browser.awaitText("#causes", MARKUP + "' is not the id of an event");
            open(reader, "causes?stream=carts-17&version=0");
            browser.awaitText("[role=alert]", "PERMISSION_DENIED");
        }
        List.of("reports", "unrelated", "receipts", "orders")
                .forEach(group -> client.groups().delete(group, false));
    }

    @Test
    void aLongChainIsFollowedInSteps() {
        Append chain = client.append("chain");
        UUID cause = UUID.randomUUID();
        // However slow its steps are, the first run finds 50 to 99 effects.
        for (int i = 0; i <= 100; i++) {
            String metadata = "{\"$causationId\":\"%s\"}".formatted(cause);
            cause = UUID.randomUUID();
            chain.event(
                    EventData.json("Linked", "{}")
                            .withCreated(Instant.parse("2020-01-01T00:00:00Z"))
                            .withId(cause)
                            .withMetadata(metadata));
        }
        chain.send();

        Browser browser = open(admin, "causes?stream=chain&version=0");
        browser.awaitText("#scan", "Paused", "events, up to 2");
        // The chain is imported, so a further pass begins at the oldest event.
        patiently()
                .untilAsserted(() -> {
                    browser.evaluate(
                            "[...document.querySelectorAll('#scan button')].find(each => each.innerText === 'Continue')?.click()");
                    assertThat(browser.texts("#scan").getFirst())
                            .contains("Finished", "100 effects");
                });
        assertThat(post(admin, "causes", "{'stream':'chain','version':55}"))
                .contains("there are earlier causes");
    }

    @Test
    void causesThatFormACircleEnd() {
        UUID id = UUID.randomUUID();
        client.append("circle")
                .event(
                        EventData.json("T", "1")
                                .withId(id)
                                .withMetadata("{\"$causationId\":\"%s\"}".formatted(id)))
                .send();
        assertThat(post(admin, "causes", "{'stream':'circle','version':0}"))
                .contains("form a circle");
    }

    @Test
    void aSearchInDataAndMetadataCanBeStoppedAndContinued() {
        client.append("shop-notes").event("Noted", "{\"text\":\"Grüße " + MARKUP + "\"}").send();
        client.append("secret-notes").event("Noted", "\"grüße\"").send();
        for (int batch = 0; batch < 11; batch++) {
            Append append = client.append("shop-clicks");
            for (int i = 0; i < 1_000; i++) {
                append.event("Clicked", "{}");
            }
            append.send();
        }
        client.append("shop-notes")
                .event(EventData.json("Noted", "{}").withMetadata("{\"by\":\"GRÜßE\"}"))
                .send();

        Browser browser = open(reader, "events");
        browser.awaitCount(ROWS, 50);
        // Holds back the second step of the scan until it is stopped.
        browser.evaluate(
                """
                (() => {
                  const original = fetch;
                  let steps = 0;
                  window.fetch = (url, options) => url === 'api/search' && ++steps === 2
                    ? new Promise((_, reject) => options.signal.addEventListener('abort', reject))
                    : original(url, options);
                })()\
                """);
        browser.type("[name=text]", "grüße" + Browser.ENTER);
        browser.awaitText("#scan", "Searching", "1 result in", "back to 2");
        browser.screenshot("searching");
        browser.press("#scan button");
        browser.awaitText("#scan", "Stopped", "1 result in");
        browser.press("#scan button");
        browser.awaitText("#scan", "Finished", "2 results", "back to the oldest");
        assertThat(browser.texts("mark")).containsExactly("GRÜßE", "Grüße");
        browser.awaitText(ROWS, "metadata", MARKUP);

        open(reader, "events?stream=shop-clicks&text=absent");
        browser.awaitText("#scan", "Finished", "0 results in 11,000 events");
        // The events that a filter without an index excludes count too, so they end a step.
        assertThat(post(reader, "search", "{'stream':'shop-clicks','type':'Absent','text':'{'}"))
                .contains("\"items\":[]", "\"next\":{\"from\":");
        assertThat(post(reader, "search", "{'prefix':'shop-absent','text':'{'}"))
                .contains("\"items\":[]", "\"next\":{\"before\":");
        assertThat(post(reader, "search", "{'text':'%s'}".formatted("x".repeat(201))))
                .contains("enter 1 to 200");

        open(reader, "events?text=wanted&live=true");
        browser.awaitText("#tail", "live");
        client.append("shop-tail").event("Other", "1").event("Match", "\"wanted\"").send();
        browser.awaitText(ROWS, "Match");
        assertThat(browser.texts(ROWS)).hasSize(1);
    }

    @Test
    void recentStreamsLeadToTheirMetadataAndRetention() {
        client.retention()
                .set(RetentionRule.ofPrefix("shop-sensor-").withMaxAge(Duration.ofDays(90)));
        client.retention()
                .setMetadata(
                        "shop-sensor-a",
                        "",
                        "{\"$maxCount\":100,\"owner\":\"" + MARKUP + "\"}",
                        Expect.any());
        for (String name : List.of("a", "b", "c", "a")) {
            client.append("shop-sensor-" + name).event("Measured", "{\"celsius\":21.5}").send();
        }
        client.append("secret-sensor").event("Measured", "{}").send();

        Browser browser = open(admin, "streams");
        browser.press(".tabs [href*=recent]");
        browser.awaitText(ROWS + ":first-child", "secret-sensor", "Measured");
        browser.screenshot("recent");

        open(reader, "streams");
        browser.awaitText(ROWS, "shop-sensor-b");
        assertThat(browser.texts(ROWS + " td:first-child"))
                .startsWith("shop-sensor-a", "shop-sensor-c", "shop-sensor-b")
                .doesNotHaveDuplicates()
                .noneMatch(name -> name.contains("secret"));
        browser.press(ROWS + " a");
        browser.awaitText(
                "#stream",
                "0 to 1",
                "shop-sensor-* keeps events for 90 days",
                "metadata keeps the newest 100 events, in place of",
                "\"$maxCount\": 100",
                MARKUP);
        browser.awaitCount(ROWS, 2);
        assertThat(browser.texts("[href*=append]")).isEmpty();
        browser.screenshot("stream");
        // This rule is wider than the reader's own streams.
        RetentionRule wide = RetentionRule.ofPrefix("sh").withMaxCount(1_000_000);
        client.retention().set(wide);
        client.append("shop-cut").event("Old", "1").event("New", "2").send();
        client.retention().setMetadata("shop-cut", "", "{\"$tb\":1}", Expect.any());
        assertThat(post(reader, "stream", "{'stream':'shop-cut'}"))
                .contains("\"prefix\":\"sh\"", "\"enforced\":null");
        client.retention().remove(wide);
        assertThat(post(reader, "stream", "{'stream':'secret-sensor'}"))
                .contains("PERMISSION_DENIED");
    }

    @Test
    void avroAndProtobufAreDecodedByTheirSchemas() {
        client.schemas()
                .register(
                        "ParcelWeighed",
                        SchemaDefinition.avro(
                                """
                                {"type":"record","name":"ParcelWeighed","fields":[
                                  {"name":"parcel","type":"string"},{"name":"grams","type":"int"}]}
                                """));
        DescriptorProto.Builder message = DescriptorProto.newBuilder().setName("ParcelShipped");
        message.addFieldBuilder()
                .setName("carrier")
                .setNumber(1)
                .setType(FieldDescriptorProto.Type.TYPE_STRING);
        FileDescriptorSet files =
                FileDescriptorSet.newBuilder()
                        .addFile(
                                FileDescriptorProto.newBuilder()
                                        .setName("parcel.proto")
                                        .addMessageType(message))
                        .build();
        client.schemas()
                .register("ParcelShipped", SchemaDefinition.protobuf(files.toByteArray(), ""));
        HexFormat hex = HexFormat.of();
        client.append("shop-parcel-1")
                .event(EventData.of("ParcelWeighed", "avro/binary", hex.parseHex("047031d00f")))
                .event(
                        EventData.of(
                                        "ParcelShipped",
                                        "application/protobuf",
                                        hex.parseHex("0a0344484c"))
                                .withSchemaId(1))
                .event(EventData.of("ParcelShipped", "application/protobuf", hex.parseHex("1001")))
                .send();

        Browser browser = open(reader, "events?stream=shop-parcel-1");
        browser.awaitText(
                ROWS,
                "{\"parcel\":\"p1\",\"grams\":1000}",
                "{\"carrier\":\"DHL\"}",
                "2 bytes of binary data");
        browser.press(ROWS + " button");
        browser.awaitText("dialog", "does not match schema 1", "10 01");
        open(reader, "events?stream=shop-parcel-1&version=1");
        browser.awaitText("dialog", "decoded from Protobuf", "\"carrier\": \"DHL\"");
        browser.screenshot("decoded");
        browser.press("dialog [href*=schemas]");
        browser.awaitText("#schema", "message ParcelShipped {\n  string carrier = 1;");
        browser.awaitText(ROWS, "avro", "protobuf", "backward-transitive");
        browser.press(ROWS + " [href*=Weighed]");
        browser.awaitText("#schema", "\"name\": \"grams\"");
        browser.screenshot("schemas");

        open(reader, "events?stream=shop-parcel-1&text=1000");
        browser.awaitText(
                "#scan", "Finished", "1 result in 3 events", "1 event could not be decoded");

        // A tail reports the events that it cannot decode, and learns of their schema later.
        open(reader, "events?stream=shop-parcel-2&text=1000&live=true");
        browser.awaitText("#tail", "live");
        client.append("shop-parcel-2")
                .event(EventData.of("ParcelShipped", "application/protobuf", hex.parseHex("1001")))
                .send();
        browser.awaitText("#tail", "1 event could not be decoded");
        client.schemas().register("ParcelCounted", SchemaDefinition.avro("\"int\""));
        patiently()
                .untilAsserted(() -> {
                    client.append("shop-parcel-2")
                            .event(
                                    EventData.of(
                                            "ParcelCounted", "avro/binary", hex.parseHex("d00f")))
                            .send();
                    assertThat(browser.texts("mark")).contains("1000");
                });
    }

    @Test
    void aWriterAppendsAnEventOnce() {
        Browser browser = open(writer, "events?stream=shop-manual");
        browser.press("#stream [href*=append]");
        browser.type("[name=data]", "{oops}");
        browser.type("[name=type]", "Corrected");
        browser.type("[name=metadata]", "{\"by\":\"carol\"}");
        browser.type("[name=tags]", "region=eu");
        browser.press("#append");
        browser.awaitText("#outcome", "The data is not valid JSON", "double-quote");
        fill(browser, "data", "{\"cents\": 9007199254740993}");
        browser.type("[name=expect]", "3" + Browser.ENTER);
        browser.awaitText("#outcome", "VERSION_CONFLICT");
        fill(browser, "expect", "new" + Browser.ENTER);
        browser.awaitText("#outcome", "Appended as version 0 of shop-manual");
        browser.screenshot("append");
        // Other values in between do not change the id of these.
        fill(browser, "expect", "3" + Browser.ENTER);
        browser.awaitText("#outcome", "VERSION_CONFLICT");
        assertThat(browser.texts("#outcome").getFirst()).doesNotContain("may be stored");
        fill(browser, "expect", "new" + Browser.ENTER);
        browser.awaitText("#outcome", "already stored as version 0");
        try (var events = client.read(Source.stream("shop-manual")).linearizable().stream()) {
            assertThat(events.map(ApplicationConsoleIT::describe))
                    .containsExactly(
                            "Corrected {\"cents\": 9007199254740993} {\"by\":\"carol\"} [eu]");
        }
        fill(browser, "stream", "secret-manual" + Browser.ENTER);
        browser.awaitText("#outcome", "PERMISSION_DENIED");
        // One node cannot lose its quorum, so the page gets such an answer from here.
        browser.evaluate(
                """
                (() => {
                  const original = fetch;
                  window.fetch = async (url, options) => {
                    if (url !== 'api/append') return original(url, options);
                    window.fetch = original;
                    return Response.json({error: 'QUORUM_UNAVAILABLE', message: 'no quorum', outcome: 'UNKNOWN'}, {status: 503});
                  };
                })()\
                """);
        browser.press("#append");
        browser.awaitText("#outcome", "QUORUM_UNAVAILABLE", "may be stored");

        String event =
                "{'stream':'shop-manual','type':'T','data':'1','id':'%s'}"
                        .formatted(UUID.randomUUID());
        assertThat(post(reader, "append", event))
                .contains("PERMISSION_DENIED", "\"outcome\":\"NOTHING_HAPPENED\"");
        assertThat(send(writer, "append", event, "X-Other").statusCode()).isEqualTo(403);
        assertThat(client.range("shop-manual", "").count()).isOne();
    }

    private static String describe(RecordedEvent event) {
        return String.join(
                " ",
                event.type(),
                event.dataText(),
                event.metadataText(),
                event.tagValues("region").toString());
    }

    @Test
    void groupsOfAllModesAreCreatedResetAndDeleted() {
        client.append("shop-jobs-1").event("Queued", "1").event("Queued", "2").send();
        for (String mode : List.of("exclusive", "shared", "by event")) {
            String name = "jobs-" + mode.replace(' ', '-');
            Browser browser = open(reader, "groups");
            browser.press("[href$=new-group]");
            choose(browser, "mode", mode.replace(' ', '-'));
            browser.type("[name=group]", name);
            choose(browser, "from", "end");
            if (mode.equals("by event")) {
                choose(browser, "affinity", "stream");
                browser.press("#create");
                browser.awaitText("#outcome", "PERMISSION_DENIED");
                browser.screenshot("new-group");
            }
            browser.type("[name=prefixes]", "shop-jobs-");
            browser.press("#create");
            browser.awaitText(".group-facts", name, mode.replace(' ', '-'), "prefix shop-jobs-");
            assertThat(browser.texts("main button")).isEmpty();
        }
        assertThat(client.groups().status("jobs-by-event").affinity())
                .contains(GroupAffinity.STREAM);
        assertThat(
                        post(
                                admin,
                                "create-group",
                                "{'group':'jobs-shared','mode':'shared','from':'end'}"))
                .contains("jobs-shared exists");
        assertThat(post(admin, "create-group", "{'group':'g','mode':'shared','from':'time'}"))
                .contains("the time is missing");
        assertThat(
                        post(
                                reader,
                                "operation",
                                "{'operation':'group-delete','group':'jobs-shared','execute':true}"))
                .contains("PERMISSION_DENIED");

        for (String name : List.of("jobs-exclusive", "jobs-shared", "jobs-by-event")) {
            Browser browser = open(admin, "groups?group=" + name);
            browser.awaitText(".group-facts", name);
            browser.press("[name=group-reset]");
            if (name.equals("jobs-shared")) {
                choose(browser, "from", "time");
                browser.press("[name=group-reset]");
                browser.type("[name=time]", "2020-01-01 18:00");
                browser.screenshot("reset");
            }
            browser.press("#dry-run");
            browser.awaitText(
                    "#outcome",
                    "Dry run",
                    "has 2 events to handle",
                    name.equals("jobs-shared")
                            ? "to the commit time 2020-01-01 18:00:00"
                            : "to the oldest event");
            patiently()
                    .untilAsserted(
                            () -> assertThat(client.groups().status(name).lagEvents()).hasValue(0));
            confirm(browser);
            browser.awaitText(".group-facts .facts > :first-child dd", "2");

            browser.press("[name=group-delete]");
            browser.awaitText("#outcome", "Dry run", "its events stay");
            assertThat(client.groups().list()).map(GroupStatus::name).contains(name);
            confirm(browser);
            assertThat(client.groups().list()).map(GroupStatus::name).doesNotContain(name);
        }

        Browser browser = open(admin, "audit");
        browser.awaitText(
                ROWS,
                "Create group",
                "mode by event",
                "stream prefixes shop-jobs-",
                "Reset group",
                "start oldest event",
                "start new events",
                "Delete group",
                "As recorded");
        browser.screenshot("audit");
    }

    private static void confirm(Browser browser) {
        browser.type("#understood", " ");
        browser.press("#execute");
        browser.awaitText("#outcome", "Done");
    }

    @Test
    void aFindingNamesItsGroupWhoseParkedEventCanBeOpened() {
        client.append("shop-outbox")
                .event("MailQueued", "{\"to\":\"ada@example.org\"}")
                .event("MailQueued", "{\"to\":\"nobody\"}")
                .event("MailQueued", "{\"to\":\"grace@example.org\"}")
                .send();
        try (GroupMember _ =
                failAtVersion(
                        client.group("mail")
                                .source(Source.stream("shop-outbox"))
                                .byEvent()
                                .member("mailer-1"),
                        1)) {
            Browser browser = open(admin, "overview");
            browser.awaitText(
                    "#findings", "Failures in a group: mail", "ridgeline group retry mail --all");
            browser.screenshot("finding");
            browser.press("#findings [href$='group=mail']");
            browser.awaitText("#parked", "Parked events", "refused the address");
            browser.screenshot("by-event");
            browser.press("#parked [href*=version]");
            browser.awaitText("dialog[open]", "Version 1 of shop-outbox", "nobody");

            // Later events overtake the parked one.
            open(admin, "causes?stream=shop-outbox&version=2");
            awaitGroups(browser, "mail\tby-event\tpassed");
            assertThat(post(admin, "progress", "{'stream':'shop-outbox','version':1}"))
                    .contains("\"state\":\"PARKED\"");

            open(admin, "groups?group=mail");
            browser.press("#parked tbody [name=group-skip]");
            browser.awaitText("#outcome", "Dry run", "shop-outbox");
            confirm(browser);
            browser.awaitText("#parked", "No event is parked.");
        }
        client.groups().delete("mail", false);
    }

    @Test
    void timersAreListedFiredCancelledAndResumed() {
        Instant later = Instant.parse("2100-01-01T00:00:00Z");
        client.append("shop-timed")
                .event("Placed", "{}")
                .timer("payment", later, "PaymentDue")
                .timer(MARKUP, later.plusSeconds(60), MARKUP)
                .send();
        client.append("imported")
                .timer(TimerChange.at("late", Instant.EPOCH, "Reminded").paused())
                .send();

        Browser browser = open(reader, "events?stream=shop-timed");
        browser.awaitText("#timers", "payment", "PaymentDue", MARKUP);
        browser.screenshot("stream-timers");
        browser.press("nav [href$=timers]");
        browser.awaitCount(ROWS, 2);
        assertThat(browser.texts("main button[name^=timer-]")).isEmpty();

        open(admin, "timers?stream=shop-timed").awaitCount(ROWS, 2);
        browser.press("[name=timer-fire]");
        browser.awaitText(
                "#outcome", "Dry run", "timer payment of shop-timed appends PaymentDue now");
        browser.screenshot("timers");
        assertThat(client.timers().pending("shop-timed")).hasSize(2);
        confirm(browser);
        browser.awaitCount(ROWS, 1);

        browser.press("[name=timer-cancel]");
        browser.awaitText("#outcome", "Dry run", MARKUP);
        client.append("shop-timed").timer(MARKUP, later, "Replaced").send();
        browser.type("#understood", " ");
        browser.press("#execute");
        browser.awaitText("#outcome", "is not pending");
        browser.awaitText(ROWS, "Replaced");
        browser.press("[name=timer-cancel]");
        confirm(browser);
        browser.awaitText("main", "No timers found.");
        assertThat(client.read(Source.stream("shop-timed")).stream().map(RecordedEvent::type))
                .containsExactly("Placed", "PaymentDue");

        open(admin, "timers?due=true").awaitText(ROWS, "imported", "due", "paused");
        browser.press("[name=timer-resume]");
        confirm(browser);
        patiently().until(() -> client.read(Source.stream("imported")).first().isPresent());
        open(admin, "audit").awaitText("main", "Fire timer", "Cancel timer", "Resume timers");
    }
}
