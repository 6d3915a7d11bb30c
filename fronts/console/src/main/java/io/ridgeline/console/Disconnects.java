package io.ridgeline.console;

import io.vertx.ext.web.RoutingContext;

/// Ends the work for a request whose browser has stopped waiting.
final class Disconnects {
    private Disconnects() {}

    /// Interrupts a thread if the response is closed before its end. A read that waits for the next
    /// event then cancels its call, and throws. Closing its iterator would not do: that is for one
    /// thread, and would look like the end of the events.
    static void interrupt(Thread worker, RoutingContext context) {
        context.addEndHandler(_ -> {
            if (!context.response().ended()) {
                worker.interrupt();
            }
        });
        if (context.response().closed()) {
            worker.interrupt();
        }
    }
}
