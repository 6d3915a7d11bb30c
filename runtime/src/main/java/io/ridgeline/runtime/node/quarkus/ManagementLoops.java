package io.ridgeline.runtime.node.quarkus;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslContext;
import io.quarkus.runtime.ShutdownEvent;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.impl.HttpServerImpl;
import io.vertx.core.impl.VertxInternal;
import io.vertx.core.net.impl.TCPServerBase;
import jakarta.annotation.Priority;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.eclipse.microprofile.config.ConfigProvider;

/// Serves the management port with as many event loops as the gRPC port. Quarkus gives it only one,
/// which would limit the HTTP API to one processor.
///
/// Vert.x lets further servers listen on the same address. They share the socket and the
/// certificate of the first one, and take its new connections in turns.
///
/// Quarkus closes the first server before the node hands its partitions over. The others keep the
/// port open meanwhile, so there is always at least one.
@Singleton
public final class ManagementLoops {
    /// The field of [HttpServerImpl] that has its settings. No method returns them.
    public static final String OPTIONS_FIELD = "options";

    /// The field of [TCPServerBase] that has its listening socket.
    public static final String SOCKET_FIELD = "bindFuture";

    private final VertxInternal vertx;
    private final List<HttpServer> added = new CopyOnWriteArrayList<>();

    ManagementLoops(Vertx vertx) {
        this.vertx = (VertxInternal) vertx;
    }

    /// Adds the other event loops, and waits until they listen. Call it once the port is bound.
    ///
    /// @param optionalTls for clients that begin a handshake, if the port itself is plain
    public void start(Optional<SslContext> optionalTls) {
        int loops =
                ConfigProvider.getConfig().getValue("quarkus.grpc.server.instances", Integer.class);
        for (HttpServerImpl first : vertx.sharedHttpServers().values()) {
            optionalTls.ifPresent(
                    tls -> socketOf(first).pipeline().addFirst(new OptionalTlsAcceptor(tls)));
            for (int i = 1; i < Math.max(2, loops); i++) {
                added.add(listenBeside(first));
            }
        }
    }

    private HttpServer listenBeside(HttpServerImpl first) {
        HttpServer server =
                vertx.createHttpServer(optionsOf(first)).requestHandler(first.requestHandler());
        // A server runs on the event loop that makes it listen.
        Context loop = vertx.createEventLoopContext();
        return CompletableFuture.supplyAsync(
                        () -> server.listen(), task -> loop.runOnContext(_ -> task.run()))
                .thenCompose(Future::toCompletionStage)
                .join();
    }

    private static HttpServerOptions optionsOf(HttpServerImpl server) {
        return (HttpServerOptions) read(server, HttpServerImpl.class, OPTIONS_FIELD);
    }

    private static Channel socketOf(HttpServerImpl server) {
        return (Channel) ((Future<?>) read(server, TCPServerBase.class, SOCKET_FIELD)).result();
    }

    private static Object read(HttpServerImpl server, Class<?> owner, String name) {
        try {
            Field field = owner.getDeclaredField(name);
            field.setAccessible(true);
            return field.get(server);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Vert.x has changed its HTTP server", e);
        }
    }

    /// Closes the port and its connections, once the node has stopped.
    void stop(@Observes @Priority(Integer.MAX_VALUE) ShutdownEvent event) {
        added.forEach(HttpServer::close);
    }
}
