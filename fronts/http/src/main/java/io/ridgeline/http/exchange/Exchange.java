package io.ridgeline.http.exchange;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.ridgeline.runtime.access.Caller;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.WorkerExecutor;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A request of a known user, with its way to the gRPC API. Confined to the event loop of the
/// request, on which its futures complete.
public final class Exchange {
    /// The user of a request.
    ///
    /// @param api makes calls with the rights of that user
    public record Login(String user, Caller caller, Channel api) {}

    /// The means to receive bodies, which all requests share.
    ///
    /// @param parsers the thread that parses large bodies
    public record Bodies(TransferLimiter limiter, WorkerExecutor parsers) {}

    /// A read of one event may send responses without events first.
    private static final int RESPONSES_MAX = 1 << 16;

    private final RoutingContext routing;
    private final Context context;
    private final Reply reply;
    private final Login login;
    private final Route.Match route;
    private final Parameters parameters;
    private final Bodies bodies;

    /// @throws Problem if the query is not valid for the route
    public Exchange(
            RoutingContext routing,
            Context context,
            Reply reply,
            Login login,
            Route.Match route,
            Bodies bodies) {
        this.routing = routing;
        this.context = context;
        this.reply = reply;
        this.login = login;
        this.route = route;
        this.bodies = bodies;
        parameters = new Parameters(routing.request().query(), route.route().parameters());
    }

    /// {@return the request, for its headers}
    public HttpServerRequest request() {
        return routing.request();
    }

    HttpServerResponse response() {
        return routing.response();
    }

    /// {@return the response}
    public Reply reply() {
        return reply;
    }

    /// {@return the user}
    public Login login() {
        return login;
    }

    /// {@return the event loop of the request}
    public Context context() {
        return context;
    }

    /// {@return the decoded value of a variable in the path of the route}
    public String variable(String name) {
        return Objects.requireNonNull(route.variables().get(name), name);
    }

    /// {@return the query parameters}
    public Parameters parameters() {
        return parameters;
    }

    /// {@return the value of a header that may occur once}
    public Optional<String> header(String name) {
        List<String> values = request().headers().getAll(name);
        if (values.size() > 1) {
            throw Problem.invalid(name, "appears more than once");
        }
        return values.isEmpty() ? Optional.empty() : Optional.of(values.getFirst());
    }

    /// {@return the value of a header that is a list, which may be spread over several lines}
    public Optional<String> listHeader(String name) {
        List<String> values = request().headers().getAll(name);
        return values.isEmpty() ? Optional.empty() : Optional.of(String.join(", ", values));
    }

    /// {@return the parsed body} Call it before the handler of the route returns.
    public <T> Future<T> body(RequestBody.Limit limit, RequestBody.Parser<T> parser) {
        return RequestBody.read(this, bodies.limiter(), bodies.parsers(), limit, parser);
    }

    /// {@return a small body of JSON; an empty object if there is no body}
    public Future<JsonValue> jsonBody() {
        return body(
                RequestBody.Limit.SMALL,
                bytes -> {
                    if (!bytes.isReadable()) {
                        return JsonValue.parse("body", "{}");
                    }
                    MediaTypes.require(request(), List.of(MediaTypes.JSON));
                    return JsonValue.parse("body", bytes.nioBuffer());
                });
    }

    /// Runs an action when the response has ended, or the client has gone; at once if it has.
    public void onEnd(Runnable action) {
        if (response().closed() || response().ended()) {
            action.run();
        } else {
            routing.addEndHandler(_ -> action.run());
        }
    }

    void execute(Runnable task) {
        context.runOnContext(_ -> task.run());
    }

    /// {@return the result of a call that has one response}
    public <Q, R> Future<R> call(MethodDescriptor<Q, R> method, Q request) {
        Promise<R> result = Promise.promise();
        start(
                login.api().newCall(method, CallOptions.DEFAULT),
                request,
                new ClientCall.Listener<>() {
                    private @Nullable R response;

                    @Override
                    public void onMessage(R message) {
                        response = message;
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        R last = response;
                        execute(() -> {
                            if (status.isOk()) {
                                result.complete(last);
                            } else {
                                result.fail(Problem.of(status.asRuntimeException(trailers)));
                            }
                        });
                    }
                },
                RESPONSES_MAX);
        return result.future();
    }

    /// Sends the responses of a call as the body, as fast as the client takes them.
    ///
    /// @return completes when the body has ended; fails if the call does
    public <Q, R> Future<Void> stream(
            MethodDescriptor<Q, R> method, Q request, StreamedResponse.Format<R> format) {
        ClientCall<Q, R> call =
                login.api().newCall(method, CallOptions.DEFAULT.withExecutor(this::execute));
        StreamedResponse<R> body = new StreamedResponse<>(call, reply, format);
        start(call, request, body, 1);
        onEnd(body::cancel);
        return body.done();
    }

    private static <Q, R> void start(
            ClientCall<Q, R> call, Q request, ClientCall.Listener<R> listener, int responses) {
        call.start(listener, new Metadata());
        call.request(responses);
        call.sendMessage(request);
        call.halfClose();
    }
}
