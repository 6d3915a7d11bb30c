package io.ridgeline.kurrentdb.call;

import io.grpc.Deadline;
import io.grpc.Status;
import io.ridgeline.api.forms.ErrorKinds;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.runtime.refusal.RefusedException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Repeats a call to the node during a takeover, since KurrentDB clients do not retry. Not
/// thread-safe.
public final class Retries {
    /// The time to keep trying if the client has no deadline. The clients' default is the same.
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private static final Duration PAUSE_MIN = Duration.ofMillis(20);
    private static final Duration PAUSE_MAX = Duration.ofMillis(250);

    /// The time for the last error to reach the client before its deadline. Unlike a timeout, that
    /// error makes it look for another node.
    private static final Duration REPORT_TIME = Duration.ofMillis(250);

    private final FrontCall call;
    private final Deadline deadline;
    private Duration pause = PAUSE_MIN;
    private boolean isOutcomeUnknown;

    /// @param clientDeadline null for none
    public Retries(FrontCall call, @Nullable Deadline clientDeadline) {
        this.call = call;
        Duration limit =
                clientDeadline == null ? PATIENCE : call.config().timings().writeTimeoutMax();
        Deadline own = Deadline.after(limit.toNanos(), TimeUnit.NANOSECONDS);
        deadline = clientDeadline == null ? own : own.minimum(clientDeadline);
    }

    /// {@return the time at which the last attempt must end}
    public Deadline deadline() {
        return deadline;
    }

    /// {@return the result of the first attempt that succeeds}
    ///
    /// @param attempt must be safe to repeat
    /// @throws RefusedException of the last attempt
    public <R> R run(Supplier<R> attempt) {
        while (true) {
            try {
                return attempt.get();
            } catch (RefusedException e) {
                pauseOrThrow(e);
            }
        }
    }

    /// Waits before the next attempt, or throws the failure if none should follow.
    public void pauseOrThrow(RefusedException failure) {
        String code = failure.refusal().code().name();
        isOutcomeUnknown |= ErrorKinds.hasUnknownOutcome(code);
        if (call.shouldMove()) {
            // Only UNAVAILABLE makes the client move.
            if (failure.refusal().code() == ErrorCode.TIMEOUT) {
                throw RefusedException.of(ErrorCode.INDETERMINATE, failure.refusal().message());
            } else if (failure.refusal().statusCode() == Status.Code.UNAVAILABLE) {
                throw failure;
            }
        }
        if (!ErrorKinds.isTemporary(code)
                || call.isNodeStopping()
                || deadline.timeRemaining(TimeUnit.NANOSECONDS)
                        < pause.plus(REPORT_TIME).toNanos()) {
            throw failure;
        }
        call.sleep(pause);
        pause = Duration.ofNanos(Math.min(2 * pause.toNanos(), PAUSE_MAX.toNanos()));
    }

    /// {@return whether an attempt has failed that may have taken effect}
    public boolean isOutcomeUnknown() {
        return isOutcomeUnknown;
    }

    /// {@return the error for a write that may have taken effect, whatever has failed after it}
    public static RefusedException unknownOutcome(RefusedException later) {
        return ErrorKinds.hasUnknownOutcome(later.refusal().code().name())
                ? later
                : RefusedException.of(
                        ErrorCode.INDETERMINATE,
                        "the write may have happened: repeat it with the same event ids. A later step has failed with "
                                + later.refusal().code()
                                + " ("
                                + later.refusal()
                                        .message()
                                        .replaceAll("[;,] nothing was written.*", "")
                                + ")");
    }
}
