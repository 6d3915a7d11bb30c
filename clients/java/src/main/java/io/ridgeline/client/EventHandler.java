package io.ridgeline.client;

import java.util.List;

/// Handles the events of a subscription, one call at a time, on the subscription's own thread. It
/// may block; the server then waits. An exception ends the subscription.
public interface EventHandler {
    /// Handles an event.
    ///
    /// @param event the next event, in the order of the source
    void onEvent(RecordedEvent event);

    /// Handles events that arrived together. By default, passes them to [#onEvent] one by one, each
    /// as the [cause][Correlation] of the handler's appends. The subscription's position moves when
    /// this method returns.
    ///
    /// @param events at least one
    default void onEvents(List<RecordedEvent> events) {
        CurrentCause cause = CurrentCause.ofThread();
        RecordedEvent outer = cause.event;
        try {
            for (RecordedEvent event : events) {
                cause.event = event;
                onEvent(event);
            }
        } finally {
            cause.event = outer;
        }
    }

    /// Handles a checkpoint: all matching events up to this position have been delivered. Store it
    /// together with the data derived from them, and resume from it after a restart.
    ///
    /// @param position the position to resume from
    default void onCheckpoint(Position position) {}

    /// Handles a checkpoint of an [ordered][SubscriptionBuilder#ordered] subscription to
    /// [Source#all], which marks the place after the events delivered so far. Store it together
    /// with the data derived from them, and resume from it after a restart. Unlike a [Position], it
    /// does not grow with the number of partitions.
    ///
    /// Called at the start, after each batch of events, and after events that did not match.
    /// [#onCheckpoint] is called, too.
    ///
    /// @param checkpoint for [SubscriptionBuilder#fromCheckpoint]; safe to use in URLs
    default void onOpaqueCheckpoint(String checkpoint) {}

    /// Called when partitions have held up an [ordered][SubscriptionBuilder#ordered] subscription
    /// for seconds, usually because they have no quorum, and again when that changes. The
    /// subscription continues by itself.
    ///
    /// @param partitions the numbers of the stalled partitions; empty once the subscription
    ///   continues
    default void onStalled(List<Integer> partitions) {}

    /// Called when all events that existed at the start have been delivered, and new ones follow.
    /// May be called again after a lost connection, a split or a merge.
    ///
    /// @param position the position to resume from
    default void onCaughtUp(Position position) {}

    /// Called after the last event of a [Source#partition] that was split or merged. The
    /// subscription then ends. Other sources follow the children by themselves.
    ///
    /// @param children the partitions that continue its keys: two after a split. After a merge
    ///   there is one, which must be read after both of its parents to keep the order of each key
    default void onPartitionEnded(int partition, List<Integer> children) {}

    /// Called if a trim has deleted events of a [Source#stream] or of [Source#all] that the
    /// subscription would have delivered next. It continues with the first event that is left.
    ///
    /// There is no such call for other sources, without the cluster order, or if [Source#all] is
    /// filtered by tags or a query, since trimmed events lose their tags. [RecordedEvent#version]
    /// still shows the gap. A [Group] that existed before a trim still gets the events, unless the
    /// trim is forced.
    ///
    /// @param stream the stream of the trimmed events
    default void onTrimmed(String stream) {}
}
