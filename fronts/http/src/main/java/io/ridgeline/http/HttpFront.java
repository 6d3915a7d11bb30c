package io.ridgeline.http;

import com.google.common.base.Suppliers;
import io.ridgeline.http.exchange.Route;
import io.ridgeline.runtime.call.HttpRequests;
import io.ridgeline.runtime.node.Front;
import io.ridgeline.runtime.node.Node;
import io.vertx.ext.web.Router;
import java.util.List;
import java.util.function.Supplier;

/// Adds the API to the management port. Everything else is created by its first request.
public final class HttpFront implements Front {
    private static final String OWN_PATHS = "(?s)/v1(?:/.*)?";
    private static final String OTHER_PATHS = "(?s)(?!" + OWN_PATHS + "\\z).*";

    private final Node node;
    private final Supplier<HttpApi> api;

    /// Called by [java.util.ServiceLoader].
    public static final class Provider implements Front.Provider {
        /// Comes first, so that the router has no routes of other fronts.
        @Override
        public int order() {
            return -1;
        }

        @Override
        public Front create(Dependencies node) {
            return new HttpFront(node);
        }
    }

    private HttpFront(Dependencies dependencies) {
        node = dependencies.node();
        api =
                Suppliers.memoize(() ->
                        new HttpApi(
                                node,
                                dependencies.access(),
                                dependencies.stores(),
                                dependencies.vertx()));
    }

    /// {@return all operations of the API}
    public List<Route> routes() {
        return api.get().routes();
    }

    /// Paths are not normalised, since that would change the names in them.
    @Override
    public void addRoutes(Router router) {
        if (!node.configuration().values().http().enabled()) {
            return;
        }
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
