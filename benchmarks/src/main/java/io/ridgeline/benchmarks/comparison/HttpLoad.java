package io.ridgeline.benchmarks.comparison;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.EpollEventLoopGroup;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// Appends single events over HTTP/1.1, like those of [AppendLoad]. Each caller has a connection.
final class HttpLoad implements AutoCloseable {
    private static final byte[] EVENT =
            "{\"type\":\"Measured\",\"data\":\"%s\"}"
                    .formatted("x".repeat(AppendLoad.EVENT_BYTES - 2))
                    .getBytes(StandardCharsets.US_ASCII);
    private static final int RESPONSE_BYTES_MAX = 64 << 10;

    private final EventLoopGroup group = new EpollEventLoopGroup(1);
    private final Queue<Connection> idle = new ConcurrentLinkedQueue<>();
    private final AtomicLong turn = new AtomicLong();

    HttpLoad(int port, int callers) {
        for (int i = 0; i < callers; i++) {
            Connection connection = new Connection();
            connection.channel =
                    new Bootstrap()
                            .group(group)
                            .channel(EpollSocketChannel.class)
                            .handler(connection)
                            .connect("127.0.0.1", port)
                            .syncUninterruptibly()
                            .channel();
            connection
                    .channel
                    .pipeline()
                    .addFirst(new HttpClientCodec(), new HttpObjectAggregator(RESPONSE_BYTES_MAX));
            idle.add(connection);
        }
    }

    /// Sends an append on an idle connection.
    CompletableFuture<?> append() {
        FullHttpRequest request =
                new DefaultFullHttpRequest(
                        HttpVersion.HTTP_1_1,
                        HttpMethod.POST,
                        "/v1/streams/bench-" + turn.getAndIncrement() % AppendLoad.STREAMS,
                        Unpooled.wrappedBuffer(EVENT));
        request.headers()
                .set(HttpHeaderNames.HOST, "localhost")
                .set(HttpHeaderNames.CONTENT_TYPE, HttpHeaderValues.APPLICATION_JSON)
                .setInt(HttpHeaderNames.CONTENT_LENGTH, EVENT.length);
        return idle.remove().send(request);
    }

    @Override
    public void close() {
        var _ = group.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }

    private final class Connection extends SimpleChannelInboundHandler<FullHttpResponse> {
        @SuppressWarnings("NullAway.Init") // set once it is connected
        private Channel channel;

        private volatile CompletableFuture<Boolean> answer = new CompletableFuture<>();

        CompletableFuture<?> send(FullHttpRequest request) {
            CompletableFuture<Boolean> next = new CompletableFuture<>();
            answer = next;
            var _ =
                    channel.writeAndFlush(request)
                            .addListener(written -> {
                                if (!written.isSuccess()) {
                                    next.completeExceptionally(written.cause());
                                }
                            });
            return next;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, FullHttpResponse response) {
            CompletableFuture<Boolean> answered = answer;
            idle.add(this);
            if (response.status().equals(HttpResponseStatus.CREATED)) {
                answered.complete(true);
            } else {
                answered.completeExceptionally(
                        new IOException(response.content().toString(StandardCharsets.UTF_8)));
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            answer.completeExceptionally(new IOException("the node closed the connection"));
        }
    }
}
