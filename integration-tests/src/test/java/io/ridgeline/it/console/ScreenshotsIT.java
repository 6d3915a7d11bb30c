package io.ridgeline.it.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ridgeline.admin.Admin;
import io.ridgeline.admin.LayoutChange;
import io.ridgeline.admin.NodeStatus;
import io.ridgeline.client.EventData;
import io.ridgeline.client.GroupMember;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.it.process.Browser;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.SlowDisk;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Stages the pictures of the console in the manual, with the events of `examples/shop-events`.
/// `integration-tests/take-screenshots` runs it and copies them.
@Tag("long")
@Processes
class ScreenshotsIT {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final int WIDTH = 1360;

    /// The time for which the charts show a healthy cluster, and then a slow disk.
    private static final Duration CHART_PHASE = Duration.ofSeconds(20);

    private static final Map<String, String> FAILED_RECEIPTS =
            Map.of(
                    "order-1042", "the mail server refused the address",
                    "order-1017", "no receipt template for the language 'pt'");

    private final Path folder = TestEnvironment.folder(ScreenshotsIT.class, "console");

    @Test
    void theConsoleShowsTheShop() throws IOException {
        Iterator<JsonNode> events = shopEvents();
        Path users = folder.resolve("users.properties");
        String token = Cli.addUser(folder, users, "alice", "--role", "admin");
        try (Browser browser = new Browser(folder);
                LocalCluster cluster =
                        LocalCluster.of(
                                        folder,
                                        3,
                                        node -> node.with("ridgeline.auth.users", users.toString()))
                                .start();
                RidgelineClient client =
                        RidgelineClient.builder()
                                .servers(cluster.addresses())
                                .token(token)
                                .timeout(PATIENCE)
                                .build()) {
            String console =
                    "http://127.0.0.1:%d/console/".formatted(cluster.node(1).managementPort());
            browser.resize(WIDTH, 860);
            browser.open(console + "logo.svg");
            browser.evaluate("sessionStorage.setItem('ridgeline-token', arguments[0])", token);
            Admin.of(client).changeLayout(LayoutChange.balance());
            Awaitility.await()
                    .atMost(PATIENCE)
                    .until(() ->
                            Admin.of(client).status().partitions().stream()
                                            .map(NodeStatus.Partition::coordinator)
                                            .filter(node -> !node.isEmpty())
                                            .distinct()
                                            .count()
                                    == 3);
            for (int i = 0; i < 600; i++) {
                append(client, events.next());
            }

            browser.open(console + "#/events");
            takeEvents(browser);
            browser.open(console + "#/overview");
            takeOverview(browser, cluster, () -> append(client, events.next()));

            client.group("sales-report").type("OrderPlaced").create();
            try (GroupMember _ = sendReceipts(client, "mailer-1");
                    GroupMember _ = sendReceipts(client, "mailer-2");
                    GroupMember _ =
                            client.group("shipping").streamPrefix("order-").start(_ -> {})) {
                browser.open(console + "#/groups?group=receipts");
                takeGroup(browser);
                browser.open(console + "#/causes?stream=order-1042&version=0");
                takeCauses(browser);
            }
            assertThat(browser.errors()).isEmpty();
        }
    }

    private Iterator<JsonNode> shopEvents() throws IOException {
        String script = TestEnvironment.root().resolve("examples/shop-events").toString();
        String lines = Command.of(folder, script, "3000").run().out();
        return new ObjectMapper().readerFor(JsonNode.class).readValues(lines);
    }

    /// Unlike an import, single appends keep each effect after its cause.
    private static void append(RidgelineClient client, JsonNode line) {
        client.append(line.get("stream").asText())
                .event(
                        EventData.json(line.get("type").asText(), line.get("data").toString())
                                .withId(UUID.fromString(line.get("id").asText()))
                                .withMetadata(line.get("metadata").toString())
                                .withTag("region", line.at("/tags/region").asText()))
                .send();
    }

    private static GroupMember sendReceipts(RidgelineClient client, String member) {
        return client.group("receipts")
                .shared()
                .streamPrefix("order-")
                .attempts(3)
                .member(member)
                .listener(new GroupMember.Listener() {})
                .start(event -> {
                    String error = FAILED_RECEIPTS.get(event.stream());
                    if (error != null) {
                        throw new IllegalStateException(error);
                    }
                });
    }

    private static void takeEvents(Browser browser) {
        browser.awaitCount("main tbody tr", 50);
        browser.press("#theme");
        take(browser, "events");
        browser.press("#theme");
    }

    private void takeOverview(Browser browser, LocalCluster cluster, Runnable append) {
        browser.awaitCount(".node", 3);
        browser.awaitText("[data-node=n3]", System.getProperty("ridgeline.version"));
        try (ScheduledExecutorService load = Executors.newSingleThreadScheduledExecutor()) {
            ScheduledFuture<?> _ =
                    load.scheduleWithFixedDelay(append, 0, 10, TimeUnit.MILLISECONDS);
            letChartsGrow(browser);
            try (SlowDisk _ = new SlowDisk(folder, cluster.node(2), Duration.ofMillis(200))) {
                letChartsGrow(browser);
                browser.awaitText("#findings", "Disk slow: n2");
                browser.awaitText("#phases", "fsync");
                takeWholePage(browser, "overview");
            }
        }
    }

    private static void letChartsGrow(Browser browser) {
        Awaitility.await()
                .pollDelay(CHART_PHASE)
                .atMost(PATIENCE)
                .until(() -> browser.texts("history-chart canvas").size() == 3);
    }

    private static void takeGroup(Browser browser) {
        browser.awaitCount("#parked tbody tr", FAILED_RECEIPTS.size());
        browser.awaitText("#members", "mailer-1", "mailer-2");
        takeWholePage(browser, "group");
    }

    private static void takeCauses(Browser browser) {
        browser.awaitText("#scan", "Finished");
        Awaitility.await()
                .atMost(PATIENCE)
                .until(() -> {
                    String shown = String.join("\n", browser.texts("#progress"));
                    if (shown.contains("passed") && shown.contains("parked")) {
                        return true;
                    }
                    browser.press("#progress button");
                    return false;
                });
        takeWholePage(browser, "causes");
    }

    private static void takeWholePage(Browser browser, String name) {
        browser.resize(WIDTH, 100);
        browser.resize(WIDTH, browser.evaluate("document.documentElement.scrollHeight").asInt());
        take(browser, name);
    }

    private static void take(Browser browser, String name) {
        browser.evaluate("(document.activeElement.blur(), scrollTo(0, 0))");
        browser.screenshot("console-" + name);
    }
}
