package io.ridgeline.client.internal;

import io.netty.channel.EventLoop;
import java.util.concurrent.TimeUnit;

/// Runs delayed tasks on the event loop.
final class Timers {
    private Timers() {}

    /// Runs the task after the delay, unless the client is closed before.
    static void after(EventLoop loop, long delayNanos, Runnable task) {
        if (delayNanos <= 0) {
            loop.execute(task);
            return;
        }
        // The failure of a scheduled task would be hidden in its future; that of an executed task
        // is logged.
        loop.schedule(() -> loop.execute(task), delayNanos, TimeUnit.NANOSECONDS)
                .addListener(done -> {});
    }
}
