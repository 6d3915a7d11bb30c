package io.ridgeline.kurrentdb.persistent;

import com.google.protobuf.ByteString;
import io.ridgeline.api.v1.ConsumeRequest;
import io.ridgeline.api.v1.ConsumeResponse;
import io.ridgeline.api.v1.RecordedEvent;
import java.util.List;
import java.util.OptionalLong;

/// The events that a consumer has got, until its group has the answers. Not thread-safe.
sealed interface Unanswered permits OpenEvents, OpenWorkItems {
    /// The consumer's answer to an event.
    enum Verdict {
        HANDLED,
        RETRY,
        PARK
    }

    /// The end of a consumer.
    ///
    /// @param answers the last ones for the group
    /// @param mayHaveDied whether an event may have ended it
    record Departure(List<ConsumeRequest.Ack> answers, boolean mayHaveDied) {}

    /// Opens a batch.
    ///
    /// @return the events to send to the consumer. They end before one whose id is [reserved for
    ///   another event][OpenIds]; an answer later returns that one to the group unhandled
    List<RecordedEvent> open(ConsumeResponse.Batch batch, long nowNanos);

    /// Takes the verdict on an event. An unknown id is ignored.
    void settle(ByteString id, Verdict verdict, String reason);

    /// {@return the time at which the oldest open event was sent; empty without one}
    OptionalLong openSinceNanos();

    /// Has the events retried that were sent up to a time, and are not settled.
    void failUnsettled(long sentUpToNanos, String reason);

    /// {@return the answers that are due} Their batches are then closed.
    List<ConsumeRequest.Ack> takeAnswers();

    Departure leave();
}
