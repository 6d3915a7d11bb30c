package io.ridgeline.runtime.service;

import io.quarkus.vertx.http.ManagementInterface;
import io.ridgeline.runtime.access.AccessControl;
import io.ridgeline.runtime.access.Authentication;
import io.ridgeline.runtime.access.Credentials;
import io.ridgeline.runtime.refusal.AccessRefusals;
import io.vertx.core.http.HttpHeaders;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.util.Set;

/// Protects the management port with the same users as the API. Only the checks that orchestrators
/// need are open to everyone.
@Singleton
final class ManagementAccess {
    private static final Set<String> OPEN_TO_EVERYONE = Set.of("/q/health/live", "/q/health/ready");
    private static final int UNAUTHORIZED = 401;

    private final AccessControl access;

    ManagementAccess(AccessControl access) {
        this.access = access;
    }

    void protect(@Observes ManagementInterface management) {
        if (access.isEnabled()) {
            // Only the console comes first: its login page is public, and it checks the rest
            // itself.
            management.router().route().order(Integer.MIN_VALUE + 1).handler(this::check);
        }
    }

    private void check(RoutingContext context) {
        if (OPEN_TO_EVERYONE.contains(context.normalizedPath())) {
            context.next();
            return;
        }
        Credentials credentials =
                Credentials.of(
                        context.request().getHeader(HttpHeaders.AUTHORIZATION),
                        context.request().sslSession());
        switch (access.authenticate(credentials)) {
            case Authentication.Accepted _ -> context.next();
            case Authentication.Denied denied -> {
                String message = AccessRefusals.unauthenticated(denied.reason()).message();
                access.onDenied(
                        "address " + context.request().remoteAddress().hostAddress(), message);
                context.response()
                        .setStatusCode(UNAUTHORIZED)
                        .putHeader("WWW-Authenticate", "Bearer")
                        .putHeader(HttpHeaders.CONTENT_TYPE, "text/plain; charset=utf-8")
                        .end(message + "\n");
            }
        }
    }
}
