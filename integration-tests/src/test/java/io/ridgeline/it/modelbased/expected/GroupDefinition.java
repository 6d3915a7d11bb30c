package io.ridgeline.it.modelbased.expected;

/// The settings of a consumer group. An empty key, prefix or type selects everything.
public record GroupDefinition(
        String name, boolean isShared, String key, String prefix, String type, boolean hasNotices) {
    /// The number of failures after which a stream is parked.
    public static final int ATTEMPTS = 2;

    public boolean covers(StreamId stream) {
        return !stream.isMetadata()
                && stream.name().startsWith(prefix)
                && (key.isEmpty() || key.equals(stream.key()));
    }

    boolean selects(Event event) {
        return covers(event.stream()) && (type.isEmpty() || type.equals(event.type()));
    }
}
