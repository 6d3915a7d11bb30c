package io.ridgeline.runtime.node.service;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ServerChannel;
import io.netty.channel.SingleThreadEventLoop;
import io.netty.util.concurrent.EventExecutor;
import io.quarkus.vertx.http.ManagementInterface;
import io.ridgeline.runtime.call.ClientBudget;
import io.ridgeline.runtime.call.ClientConnection;
import io.ridgeline.runtime.call.HttpRequests;
import io.ridgeline.runtime.node.Node;
import io.vertx.core.Vertx;
import io.vertx.core.impl.VertxInternal;
import io.vertx.ext.web.Router;
import jakarta.annotation.Priority;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.eclipse.microprofile.config.ConfigProvider;

/// Makes the connections to the gRPC port and to the management port count in the memory budget.
@Singleton
public final class ClientPorts {
    private final Vertx vertx;
    private final ClientBudget budget;
    private final int grpcPort;
    private final boolean isEncrypted;

    ClientPorts(Vertx vertx, Node node, ClientTls tls) {
        this.vertx = vertx;
        budget = node.features().clients();
        grpcPort = ConfigProvider.getConfig().getValue("quarkus.grpc.server.port", Integer.class);
        isEncrypted = tls.context().isPresent();
    }

    /// Runs before the other observers, so this route precedes all of ours. It matches any path,
    /// even a malformed one.
    static void countRequests(@Observes @Priority(-1) ManagementInterface management) {
        Router router = management.router();
        // Quarkus's first route would buffer 10 MB for each request, uncounted and before its
        // login.
        router.getRoutes().getFirst().disable();
        router.routeWithRegex("(?s).*")
                .useNormalizedPath(false)
                .setName(HttpRequests.ROUTE)
                .order(Integer.MIN_VALUE)
                .handler(HttpRequests::count);
    }

    /// Begins to count new connections. Call it once both ports are bound. Neither server shows a
    /// connection before its first request, but both accept them on the same event loop.
    public void countConnections() {
        for (Channel port : listening(vertx)) {
            if (port.localAddress() instanceof InetSocketAddress address) {
                port.pipeline().addFirst(new Admission(address.getPort() != grpcPort));
            }
        }
    }

    /// {@return the ports that are bound}
    static List<Channel> listening(Vertx vertx) {
        List<Channel> channels = new ArrayList<>();
        for (EventExecutor acceptor : ((VertxInternal) vertx).getAcceptorEventLoopGroup()) {
            SingleThreadEventLoop loop = (SingleThreadEventLoop) acceptor;
            var _ =
                    loop.submit(() ->
                                    loop.registeredChannelsIterator()
                                            .forEachRemaining(channels::add))
                            .syncUninterruptibly();
        }
        channels.removeIf(channel -> !(channel instanceof ServerChannel && channel.isActive()));
        return channels;
    }

    /// Closes a new connection for which there is no memory.
    private final class Admission extends ChannelInboundHandlerAdapter {
        private final boolean isHttp;

        Admission(boolean isHttp) {
            this.isHttp = isHttp;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object accepted) {
            Channel connection = (Channel) accepted;
            if (ClientConnection.admit(budget, connection, isHttp, isEncrypted)) {
                context.fireChannelRead(connection);
            } else {
                connection.unsafe().closeForcibly();
            }
        }
    }
}
