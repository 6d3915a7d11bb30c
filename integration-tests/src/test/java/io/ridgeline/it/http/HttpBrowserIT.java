package io.ridgeline.it.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.it.process.Browser;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.it.wire.Http;
import io.ridgeline.spi.tck.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/// Pages in a real browser use the HTTP API of a node without logins.
@Processes
class HttpBrowserIT {
    private static final Path FOLDER = TestEnvironment.folder(HttpBrowserIT.class, "node");
    private static final int PORT = FreePorts.tcp();
    private static final String STREAM = "http://127.0.0.1:" + PORT + "/v1/streams/live";
    private static final String LISTED = "http://listed.test:" + PORT;
    private static final Node.Launcher LAUNCHER =
            Node.on(FOLDER.resolve("data"))
                    .with("ridgeline.partitions", "4")
                    .with("ridgeline.http.origins", LISTED)
                    .managementPort(PORT);

    /// A page without a content security policy.
    private static final String PAGE = "/q/health/live";

    /// A post with a preflight request, and one without, as a form would send it.
    private static final String POSTS =
            """
            Promise.allSettled(['cors', 'no-cors'].map(mode => fetch(arguments[0], {method: 'POST', mode,
                headers: {'Content-Type': 'application/json'}, body: '{"type": "Posted"}'}))).then(() => null)\
            """;

    private final Http http = new Http(PORT);

    @Test
    void pagesOfOtherOriginsCannotWriteAndAnEventSourceResumesAfterARestart() {
        try (Browser browser = new Browser(FOLDER);
                Node first = LAUNCHER.start()) {
            http.append("/streams/live", "{'type':'A'}");
            browser.open("http://other.test:" + PORT + PAGE);
            browser.evaluate(POSTS, STREAM);
            assertThat(read(browser)).isEqualTo("refused");
            browser.open(LISTED + PAGE);
            browser.evaluate(POSTS, STREAM);
            assertThat(read(browser)).isEqualTo("A");

            browser.open("http://127.0.0.1:" + PORT + PAGE);
            browser.evaluate(POSTS, STREAM);
            assertThat(read(browser)).isEqualTo("A Posted");

            browser.open(LISTED + PAGE);
            browser.evaluate(
                    """
                    void (window.seen = [],
                        new EventSource(arguments[0]).onmessage = message => seen.push(JSON.parse(message.data).type))\
                    """,
                    STREAM);
            awaitSeen(browser, "A Posted");
            first.kill();
            try (Node _ = LAUNCHER.start()) {
                http.append("/streams/live", "{'type':'B'}");
                awaitSeen(browser, "A Posted B");
            }
        }
    }

    private static String read(Browser browser) {
        return browser.evaluate(
                        """
                        fetch(arguments[0]).then(response => response.json())
                            .then(body => body.events.map(event => event.type).join(' '), () => 'refused')\
                        """,
                        STREAM)
                .asText();
    }

    private static void awaitSeen(Browser browser, String types) {
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .untilAsserted(() ->
                        assertThat(browser.evaluate("seen.join(' ')").asText()).isEqualTo(types));
    }
}
