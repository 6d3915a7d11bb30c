package io.ridgeline.it.http;

import static io.ridgeline.it.wire.Http.json;
import static io.ridgeline.it.wire.Http.problem;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.it.process.CodeBlock;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.Nginx;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.it.wire.Http;
import io.ridgeline.spi.tck.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/// The HTTP API behaves as curl and nginx expect. The last test kills the node.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class HttpToolsIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final Path folder = TestEnvironment.folder(HttpToolsIT.class, "node");
    private final Node node =
            Node.on(folder.resolve("data")).with("ridgeline.partitions", "2").start();
    private final Http http = new Http(node.managementPort());

    @AfterAll
    void stop() {
        node.close();
        assertThat(node.log()).doesNotContain("ERROR", "Exception");
    }

    @Test
    void headHasNoBodyInHttp2() {
        TestEnvironment.assumeInstalled("curl");
        for (String path : List.of("/v1/openapi.json", "/v1/streams/none")) {
            Outcome head =
                    Command.of(
                                    folder,
                                    "curl",
                                    "-sS",
                                    "--noproxy",
                                    "*",
                                    "--http2-prior-knowledge",
                                    "--head",
                                    "http://127.0.0.1:" + node.managementPort() + path)
                            .run();
            assertThat(head.exit()).as("%s", head).isZero();
            assertThat(head.out()).startsWith("HTTP/2");
        }
    }

    @Test
    @Tag("ci")
    void theConfigurationInTheManualServesAllNamesAndLargeBodiesBelowASubPath() throws IOException {
        String manual =
                CodeBlock.of(TestEnvironment.root().resolve("docs/reference/http-api.md"), "nginx")
                        .replace("127.0.0.1:9000", "127.0.0.1:" + node.managementPort());
        int port = FreePorts.tcp();
        try (Command.Running _ = nginx(port, manual)) {
            Http proxy = new Http(port);
            String event = "{'type':'A','data':'" + "x".repeat(900_000) + "'}";
            json(proxy.with(event + event).basePath("/events/v1").post("/streams/a%2Fb"), 201);

            assertThat(http.types("/streams/a%2Fb")).containsExactly("A", "A");
            proxy.given()
                    .basePath("/events/v1")
                    .get("/events?limit=1" + types(500))
                    .then()
                    .statusCode(200);
            proxy.given().basePath("/events").get("/q/metrics").then().statusCode(404);
        }
    }

    @Test
    @Tag("ci")
    void aHostThatNginxHasReplacedIsNamed() throws IOException {
        int port = FreePorts.tcp();
        try (Command.Running _ = nginx(port, "location / { proxy_pass http://backend_pool; }")) {
            assertThat(problem(new Http(port).given().get("/events"), 403, "PERMISSION_DENIED"))
                    .contains("'backend_pool'", "ridgeline.http.hosts");
        }
    }

    /// By default, nginx speaks HTTP/1.0 to the node, in which a closed connection ends the body.
    @Test
    @Order(Order.DEFAULT + 1)
    @Tag("ci")
    void behindNginxAReadIsCompleteOrFails() throws IOException {
        int events = 40_000;
        String part = ("{'type':'T','data':'" + "x".repeat(900) + "'}\n").repeat(1_000);
        for (int i = 0; i < events / 1_000; i++) {
            http.append("/streams/long", part);
        }
        int port = FreePorts.tcp();
        // Without its temporary file, nginx reads only as fast as its client.
        try (Command.Running _ =
                nginx(
                        port,
                        "proxy_max_temp_file_size 0; location / { proxy_pass http://127.0.0.1:%d; }"
                                .formatted(node.managementPort()))) {
            try (InputStream whole = readLines(port)) {
                assertThat(new String(whole.readAllBytes(), StandardCharsets.UTF_8).lines().count())
                        .isEqualTo(events);
            }
            try (InputStream cut = readLines(port)) {
                assertThat(cut.read()).isEqualTo('{');
                node.kill();
                assertThatThrownBy(() -> cut.transferTo(OutputStream.nullOutputStream()))
                        .isInstanceOf(IOException.class)
                        .hasMessageContaining("Premature EOF");
            }
        }
    }

    private static InputStream readLines(int port) throws IOException {
        URLConnection connection =
                URI.create("http://127.0.0.1:" + port + "/v1/streams/long")
                        .toURL()
                        .openConnection();
        connection.setRequestProperty("Accept", "application/x-ndjson");
        // A used connection has grown buffers, which could take the whole body.
        connection.setRequestProperty("Connection", "close");
        connection.setReadTimeout((int) PATIENCE.toMillis());
        return connection.getInputStream();
    }

    /// @param server the directives of its one server
    private Command.Running nginx(int port, String server) throws IOException {
        return Nginx.start(
                folder.resolve("nginx-" + port),
                "upstream backend_pool { server 127.0.0.1:%d; } server { listen 127.0.0.1:%d; %s }"
                        .formatted(node.managementPort(), port, server));
    }

    private static String types(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> "&type=shop.OrderEvent" + i)
                .collect(Collectors.joining());
    }
}
