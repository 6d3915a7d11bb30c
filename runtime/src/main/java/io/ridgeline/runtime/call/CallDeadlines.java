package io.ridgeline.runtime.call;

import io.grpc.Context;
import io.grpc.Deadline;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// The time that the current call may spend on work that it can cut short.
public final class CallDeadlines {
    private CallDeadlines() {}

    /// {@return the time at which to stop, so that the answer arrives in time}
    public static Deadline halfway(Duration atMost) {
        Deadline ofCall = Context.current().getDeadline();
        long halfNanos =
                ofCall == null ? Long.MAX_VALUE : ofCall.timeRemaining(TimeUnit.NANOSECONDS) / 2;
        return Deadline.after(Math.min(atMost.toNanos(), halfNanos), TimeUnit.NANOSECONDS);
    }
}
