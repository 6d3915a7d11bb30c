package io.ridgeline.runtime.call;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import io.ridgeline.runtime.call.ClientBudget.Kind;
import io.ridgeline.runtime.refusal.RefusedException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The memory of a client's connection and of its [HttpRequests], as a part of the [ClientBudget].
/// The [RequestLimiter] counts gRPC calls. The sizes are estimates from heap histograms.
public final class ClientConnection extends ChannelInboundHandlerAdapter
        implements ClientBudget.Connection {
    private static final AttributeKey<ClientConnection> KEY =
            AttributeKey.valueOf(ClientConnection.class.getName());
    private static final long CONNECTION_BYTES = 8 << 10;
    private static final long TLS_BYTES = 6 << 10;

    /// The part of [#CONNECTION_BYTES] that an HTTP connection has for a request line and headers.
    private static final int HEAD_BYTES = 4 << 10;

    /// The server refuses longer heads, so further bytes are of a body that it drops.
    private static final int HEAD_BYTES_MAX = 96 << 10;

    private static final long CLOSED = -1;

    private final ClientBudget budget;
    private final Channel channel;
    private final boolean isHttp;
    private final boolean isEncrypted;
    private final AtomicLong takenBytes;
    private final AtomicInteger requests = new AtomicInteger();
    private volatile long activeNanos = System.nanoTime();

    /// The bytes that have arrived while no request was open.
    private long pendingBytes;

    /// The parser keeps a buffer for the longest line until the connection ends.
    private long longestHeadBytes = HEAD_BYTES;

    private boolean hasEnded;

    private ClientConnection(
            ClientBudget budget, Channel channel, boolean isHttp, boolean isEncrypted, long bytes) {
        this.budget = budget;
        this.channel = channel;
        this.isHttp = isHttp;
        this.isEncrypted = isEncrypted;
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
        ClientConnection connection =
                new ClientConnection(budget, channel, isHttp, isEncrypted, bytes);
        budget.add(connection);
        channel.attr(KEY).set(connection);
        channel.pipeline().addFirst(connection);
        Future<?> _ = channel.closeFuture().addListener(_ -> connection.releaseAll());
        return true;
    }

    /// {@return null for a connection that was accepted before the counting began}
    static @Nullable ClientConnection of(Channel channel) {
        return channel.attr(KEY).get();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        activeNanos = System.nanoTime();
        if (isHttp && requests.get() == 0 && message instanceof ByteBuf bytes) {
            pendingBytes += bytes.readableBytes();
        }
        context.fireChannelRead(message);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        boolean hasLongHead = pendingBytes > HEAD_BYTES;
        if (hasLongHead && takenBytes.get() == CLOSED) {
            // An evicted connection has no memory for the beginning of a long request.
            closeNow();
        } else {
            countHead(Math.min(pendingBytes, HEAD_BYTES_MAX));
        }
        context.fireChannelReadComplete();
        if (hasLongHead && !channel.isOpen()) {
            // Netty would report the end only after it has read from all other ready connections.
            // Their parsers together would keep more than the direct memory until then.
            channelInactive(context);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (!hasEnded) {
            hasEnded = true;
            context.fireChannelInactive();
        }
    }

    private void countHead(long bytes) {
        if (bytes > longestHeadBytes) {
            long more = bytes - longestHeadBytes;
            longestHeadBytes = bytes;
            try {
                take(Kind.CALL, more);
            } catch (RefusedException _) {
                closeNow();
            }
        }
    }

    /// Notes that an HTTP request has begun. Called on the thread of the connection.
    void onRequest(long headBytes) {
        requests.incrementAndGet();
        pendingBytes = 0;
        countHead(headBytes);
    }

    void onResponse() {
        activeNanos = System.nanoTime();
        requests.decrementAndGet();
    }

    /// Takes memory, which the end of the connection returns at the latest.
    ///
    /// @throws RefusedException if there is none
    void take(Kind kind, long bytes) {
        if (!budget.tryTake(kind, bytes)) {
            throw new RefusedException(budget.refusal(kind, bytes));
        } else if (!addUnlessClosed(bytes)) {
            budget.release(bytes);
        }
    }

    void release(long bytes) {
        if (addUnlessClosed(-bytes)) {
            budget.release(bytes);
        }
    }

    private boolean addUnlessClosed(long bytes) {
        return takenBytes.getAndUpdate(taken -> taken == CLOSED ? CLOSED : taken + bytes) != CLOSED;
    }

    private void releaseAll() {
        budget.remove(this);
        budget.release(Math.max(0, takenBytes.getAndSet(CLOSED)));
    }

    @Override
    public long heldBytes() {
        return Math.max(0, takenBytes.get());
    }

    @Override
    public boolean isIdleSince(long nanos) {
        return activeNanos - nanos < 0 && !isInHandshake() && !hasCalls();
    }

    /// A client whose handshake is broken off reports the node as unreachable, and fails the call
    /// for which it connects. Netty closes the connection if the handshake takes ten seconds.
    private boolean isInHandshake() {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        return isEncrypted && (tls == null || !tls.handshakeFuture().isDone());
    }

    /// May be out of date on other threads than that of the connection.
    private boolean hasCalls() {
        Http2ConnectionHandler http2 = channel.pipeline().get(Http2ConnectionHandler.class);
        ChannelOutboundBuffer unsent = channel.unsafe().outboundBuffer();
        return requests.get() > 0
                || (http2 != null && http2.connection().numActiveStreams() > 0)
                || (isHttp && unsent != null && unsent.totalPendingWriteBytes() > 0);
    }

    /// A call that has just begun is still served. gRPC sends `GOAWAY` first, and then waits for
    /// the client, which may never answer.
    @Override
    public void evict() {
        releaseAll();
        channel.eventLoop()
                .execute(() -> {
                    if (isHttp) {
                        closeOnceIdle();
                    } else {
                        Future<?> _ = channel.close();
                        closeLater();
                    }
                });
    }

    private void closeLater() {
        Future<?> _ = channel.eventLoop().schedule(this::closeOnceIdle, 1, TimeUnit.SECONDS);
    }

    private void closeOnceIdle() {
        if (channel.isOpen() && hasCalls()) {
            closeLater();
        } else {
            closeNow();
        }
    }

    /// Bypasses the handlers, which would delay it.
    private void closeNow() {
        channel.unsafe().close(channel.voidPromise());
    }
}
