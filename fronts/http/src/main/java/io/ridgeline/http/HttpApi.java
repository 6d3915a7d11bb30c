package io.ridgeline.http;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.http.append.AppendRoutes;
import io.ridgeline.http.append.TimerRoutes;
import io.ridgeline.http.erasure.ErasureRoutes;
import io.ridgeline.http.exchange.Exchange;
import io.ridgeline.http.exchange.MediaTypes;
import io.ridgeline.http.exchange.Problem;
import io.ridgeline.http.exchange.Reply;
import io.ridgeline.http.exchange.Route;
import io.ridgeline.http.exchange.TransferLimiter;
import io.ridgeline.http.group.GroupRoutes;
import io.ridgeline.http.read.ListRoute;
import io.ridgeline.http.read.ReadRoutes;
import io.ridgeline.http.selection.Places;
import io.ridgeline.runtime.access.AccessControl;
import io.ridgeline.runtime.access.Caller;
import io.ridgeline.runtime.access.Credentials;
import io.ridgeline.runtime.call.HttpRequests;
import io.ridgeline.runtime.config.RidgelineConfig;
import io.ridgeline.runtime.memory.MemoryUse;
import io.ridgeline.runtime.node.Node;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.store.Store;
import io.ridgeline.runtime.store.Stores;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/// Checks the origin and the login of each request, and hands it to its route. The store checks the
/// rights.
final class HttpApi {
    private static final String DOCUMENT = "openapi.json";
    private static final long LIMITS_INTERVAL_MILLIS = 500;

    /// Half of the limit of the HTTP server, whose own refusal has no body.
    private static final int URL_CHARS_MAX = 32 << 10;

    private final Stores stores;

    private final BrowserPolicy browsers;
    private final Exchange.Bodies bodies;
    private final TransferLimiter responses;
    private final List<Route> routes = new ArrayList<>();

    HttpApi(Node node, AccessControl access, Stores stores, Vertx vertx) {

        this.stores = stores;

        RidgelineConfig config = node.configuration().values();
        var memory = node.features().memory();
        Duration timeout = config.timings().requestTimeout();
        bodies =
                new Exchange.Bodies(
                        new TransferLimiter(memory.share(MemoryUse.REQUESTS), timeout),
                        vertx.createSharedWorkerExecutor("ridgeline-http-parser", 1));
        responses = new TransferLimiter(memory.share(MemoryUse.RESPONSES), timeout);
        vertx.setPeriodic(
                LIMITS_INTERVAL_MILLIS,
                _ -> {
                    bodies.limiter().enforce();
                    responses.enforce();
                });
        browsers = new BrowserPolicy(node, access);
        Places places = new Places(node);
        routes.addAll(new AppendRoutes(config, places).routes());
        routes.addAll(TimerRoutes.routes());
        routes.addAll(new ReadRoutes(places).routes());
        routes.add(new ListRoute().route());
        routes.addAll(ErasureRoutes.routes());
        routes.addAll(
                new GroupRoutes(node.features().context(), memory.share(MemoryUse.GROUPS))
                        .routes());
        routes.add(new Route(HttpMethod.GET, "/v1/" + DOCUMENT, List.of(), HttpApi::sendDocument));
    }

    List<Route> routes() {
        return List.copyOf(routes);
    }

    void handle(RoutingContext routing) {
        HttpServerRequest request = routing.request();
        Context context = routing.vertx().getOrCreateContext();
        Reply reply = new Reply(request, context, responses);
        try {
            Credentials credentials = Exchange.credentialsOf(request);
            if (browsers.admit(request, credentials, reply)) {
                Store store = logIn(routing, credentials, reply);
                Route.Match match = find(request, reply);
                match.route()
                        .handler()
                        .apply(new Exchange(routing, context, reply, store, match, bodies))
                        .onFailure(reply::fail);
            }
        } catch (RuntimeException e) {
            reply.fail(e);
        }
    }

    /// Precedes the calls, so that a stranger's body takes no memory.
    private Store logIn(RoutingContext routing, Credentials credentials, Reply reply) {
        HttpServerRequest request = routing.request();
        Caller caller = new Caller(credentials, request.remoteAddress().hostAddress());
        try {
            HttpRequests.requireMemory(routing);
            return stores.logIn(caller);
        } catch (RefusedException e) {
            if (e.refusal().code() != ErrorCode.UNAUTHENTICATED
                    && MediaTypes.EVENT_STREAM.equals(request.getHeader(HttpHeaders.ACCEPT))) {
                reply.type(MediaTypes.EVENT_STREAM);
            }
            throw e;
        }
    }

    private Route.Match find(HttpServerRequest request, Reply reply) {
        if (request.uri().length() > URL_CHARS_MAX) {
            throw new Problem(
                    414,
                    Refusal.tooLarge(
                            "URL", "fixed", "characters", request.uri().length(), URL_CHARS_MAX));
        }
        String[] segments = Objects.requireNonNull(request.path()).split("/", -1);
        Map<HttpMethod, Route.Match> allowed = new LinkedHashMap<>();
        for (Route route : routes) {
            Optional<Route.Match> match = route.match(segments);
            if (match.isPresent()) {
                if (route.method().equals(request.method())) {
                    return match.get();
                }
                allowed.put(route.method(), match.get());
            }
        }
        Route.Match get = allowed.get(HttpMethod.GET);
        if (get != null && request.method().equals(HttpMethod.HEAD)) {
            return get;
        } else if (get != null) {
            allowed.putIfAbsent(HttpMethod.HEAD, get);
        }
        if (allowed.isEmpty()) {
            throw new Problem(
                    Refusal.of(
                            ErrorCode.UNKNOWN_METHOD,
                            "there is no such path; write a slash in a name as %2F, and see /v1/"
                                    + DOCUMENT));
        }
        String methods =
                allowed.keySet().stream().map(HttpMethod::name).collect(Collectors.joining(", "));
        reply.header(HttpHeaders.ALLOW, methods);
        throw new Problem(
                405, Refusal.of(ErrorCode.UNKNOWN_METHOD, "this path has the methods " + methods));
    }

    private static Future<?> sendDocument(Exchange exchange) {
        return exchange.context()
                .executeBlocking(
                        () -> {
                            try (InputStream in = HttpApi.class.getResourceAsStream(DOCUMENT)) {
                                return Objects.requireNonNull(in, DOCUMENT).readAllBytes();
                            }
                        },
                        false)
                .onSuccess(document -> exchange.reply().type(MediaTypes.JSON).send(200, document));
    }
}
