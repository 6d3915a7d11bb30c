package io.ridgeline.runtime.node.service;

import io.grpc.Codec;
import io.grpc.DecompressorRegistry;
import io.grpc.netty.NettyServerBuilder;
import io.netty.handler.ssl.SslContext;
import io.ridgeline.runtime.access.AccessControl;
import io.ridgeline.runtime.access.AccessInterceptor;
import io.ridgeline.runtime.access.OpenCalls;
import io.ridgeline.runtime.call.CheckedMarshallers;
import io.ridgeline.runtime.call.RequestLimiter;
import io.ridgeline.runtime.call.UnknownMethodRegistry;
import io.ridgeline.runtime.config.RidgelineConfig;
import io.ridgeline.runtime.memory.MemoryUse;
import io.ridgeline.runtime.node.Node;
import io.ridgeline.runtime.thread.NodeThreads;
import io.ridgeline.runtime.wire.LimitedGzipDecompressor;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// The guards of the gRPC server: encryption, access control, and limits for requests.
final class GrpcGuards {
    private static final Duration LIMITS_INTERVAL = Duration.ofMillis(500);
    private static final Duration USERS_INTERVAL = Duration.ofSeconds(3);
    private static final Duration KEYS_INTERVAL = Duration.ofMillis(200);

    private final Node node;
    private final AccessControl access;
    private final Encryption tls;
    private final long messageBytesMax;
    private final RequestLimiter limiter;
    private final OpenCalls openCalls;

    GrpcGuards(Node node, AccessControl access, OpenCalls openCalls, Encryption tls) {
        this.tls = tls;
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

    /// {@return the context of a node that accepts connections both with and without TLS}
    Optional<SslContext> optionalTls() {
        return tls.context().filter(_ -> node.configuration().values().tls().mesh());
    }

    void addTo(NettyServerBuilder builder) {
        Optional<SslContext> optional = optionalTls();
        if (optional.isPresent()) {
            builder.protocolNegotiator(new OptionalTlsNegotiator(optional.get()));
        } else {
            tls.context().ifPresent(builder::sslContext);
        }
        // The interceptor that is added last is the first to see a call.
        builder.addStreamTracerFactory(limiter)
                .intercept(new AccessInterceptor(access, openCalls))
                .intercept(limiter)
                .fallbackHandlerRegistry(new UnknownMethodRegistry())
                // The limiter refuses larger requests, and gives the reason.
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .decompressorRegistry(
                        DecompressorRegistry.emptyInstance()
                                .with(new LimitedGzipDecompressor(messageBytesMax), true)
                                .with(Codec.Identity.NONE, false))
                .setBinaryLog(new CheckedMarshallers())
                .flowControlWindow(RequestLimiter.WINDOW_BYTES)
                // Clients ping an idle connection every 10 s, for which the default would close it.
                .permitKeepAliveTime(5, TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(true);
    }

    /// Starts the checks that repeat. Each has its own thread, because some may have to wait for a
    /// disk or for other servers.
    void startTimers() {
        NodeThreads threads = node.features().context().threads();
        tls.startReloading(node.configuration().values().tls(), threads);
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
