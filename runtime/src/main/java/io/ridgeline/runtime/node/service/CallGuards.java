package io.ridgeline.runtime.node.service;

import io.grpc.ServerBuilder;
import io.ridgeline.runtime.access.AccessControl;
import io.ridgeline.runtime.access.AccessInterceptor;
import io.ridgeline.runtime.access.OpenCalls;
import io.ridgeline.runtime.call.RequestLimiter;
import io.ridgeline.runtime.call.UnknownMethodRegistry;
import io.ridgeline.runtime.config.RidgelineConfig;
import io.ridgeline.runtime.memory.MemoryUse;
import io.ridgeline.runtime.node.Node;
import io.ridgeline.runtime.thread.NodeThreads;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/// The access control and the limits for requests that all gRPC calls pass.
@Singleton
final class CallGuards {
    private static final Duration LIMITS_INTERVAL = Duration.ofMillis(500);
    private static final Duration USERS_INTERVAL = Duration.ofSeconds(3);
    private static final Duration KEYS_INTERVAL = Duration.ofMillis(200);

    private final Node node;
    private final AccessControl access;
    private final long messageBytesMax;
    private final RequestLimiter limiter;
    private final OpenCalls openCalls;
    private final AtomicBoolean hasTimers = new AtomicBoolean();

    CallGuards(Node node, AccessControl access, OpenCalls openCalls) {
        this.node = node;
        this.access = access;
        RidgelineConfig config = node.configuration().values();
        messageBytesMax =
                config.limits().transactionBytes().asLongValue()
                        + RequestLimiter.MESSAGE_OVERHEAD_BYTES;
        limiter =
                new RequestLimiter(
                        node.features().memory().share(MemoryUse.REQUESTS),
                        node.features().clients(),
                        messageBytesMax,
                        config.timings().requestTimeout());
        this.openCalls = openCalls;
    }

    long messageBytesMax() {
        return messageBytesMax;
    }

    <B extends ServerBuilder<B>> B addTo(B server) {
        // The interceptor that is added last is the first to see a call.
        return server.addStreamTracerFactory(limiter)
                .intercept(new AccessInterceptor(access, openCalls))
                .intercept(limiter)
                .fallbackHandlerRegistry(new UnknownMethodRegistry());
    }

    /// Starts the checks that repeat. Each has its own thread, because some may have to wait for a
    /// disk or for other servers.
    void startTimers() {
        // Each event loop builds the server.
        if (hasTimers.getAndSet(true)) {
            return;
        }
        NodeThreads threads = node.features().context().threads();
        threads.timer("call-limits")
                .repeat(
                        LIMITS_INTERVAL,
                        LIMITS_INTERVAL,
                        () -> {
                            limiter.enforceLimits();
                            node.features().unreadResponses().resetSlowCalls();
                        });
        if (access.hasIdentityProvider()) {
            threads.timer("keys").repeat(Duration.ZERO, KEYS_INTERVAL, access::refreshKeys);
        }
        if (access.isEnabled()) {
            threads.timer("logins").repeat(USERS_INTERVAL, USERS_INTERVAL, openCalls::refresh);
        }
    }
}
