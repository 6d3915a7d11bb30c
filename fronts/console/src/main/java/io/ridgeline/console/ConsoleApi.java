package io.ridgeline.console;

import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.runtime.access.AccessControl;
import io.ridgeline.runtime.access.Authentication;
import io.ridgeline.runtime.access.Credentials;
import io.ridgeline.runtime.access.Permission;
import io.ridgeline.runtime.access.RequestOrigin;
import io.ridgeline.runtime.access.User;
import io.ridgeline.runtime.config.RidgelineConfig;
import io.ridgeline.runtime.context.RunningNode;
import io.ridgeline.runtime.node.Node;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Function;

/// Checks the origin and the login of the page's requests, and answers each in a virtual thread.
/// The nodes that the client calls check the roles.
final class ConsoleApi {
    /// Forms and links cannot send this header. Scripts can, but their browser names their origin.
    private static final String CSRF_HEADER = "X-Ridgeline-Console";

    private final Node node;
    private final AccessControl access;
    private final ClientPool clients;
    private final SchemaPlugins plugins;

    // Separate limits, so that readers of events cannot lock out operators.
    private final Semaphore operatorQueries = new Semaphore(8);
    private final Semaphore otherQueries = new Semaphore(4);
    private final Semaphore operations = new Semaphore(4);
    private final Semaphore erasures = new Semaphore(2);
    private final Semaphore reads = new Semaphore(3);
    private final Semaphore scans = new Semaphore(3);
    private final Semaphore writes = new Semaphore(2);
    private final Semaphore tails = new Semaphore(4);

    ConsoleApi(Node node, AccessControl access, ClientPool clients) {
        this.node = node;
        this.access = access;
        this.clients = clients;
        plugins = new SchemaPlugins(node::schemaFormat);
    }

    /// @param name the last part of the path
    void handle(RoutingContext context, String name, Buffer body) {
        HttpServerRequest request = context.request();
        HttpServerResponse response =
                context.response().putHeader(HttpHeaders.CONTENT_TYPE, "application/json");
        try {
            requireOwnPage(request);
            Credentials credentials =
                    access.isEnabled()
                            ? Credentials.of(
                                    request.getHeader(HttpHeaders.AUTHORIZATION),
                                    request.sslSession())
                            : new Credentials("", null);
            User user = authenticate(credentials, request);
            Parameters parameters = Parameters.parse(body);
            Call call = new Call(credentials, context, parameters);
            Semaphore queries = user.has(Permission.OPERATE) ? operatorQueries : otherQueries;
            switch (name) {
                case "session" -> response.end(session(user).toString());
                case "nodes" -> call.start(queries, ClusterQueries::nodes);
                case "status" -> call.start(queries, ClusterQueries::status);
                case "subscribers" -> call.start(queries, ClusterQueries::subscribers);
                case "groups" -> call.start(queries, GroupQueries::groups);
                case "group" -> call.start(queries, GroupQueries::group);
                case "processes" -> call.start(queries, ProcessQueries::processes);
                case "process" -> call.start(queries, ProcessQueries::process);
                case "instance" -> call.start(reads, ProcessQueries::instance);
                case "timers" -> call.start(queries, TimerQueries::timers);
                case "audit" -> call.start(queries, ClusterQueries::audit);
                case "streams" -> call.start(reads, EventQueries::streams);
                case "events" -> call.start(reads, EventQueries::events);
                case "event" -> call.start(reads, EventQueries::event);
                case "causes" -> call.start(reads, CauseQueries::causes);
                case "effects" -> call.start(scans, CauseQueries::effects);
                case "search" -> call.start(scans, TextSearch::step);
                case "recent" -> call.start(scans, StreamQueries::recent);
                case "progress" -> call.start(otherQueries, DeliveryStates::of);
                case "stream" -> call.start(otherQueries, StreamQueries::details);
                case "schemas" -> call.start(queries, SchemaQueries::schemas);
                case "schema" ->
                        call.start(
                                queries,
                                client -> SchemaQueries.schema(client, parameters, plugins));
                case "tail" ->
                        call.start(
                                tails,
                                client ->
                                        LiveTail.run(
                                                client, parameters, decoder(client), response));
                case "append" -> call.start(writes, AppendRequest::run);
                case "create-group" -> call.start(writes, GroupCreation::run);
                case "operation" -> {
                    requireOperator(user);
                    call.start(
                            operations, client -> new OperationRequest(client, parameters).run());
                }
                case "erase" -> call.start(erasures, ErasureRequests::erase);
                case "receipt" -> call.start(queries, ErasureRequests::receipt);
                default ->
                        throw new ConsoleError(
                                ErrorCode.NOT_FOUND, "there is no such request; reload the page");
            }
        } catch (RuntimeException e) {
            ConsoleError.of(e).send(response);
        }
    }

