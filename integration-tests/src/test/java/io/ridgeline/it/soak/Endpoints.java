package io.ridgeline.it.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.kurrent.dbclient.KurrentDBClientSettings;
import io.kurrent.dbclient.KurrentDBConnectionString;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.it.process.Command;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;

/// The addresses of the cluster, and the login of its administrator. They stay the same when nodes
/// restart.
///
/// @param folder the working directory of commands
/// @param servers the client addresses, separated by commas
record Endpoints(Path folder, String servers, List<Integer> httpPorts, String token) {
    static final String USER = "root";

    /// The folder of `cluster init`, with the certificates.
    static final String SETUP = "setup";

    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    /// The statuses after which a request over HTTP may be repeated.
    private static final Set<Integer> TEMPORARY = Set.of(429, 500, 503, 504);

    Path authority() {
        return folder.resolve(SETUP, "ca.pem");
    }

    RidgelineClient connect() {
        return connect(token);
    }

    RidgelineClient connect(String otherToken) {
        return RidgelineClient.builder()
                .servers(servers)
                .tls(authority())
                .token(otherToken)
                .timeout(TIMEOUT)
                .build();
    }

    KurrentDBClientSettings kurrentDb() {
        return KurrentDBConnectionString.parseOrThrow(
                "kurrentdb://%s:%s@%s?tlsCAFile=%s&defaultDeadline=%d"
                        .formatted(USER, token, servers, authority(), TIMEOUT.toMillis()));
    }

    HttpClient newHttpClient() {
        try {
            JdkSslContext tls =
                    (JdkSslContext)
                            SslContextBuilder.forClient()
                                    .sslProvider(SslProvider.JDK)
                                    .trustManager(authority().toFile())
                                    .build();
            return HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .sslContext(tls.context())
                    .build();
        } catch (SSLException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Repeats a request until it succeeds.
    ///
    /// @param request called for each attempt, so that it can choose another node
    static void send(HttpClient http, Supplier<HttpRequest.Builder> request) throws Exception {
        Activities.persistently(() -> {
            HttpResponse<String> response =
                    http.send(request.get().build(), BodyHandlers.ofString());
            if (TEMPORARY.contains(response.statusCode())) {
                throw new IOException(response.body());
            }
            return assertThat(response.statusCode())
                    .as("%s: %s", response, response.body())
                    .isIn(200, 201);
        });
    }

    int randomHttpPort() {
        return httpPorts.get(ThreadLocalRandom.current().nextInt(httpPorts.size()));
    }

    /// {@return a request to a random node}
    HttpRequest.Builder http(String path) {
        return http(randomHttpPort(), path);
    }

    HttpRequest.Builder http(int port, String path) {
        return HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + path))
                .header("Authorization", "Bearer " + token)
                .timeout(TIMEOUT);
    }

    /// {@return the `ridgeline` command for the cluster}
    Command command(String... arguments) {
        return Command.ridgeline(folder, arguments)
                .with("RIDGELINE_SERVER", servers)
                .with("RIDGELINE_CA", authority().toString())
                .with("RIDGELINE_TOKEN", token);
    }
}
