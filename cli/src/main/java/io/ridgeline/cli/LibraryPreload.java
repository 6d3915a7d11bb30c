package io.ridgeline.cli;

import io.grpc.netty.NettyChannelBuilder;
import io.netty.buffer.PooledByteBufAllocator;
import io.ridgeline.api.v1.AppendRequest;
import io.ridgeline.api.v1.GetRoutingResponse;
import java.lang.invoke.MethodHandles;
import java.math.BigDecimal;
import java.security.SecureRandom;
import java.util.List;

/// Initializes the libraries of the client on a second thread, while picocli reads the arguments.
/// The JVM's cache has their classes, but not the results of their static initializers.
final class LibraryPreload {
    private static final List<Class<?>> SLOW_CLASSES =
            List.of(
                    BigDecimal.class,
                    AppendRequest.class,
                    GetRoutingResponse.class,
                    NettyChannelBuilder.class,
                    PooledByteBufAllocator.class);

    private LibraryPreload() {}

    /// {@return an action that waits for the thread} Run it before using these libraries, since two
    /// threads can deadlock in initializers that depend on each other.
    static Runnable start() {
        Thread thread = Thread.ofPlatform().name("preload").start(LibraryPreload::initialize);
        return () -> {
            try {
                thread.join();
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        };
    }

    private static void initialize() {
        try {
            for (Class<?> each : SLOW_CLASSES) {
                MethodHandles.lookup().ensureInitialized(each);
            }
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("these classes are public", e);
        }
        long _ = new SecureRandom().nextLong();
    }
}
