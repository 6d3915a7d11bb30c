package io.ridgeline.benchmarks.comparison;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.EpollEventLoopGroup;
import io.ridgeline.benchmarks.calls.HttpConnection;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// Appends single events over HTTP/1.1, like those of [AppendLoad]. Each caller has a connection.
final class HttpLoad implements AutoCloseable {
    private final EventLoopGroup group = new EpollEventLoopGroup(1);
    private final Queue<HttpConnection> idle = new ConcurrentLinkedQueue<>();
    private final AtomicLong turn = new AtomicLong();

    HttpLoad(int port, int callers) {
        for (int i = 0; i < callers; i++) {
            idle.add(new HttpConnection(group, port));
        }
    }

    /// Sends an append on an idle connection.
    CompletableFuture<?> append() {
        HttpConnection connection = idle.remove();
        return connection
                .append("bench-" + turn.getAndIncrement() % AppendLoad.STREAMS)
                .thenRun(() -> idle.add(connection));
    }

    @Override
    public void close() {
        var _ = group.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }
}
