package io.ridgeline.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ridgeline.spi.tck.FreePorts;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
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
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/// A headless Chromium, controlled through the WebDriver protocol. Elements are named by CSS
/// selectors, and looked up anew for each attempt, so that a page may render at any time.
public final class Browser implements AutoCloseable {
    /// The Enter key, for [#type].
    public static final String ENTER = "\uE007";

    /// The Escape key, for [#type].
    public static final String ESCAPE = "\uE00C";

    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Path folder;
    private final Command.Running driver;
    private String base;

    /// Starts the browser. Skips the test if it is not installed.
    ///
    /// @param folder receives the screenshots
    public Browser(Path folder) {
        TestEnvironment.assumeInstalled("chromium");
        TestEnvironment.assumeInstalled("chromedriver");
        this.folder = folder;
        int port = FreePorts.tcp();
        base = "http://127.0.0.1:" + port;
        driver = Command.of(folder, "chromedriver", "--port=" + port).start();
        try {
            patiently().untilAsserted(() -> send("GET", "/status", Map.of()));
            base +=
                    "/session/"
                            + post(
                                            "/session",
                                            Map.of(
                                                    "capabilities",
                                                    Map.of("alwaysMatch", capabilities())))
                                    .get("sessionId")
                                    .asText();
        } catch (RuntimeException | AssertionError e) {
            stopProcesses();
            throw e;
        }
    }

    private static Map<String, ?> capabilities() {
        List<String> arguments =
                new ArrayList<>(
                        List.of(
                                "--headless",
                                "--disable-gpu",
                                "--hide-scrollbars",
                                "--disable-quic",
                                "--disable-dev-shm-usage",
                                "--disable-background-networking",
                                "--disable-component-update",
                                "--no-proxy-server",
                                "--host-resolver-rules=MAP *.test 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"));
        if (System.getProperty("user.name").equals("root")) {
            arguments.add("--no-sandbox");
        }
        Path chromium =
                Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                        .map(each -> Path.of(each, "chromium"))
                        .filter(Files::isExecutable)
                        .findFirst()
                        .orElseThrow();
        return Map.of(
                "acceptInsecureCerts",
                true,
                "goog:loggingPrefs",
                Map.of("browser", "SEVERE"),
                "goog:chromeOptions",
                Map.of("binary", chromium.toString(), "args", arguments));
    }

    /// Opens a page. Names in the domain `test` lead to this machine.
    public void open(String url) {
        post("/url", Map.of("url", url));
    }

    /// Sets the size of the page, in pixels.
    public void resize(int width, int height) {
        post(
                "/goog/cdp/execute",
                Map.of(
                        "cmd",
                        "Emulation.setDeviceMetricsOverride",
                        "params",
                        Map.of(
                                "width",
                                width,
                                "height",
                                height,
                                "deviceScaleFactor",
                                1,
                                "mobile",
                                false)));
    }

    /// Puts the page into a time zone, such as `Europe/Berlin`. It takes effect at the next load.
    public void setZone(String zone) {
        post(
                "/goog/cdp/execute",
                Map.of(
                        "cmd",
                        "Emulation.setTimezoneOverride",
                        "params",
                        Map.of("timezoneId", zone)));
    }

    /// Clicks twice with the mouse on the place where an element is at first.
    public void clickTwice(String selector, Duration pause) {
        awaitCount(selector, 1);
        JsonNode box =
                evaluate(
                        "document.querySelector(arguments[0]).getBoundingClientRect().toJSON()",
                        selector);
        Map<String, ?> down = Map.of("type", "pointerDown", "button", 0);
        Map<String, ?> up = Map.of("type", "pointerUp", "button", 0);
        List<?> steps =
                List.of(
                        Map.of(
                                "type",
                                "pointerMove",
                                "x",
                                box.get("x").asInt() + 8,
                                "y",
                                box.get("y").asInt() + 8),
                        down,
                        up,
                        Map.of("type", "pause", "duration", pause.toMillis()),
                        down,
                        up);
        post(
                "/actions",
                Map.of(
                        "actions",
                        List.of(Map.of("type", "pointer", "id", "mouse", "actions", steps))));
    }

    /// Presses Enter on a link or button. Unlike a click, this cannot miss one that moves.
    public void press(String selector) {
        type(selector, ENTER);
    }

    /// Focuses an element once it exists, and types.
    public void type(String selector, String keys) {
        patiently()
                .untilAsserted(() -> {
                    String element =
                            post("/element", Map.of("using", "css selector", "value", selector))
                                    .elements()
                                    .next()
                                    .asText();
                    post("/element/" + element + "/value", Map.of("text", keys));
                });
    }

    /// Waits until the elements together contain some texts.
    public void awaitText(String selector, String... texts) {
        patiently()
                .untilAsserted(() ->
                        assertThat(String.join("\n", texts(selector)))
                                .as(() -> selector + " in " + texts("body"))
                                .contains(texts));
    }

    /// Waits until there is a number of elements.
    public void awaitCount(String selector, int count) {
        patiently()
                .untilAsserted(() ->
                        assertThat(texts(selector))
                                .as(() -> selector + " in " + texts("body"))
                                .hasSize(count));
    }

    /// {@return the text of each element}
    public List<String> texts(String selector) {
        return evaluate(
                        "[...document.querySelectorAll(arguments[0])].map(each => each.innerText)",
                        selector)
                .valueStream()
                .map(JsonNode::asText)
                .toList();
    }

    /// {@return the value of a JavaScript expression}
    public JsonNode evaluate(String expression, String... arguments) {
        return post("/execute/sync", Map.of("script", "return " + expression, "args", arguments));
    }

    /// {@return the script errors and policy violations since the last call}
    public List<String> errors() {
        return post("/se/log", Map.of("type", "browser"))
                .valueStream()
                .filter(entry -> !entry.path("source").asText().equals("network"))
                .map(entry -> entry.get("message").asText())
                .toList();
    }

    /// Saves a picture of the page as `NAME.png`, if `it.screenshots` is 1.
    public void screenshot(String name) {
        if (TestEnvironment.setting("it.screenshots", 0) == 0) {
            return;
        }
        try {
            Files.write(
                    folder.resolve(name + ".png"),
                    send("GET", "/screenshot", Map.of()).binaryValue());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static ConditionFactory patiently() {
        return Awaitility.await().atMost(PATIENCE).pollDelay(Duration.ZERO).pollInSameThread();
    }

    private JsonNode post(String path, Map<String, ?> body) {
        return send("POST", path, body);
    }

    private JsonNode send(String method, String path, Map<String, ?> body) {
        try {
            HttpRequest.BodyPublisher content =
                    body.isEmpty()
                            ? HttpRequest.BodyPublishers.noBody()
                            : HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(body));
            HttpResponse<String> response =
                    http.send(
                            HttpRequest.newBuilder(URI.create(base + path))
                                    .timeout(PATIENCE)
                                    .method(method, content)
                                    .build(),
                            HttpResponse.BodyHandlers.ofString());
            JsonNode value = JSON.readTree(response.body()).get("value");
            assertThat(response.statusCode())
                    .as("%s: %s", path, value.path("message"))
                    .isEqualTo(200);
            return value;
        } catch (IOException e) {
            throw new AssertionError("chromedriver does not answer: " + driver.err(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private void stopProcesses() {
        driver.close();
        http.shutdownNow();
    }

    @Override
    public void close() {
        try {
            send("DELETE", "", Map.of());
        } finally {
            stopProcesses();
        }
    }
}
