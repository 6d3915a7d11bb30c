package io.ridgeline.client.typed;

import io.ridgeline.client.RecordedEvent;

/// Handles the records of a subscription or a group.
///
/// @param <E> the sealed interface of the events
/// @param <X> the exception that it may throw
@FunctionalInterface
public interface TypedHandler<E, X extends Exception> {
    /// Handles an event, which is the [cause][io.ridgeline.client.Correlation] of the handler's
    /// appends.
    ///
    /// @param recorded the same event as it is stored, with its stream, version and metadata
    /// @throws X to end a subscription, or to have a group retry the event
    void onEvent(E event, RecordedEvent recorded) throws X;
}
