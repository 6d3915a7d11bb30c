package io.ridgeline.it.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.client.RidgelineClient;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Npm;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.it.wire.Http;
import io.ridgeline.spi.tck.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Clients in Node.js use the HTTP API. Skipped if Node.js or the npm registry is not available.
@Tag("ci")
class HttpClientsIT {
    private static final Path FOLDER = TestEnvironment.folder(HttpClientsIT.class, "clients");
    private static final int PORT = FreePorts.tcp();
    private static final String BASE = "http://127.0.0.1:" + PORT;
    private static final Node.Launcher LAUNCHER =
            Node.on(FOLDER.resolve("data")).with("ridgeline.partitions", "4").managementPort(PORT);

    private final Http http = new Http(PORT);

    @BeforeAll
    static void install() throws IOException {
        Npm.install(FOLDER, TestEnvironment.root().resolve("integration-tests/src/test/js/http"));
    }

    @Test
    void aGeneratedClientWorksAndAnEventSourceResumesAfterARestart() throws IOException {
        List<String> paths =
                List.of(
                        "/events?prefix=live&from=end",
                        "/streams/live?from=end",
                        "/keys/live?from=end",
                        "/streams/live-quiet?from=end");
        String[] follow =
                Stream.concat(
                                Stream.of("node", "follow.mjs"),
                                paths.stream().map(path -> BASE + "/v1" + path))
                        .toArray(String[]::new);
        try (Node first = LAUNCHER.start()) {
            Files.write(
                    FOLDER.resolve("openapi.json"),
                    http.given().get("/openapi.json").asByteArray());
            run(
                    "node_modules/.bin/openapi-typescript openapi.json --output api.ts && node_modules/.bin/tsc");
            assertThat(run("node client.js " + BASE)).isEqualTo("Placed Paid\n");

            http.append("/streams/live", "{'type':'Old'}");
            try (Command.Running sources = Command.of(FOLDER, follow).start()) {
                await(sources, 4, "caught-up");
                http.append("/streams/live", "[{'type':'A'},{'type':'B'}]");
                await(sources, 3, "event B");
                first.kill();
                appendWhileTheApiIsOff();

                try (Node _ = LAUNCHER.start()) {
                    http.append("/streams/live", "{'type':'D'}");
                    await(sources, 3, "event D");
                    await(sources, 2, "event Quiet");
                }
                List<String> types = List.of("A B C Quiet D", "A B C D", "A B C D", "Quiet");
                for (int i = 0; i < types.size(); i++) {
                    String prefix = i + " event ";
                    assertThat(
                                    sources.out()
                                            .lines()
                                            .filter(line -> line.startsWith(prefix))
                                            .map(line -> line.substring(prefix.length()))
                                            .collect(Collectors.joining(" ")))
                            .as(paths.get(i))
                            .isEqualTo(types.get(i));
                }
            }
        }
    }

    /// At another port, since an `EventSource` gives up after a 404.
    private static void appendWhileTheApiIsOff() {
        try (Node node =
                        Node.on(FOLDER.resolve("data"))
                                .with("ridgeline.partitions", "4")
                                .with("ridgeline.http.enabled", "false")
                                .start();
                RidgelineClient client = RidgelineClient.connect("127.0.0.1:" + node.port())) {
            new Http(node.managementPort()).given().get("/events").then().statusCode(404);
            client.append("live").event("C", "{}").send();
            client.append("live-quiet").event("Quiet", "{}").send();
        }
    }

    private static String run(String line) {
        Outcome outcome = Command.of(FOLDER, "sh", "-c", line).run(Duration.ofMinutes(3));
        assertThat(outcome.exit()).as("%s", outcome).isZero();
        return outcome.out();
    }

    private static void await(Command.Running program, int count, String end) {
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .untilAsserted(() ->
                        assertThat(program.out().lines().filter(line -> line.endsWith(end)))
                                .as(program.out() + program.err())
                                .hasSizeGreaterThanOrEqualTo(count));
    }
}
