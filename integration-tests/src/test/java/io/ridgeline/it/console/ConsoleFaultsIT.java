package io.ridgeline.it.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ridgeline.client.Append;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.it.chaos.NetworkProxy;
import io.ridgeline.it.process.Browser;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.spi.tck.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The console claims nothing that it cannot know. The browser reaches n1 through a link that can
/// be cut.
@Tag("ci")
@Tag("slow")
@Processes
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConsoleFaultsIT {
    private static final String ROWS = ".scroll tbody tr";
    private static final String CLAIMS =
            "(?s).*(All is well|[Hh]ealthy|alive|finished|Loading…|\\bNo \\w+( \\w+)* (found|yet|is|are|has)\\b).*";

    enum Fault {
        FROZEN,
        KILLED,
        CUT_OFF,
        WITHOUT_QUORUM
    }

    private final Path folder = TestEnvironment.folder(ConsoleFaultsIT.class, "cluster");
    private final Path users = folder.resolve("users.properties");
    private final String admin = Cli.addUser(folder, users, "alice", "--role", "admin");
    private final NetworkProxy link = new NetworkProxy();
    private final LocalCluster cluster =
            LocalCluster.of(
                    folder,
                    3,
                    node ->
                            node.loggingIn(admin)
                                    .replacing("ridgeline.partitions", "4")
                                    .with("ridgeline.auth.users", users.toString()));
    private final Browser browser = new Browser(folder);
    private RidgelineClient client;
    private String console;

    @BeforeAll
    void start() {
        cluster.setLauncher(1, cluster.launcher(1).managementPort(FreePorts.tcp()));
        cluster.start();
        client =
                RidgelineClient.builder()
                        .servers(cluster.addresses())
                        .token(admin)
                        .timeout(Duration.ofMinutes(1))
                        .build();
        client.append("order-1").event("Placed", "{}").send();
        console =
                "http://127.0.0.1:%d/console/"
                        .formatted(link.link(0, 1, cluster.node(1).managementPort()));
        browser.resize(1360, 860);
        browser.open(console);
    }

    @AfterEach
    void requireNoScriptErrors() {
        link.heal();
        assertThat(browser.errors()).isEmpty();
    }

    @AfterAll
    void stop() {
        try (cluster;
                browser;
                link) {
            client.close();
        }
    }

    private void open(String view) {
        browser.open(console + "logo.svg");
        browser.evaluate("sessionStorage.setItem('ridgeline-token', arguments[0])", admin);
        browser.open(console + "#/" + view);
        awaitState("current");
    }

    private void awaitState(String... states) {
        browser.awaitCount(
                "#freshness:is([data-state=%s])".formatted(String.join("], [data-state=", states)),
                1);
    }

    private void inject(Fault fault) {
        switch (fault) {
            case FROZEN -> cluster.pause(1);
            case KILLED -> cluster.kill(1);
            case CUT_OFF -> link.cut(1, 0);
            case WITHOUT_QUORUM -> List.of(2, 3).forEach(cluster::pause);
        }
    }

    private void heal(Fault fault) {
        switch (fault) {
            case FROZEN -> cluster.resume(1);
            case KILLED -> cluster.restart(1);
            case CUT_OFF -> link.heal();
            case WITHOUT_QUORUM -> List.of(2, 3).forEach(cluster::resume);
        }
    }

    @ParameterizedTest
    @EnumSource
    void noViewClaimsHealthEmptinessOrSuccess(Fault fault) {
        open("overview");
        List<String> views =
                browser.evaluate("import('./app.js').then(app => Object.keys(app.routes()))")
                        .valueStream()
                        .map(JsonNode::asText)
                        .toList();
        assertThat(views).contains("overview", "events", "erasure", "causes");
        inject(fault);
        try {
            if (fault == Fault.WITHOUT_QUORUM) {
                browser.awaitText("#findings", "n2", "n3");
                browser.evaluate("location.hash = '#/events'");
                browser.awaitText("#freshness", "no quorum");
            } else {
                browser.awaitText("#freshness", "Outdated", "does not answer", "ago");
                assertThat(browser.texts("body").getFirst()).doesNotMatch(CLAIMS);
                browser.screenshot("outdated-" + fault);
            }
            for (String view : views) {
                browser.evaluate("location.hash = '#/' + arguments[0]", view);
                browser.awaitText("h1", view.substring(1).replace('-', ' '));
                if (fault != Fault.WITHOUT_QUORUM || readsEvents(view)) {
                    awaitState("outdated", "failed");
                    assertThat(browser.texts("body").getFirst()).as(view).doesNotMatch(CLAIMS);
                }
                assertThat(browser.texts("body").getFirst())
                        .as(view)
                        .doesNotContain("All is well", "Healthy", "finishConnect");
            }
        } finally {
            heal(fault);
        }
        browser.evaluate("location.hash = '#/groups'");
        awaitState("current");
        browser.awaitText("main", "No consumer groups found.");
    }

    /// The other views have no data, or describe the nodes, which needs no quorum.
    private static boolean readsEvents(String view) {
        return !List.of(
                        "overview",
                        "partitions",
                        "operations",
                        "subscribers",
                        "audit",
                        "append",
                        "new-group")
                .contains(view);
    }

    @ParameterizedTest
    @EnumSource
    void aTailSaysThatItIsInterruptedAndResumesWithoutAGap(Fault fault) {
        String type = "Missed" + fault;
        open("events?live=true&type=" + type);
        browser.awaitText("#tail", "live");
        inject(fault);
        try {
            awaitState("outdated");
            assertThat(browser.texts("#tail").getFirst()).doesNotContain("live");
            assertThat(browser.texts("main").getFirst()).doesNotMatch(CLAIMS);
            if (fault != Fault.WITHOUT_QUORUM) {
                appendForty(type);
            }
        } finally {
            heal(fault);
        }
        if (fault == Fault.WITHOUT_QUORUM) {
            appendForty(type);
        }
        browser.awaitText("#tail", "live");
        browser.awaitCount(ROWS, 40);
    }

    private void appendForty(String type) {
        Append append = client.append("tailed");
        IntStream.range(0, 40).forEach(_ -> append.event(type, "{}"));
        append.send();
    }

    @Test
    void signingOutNeedsNoNode() {
        open("events?stream=order-1");
        browser.awaitText("body", "order-1", "alice");
        link.cut(0, 1);

        browser.press("#sign-out");

        assertThat(browser.texts("body").getFirst())
                .contains("Sign in")
                .doesNotContain("order-1", "alice");
    }

    @Test
    void aLostAnswerIsNoFailureAndBringsNoReceipt() {
        client.append("secret").event("Told", "{}").send();
        open("erasure");
        browser.type("[name=stream]", "secret" + Browser.ENTER);
        browser.type("#understood", " ");
        link.cut(1, 0);
        browser.press("#execute");

        browser.awaitText("#outcome", "No answer", "may have taken effect");
        link.heal();
        awaitState("current");
        assertThat(browser.texts("#receipt, #outcome .critical")).isEmpty();
    }

    @Test
    void aBalanceSpreadsTheCoordinatorsThatWereMovedToOneNode() {
        open("operations?operation=balance");
        execute("Done");
        // The coordinators follow the new layout in the background, and would undo the transfer.
        awaitDryRun(() -> browser.texts("#outcome").toString().contains("Nothing to do"));
        open("operations?operation=transfer&partitions=0,1,2,3&node=n1");
        execute("Done");
        browser.press("#dry-run");
        browser.awaitText("#outcome", "Nothing to do", "n1 coordinates partition 3 already");

        open("operations?operation=balance");
        execute("moved");
        assertThat(Set.copyOf(cluster.coordinators(1).values())).hasSize(3);

        open("operations?operation=transfer&from=n2&node=n3");
        execute("n3 coordinates partition");
    }

    /// Repeats the dry run while a takeover makes it fail.
    private void execute(String outcome) {
        awaitDryRun(() ->
                browser.texts("#execute").size() == 1
                        && browser.texts("#outcome .warning").isEmpty());
        browser.press("#execute");
        browser.awaitText("#outcome", outcome);
    }

    private void awaitDryRun(BooleanSupplier isAsWanted) {
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> {
                    browser.press("#dry-run");
                    browser.awaitCount("fieldset:enabled", 1);
                    return isAsWanted.getAsBoolean();
                });
    }
}
