package io.ridgeline.runtime.call;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.util.AttributeKey;
import io.ridgeline.runtime.call.ClientBudget.Kind;
import io.ridgeline.runtime.refusal.RefusedException;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.impl.ConnectionBase;
import io.vertx.ext.web.RoutingContext;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Counts a client's connection, and its HTTP requests, in the [ClientBudget]. The [RequestLimiter]
/// counts gRPC calls. The sizes are estimates from heap histograms.
public final class ClientConnection extends ChannelInboundHandlerAdapter
        implements ClientBudget.Connection {
    private static final AttributeKey<ClientConnection> KEY =
            AttributeKey.valueOf(ClientConnection.class.getName());
    private static final String REFUSAL = "ridgeline.refusal";
    private static final int CONNECTION_BYTES = 8 << 10;
    private static final int TLS_BYTES = 6 << 10;

    /// The part of [#CONNECTION_BYTES] that an HTTP connection has for a request line and headers.
    private static final int HEAD_BYTES = 4 << 10;

    private static final long CLOSED = -1;
    private static final long CLOSE_SECONDS = 10;

    private final ClientBudget budget;
    private final Channel channel;
    private final boolean isHttp;
    private final AtomicLong takenBytes;
    private final AtomicInteger requests = new AtomicInteger();
    private volatile long activeNanos = System.nanoTime();

    /// The bytes that have arrived while no request was open: the next one's head, and the body if
    /// Quarkus buffers it before our routes.
    private long pendingBytes;

    /// The most pending bytes so far. The parser keeps a buffer for the longest line.
    private long pendingBytesMax = HEAD_BYTES;

    private @Nullable HttpServerRequest lastRequest;

    private ClientConnection(ClientBudget budget, Channel channel, boolean isHttp, long bytes) {
        this.budget = budget;
        this.channel = channel;
        this.isHttp = isHttp;
        takenBytes = new AtomicLong(bytes);
    }

    /// Begins to count a connection that has just been accepted.
    ///
    /// @return false if there is no memory for it
    public static boolean admit(
            ClientBudget budget, Channel channel, boolean isHttp, boolean isEncrypted) {
        long bytes = CONNECTION_BYTES + (isEncrypted ? TLS_BYTES : 0);
        if (!budget.tryTake(Kind.CONNECTION, bytes)) {
            return false;
        }
        ClientConnection connection = new ClientConnection(budget, channel, isHttp, bytes);
        budget.add(connection);
        channel.attr(KEY).set(connection);
        channel.pipeline().addFirst(connection);
        Future<?> _ = channel.closeFuture().addListener(_ -> connection.release());
        return true;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        activeNanos = System.nanoTime();
        if (isHttp && isBetweenRequests() && message instanceof ByteBuf bytes) {
            pendingBytes += bytes.readableBytes();
        }
        context.fireChannelRead(message);
    }

    /// The body of a request may go on after its refusal, and is then dropped.
    private boolean isBetweenRequests() {
        return requests.get() == 0 && (lastRequest == null || lastRequest.isEnded());
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        hold(pendingBytes);
        context.fireChannelReadComplete();
    }

    /// Counts more memory until the connection ends, or ends it if there is none.
    private void hold(long bytes) {
        long more = bytes - pendingBytesMax;
        if (more <= 0) {
            return;
        }
        pendingBytesMax = bytes;
        if (!budget.tryTake(Kind.CONNECTION, more)) {
            evict();
        } else if (takenBytes.getAndUpdate(taken -> taken == CLOSED ? CLOSED : taken + more)
                == CLOSED) {
            budget.release(more);
        }
    }

    /// Counts an HTTP request until its response has ended. A request without memory goes on, so
    /// that probes are answered; see [#requireMemory].
    public static void count(RoutingContext routing) {
        if (routing.request().connection() instanceof ConnectionBase base
                && base.channel().attr(KEY).get() instanceof ClientConnection connection) {
            connection.begin(routing);
        }
        routing.next();
    }

    private void begin(RoutingContext routing) {
        HttpServerRequest request = routing.request();
        lastRequest = request;
        requests.incrementAndGet();
        long headBytes = request.uri().length();
        for (Map.Entry<String, String> header : request.headers()) {
            headBytes += header.getKey().length() + header.getValue().length();
        }
        pendingBytes = 0;
        hold(headBytes);
        long bytes = ClientBudget.CALL_BYTES + headBytes;
        Kind kind = request.method().name().equals("GET") ? Kind.CALL : Kind.APPEND;
        boolean hasMemory = budget.tryTake(kind, bytes);
        if (!hasMemory) {
            routing.put(REFUSAL, new RefusedException(budget.refusal(kind, bytes)));
        }
        routing.addEndHandler(_ -> {
            activeNanos = System.nanoTime();
            requests.decrementAndGet();
            budget.release(hasMemory ? bytes : 0);
        });
    }

    /// @throws RefusedException if there was no memory for a request
    public static void requireMemory(RoutingContext routing) {
        if (routing.get(REFUSAL) instanceof RefusedException refused) {
            throw refused;
        }
    }

    /// The number of streams may be out of date, which the graceful close makes up for.
    @Override
    public boolean isIdleSince(long nanos) {
        return activeNanos - nanos < 0
                && requests.get() == 0
                && !(channel.pipeline().get(Http2ConnectionHandler.class)
                                instanceof Http2ConnectionHandler http2
                        && http2.connection().numActiveStreams() > 0);
    }

    /// HTTP/2 sends `GOAWAY` first, so that the client repeats a call that it has just begun. A
    /// client that does not read could delay that forever.
    @Override
    public void evict() {
        release();
        Future<?> forced =
                channel.eventLoop()
                        .schedule(
                                () -> channel.unsafe().close(channel.voidPromise()),
                                CLOSE_SECONDS,
                                TimeUnit.SECONDS);
        Future<?> _ = channel.closeFuture().addListener(_ -> forced.cancel(false));
        channel.eventLoop().execute(channel::close);
    }

    private void release() {
        budget.remove(this);
        budget.release(Math.max(0, takenBytes.getAndSet(CLOSED)));
    }
}
