package io.ridgeline.spi.event;

import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/// The unique name of a stream. Streams with the same id under different partition keys are
/// different streams.
///
/// @param partitionKey the key that determines the partition; by default, the id of the stream
/// @param stream the id of the stream

public record StreamKey(String partitionKey, String stream) {
    /// The order in which streams are listed: by id, and then by partition key. Texts are compared
    /// by code points, which is also the order of their bytes in UTF-8.
    public static final Comparator<StreamKey> BY_NAME = StreamKey::compareByName;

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
        // An even factor, since the sum for two equal names must not lose its lowest bits.
        return 62 * partitionKey.hashCode() + stream.hashCode();
    }

    private static int compareByName(StreamKey one, StreamKey other) {
        int order = compareCodePoints(one.stream, other.stream);
        return order == 0 ? compareCodePoints(one.partitionKey, other.partitionKey) : order;
    }

    private static int compareCodePoints(String one, String other) {
        int length = Math.min(one.length(), other.length());
        for (int i = 0; i < length; i++) {
            if (one.charAt(i) != other.charAt(i)) {
                return Integer.compare(one.codePointAt(i), other.codePointAt(i));
            }
        }
        return Integer.compare(one.length(), other.length());
    }
}
