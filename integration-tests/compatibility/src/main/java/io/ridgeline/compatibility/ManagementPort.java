package io.ridgeline.compatibility;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;

/// Requests and describes the HTTP routes of a node.
///
/// The requests below `/console/api/` are no interface for programs: the node refuses them unless
/// they come from its own page.
final class ManagementPort implements AutoCloseable {
    private static final List<String> ROUTES =
            List.of(
                    "/",
                    "/console",
                    "/console/",
                    "/q/health",
                    "/q/health/group/traffic",
                    "/q/health/live",
                    "/q/health/ready",
                    "/q/health/started",
                    "/q/health/well",
                    "/q/metrics");

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /// {@return the metrics of several nodes, one after the other}
    String scrape(List<String> ports) throws IOException, InterruptedException {
        StringBuilder text = new StringBuilder();
        for (String port : ports) {
            text.append(get(port, "/q/metrics").body());
        }
        return text.toString();
    }

    Description describeRoutes(String port) throws IOException, InterruptedException {
        Description description = new Description();
        for (String route : ROUTES) {
            HttpResponse<String> response = get(port, route);
            describe(
                    route,
                    response.statusCode(),
                    response.headers().firstValue("Content-Type").orElse(""),
                    response.body(),
                    description);
        }
        HttpResponse<String> document = get(port, "/v1/openapi.json");
        if (document.statusCode() != 404) {
            description.addAll(OpenApi.describe(document.body()));
        }
        return description;
    }

    static void describe(
            String route, int status, String contentType, String body, Description description) {
        if (status == 404) {
            return;
        }
        String subject = "GET " + route;
        String type = contentType.replaceFirst(";.*", "");
        boolean isHealth = route.startsWith("/q/health") && (status == 200 || status == 503);
        // Health depends on the machine, for example on the space on its disk.
        description.promise(subject, "answers " + (isHealth ? "200 or 503" : status));
        if (!type.isEmpty()) {
            description.promise(subject, "returns " + type);
        }
        if (type.equals("application/json")) {
            Json json = Json.parse(body);
            json.shape().stream()
                    .filter(fact -> !fact.startsWith(".checks[].data"))
                    .forEach(fact -> description.promise(subject, fact));
            json.texts(".checks[].name")
                    .forEach(name -> description.promise(subject, "has the check " + name));
        }
    }

    private HttpResponse<String> get(String port, String route)
            throws IOException, InterruptedException {
        return client.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + route))
                        .header("Accept", route.equals("/q/metrics") ? "text/plain" : "*/*")
                        .timeout(Duration.ofMinutes(1))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    @Override
    public void close() {
        client.close();
    }
}
