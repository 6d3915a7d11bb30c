package io.ridgeline.benchmarks.calls;

import java.util.concurrent.CompletableFuture;

/// The connection of one caller to a store. It has one request under way at a time.
public interface Connection {
    /// The size of the data of an event.
    int EVENT_BYTES = 256;

    /// Appends an event, on the condition that the stream has not changed.
    ///
    /// @param token the result of the stream's last append; 0 for a new stream
    /// @return the token for the next append
    CompletableFuture<Long> append(String stream, long token);

    /// {@return the number of events of a stream that were read, up to a limit}
    CompletableFuture<Integer> read(String stream, int limit);
}
