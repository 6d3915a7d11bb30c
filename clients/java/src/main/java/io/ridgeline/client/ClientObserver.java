package io.ridgeline.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Receives the measurements of a client, to pass them on to a metrics library. Add it with
/// [RidgelineClient#observe].
///
/// Its methods are called from several threads, among them the client's own, and must not block.
public interface ClientObserver {
    /// Called when a transaction or a trim has its final result.
    ///
    /// @param events the number of its events
    /// @param nanos the time since it was sent, in nanoseconds, with all retries
    /// @param failure null if it has succeeded
    default void onAppend(int events, long nanos, @Nullable ErrorCode failure) {}

    /// Called when a read has reached its end, has failed, or is closed.
    ///
    /// @param events the number of events that it has returned
    /// @param nanos the time since its start, in nanoseconds, which includes the reader's own work
    /// @param failure null unless it has failed
    default void onRead(long events, long nanos, @Nullable ErrorCode failure) {}

    /// Called when the handler of a subscription is done with a batch.
    ///
    /// @param name the name of the subscription; empty if it has none
    /// @param handled the events; none if the handler has failed
    /// @param nanos the time that the handler has taken, in nanoseconds
    default void onSubscriptionBatch(
            String name, List<RecordedEvent> handled, long nanos, boolean hasFailed) {}

    /// Called when the handler of a group is done with a batch.
    ///
    /// @param handled the events before the first one that has failed or was given back
    /// @param nanos the time that the handler has taken, in nanoseconds
    default void onGroupBatch(
            String group, List<RecordedEvent> handled, long nanos, boolean hasFailed) {}
}
