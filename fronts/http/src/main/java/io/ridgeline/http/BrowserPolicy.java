package io.ridgeline.http;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.http.exchange.Problem;
import io.ridgeline.http.exchange.Reply;
import io.ridgeline.runtime.access.AccessControl;
import io.ridgeline.runtime.access.Credentials;
import io.ridgeline.runtime.access.RequestOrigin;
import io.ridgeline.runtime.config.RidgelineConfig;
import io.ridgeline.runtime.context.RunningNode;
import io.ridgeline.runtime.node.Node;
import io.ridgeline.runtime.refusal.Refusal;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Decides which web pages may use the API. A page of another origin needs a token, since a browser
/// adds nothing else by its own choice. Without logins, such a page never writes.
final class BrowserPolicy {
    private static final String EXPOSED_HEADERS = "ETag, Location, Retry-After, Warning";

    private final Node node;
    private final AccessControl access;
    private final List<String> hosts;

    /// The origins that may read without a token.
    private final List<String> readingOrigins;

    BrowserPolicy(Node node, AccessControl access) {
        this.node = node;
        this.access = access;
        RidgelineConfig config = node.configuration().values();
        hosts =
                Stream.of(config.http().hosts(), config.console().hosts())
                        .flatMap(Optional::stream)
                        .flatMap(List::stream)
                        .toList();
        readingOrigins = config.http().origins().orElse(List.of());
    }

    /// Checks a request, and sets the headers that let its page read the response.
    ///
    /// @return false for a preflight request, which this has answered
    /// @throws Problem if the request is not allowed
    boolean admit(HttpServerRequest request, Credentials credentials, Reply reply) {

        reply.header(HttpHeaders.CACHE_CONTROL, "no-store")
                .header("X-Content-Type-Options", "nosniff");
        // After DNS rebinding, a foreign page has the same origin, but it never has a login.
        if (!access.isEnabled()
                && !RequestOrigin.hasOwnHost(request, hosts, this::advertisedAddress)) {
            throw denied(
                    request,
                    "a node without logins does not know the host name '%s'; use its IP address, or add the name to ridgeline.http.hosts"
                            .formatted(RequestOrigin.hostOf(request)));
        }
        String origin = request.getHeader(HttpHeaders.ORIGIN);
        boolean isLink =
                origin == null
                        && request.method().equals(HttpMethod.GET)
                        && "navigate".equals(request.getHeader("Sec-Fetch-Mode"));
        if (isLink || RequestOrigin.isSameOrigin(request)) {
            return true;
        }
        String intended =
                request.method().equals(HttpMethod.OPTIONS)
                        ? request.getHeader(HttpHeaders.ACCESS_CONTROL_REQUEST_METHOD)
                        : null;
        String method = intended == null ? request.method().name() : intended;
        boolean mayRead =
                (method.equals("GET") || method.equals("HEAD"))
                        && readingOrigins.stream().anyMatch(each -> each.equalsIgnoreCase(origin));
        // A preflight request never has the token.
        boolean mayLogIn =
                access.isEnabled() && (intended != null || !credentials.token().isEmpty());
        if (origin == null || !(mayRead || mayLogIn)) {
            throw denied(
                    request,
                    "a page of another origin needs a node with logins, and a token; to let it read without one, add its origin to ridgeline.http.origins");
        }
        reply.header(HttpHeaders.ACCESS_CONTROL_ALLOW_ORIGIN, origin)
                .header(HttpHeaders.ACCESS_CONTROL_EXPOSE_HEADERS, EXPOSED_HEADERS);
        if (intended == null) {
            return true;
        }
        reply.header(
                        HttpHeaders.ACCESS_CONTROL_ALLOW_METHODS,
                        mayLogIn ? "GET, HEAD, POST, PUT, DELETE" : "GET, HEAD")
                // The wildcard does not include Authorization.
                .header(HttpHeaders.ACCESS_CONTROL_ALLOW_HEADERS, "Authorization, *")
                .header(HttpHeaders.ACCESS_CONTROL_MAX_AGE, "600")
                .send(204);
        return false;
    }

    private String advertisedAddress() {
        RunningNode running = node.running();
        return running == null ? "" : running.clientAddress(node.configuration().node());
    }

    private Problem denied(HttpServerRequest request, String message) {
        access.onDenied("address " + request.remoteAddress().hostAddress(), message);
        return new Problem(Refusal.of(ErrorCode.PERMISSION_DENIED, message));
    }
}
