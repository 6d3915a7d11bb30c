package io.ridgeline.client;

import io.ridgeline.client.internal.Failure;
import java.util.UUID;

/// An event matches the query of [Append#expectNone], usually because another writer was faster.
/// The exception names the first such event. Later reads of this client include that event.
public final class QueryConflictException extends RidgelineException {
    QueryConflictException(Failure failure) {
        super(failure);
    }

    /// {@return the id of the conflicting event}
    public UUID eventId() {
        return UUID.fromString(details().getOrDefault("id", ""));
    }

    /// {@return the type of the conflicting event}
    public String type() {
        return details().getOrDefault("type", "");
    }

    /// {@return the stream of the conflicting event}
    public String stream() {
        return details().getOrDefault("stream", "");
    }

    /// {@return the version of the conflicting event in its stream}
    public long version() {
        return failure().number("version", -1);
    }

    /// {@return the sequence of the conflicting event in its partition}
    public long sequence() {
        return failure().number("sequence", -1);
    }
}
