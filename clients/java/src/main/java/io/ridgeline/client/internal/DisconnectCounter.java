package io.ridgeline.client.internal;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.concurrent.atomic.AtomicInteger;

/// Counts the connections of a client that have ended. Attempts that never connected do not count.
/// Thread-safe.
public final class DisconnectCounter {
    private final AtomicInteger count = new AtomicInteger();

    /// {@return a new channel, whose end will be counted}
    public Channel watch(Channel channel) {
        channel.pipeline()
                .addFirst(
                        new ChannelInboundHandlerAdapter() {
                            @Override
                            public void channelInactive(ChannelHandlerContext context) {
                                count.incrementAndGet();
                                context.fireChannelInactive();
                            }
                        });
        return channel;
    }

    /// {@return the number of ended connections}
    public int count() {
        return count.get();
    }
}
