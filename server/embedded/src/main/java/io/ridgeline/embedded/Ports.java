package io.ridgeline.embedded;

import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.protobuf.services.ProtoReflectionService;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.ridgeline.runtime.config.RidgelineConfig;
import io.ridgeline.runtime.node.service.ClientPorts;
import io.ridgeline.runtime.node.service.ListenPorts;
import io.ridgeline.runtime.node.service.NodeAssembly;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.impl.ContextInternal;
import io.vertx.core.impl.VertxInternal;
import io.vertx.ext.web.Router;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The gRPC port and the management port of an embedded node, with an event loop for each.
final class Ports implements AutoCloseable {
    // The limits of the server's management port.
    private static final int REQUEST_LINE_CHARS_MAX = 64 << 10;
    private static final int HEADER_BYTES_MAX = 20 << 10;

    private final VertxInternal vertx =
            (VertxInternal)
                    Vertx.vertx(
                            new VertxOptions()
                                    .setEventLoopPoolSize(2)
                                    .setUseDaemonThread(true)
                                    // A breakpoint in the application suspends these threads, too.
                                    .setBlockedThreadCheckInterval(Integer.MAX_VALUE)
                                    .setFileSystemOptions(
                                            new FileSystemOptions()
                                                    .setClassPathResolvingEnabled(false)
                                                    .setFileCachingEnabled(false)));
    private volatile @Nullable Server grpc;

    Vertx vertx() {
        return vertx;
    }

    /// Binds both ports.
    ///
    /// @param metrics returns the meters in a media type
    void listen(NodeAssembly node, UnaryOperator<String> metrics) throws IOException {
        RidgelineConfig config = node.node().configuration().values();
        ListenPorts.check(config.host(), config.port(), "ridgeline.port");
        ListenPorts.check(config.host(), config.managementPort(), "ridgeline.management-port");
        grpc = grpcServer(node, new InetSocketAddress(config.host(), config.port())).start();

        Router router = Router.router(vertx);
        node.addRoutes(router);
        MonitoringRoutes.addTo(router, node.health(), metrics);
        HttpServerOptions options =
                new HttpServerOptions()
                        .setMaxInitialLineLength(REQUEST_LINE_CHARS_MAX)
                        .setMaxHeaderSize(HEADER_BYTES_MAX);
        // A server runs on the event loop that makes it listen.
        ContextInternal loop = vertx.createEventLoopContext();
        var _ =
                CompletableFuture.supplyAsync(
                                () ->
                                        vertx.createHttpServer(options)
                                                .requestHandler(router)
                                                .listen(config.managementPort(), config.host()),
                                task -> loop.runOnContext(_ -> task.run()))
                        .thenCompose(Future::toCompletionStage)
                        .join();
        node.countConnections(config.port());
    }

    @SuppressWarnings("deprecation") // older tools know only that version of reflection
    private Server grpcServer(NodeAssembly node, InetSocketAddress address) {
        ContextInternal loop = vertx.createEventLoopContext();
        NettyServerBuilder server =
                NettyServerBuilder.forAddress(address)
                        .channelFactory(vertx.transport().serverChannelFactory(false))
                        .bossEventLoopGroup(vertx.getAcceptorEventLoopGroup())
                        .workerEventLoopGroup(loop.nettyEventLoop())
                        .executor(task -> loop.runOnContext(_ -> task.run()));
        node.configure(server);
        for (var services :
                List.of(
                        node.services(),
                        List.of(
                                healthService(node),
                                ProtoReflectionServiceV1.newInstance(),
                                ProtoReflectionService.newInstance()))) {
            services.forEach(each ->
                    server.addService(
                            ServerInterceptors.intercept(each, node.serviceInterceptor())));
        }
        return server.build();
    }

    private static BindableService healthService(NodeAssembly node) {
        List<String> names =
                new ArrayList<>(List.of(HealthStatusManager.SERVICE_NAME_ALL_SERVICES));
        node.services()
                .forEach(each -> names.add(each.bindService().getServiceDescriptor().getName()));
        HealthStatusManager statuses = new HealthStatusManager();
        node.health()
                .reportTraffic(isWanted -> {
                    ServingStatus status =
                            isWanted ? ServingStatus.SERVING : ServingStatus.NOT_SERVING;
                    names.forEach(name -> statuses.setStatus(name, status));
                });
        return statuses.getHealthService();
    }

    /// Closes the ports and their connections, as the end of a process does: no answer or notice is
    /// sent any more.
    void disconnect() {
        ClientPorts.listening(vertx).forEach(port -> port.close().syncUninterruptibly());
        for (Channel connection : ClientPorts.channelsOf(vertx.getEventLoopGroup())) {
            // Begins below the handlers of HTTP/2, which would wait for open calls.
            ChannelHandlerContext first = connection.pipeline().firstContext();
            var _ = (first == null ? connection.close() : first.close()).awaitUninterruptibly();
        }
    }

    /// Closes the ports, and waits for the end of the event loops.
    @Override
    public void close() {
        disconnect();
        Server started = grpc;
        if (started != null) {
            started.shutdownNow();
        }
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }
}
