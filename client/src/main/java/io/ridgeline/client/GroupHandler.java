package io.ridgeline.client;

import java.util.List;
import java.util.OptionalLong;

/// Handles the events of a [Group]. It may block for any time. An event counts as handled when it
/// returns; after an exception, the event is retried, and then its stream is parked.
///
/// An event can arrive again after a crash. With a [concurrency][Group#concurrency] above 1,
/// several threads call the handler, but never for the same stream.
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

    /// The same, with the generation and the replay flag.
    @FunctionalInterface
    interface WithDelivery {
        /// Handles an event.
        ///
        /// @throws Exception to have it retried
        void onEvent(RecordedEvent event, Delivery delivery) throws Exception;
    }

    /// Handles all events that are at hand together, such as in one database transaction. Batches
    /// are large in a replay, and small at the live end.
    @FunctionalInterface
    interface Batches {
        /// Handles events, in their order.
        ///
        /// @param events at least one
        /// @throws Exception to get them again one by one, which finds the one that fails
        void onEvents(List<RecordedEvent> events, Delivery delivery) throws Exception;
    }

    /// Gives the position of a handler that stores it in its own database; see [Group#resumeFrom].
    @FunctionalInterface
    interface StoredPosition {
        /// Fences earlier members, and reads the position. Called whenever this member gets the
        /// group, before any event.
        ///
        /// @param generation to store, so that transactions of lower ones fail from now on
        /// @return the [ordinal][RecordedEvent#ordinal] of the last event that was handled; −1 to
        ///   begin with the oldest event; empty for the group's checkpoint
        /// @throws Exception to leave the group for a moment, and try again
        OptionalLong take(long generation) throws Exception;
    }
}
