package io.ridgeline.runtime.node.service;

import io.ridgeline.runtime.access.AccessControl;
import io.ridgeline.runtime.access.AccessRefusals;
import io.ridgeline.runtime.access.Authentication;
import io.ridgeline.runtime.access.Credentials;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.Set;

/// Protects the management port with the same users as the API. Only the checks that orchestrators
/// and load balancers need are open to everyone.
final class ManagementAccess {
    private static final Set<String> OPEN_TO_EVERYONE =
            Set.of("/q/health/live", "/q/health/ready", "/q/health/group/traffic");
    private static final int UNAUTHORIZED = 401;
    private static final int FORBIDDEN = 403;
    private static final int UNAVAILABLE = 503;

    private final AccessControl access;

    ManagementAccess(AccessControl access) {
        this.access = access;
    }

    void protect(Router router) {
        // Only the console and the HTTP API come first. They check logins themselves.
        router.route().order(Integer.MIN_VALUE + 1).handler(this::check);
    }

    private void check(RoutingContext context) {
        if (OPEN_TO_EVERYONE.contains(context.normalizedPath())) {
            context.next();
            return;
        }
        HttpServerRequest request = context.request();
        Credentials credentials =
                Credentials.of(request.getHeader(HttpHeaders.AUTHORIZATION), request.sslSession());
        // Quarkus lets pages of any origin read the answers. Only a token shows that such a page
        // has the right to.
        if (request.getHeader(HttpHeaders.ORIGIN) != null
                && !(access.isEnabled() && !credentials.token().isEmpty())) {
            context.response().headers().remove(HttpHeaders.ACCESS_CONTROL_ALLOW_ORIGIN);
            deny(context, FORBIDDEN, "pages of other origins need a token for this port");
            return;
        }
        switch (access.authenticate(credentials)) {
            case Authentication.Accepted _ -> context.next();
            case Authentication.Unavailable(String reason) -> {
                context.response().putHeader("Retry-After", "1");
                end(context, UNAVAILABLE, AccessRefusals.cannotCheck(reason).message());
            }
            case Authentication.Denied(String reason) -> {
                context.response().putHeader("WWW-Authenticate", "Bearer");
                deny(context, UNAUTHORIZED, AccessRefusals.unauthenticated(reason).message());
            }
        }
    }

    private void deny(RoutingContext context, int status, String message) {
        access.onDenied("address " + context.request().remoteAddress().hostAddress(), message);
        end(context, status, message);
    }

    private static void end(RoutingContext context, int status, String message) {
        context.response()
                .setStatusCode(status)
                .putHeader(HttpHeaders.CONTENT_TYPE, "text/plain; charset=utf-8")
                .end(message + "\n");
    }
}
