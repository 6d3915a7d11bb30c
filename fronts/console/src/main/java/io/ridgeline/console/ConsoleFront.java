package io.ridgeline.console;

import com.google.common.base.Suppliers;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.runtime.node.Front;
import io.ridgeline.runtime.node.Node;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.function.Supplier;

/// Adds the console to the management port. Everything else is created by its first request.
public final class ConsoleFront implements Front {
    private static final String PATH = "/console/";

    /// Allows only the page's own files. Only the templates of lit-html can become markup.
    private static final String CONTENT_SECURITY_POLICY =
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
                    + " connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
                    + " require-trusted-types-for 'script'; trusted-types lit-html";

    private final Node node;
    private final ClientPool clients;
    private final Supplier<ConsoleApi> api;

    /// Called by [java.util.ServiceLoader].
    public static final class Provider implements Front.Provider {
        @Override
        public Front create(Dependencies node) {
            return new ConsoleFront(node);
        }
    }

    private ConsoleFront(Dependencies dependencies) {
        node = dependencies.node();
        clients = new ClientPool(node, dependencies.certificates(), dependencies.vertx());
        api = Suppliers.memoize(() -> new ConsoleApi(node, dependencies.access(), clients));
    }

    @Override
    public void close() {
        clients.close();
    }

    @Override
    public void addRoutes(Router router) {
        if (!node.configuration().values().console().enabled()) {
            return;
        }
        // These routes precede the login of the management port, and pass no request on.
        router.post(PATH + "api/*")
                .order(Integer.MIN_VALUE)
                .handler(context -> {
                    secure(context.response());
                    String name = pathBelow(PATH + "api/", context);
                    ConsoleBody.receive(
                            context,
                            node.configuration().values().timings().requestTimeout(),
                            body -> api.get().handle(context, name, body));
                })
                .failureHandler(context ->
                        new ConsoleError(
                                        ErrorCode.INVALID_REQUEST,
                                        "the request is malformed or too large; reload the page")
                                .send(context.response()));
        router.get(PATH + "*")
                .order(Integer.MIN_VALUE)
                .blockingHandler(ConsoleFront::sendFile, false);
        router.get("/").handler(ConsoleFront::redirect);
    }

    private static void sendFile(RoutingContext context) {
        if (context.normalizedPath().startsWith(PATH)) {
            WebFiles.send(pathBelow(PATH, context), secure(context.response()));
        } else {
            redirect(context);
        }
    }

    /// The address is relative, so that it also works below the path of a reverse proxy.
    private static void redirect(RoutingContext context) {
        context.redirect("console/");
    }

    private static String pathBelow(String folder, RoutingContext context) {
        String path = context.normalizedPath();
        return path.startsWith(folder) ? path.substring(folder.length()) : "";
    }

    private static HttpServerResponse secure(HttpServerResponse response) {
        response.headers().remove(HttpHeaders.ACCESS_CONTROL_ALLOW_ORIGIN);
        return response.putHeader("Content-Security-Policy", CONTENT_SECURITY_POLICY)
                .putHeader("X-Content-Type-Options", "nosniff")
                .putHeader("Cross-Origin-Resource-Policy", "same-origin")
                .putHeader("Referrer-Policy", "same-origin")
                .putHeader(HttpHeaders.CACHE_CONTROL, "no-store");
    }
}
