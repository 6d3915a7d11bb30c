package io.ridgeline.runtime.node.quarkus;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.OptionalSslHandler;
import io.netty.handler.ssl.SslContext;

/// Lets a listening socket of a plain server accept TLS, too. Vert.x has no option for that.
final class OptionalTlsAcceptor extends ChannelInboundHandlerAdapter {
    private final SslContext tls;

    OptionalTlsAcceptor(SslContext tls) {
        this.tls = tls;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
        ((Channel) accepted).pipeline().addFirst(new OptionalSslHandler(tls));
        context.fireChannelRead(accepted);
    }
}
