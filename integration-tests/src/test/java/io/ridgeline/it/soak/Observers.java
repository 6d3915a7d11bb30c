package io.ridgeline.it.soak;

import java.io.InputStream;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/// Watches the cluster as people and Prometheus do: with the requests of the console's pages, its
/// live view, and the metrics.
final class Observers implements AutoCloseable {
    private static final List<String> PAGES =
            List.of(
                    "nodes",
                    "status",
                    "subscribers",
                    "groups",
                    "audit",
                    "streams",
                    "events",
                    "schemas",
                    "receipt");
    private static final int LIVE_SECONDS = 3;

    private final Endpoints endpoints;
    private final HttpClient http;

    Observers(Endpoints endpoints, Activities activities) {
        this.endpoints = endpoints;
        http = endpoints.newHttpClient();
        activities.repeat("page of the console", Duration.ofSeconds(2), this::openPage);
        activities.repeat("live view", Duration.ofSeconds(15), _ -> watchAndLeave());
        activities.repeat(
                "metrics",
                Duration.ofSeconds(5),
                _ -> Endpoints.send(http, () -> endpoints.http("/q/metrics")));
    }

    private HttpRequest.Builder console(int port, String name) {
        return endpoints
                .http(port, "/console/api/" + name)
                .header("X-Ridgeline-Console", "true")
                .POST(BodyPublishers.ofString("{}"));
    }

    private void openPage(Random random) throws Exception {
        String page = PAGES.get(random.nextInt(PAGES.size()));
        Endpoints.send(http, () -> console(endpoints.randomHttpPort(), page));
    }

    /// A node that does not notice the end of a live view soon refuses all further ones, so a
    /// refused view is repeated at the same node.
    private void watchAndLeave() throws Exception {
        int port = endpoints.randomHttpPort();
        Activities.await(
                "a live view at port " + port,
                () -> {
                    var response =
                            http.send(console(port, "tail").build(), BodyHandlers.ofInputStream());
                    try (InputStream _ = response.body()) {
                        TimeUnit.SECONDS.sleep(LIVE_SECONDS);
                        return response.statusCode() == 200;
                    }
                });
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
