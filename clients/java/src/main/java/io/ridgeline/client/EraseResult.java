package io.ridgeline.client;

import java.util.List;

/// The number of events that [Erasures#erase] has erased, or would erase. Events that were erased
/// before do not count.
///
/// @param events the number of events
/// @param streams the number of their streams. In a long erasure, a stream can count more than once
/// @param exampleStreams the names of up to 10 of these streams
/// @param isLowerBound whether a preview has run out of time, so that there may be more
/// @param partlyErasedStreams for a preview, the names of up to 1,000 streams that would keep some
///   of their events. By default, their states then fail with a [MissingEventsException]
public record EraseResult(
        long events,
        long streams,
        List<String> exampleStreams,
        boolean isLowerBound,
        List<String> partlyErasedStreams) {
    /// Creates a result with unmodifiable copies of the lists.
    public EraseResult {
        partlyErasedStreams = List.copyOf(partlyErasedStreams);
        exampleStreams = List.copyOf(exampleStreams);
    }

    /// Creates a result without partly erased streams.
    public EraseResult(
            long events, long streams, List<String> exampleStreams, boolean isLowerBound) {
        this(events, streams, exampleStreams, isLowerBound, List.of());
    }
}
