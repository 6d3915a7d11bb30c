package io.ridgeline.client;

import java.util.List;

/// The number of events that [Erasures#erase] has erased, or would erase. Events that were erased
/// before do not count.
///
/// @param events the number of events
/// @param streams the number of their streams. In a long erasure, a stream can count more than once
/// @param exampleStreams the names of up to 10 of these streams
/// @param isLowerBound whether a preview has run out of time, so that there may be more
public record EraseResult(
        long events, long streams, List<String> exampleStreams, boolean isLowerBound) {
    /// Creates a result with an unmodifiable copy of the list.
    public EraseResult {
        exampleStreams = List.copyOf(exampleStreams);
    }
}
