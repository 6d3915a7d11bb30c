package io.ridgeline.cli.backup.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/// The lock on servers whose conditional writes differ from those of S3. The server has one object.
class S3LeaseTest {
    private final HttpServer server =
            HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private volatile String content = "killed-writer 0";
    private volatile UnaryOperator<String> matchingTag = tag -> '"' + tag + '"';
    private volatile boolean checksConditions = true;

    S3LeaseTest() throws IOException {
        server.createContext("/", this::answer);
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            if (exchange.getRequestMethod().equals("PUT")) {
                if (checksConditions
                        && !matchingTag
                                .apply(tag())
                                .equals(exchange.getRequestHeaders().getFirst("If-Match"))) {
                    exchange.sendResponseHeaders(412, -1);
                    return;
                }
                content = body;
            }
            exchange.getResponseHeaders().add("ETag", '"' + tag() + '"');
            exchange.sendResponseHeaders(200, 0);
            if (exchange.getRequestMethod().equals("GET")) {
                exchange.getResponseBody().write(content.getBytes(UTF_8));
            }
        }
    }

    private String tag() {
        return HexFormat.of()
                .formatHex(Base64.getDecoder().decode(S3Store.md5(content.getBytes(UTF_8))));
    }

    private List<String> warningsAfterTakeover() throws IOException {
        S3Client client =
                S3Clients.builder()
                        .endpointOverride(
                                URI.create("http://127.0.0.1:" + server.getAddress().getPort()))
                        .region(Region.US_EAST_1)
                        .credentialsProvider(
                                StaticCredentialsProvider.create(
                                        AwsBasicCredentials.create("tester", "only-for-this-test")))
                        .build();
        try (S3Store store = new S3Store(client, "backups", "", Duration.ofMillis(60));
                Closeable _ = store.lock().orElseThrow()) {
            assertThat(content).doesNotContain("killed-writer");
            return store.warnings();
        }
    }

    @Test
    void aLockIsTakenOverWhereETagsMustNotHaveQuotes() throws IOException {
        matchingTag = tag -> tag;
        assertThat(warningsAfterTakeover()).isEmpty();
    }

    @Test
    void aServerThatIgnoresConditionsIsReported() throws IOException {
        checksConditions = false;
        assertThat(warningsAfterTakeover())
                .singleElement()
                .asString()
                .contains("ignores conditional writes");
    }

    @Test
    void aServerThatMatchesNoETagIsNotTakenForAnotherWriter() {
        matchingTag = _ -> "";
        assertThatThrownBy(this::warningsAfterTakeover)
                .hasMessageContainingAll("s3://backups/lock", "delete this object");
    }
}
