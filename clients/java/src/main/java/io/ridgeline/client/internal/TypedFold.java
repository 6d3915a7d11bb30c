package io.ridgeline.client.internal;

import io.ridgeline.client.EventData;
import io.ridgeline.client.Query;
import io.ridgeline.client.RecordedEvent;
import java.util.function.BiFunction;

/// Applies events as records. Its result depends only on their type, schema and data, so commands
/// can apply their events before they send them.
///
/// @param <S> the type of the state
public interface TypedFold<S> extends BiFunction<S, RecordedEvent, S> {
    /// {@return the state after an event that is not stored yet}
    S applyUnsent(S state, EventData event);

    /// Throws unless the records can build a right state from the matches of a query. May block.
    ///
    /// @param stream the stream that the command appends to; empty for a load
    void checkQuery(Query query, String stream);

    /// {@return whether an event has a newer schema than its record knows}
    boolean isNewer(RecordedEvent event);

    /// {@return a short text that changes when the events of a type are read in another way}
    String signatureOf(String type);
}
