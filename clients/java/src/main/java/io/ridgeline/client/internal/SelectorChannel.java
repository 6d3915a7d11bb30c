package io.ridgeline.client.internal;

import io.netty.buffer.ByteBuf;
import io.netty.channel.AbstractChannel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.EventLoop;
import io.netty.channel.RecvByteBufAllocator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A TCP connection on the [CallerRunsEventLoop], since Netty's own channels accept only Netty's
/// loops. It has only the features that gRPC uses: it always reads, and never closes one direction.
///
/// The socket never blocks, so an interrupt of the thread that runs the loop does not close it.
final class SelectorChannel extends AbstractChannel {
    /// Limits the reads and writes in a row, so that other sockets and tasks get their turn.
    private static final int TRANSFERS_MAX = 16;

    private static final ChannelMetadata METADATA = new ChannelMetadata(false, TRANSFERS_MAX);

    private static final int WRITE_BUFFERS_MAX = 1_024;
    private static final int WRITE_BYTES_MAX = 1024 * 1024;

    private final CallerRunsEventLoop loop;
    private final SocketChannel socket;
    private final ChannelConfig config = new Config(this);
    private @Nullable SelectionKey key;
    private @Nullable Connecting connecting;

    /// An unfinished attempt to connect.
    private record Connecting(SocketAddress address, ChannelPromise promise, Future<?> timeout) {}

    SelectorChannel(CallerRunsEventLoop loop) {
        super(null);
        this.loop = loop;
        try {
            socket = SocketChannel.open();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot open a socket", e);
        }
    }

    /// Does what the selector has found possible.
    private void onReady() {
        SelectionKey selected = key;
        if (selected == null || !selected.isValid()) {
            return;
        }
        int ready = selected.readyOps();
        Operations operations = (Operations) unsafe();
        if ((ready & SelectionKey.OP_CONNECT) != 0) {
            operations.finishConnect();
        }
        if ((ready & SelectionKey.OP_WRITE) != 0) {
            operations.resumeWriting();
        }
        if ((ready & SelectionKey.OP_READ) != 0) {
            receive();
        }
    }

    /// Closes the socket without asking the handlers.
    private void abort() {
        unsafe().close(unsafe().voidPromise());
    }

    // Netty's own channels use this interface, too, and its replacement only extends it.
    @SuppressWarnings("deprecation")
    private void receive() {
        RecvByteBufAllocator.Handle sizes = unsafe().recvBufAllocHandle();
        sizes.reset(config);
        Throwable failure = null;
        try {
            do {
                ByteBuf buffer = sizes.allocate(alloc());
                try {
                    sizes.attemptedBytesRead(buffer.writableBytes());
                    sizes.lastBytesRead(buffer.writeBytes(socket, buffer.writableBytes()));
                    if (buffer.isReadable()) {
                        sizes.incMessagesRead(1);
                        pipeline().fireChannelRead(buffer.retain());
                    }
                } finally {
                    buffer.release();
                }
            } while (sizes.continueReading() && isOpen());
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            failure = e;
        }
        sizes.readComplete();
        pipeline().fireChannelReadComplete();
        if (failure != null) {
            pipeline().fireExceptionCaught(failure);
        }
        if (failure != null || sizes.lastBytesRead() < 0) {
            abort();
        }
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer out) throws IOException {
        for (int i = 0; i < TRANSFERS_MAX && !out.isEmpty(); i++) {
            ByteBuffer[] buffers = out.nioBuffers(WRITE_BUFFERS_MAX, WRITE_BYTES_MAX);
            int count = out.nioBufferCount();
            long written = count == 0 ? 0 : socket.write(buffers, 0, count);
            // Also removes empty buffers.
            out.removeBytes(written);
            if (written == 0 && count > 0) {
                break;
            }
        }
        setInterest(SelectionKey.OP_WRITE, !out.isEmpty());
    }

    /// The JDK would copy a heap buffer into a direct one that it keeps for each calling thread.
    @Override
    protected Object filterOutboundMessage(Object message) {
        ByteBuf buffer = (ByteBuf) message;
        if (buffer.isDirect() || !buffer.isReadable() || !alloc().isDirectBufferPooled()) {
            return buffer;
        }
        ByteBuf direct = alloc().directBuffer(buffer.readableBytes()).writeBytes(buffer);
        buffer.release();
        return direct;
    }

