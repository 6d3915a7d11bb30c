package io.ridgeline.it.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ridgeline.admin.Admin;
import io.ridgeline.admin.LayoutChange;
import io.ridgeline.client.Append;
import io.ridgeline.client.Erase;
import io.ridgeline.client.EventData;
import io.ridgeline.client.GroupStatus;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.it.process.Browser;
import io.ridgeline.it.process.Certificates;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.Nginx;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.spi.tck.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Fields, addresses and actions of the console mean what they say. The node has TLS and logins,
/// and is behind nginx.
@Tag("ci")
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConsoleMeaningIT {
    private static final String ROWS = ".scroll tbody tr";
    private static final String ISSUER = "https://login.example.org";
    private static final Duration CLOCK_SKEW = Duration.ofSeconds(60);

    private final Path folder = TestEnvironment.folder(ConsoleMeaningIT.class, "node");
    private final Path users = folder.resolve("users.properties");
    private final String admin = Cli.addUser(folder, users, "alice", "--role", "admin");
    private final Browser browser = new Browser(folder);
    private final int proxyPort = FreePorts.tcp();
    private final String console = "http://127.0.0.1:%d/console/".formatted(proxyPort);
    private KeyPair signer;
    private Node node;
    private RidgelineClient client;
    private Command.Running nginx;

    @BeforeAll
    void start() throws IOException, GeneralSecurityException {
        signer = KeyPairGenerator.getInstance("RSA").generateKeyPair();
        Path keys =
                Files.writeString(
                        folder.resolve("keys.pem"),
                        "-----BEGIN PUBLIC KEY-----\n%s\n-----END PUBLIC KEY-----\n"
                                .formatted(
                                        Base64.getMimeEncoder()
                                                .encodeToString(signer.getPublic().getEncoded())));
        Certificates certificates =
                new Certificates(Files.createDirectories(folder.resolve("tls")), "client");
        node =
                certificates
                        .configure(Node.on(folder.resolve("data")))
                        .with("ridgeline.partitions", "2")
                        .with("ridgeline.auth.users", users.toString())
                        .with("ridgeline.auth.jwt.keys", keys.toString())
                        .with("ridgeline.auth.jwt.issuer", ISSUER)
                        .start();
        client =
                RidgelineClient.builder()
                        .servers("127.0.0.1:" + node.port())
                        .tls(certificates.authority())
                        .token(admin)
                        .timeout(Duration.ofMinutes(1))
                        .build();
        nginx =
                Nginx.start(
                        folder.resolve("nginx"),
                        """
                        server {
                          listen 127.0.0.1:%d;
                          location / { proxy_pass https://127.0.0.1:%d; proxy_ssl_protocols TLSv1.3; proxy_http_version 1.1; proxy_set_header Host $http_host; }
                        }
                        """
                                .formatted(proxyPort, node.managementPort()));
        browser.resize(1360, 860);
    }

    @AfterEach
    void requireNoScriptErrors() {
        assertThat(browser.errors()).isEmpty();
    }

    @AfterAll
    void stop() {
        try (browser;
                Node _ = node;
                Command.Running _ = nginx) {
            client.close();
        }
    }

    private void signIn(String at, String token, String view) {
        browser.open(at + "logo.svg");
        browser.evaluate("sessionStorage.clear()");
        browser.open(at + "#/" + view);
        browser.type("[name=token]", token + Browser.ENTER);
        browser.awaitCount("#freshness:not([data-state=loading])", 1);
    }

    private void open(String view) {
        signIn(console, admin, view);
    }

    private String address() {
        return browser.evaluate("location.hash").asText().substring("#/".length());
    }

    private void confirm() {
        browser.type("#understood", " ");
        browser.press("#execute");
    }

    @Test
    void aTokenThatExpiresClearsThePage() throws GeneralSecurityException {
        client.append("private-1").event("Told", "{}").send();
        Base64.Encoder base64 = Base64.getUrlEncoder().withoutPadding();
        String claims =
                "{\"iss\":\"%s\",\"aud\":\"ridgeline\",\"sub\":\"eve\",\"groups\":[\"ridgeline-reader\"],\"iat\":1,\"exp\":%d}"
                        .formatted(
                                ISSUER,
                                Instant.now().minus(CLOCK_SKEW).plusSeconds(20).getEpochSecond());
        String signed =
                base64.encodeToString("{\"alg\":\"RS256\"}".getBytes(StandardCharsets.UTF_8))
                        + "."
                        + base64.encodeToString(claims.getBytes(StandardCharsets.UTF_8));
        Signature signature = Signature.getInstance("SHA256withRSA");
        signature.initSign(signer.getPrivate());
        signature.update(signed.getBytes(StandardCharsets.UTF_8));

        signIn(
                "https://127.0.0.1:%d/console/".formatted(node.managementPort()),
                signed + "." + base64.encodeToString(signature.sign()),
                "events?stream=private-1");
        browser.awaitText(ROWS, "Told");

        browser.awaitText(".login [role=alert]", "no longer valid");
        assertThat(browser.texts("body").getFirst()).doesNotContain("Told");
    }

    @Test
    void aSharedSearchHasTheSameEventsInEveryZone() {
        Append append = client.append("imported-1");
        for (int hour = 0; hour < 24; hour++) {
            append.event(
                    EventData.json("Ordered", "" + hour)
                            .withCreated(
                                    Instant.parse("2020-06-01T00:30:00Z")
                                            .plus(Duration.ofHours(hour))));
        }
        append.send();
        browser.setZone("Europe/Berlin");
        open("events?type=Ordered");
        browser.type("[name=since]", "2020-06-01 12:00");
        browser.type("[name=upTo]", "2020-06-01 14:59" + Browser.ENTER);
        browser.awaitCount(ROWS, 3);
        assertThat(browser.texts(ROWS + " .preview")).containsExactly("12", "11", "10");
        browser.awaitText("#freshness", "Europe/Berlin");
        String shared = address();

        browser.setZone("");
        browser.setZone("America/New_York");
        open(shared);

        browser.awaitCount(ROWS, 3);
        assertThat(browser.texts(ROWS + " .preview")).containsExactly("12", "11", "10");
        browser.awaitText("main", "America/New_York", "2020-06-01 06:30:00");
        assertThat(browser.evaluate("document.querySelector('[name=since]').value").asText())
                .isEqualTo("2020-06-01 06:00:00");
    }

    @Test
    void eachFieldIsObeyedOrRefused() {
        UUID id = null;
        for (String key : List.of("hamlet", "macbeth")) {
            id =
                    client.append("seat-of-" + key)
                            .partitionKey(key)
                            .event("Held", "{}")
                            .timer("hold", Duration.ofDays(1), "Over")
                            .send()
                            .eventIds()
                            .getFirst();
        }
        for (String view :
                List.of(
                        "events?key=hamlet",
                        "timers?key=hamlet",
                        "events?stream=seat-of-hamlet",
                        "timers?stream=seat-of-hamlet")) {
            open(view);
            browser.awaitCount("#freshness[data-state=current]", 1);
            browser.awaitText("main", "seat-of-hamlet");
            assertThat(browser.texts("main").getFirst()).as(view).doesNotContain("macbeth");
        }
        open("events?type=Other&id=" + id);
        browser.awaitText("main", "No events found.");

        open("events?live=true&key=hamlet");
        browser.awaitText("#tail", "live");
        client.append("seat-of-macbeth").partitionKey("macbeth").event("Sold", "{}").send();
        client.append(" padded ").partitionKey("hamlet").event("Sold", "{}").send();
        browser.awaitText(ROWS, "␣padded␣");
        assertThat(browser.texts(ROWS)).hasSize(1);

        for (String refused :
                List.of(
                        "events?tag=bad",
                        "events?live=true&until=2020-01-01",
                        "events?since=2021-01-01&upTo=2020-01-01")) {
            open(refused);
            browser.awaitText("[role=alert]", "INVALID_REQUEST");
            assertThat(browser.texts("main").getFirst())
                    .contains("Failed")
                    .doesNotContain("No events", "No new", "0 results");
        }

        open("erasure");
        browser.type("[name=stream]", "seat-of-macbeth" + Browser.ENTER);
        browser.awaitText("#outcome", "would be erased", "seat-of-macbeth");
    }

    @Test
    void anEventHasAnAddressAndBackKeepsTheLoadedPages() {
        Append append = client.append("long-1");
        IntStream.range(0, 70).forEach(i -> append.event("Step", "" + i));
        append.send();
        client.erasures()
                .erase(
                        Erase.event(
                                client.read(Source.stream("long-1")).first().orElseThrow().id()));
        open("events?stream=long-1");
        browser.press(".more button");
        browser.awaitCount(ROWS, 70);
        browser.awaitText(ROWS, "(erased event)");

        browser.press(ROWS + " button");
        browser.awaitText("dialog", "Version 69");
        String shared = address();
        browser.press("dialog [href*=causes]");
        browser.awaitText("#causes", "Finished.");
        browser.evaluate("history.go(-2)");
        browser.awaitCount(ROWS, 70);

        open(shared);
        browser.awaitText("dialog[open]", "Version 69");
    }

    @Test
    void theEffectsOfAnImportedEventAreFoundBeforeIt() {
        List<UUID> ids = Stream.generate(UUID::randomUUID).limit(4).toList();
        for (int i = 3; i >= 0; i--) {
            EventData event =
                    EventData.json("Link", "{}")
                            .withId(ids.get(i))
                            .withCreated(Instant.EPOCH.plusSeconds(i + 1L));
            client.append("chain-" + i)
                    .event(
                            i == 0
                                    ? event
                                    : event.withMetadata(
                                            "{\"$causationId\":\"%s\"}".formatted(ids.get(i - 1))))
                    .send();
        }

        open("causes?stream=chain-0&version=0");

        browser.awaitText("#scan", "Finished. 3 effects");
    }

    @Test
    void anActionHappensOnceAndOnlyToTheGroupOfItsDryRun() {
        client.group("twice").create();
        client.groups().pause("twice");
        open("groups?group=twice");
        browser.clickTwice("[name=group-resume]", Duration.ofMillis(250));
        browser.awaitText("#outcome", "Done", "delivers events again");
        assertThat(client.groups().status("twice").state()).isNotEqualTo(GroupStatus.State.PAUSED);

        browser.press("[name=group-reset]");
        browser.type("[name=from]", "a commit");
        browser.type("[name=time]", "2089-01-01" + Browser.ENTER);
        browser.awaitText("#outcome", "The time is in the future");
        assertThat(browser.evaluate("document.querySelector('[name=time]').value").asText())
                .isEqualTo("2089-01-01");

        browser.press("[name=group-delete]");
        browser.awaitText("#outcome", "Dry run");
        client.groups().delete("twice", false);
        client.group("twice").create();
        confirm();
        browser.awaitText("#outcome", "deleted and created again");
        assertThat(client.groups().list()).map(GroupStatus::name).contains("twice");
    }

    @Test
    void aPartitionThatHasEndedIsNeitherSplitAgainNorCounted() {
        Admin.of(client).changeLayout(LayoutChange.split(1));
        open("overview");
        browser.awaitText("[data-node=n1]", "Coordinates 3 of 3");

        open("operations?operation=split&partition=1");
        browser.press("#dry-run");
        browser.awaitText("#outcome", "COMMAND_REFUSED", "partition 1 continues in");
        open("audit");
        browser.awaitText(ROWS, "split partition 1");
    }

    @Test
    void everyViewFitsAPhoneInBothThemes() {
        client.append("shown-1")
                .event("Shown", "{\"sku\":\"TENT-1\"}")
                .timer("reminder", Duration.ofDays(1), "Reminded")
                .send();
        open("overview");
        List<String> views =
                browser.evaluate("import('./app.js').then(app => Object.keys(app.routes()))")
                        .valueStream()
                        .map(JsonNode::asText)
                        .toList();
        try {
            for (String view : views) {
                browser.evaluate(
                        "location.hash = '#/' + arguments[0]",
                        view.equals("causes") ? "causes?stream=shown-1&version=0" : view);
                browser.awaitText("h1", view.substring(1).replace('-', ' '));
                browser.awaitCount("#freshness[data-state=current]", 1);
                for (int width : List.of(1360, 390)) {
                    browser.resize(width, 860);
                    browser.screenshot(view + "-" + width + "-light");
                    browser.press("#theme");
                    browser.screenshot(view + "-" + width + "-dark");
                    browser.press("#theme");
                }
                assertThat(
                                browser.evaluate(
                                                "[...document.querySelectorAll('main :is(.actions button, .event > a)')].filter(each => each.getBoundingClientRect().right > 390).length")
                                        .asInt())
                        .as(view)
                        .isZero();
                assertThat(browser.evaluate("document.documentElement.scrollWidth").asInt())
                        .as(view)
                        .isLessThanOrEqualTo(390);
            }
        } finally {
            browser.resize(1360, 860);
        }
    }
}
