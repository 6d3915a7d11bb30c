package io.ridgeline.runtime.node.service;

import io.grpc.Codec;
import io.grpc.DecompressorRegistry;
import io.quarkus.grpc.api.ServerBuilderCustomizer;
import io.quarkus.grpc.runtime.config.GrpcServerConfiguration;
import io.ridgeline.runtime.access.AccessControl;
import io.ridgeline.runtime.access.AccessInterceptor;
import io.ridgeline.runtime.call.RequestLimiter;
import io.ridgeline.runtime.call.UnknownMethodRegistry;
import io.ridgeline.runtime.config.RidgelineConfig;
import io.ridgeline.runtime.memory.MemoryUse;
import io.ridgeline.runtime.node.Node;
import io.ridgeline.runtime.thread.NodeThreads;
import io.ridgeline.runtime.wire.LimitedGzipDecompressor;
import io.vertx.grpc.VertxServerBuilder;
import jakarta.inject.Singleton;
import java.time.Duration;

/// Configures the gRPC server: encryption, access control, and limits for requests.
@Singleton
final class GrpcServerCustomizer implements ServerBuilderCustomizer<VertxServerBuilder> {
    /// The maximum size of a request beyond the transaction in it.
    private static final long MESSAGE_OVERHEAD_BYTES = 1 << 20;

    private static final Duration LIMITS_INTERVAL = Duration.ofMillis(500);
    private static final Duration USERS_INTERVAL = Duration.ofSeconds(3);
    private static final Duration KEYS_INTERVAL = Duration.ofMillis(200);

    private final Node node;
    private final AccessControl access;
    private final ClientTls tls;

    GrpcServerCustomizer(Node node, AccessControl access, ClientTls tls) {
        this.node = node;
        this.access = access;
        this.tls = tls;
    }

    @Override
    public void customize(GrpcServerConfiguration configuration, VertxServerBuilder builder) {
        RidgelineConfig config = node.configuration().values();
        long messageBytesMax =
                config.limits().transactionBytes().asLongValue() + MESSAGE_OVERHEAD_BYTES;
        RequestLimiter limiter =
                new RequestLimiter(
                        node.features().memory().share(MemoryUse.REQUESTS),
                        messageBytesMax,
                        config.timings().requestTimeout());
        AccessInterceptor accessInterceptor = new AccessInterceptor(access);
        tls.context().ifPresent(context -> builder.nettyBuilder().sslContext(context));
        // The interceptor that is added last is the first to see a call.
        builder.addStreamTracerFactory(limiter)
                .intercept(accessInterceptor)
                .intercept(limiter)
                .fallbackHandlerRegistry(new UnknownMethodRegistry())
                // The limiter refuses larger requests, and gives the reason.
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .decompressorRegistry(
                        DecompressorRegistry.emptyInstance()
                                .with(new LimitedGzipDecompressor(messageBytesMax), true)
                                .with(Codec.Identity.NONE, false))
                .nettyBuilder()
                .flowControlWindow(RequestLimiter.WINDOW_BYTES);
        // Each task has its own thread, because some may have to wait for a disk or for other
        // servers.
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
            threads.timer("logins")
                    .repeat(USERS_INTERVAL, USERS_INTERVAL, accessInterceptor::refresh);
        }
    }
}
