package io.ridgeline.spi.event;

import org.jspecify.annotations.Nullable;

/// The unique name of a stream. Streams with the same id under different partition keys are
/// different streams.
///
/// @param partitionKey the key that determines the partition; by default, the id of the stream
/// @param stream the id of the stream

public record StreamKey(String partitionKey, String stream) {
    /// Keeps one instance of equal names, so that most comparisons read a single text.
    public StreamKey {
        if (partitionKey.equals(stream)) {
            partitionKey = stream;
        }
    }

    // Each append looks its stream up. The generated methods are slow until they are fully inlined.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof StreamKey key
                && stream.equals(key.stream)
                && partitionKey.equals(key.partitionKey);
    }

    @Override
    public int hashCode() {
        return 31 * partitionKey.hashCode() + stream.hashCode();
    }
}
