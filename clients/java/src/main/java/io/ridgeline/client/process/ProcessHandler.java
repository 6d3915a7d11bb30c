package io.ridgeline.client.process;

import io.ridgeline.client.Delivery;
import io.ridgeline.client.RecordedEvent;

/// Acts on an event of a process: sends a command, or calls a service. It may block, and must be
/// thread-safe. The events of one instance arrive in order, and at least once.
///
/// @param <E> the record or sealed interface that it handles
@FunctionalInterface
public interface ProcessHandler<E> {
    /// Handles an event.
    ///
    /// @param key the key of the instance
    /// @param recorded the stored event. Its id is the same in each attempt, so use it as the id of
    ///   a command, or as an idempotency key
    /// @throws Exception to have the event retried. Once the attempts are used up, the later events
    ///   of the instance wait until an operator retries or skips it
    void onEvent(E event, String key, RecordedEvent recorded) throws Exception;

    /// A handler that also gets the [Delivery], with the number of the attempt.
    ///
    /// @param <E> the record or sealed interface that it handles
    @FunctionalInterface
    interface WithDelivery<E> {
        /// Handles an event, like [ProcessHandler#onEvent].
        ///
        /// @throws Exception to have the event retried
        void onEvent(E event, String key, RecordedEvent recorded, Delivery delivery)
                throws Exception;
    }
}
