package io.ridgeline.embedded;

import io.prometheus.client.exporter.common.TextFormat;
import io.ridgeline.runtime.node.service.NodeHealth;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.eclipse.microprofile.health.HealthCheckResponse;

/// Serves the health checks and the metrics, at the paths and in the formats of Quarkus.
final class MonitoringRoutes {
    private static final int OK = 200;
    private static final int UNAVAILABLE = 503;

    private MonitoringRoutes() {}

    /// @param metrics returns the meters in a media type
    static void addTo(Router router, NodeHealth health, UnaryOperator<String> metrics) {
        add(
                router,
                "",
                () -> List.of(health.live(), health.ready(), health.well(), health.started()));
        add(router, "/live", () -> List.of(health.live()));
        add(router, "/ready", () -> List.of(health.ready()));
        add(router, "/well", () -> List.of(health.well()));
        add(router, "/started", () -> List.of(health.started()));
        add(router, "/group", () -> List.of(health.traffic()));
        add(router, "/group/traffic", () -> List.of(health.traffic()));
        router.get("/q/metrics").blockingHandler(context -> sendMetrics(context, metrics), false);
    }

    /// OpenMetrics is the default.
    private static void sendMetrics(RoutingContext context, UnaryOperator<String> metrics) {
        String accepted = String.valueOf(context.request().getHeader(HttpHeaders.ACCEPT));
        String type =
                accepted.contains("text/plain") || accepted.contains("text/html")
                        ? TextFormat.CONTENT_TYPE_004
                        : TextFormat.CONTENT_TYPE_OPENMETRICS_100;
        context.response().putHeader(HttpHeaders.CONTENT_TYPE, type).end(metrics.apply(type));
    }

    private static void add(
            Router router, String path, Supplier<List<HealthCheckResponse>> checks) {
        router.route("/q/health" + path)
                .blockingHandler(context -> send(context, checks.get()), false);
    }

    private static void send(RoutingContext context, List<HealthCheckResponse> checks) {
        boolean isUp =
                checks.stream().allMatch(each -> each.getStatus() == HealthCheckResponse.Status.UP);
        JsonArray list = new JsonArray();
        for (HealthCheckResponse each : checks) {
            JsonObject check =
                    new JsonObject()
                            .put("name", each.getName())
                            .put("status", each.getStatus().name());
            each.getData().ifPresent(data -> check.put("data", new JsonObject(data)));
            list.add(check);
        }
        context.response()
                .setStatusCode(isUp ? OK : UNAVAILABLE)
                .putHeader(HttpHeaders.CONTENT_TYPE, "application/json; charset=UTF-8")
                .end(
                        new JsonObject()
                                .put("status", isUp ? "UP" : "DOWN")
                                .put("checks", list)
                                .encodePrettily());
    }
}
