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

    /// Handles the [notice of an erasure][RecordedEvent#isErasureNotice], for example by deleting
    /// the copies in a read model. Only subscriptions and groups with `erasureNotices()` get any.
    /// By default, it logs a warning. With lambdas, use [TypedEvents#forGroup(TypedHandler,
    /// io.ridgeline.client.GroupHandler)] or [TypedEvents#forSubscription(TypedHandler,
    /// io.ridgeline.client.EventHandler)].
    ///
    /// @param notice the cause of the handler's appends
    /// @throws X to end a subscription, or to have a group retry the notice
    default void onErasureNotice(RecordedEvent notice) throws X {
        System.getLogger(TypedHandler.class.getName())
                .log(
                        System.Logger.Level.WARNING,
                        "the erasure notice %s was not handled, so copies of erased events may remain; pass a handler of notices to forGroup or forSubscription, or override onErasureNotice"
                                .formatted(notice.id()));
    }
}
