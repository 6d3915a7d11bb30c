package io.ridgeline.http;

import io.ridgeline.runtime.node.Node;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Provider;
import jakarta.inject.Singleton;

import io.quarkus.vertx.http.ManagementInterface;

/// Adds the API to the management port. Everything else is created by its first request.
@Singleton
final class HttpRoutes {
    private final Node node;
    private final Provider<HttpApi> api;

    HttpRoutes(Node node, Provider<HttpApi> api) {
        this.node = node;
        this.api = api;
    }

    void register(@Observes ManagementInterface management) {
        if (node.configuration().values().http().enabled()) {
            // This route precedes the login of the management port, and passes no request on. Normalising the path would change the names in it.
            management.router().route("/v1/*").useNormalizedPath(false).order(Integer.MIN_VALUE).handler(context -> api.get().handle(context));
        }
    }
}
