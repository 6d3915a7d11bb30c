package io.ridgeline.it.process;

import com.fasterxml.jackson.databind.JsonNode;
import io.restassured.RestAssured;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// A Prometheus server with the configuration of `deploy/prometheus`, but shorter intervals.
public final class Prometheus implements AutoCloseable {
    private static final Pattern LISTENING = Pattern.compile("Listening on\".* address=(\\S+)");

    private final Command.Running server;

    /// Starts to scrape some nodes. Skips the test if Prometheus is not installed.
    public Prometheus(Path folder, List<Node> nodes) throws IOException {
        TestEnvironment.assumeInstalled("prometheus");
        Path shipped = TestEnvironment.root().resolve("dist/deploy/prometheus");
        String targets =
                nodes.stream()
                        .map(node -> "127.0.0.1:" + node.managementPort())
                        .collect(Collectors.joining(", "));
        Files.copy(shipped.resolve("alerts.yml"), folder.resolve("alerts.yml"));
        Files.writeString(
                folder.resolve("prometheus.yml"),
                Files.readString(shipped.resolve("prometheus.yml"))
                        .replace("15s", "2s")
                        .replace("n1:9000, n2:9000, n3:9000", targets));
        server =
                Command.of(
                                folder,
                                "prometheus",
                                "--config.file=prometheus.yml",
                                "--storage.tsdb.path=series",
                                "--web.listen-address=127.0.0.1:0")
                        .start();
    }

    /// {@return the series of an instant query}
    ///
    /// @throws AssertionError if the query is invalid, or the server is not ready
    public JsonNode query(String expression) {
        String address =
                LISTENING
                        .matcher(server.err())
                        .results()
                        .findFirst()
                        .orElseThrow(() -> new AssertionError(server.err()))
                        .group(1);
        return Outcome.parse(
                        RestAssured.given()
                                .formParam("query", expression)
                                .post("http://" + address + "/api/v1/query")
                                .then()
                                .statusCode(200)
                                .extract()
                                .asString())
                .at("/data/result");
    }

    @Override
    public void close() {
        server.close();
    }
}