    private boolean hasInterest(int operation) {
        return key != null && key.isValid() && (key.interestOps() & operation) != 0;
    }

    private void setInterest(int operation, boolean isWanted) {
        if (key != null && key.isValid() && hasInterest(operation) != isWanted) {
            key.interestOps(key.interestOps() ^ operation);
            loop.onKeyChanged();
        }
    }

    @Override
    protected void doRegister() throws IOException {
        socket.configureBlocking(false);
        socket.setOption(StandardSocketOptions.TCP_NODELAY, true);
        socket.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
        key = loop.watch(socket, this::onReady, this::abort);
    }

    @Override
    protected void doBeginRead() {
        setInterest(SelectionKey.OP_READ, true);
    }

    @Override
    protected void doBind(SocketAddress address) throws IOException {
        socket.bind(address);
    }

    @Override
    protected void doDisconnect() throws IOException {
        doClose();
    }

    @Override
    protected void doClose() throws IOException {
        Connecting attempt = takeConnecting();
        if (attempt != null) {
            attempt.promise().tryFailure(new ClosedChannelException());
        }
        socket.close();
        // The next selection releases the file descriptor.
        loop.onKeyChanged();
    }

    private @Nullable Connecting takeConnecting() {
        Connecting attempt = connecting;
        connecting = null;
        if (attempt != null) {
            attempt.timeout().cancel(false);
        }
        return attempt;
    }

    @Override
    protected boolean isCompatible(EventLoop other) {
        return loop.equals(other);
    }

    @Override
    protected @Nullable SocketAddress localAddress0() {
        return socket.socket().getLocalSocketAddress();
    }

    @Override
    protected @Nullable SocketAddress remoteAddress0() {
        return socket.socket().getRemoteSocketAddress();
    }

    @Override
    public ChannelConfig config() {
        return config;
    }

    @Override
    public boolean isOpen() {
        return socket.isOpen();
    }

    @Override
    public boolean isActive() {
        return socket.isOpen() && socket.isConnected();
    }

    @Override
    public ChannelMetadata metadata() {
        return METADATA;
    }

    @Override
    protected AbstractUnsafe newUnsafe() {
        return new Operations();
    }

    private final class Operations extends AbstractUnsafe {
        @Override
        public void connect(
                SocketAddress address, @Nullable SocketAddress local, ChannelPromise promise) {
            if (!promise.setUncancellable() || !ensureOpen(promise)) {
                return;
            }
            Future<?> timeout =
                    loop.schedule(
                            () -> failConnect(new ConnectTimeoutException("connection timed out")),
                            config.getConnectTimeoutMillis(),
                            TimeUnit.MILLISECONDS);
            connecting = new Connecting(address, promise, timeout);
            try {
                if (socket.connect(address)) {
                    onConnected();
                } else {
                    setInterest(SelectionKey.OP_CONNECT, true);
                }
            } catch (IOException | RuntimeException e) {
                failConnect(e);
            }
        }

        void finishConnect() {
            try {
                if (socket.finishConnect()) {
                    onConnected();
                }
            } catch (IOException e) {
                failConnect(e);
            }
        }

        private void onConnected() {
            setInterest(SelectionKey.OP_CONNECT, false);
            Objects.requireNonNull(takeConnecting()).promise().trySuccess();
            pipeline().fireChannelActive();
        }

        private void failConnect(Exception cause) {
            Connecting attempt = takeConnecting();
            if (attempt != null) {
                attempt.promise().tryFailure(annotateConnectException(cause, attempt.address()));
            }
            abort();
        }

        /// A full socket is written again once the selector reports room.
        @Override
        protected void flush0() {
            if (!hasInterest(SelectionKey.OP_WRITE)) {
                super.flush0();
            }
        }

        void resumeWriting() {
            setInterest(SelectionKey.OP_WRITE, false);
            super.flush0();
        }
    }

    private static final class Config extends DefaultChannelConfig {
        Config(SelectorChannel channel) {
            super(channel);
        }

        /// Netty warns of each option that is refused. gRPC sets `SO_KEEPALIVE`, which is always
        /// on. Its older versions also set `TCP_USER_TIMEOUT` if they find Netty's epoll.
        @Override
        public <T> boolean setOption(ChannelOption<T> option, T value) {
            return super.setOption(option, value)
                    || option.equals(ChannelOption.SO_KEEPALIVE)
                    || option.name().endsWith("TCP_USER_TIMEOUT");
        }
    }
}
