package io.ridgeline.it.modelbased.expected;

import java.util.Locale;

/// The settings of a consumer group. An empty key, prefix or type selects everything.
public record GroupDefinition(
        String name, Mode mode, String key, String prefix, String type, boolean hasNotices) {
    /// The number of failures after which a stream is parked.
    public static final int ATTEMPTS = 2;

    public enum Mode {
        EXCLUSIVE,
        SHARED,
        BY_EVENT;

        /// {@return its name in commands and JSON}
        public String text() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    public boolean isByEvent() {
        return mode == Mode.BY_EVENT;
    }

    public boolean covers(StreamId stream) {
        return !stream.isMetadata()
                && stream.name().startsWith(prefix)
                && (key.isEmpty() || key.equals(stream.key()));
    }

    boolean selects(Event event) {
        return covers(event.stream()) && (type.isEmpty() || type.equals(event.type()));
    }
}
