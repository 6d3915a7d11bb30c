package io.ridgeline.client;

import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/// Handles the events of a [Group]. The handler may block for any time. An event counts as handled
/// when the handler returns. After an exception, the event is retried, and its stream is parked
/// once the [attempts][Group#attempts] are used up.
///
/// An event can arrive again after a crash. With a [concurrency][Group#concurrency] above 1,
/// several threads call the handler, but never for the same stream at once, unless the group is a
/// [work queue][Group#byEvent].
@FunctionalInterface
public interface GroupHandler {
    /// Handles an event.
    ///
    /// @throws Exception to have it retried
    void onEvent(RecordedEvent event) throws Exception;

    /// Thrown by a handler to give its events back to the group without counting an attempt, for
    /// example while the system that it writes to is down. The group delivers them again at once
    /// and in order, unless it is paused or they are removed. So wait before you throw it.
    final class RequeueException extends Exception {
        private static final long serialVersionUID = 1;

        /// Creates the exception, without a stack trace.
        public RequeueException() {
            super("the events go back to the group", null, false, false);
        }
    }

    /// Thrown by a handler that knows when its next attempt may succeed, for example from a
    /// `Retry-After` header. The attempt counts, and the pause replaces the backoff.
    final class RetryAfterException extends RuntimeException {
        private static final long serialVersionUID = 1;

        static final Duration PAUSE_MAX = Duration.ofDays(1);

        private final Duration pause;
        private final Throwable failure;

        /// Creates the exception, without a stack trace.
        ///
        /// @param pause raised to 1 ms, or lowered to one day, if it is outside these limits
        /// @param failure the error that is logged, and stored if the stream is parked
        public RetryAfterException(Duration pause, Throwable failure) {
            super(failure.toString(), failure, false, false);
            long millis = Math.max(1, TimeUnit.MILLISECONDS.convert(pause));
            this.pause = Duration.ofMillis(Math.min(millis, PAUSE_MAX.toMillis()));
            this.failure = failure;
        }

        /// {@return the time until the next attempt}
        public Duration pause() {
            return pause;
        }

        Throwable failure() {
            return failure;
        }
    }

    /// Handles the events of a [Group] one by one, each with its [Delivery]: the generation, the
    /// attempt and the replay flag.
    @FunctionalInterface
    interface WithDelivery {
        /// Handles an event.
        ///
        /// @throws Exception to have it retried
        void onEvent(RecordedEvent event, Delivery delivery) throws Exception;
    }

    /// Handles the events of a [Group] in batches, for example one database transaction for each.
    /// Batches are large during a replay, and small once the group has caught up.
    @FunctionalInterface
    interface Batches {
        /// Handles events, in their order.
        ///
        /// @param events at least one
        /// @throws Exception to have the events delivered again one by one, which isolates the
        ///   event that fails
        void onEvents(List<RecordedEvent> events, Delivery delivery) throws Exception;
    }

    /// Supplies the position that a handler stores in its own database; see [Group#resumeFrom].
    @FunctionalInterface
    interface StoredPosition {
        /// Fences earlier members, and reads the stored position. Called whenever this member
        /// becomes the active one of its group, before any event.
        ///
        /// @param generation the fencing token. Store it, and make transactions with a lower one
        ///   fail
        /// @return the [ordinal][RecordedEvent#ordinal] of the last event that was handled; −1 to
        ///   begin with the oldest event; empty for the group's checkpoint
        /// @throws Exception to leave the group for a moment, and try again
        OptionalLong take(long generation) throws Exception;
    }
}