    private void requireOwnPage(HttpServerRequest request) {
        if (request.getHeader(CSRF_HEADER) == null || !RequestOrigin.isSameOrigin(request)) {
            throw new ConsoleError(
                    ErrorCode.PERMISSION_DENIED,
                    "only the console's own page may send this request; programs use /v1, or the gRPC API");
        }
        // After DNS rebinding, a foreign page has the same origin, but it never has a login.
        List<String> hosts = node.configuration().values().console().hosts().orElse(List.of());
        if (!access.isEnabled()
                && !RequestOrigin.hasOwnHost(request, hosts, clients::advertisedAddress)) {
            throw new ConsoleError(
                    ErrorCode.PERMISSION_DENIED,
                    "the host name '%s' is not known; use the IP address, or add the name to ridgeline.console.hosts"
                            .formatted(RequestOrigin.hostOf(request)));
        }
    }

    private User authenticate(Credentials credentials, HttpServerRequest request) {
        return switch (access.authenticate(credentials)) {
            case Authentication.Accepted(User user) -> user;
            case Authentication.Unavailable(String reason) ->
                    throw new ConsoleError(
                            ErrorCode.NOT_READY,
                            "cannot check the login: " + reason + "; try again");
            case Authentication.Denied(String reason) -> {
                // The page asks without credentials to find out whether it needs any.
                if (!credentials.token().isEmpty() || credentials.certificate() != null) {
                    access.onDenied("address " + request.remoteAddress().hostAddress(), reason);
                }
                request.response().putHeader("WWW-Authenticate", "Bearer");
                throw new ConsoleError(ErrorCode.UNAUTHENTICATED, reason);
            }
        };
    }

    /// Some dry runs need only the status, which the nodes show to every user.
    private void requireOperator(User user) {
        if (!user.has(Permission.OPERATE)) {
            String reason = "operations need the role operator or admin; sign in as such a user";
            access.onDenied("user " + user.name(), reason);
            throw new ConsoleError(ErrorCode.PERMISSION_DENIED, reason);
        }
    }

    /// The page repeats this request to learn whether the node answers, so it calls no other node.
    private JsonFields session(User user) {
        RidgelineConfig config = node.configuration().values();
        RunningNode running = node.running();
        return new JsonFields()
                .put("withoutQuorum", running == null ? null : running.partitionsWithoutQuorum())
                .put("node", config.node())
                .put("cluster", config.cluster())
                .put("user", access.isEnabled() ? user.name() : "")
                .put("mayRead", user.has(Permission.READ))
                .put("mayWrite", user.has(Permission.WRITE))
                .put("prefixes", user.streamPrefixes())
                .put("mayOperate", user.has(Permission.OPERATE))
                .put("mayErase", user.has(Permission.ERASE))
                .put("warnings", access.warnings());
    }

    private EventDecoder decoder(RidgelineClient client) {
        return new EventDecoder(client, plugins);
    }

    /// A request whose answer shows the data of events.
    private interface EventQuery {
        JsonFields answer(RidgelineClient client, Parameters parameters, EventDecoder decoder);
    }

    /// A request that needs a client.
    private final class Call {
        private static final long SEND_TIMEOUT_SECONDS = 30;

        private final Credentials credentials;
        private final RoutingContext context;
        private final HttpServerRequest request;
        private final Parameters parameters;

        Call(Credentials credentials, RoutingContext context, Parameters parameters) {
            this.credentials = credentials;
            this.context = context;
            this.parameters = parameters;
            request = context.request();
        }

        void start(Semaphore permits, BiFunction<RidgelineClient, Parameters, JsonFields> query) {
            start(permits, client -> query.apply(client, parameters));
        }

        /// Starts a query that ends when the browser leaves, since its read can wait for long.
        void start(Semaphore permits, EventQuery query) {
            Disconnects.interrupt(
                    start(permits, client -> query.answer(client, parameters, decoder(client))),
                    context);
        }

        Thread start(Semaphore permits, Function<RidgelineClient, JsonFields> answer) {
            if (!permits.tryAcquire()) {
                throw new ConsoleError(
                        ErrorCode.OVERLOADED,
                        "the console is serving too many such requests; try again, or open that of another node");
            }
            return Thread.ofVirtual()
                    .name("ridgeline-console")
                    .start(() -> {
                        try {
                            send(clients.use(credentials, answer));
                        } catch (RuntimeException e) {
                            ConsoleError.of(e).send(request.response());
                        } finally {
                            permits.release();
                        }
                    });
        }

        /// Waits until the answer is sent, so that the permits also limit unread answers.
        private void send(JsonFields answer) {
            if (request.response().closed()) {
                return;
            }
            try {
                request.response()
                        .end(answer + "\n")
                        .toCompletionStage()
                        .toCompletableFuture()
                        .orTimeout(SEND_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                        .join();
            } catch (CompletionException e) {
                if (e.getCause() instanceof TimeoutException) {
                    request.connection().close();
                }
            }
        }
    }
}
