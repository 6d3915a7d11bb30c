package io.ridgeline.benchmarks.calls;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.HttpVersion;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;

/// A connection to the HTTP API, over HTTP/1.1. A token is the length of the stream.
public final class HttpConnection implements Connection {
    private static final byte[] EVENT =
            "{\"type\":\"Measured\",\"data\":\"%s\"}"
                    .formatted("x".repeat(EVENT_BYTES - 2))
                    .getBytes(StandardCharsets.US_ASCII);
    private static final int RESPONSE_BYTES_MAX = 64 << 10;

    private final Channel channel;

    /// Gets the number of lines in the response.
    private volatile CompletableFuture<Integer> answer = new CompletableFuture<>();

    /// Connects to a port of this machine.
    public HttpConnection(EventLoopGroup loop, int port) {
        channel =
                new Bootstrap()
                        .group(loop)
                        .channel(EpollSocketChannel.class)
                        .handler(new Responses())
                        .connect("127.0.0.1", port)
                        .syncUninterruptibly()
                        .channel();
        channel.pipeline()
                .addFirst(new HttpClientCodec(), new HttpObjectAggregator(RESPONSE_BYTES_MAX));
    }

    /// Appends an event without a condition.
    public CompletableFuture<?> append(String stream) {
        return send(post(stream));
    }

    @Override
    public CompletableFuture<Long> append(String stream, long token) {
        FullHttpRequest request = post(stream);
        if (token == 0) {
            request.headers().set(HttpHeaderNames.IF_NONE_MATCH, "*");
        } else {
            request.headers().set(HttpHeaderNames.IF_MATCH, "\"" + (token - 1) + "\"");
        }
        return send(request).thenApply(_ -> token + 1);
    }

    private static FullHttpRequest post(String stream) {
        FullHttpRequest request =
                new DefaultFullHttpRequest(
                        HttpVersion.HTTP_1_1,
                        HttpMethod.POST,
                        "/v1/streams/" + stream,
                        Unpooled.wrappedBuffer(EVENT));
        request.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, HttpHeaderValues.APPLICATION_JSON)
                .setInt(HttpHeaderNames.CONTENT_LENGTH, EVENT.length);
        return request;
    }

    @Override
    public CompletableFuture<Integer> read(String stream, int limit) {
        FullHttpRequest request =
                new DefaultFullHttpRequest(
                        HttpVersion.HTTP_1_1,
                        HttpMethod.GET,
                        "/v1/streams/" + stream + "?limit=" + limit);
        request.headers().set(HttpHeaderNames.ACCEPT, "application/x-ndjson");
        return send(request);
    }

    private CompletableFuture<Integer> send(FullHttpRequest request) {
        CompletableFuture<Integer> next = new CompletableFuture<>();
        answer = next;
        request.headers().set(HttpHeaderNames.HOST, "localhost");
        var _ =
                channel.writeAndFlush(request)
                        .addListener(written -> {
                            if (!written.isSuccess()) {
                                next.completeExceptionally(written.cause());
                            }
                        });
        return next;
    }

    private final class Responses extends SimpleChannelInboundHandler<FullHttpResponse> {
        @Override
        protected void channelRead0(ChannelHandlerContext context, FullHttpResponse response) {
            if (response.status().codeClass() == HttpStatusClass.SUCCESS) {
                answer.complete(lines(response.content()));
            } else {
                answer.completeExceptionally(
                        new IOException(response.content().toString(StandardCharsets.UTF_8)));
            }
        }

        private static int lines(ByteBuf text) {
            int lines = 0;
            for (int length = text.bytesBefore((byte) '\n');
                    length >= 0;
                    length = text.bytesBefore((byte) '\n')) {
                text.skipBytes(length + 1);
                lines++;
            }
            return lines;
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            answer.completeExceptionally(new IOException("the node closed the connection"));
        }
    }
}
