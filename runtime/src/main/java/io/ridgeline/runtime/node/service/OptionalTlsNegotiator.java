package io.ridgeline.runtime.node.service;

import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.ProtocolNegotiationEvent;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslContext;
import io.netty.util.AsciiString;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Accepts gRPC connections with and without TLS on one port. The first byte of a connection
/// chooses between the two negotiators of gRPC.
final class OptionalTlsNegotiator implements ProtocolNegotiator {
    /// The type of the first record of TLS. Plain HTTP/2 begins with a letter.
    private static final byte HANDSHAKE = 22;

    private final ProtocolNegotiator encrypted;
    private final ProtocolNegotiator plain = InternalProtocolNegotiators.serverPlaintext();

    OptionalTlsNegotiator(SslContext context) {
        encrypted = InternalProtocolNegotiators.serverTls(context);
    }

    @Override
    public AsciiString scheme() {
        return encrypted.scheme();
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler connection) {
        return new Detector(connection);
    }

    @Override
    public void close() {
        encrypted.close();
        plain.close();
    }

    private final class Detector extends ByteToMessageDecoder {
        private final GrpcHttp2ConnectionHandler connection;

        /// Starts a negotiator. gRPC sends it before the first byte arrives.
        private @Nullable ProtocolNegotiationEvent start;

        Detector(GrpcHttp2ConnectionHandler connection) {
            this.connection = connection;
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event)
                throws Exception {
            if (event instanceof ProtocolNegotiationEvent negotiation) {
                start = negotiation;
            } else {
                super.userEventTriggered(context, event);
            }
        }

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
            ProtocolNegotiator chosen =
                    in.getByte(in.readerIndex()) == HANDSHAKE ? encrypted : plain;
            context.pipeline().addAfter(context.name(), null, chosen.newHandler(connection));
            context.fireUserEventTriggered(start);
            // Passes the received bytes on.
            context.pipeline().remove(this);
        }
    }
}
