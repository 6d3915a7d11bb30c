package io.ridgeline.http;

import io.quarkus.vertx.http.ManagementInterface;
import io.ridgeline.runtime.call.HttpRequests;
import io.ridgeline.runtime.node.Node;
import io.vertx.ext.web.Router;
import jakarta.annotation.Priority;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Provider;
import jakarta.inject.Singleton;

/// Adds the API to the management port. Everything else is created by its first request.
@Singleton
final class HttpRoutes {
    private static final String OWN_PATHS = "(?s)/v1(?:/.*)?";
    private static final String OTHER_PATHS = "(?s)(?!" + OWN_PATHS + "\\z).*";

    private final Node node;
    private final Provider<HttpApi> api;

    HttpRoutes(Node node, Provider<HttpApi> api) {
        this.node = node;
        this.api = api;
    }

    /// Runs before the other fronts' observers, so the router has none of their routes. Paths are
    /// not normalised, since that would change the names in them.
    void register(@Observes @Priority(0) ManagementInterface management) {
        if (!node.configuration().values().http().enabled()) {
            return;
        }
        Router router = management.router();
        // Quarkus puts handlers before all routes that would let every origin in.
        router.getRoutes().stream()
                .takeWhile(route -> route.getPath() == null)
                .filter(route -> !HttpRequests.ROUTE.equals(route.getName()))
                .toList()
                .forEach(route -> route.useNormalizedPath(false).pathRegex(OTHER_PATHS));
        // This route precedes the login of the management port, and passes no request on.
        router.routeWithRegex(OWN_PATHS)
                .useNormalizedPath(false)
                .order(Integer.MIN_VALUE)
                .handler(context -> api.get().handle(context));
    }
}
