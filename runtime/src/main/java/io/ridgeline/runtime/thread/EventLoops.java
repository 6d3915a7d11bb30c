package io.ridgeline.runtime.thread;

import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// The threads that serve the connections of clients, in all protocols.
public final class EventLoops {
    private EventLoops() {}

    /// {@return whether the calling thread is one of them}
    public static boolean isCurrent() {
        return Context.isOnEventLoopThread();
    }

    /// {@return the queue of the calling event loop; null on another thread} A task runs after the
    /// requests that the loop has already received.
    public static @Nullable Executor current() {
        Context context = isCurrent() ? Vertx.currentContext() : null;
        return context == null ? null : task -> context.runOnContext(_ -> task.run());
    }
}
