package io.ridgeline.runtime.node.service;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.SingleThreadEventLoop;
import io.netty.util.concurrent.EventExecutor;
import io.ridgeline.runtime.call.ClientBudget;
import io.ridgeline.runtime.call.ClientConnection;
import io.vertx.core.Vertx;
import io.vertx.core.impl.VertxInternal;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;

/// Makes the connections to the gRPC port and to the management port count in the memory budget.
public final class ClientPorts {
    private final ClientBudget budget;
    private final int grpcPort;
    private final boolean isEncrypted;

    ClientPorts(ClientBudget budget, int grpcPort, boolean isEncrypted) {
        this.budget = budget;
        this.grpcPort = grpcPort;
        this.isEncrypted = isEncrypted;
    }

    /// Begins to count new connections. Call it once both ports are bound. Neither server shows a
    /// connection before its first request, but both accept them on the same event loop.
    void countConnections(Vertx vertx) {
        for (Channel port : listening(vertx)) {
            if (port.localAddress() instanceof InetSocketAddress address) {
                port.pipeline().addFirst(new Admission(address.getPort() != grpcPort));
            }
        }
    }

    /// {@return the ports that are bound}
    public static List<Channel> listening(Vertx vertx) {
        List<Channel> channels = channelsOf(((VertxInternal) vertx).getAcceptorEventLoopGroup());
        channels.removeIf(channel -> !(channel instanceof ServerChannel && channel.isActive()));
        return channels;
    }

    /// {@return the ports and connections that some event loops serve}
    public static List<Channel> channelsOf(EventLoopGroup loops) {
        List<Channel> channels = new ArrayList<>();
        for (EventExecutor each : loops) {
            SingleThreadEventLoop loop = (SingleThreadEventLoop) each;
            var _ =
                    loop.submit(() ->
                                    loop.registeredChannelsIterator()
                                            .forEachRemaining(channels::add))
                            .syncUninterruptibly();
        }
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
