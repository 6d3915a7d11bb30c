package io.ridgeline.it.soak;

import io.kurrent.dbclient.KurrentDBClientSettings;
import io.kurrent.dbclient.KurrentDBConnectionString;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.Outcome;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/// The addresses of the cluster, and the login of its administrator. They stay the same when nodes
/// restart.
///
/// @param folder the working directory of commands
/// @param servers the client addresses, separated by commas
record Endpoints(Path folder, String servers, List<Integer> httpPorts, String token) {
    static final String USER = "root";
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    RidgelineClient connect() {
        return connect(token);
    }

    RidgelineClient connect(String otherToken) {
        return RidgelineClient.builder()
                .servers(servers)
                .token(otherToken)
                .timeout(TIMEOUT)
                .build();
    }

    KurrentDBClientSettings kurrentDb() {
        return KurrentDBConnectionString.parseOrThrow(
                "kurrentdb://%s:%s@%s?tls=false&defaultDeadline=%d"
                        .formatted(USER, token, servers, TIMEOUT.toMillis()));
    }

    /// {@return a request to a random node}
    ///
    /// @param path the part after `/v1`
    HttpRequest.Builder http(String path) {
        int port = httpPorts.get(ThreadLocalRandom.current().nextInt(httpPorts.size()));
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/v1" + path))
                .header("Authorization", "Bearer " + token)
                .timeout(TIMEOUT);
    }

    /// Runs the `ridgeline` command.
    Outcome run(String... arguments) {
        return Command.ridgeline(folder, arguments)
                .with("RIDGELINE_SERVER", servers)
                .with("RIDGELINE_TOKEN", token)
                .run(Duration.ofMinutes(20));
    }
}
