package io.ridgeline.runtime.access;

import io.ridgeline.spi.event.Events;
import java.util.List;

/// Selects streams by the beginnings of their names.
public final class StreamPrefixes {
    private StreamPrefixes() {}

    /// {@return whether the stream of an event begins with one of the prefixes, or there are none}
    /// Decodes the name of the stream only if necessary.
    public static boolean match(List<String> prefixes, Events event) {
        return prefixes.isEmpty() || match(prefixes, event.stream());
    }

    /// {@return whether a stream begins with one of the prefixes, or there are none}
    public static boolean match(List<String> prefixes, String stream) {
        if (prefixes.isEmpty()) {
            return true;
        }
        for (String prefix : prefixes) {
            if (stream.startsWith(prefix)) {
                return true;
            }
        }
        return false;
    }
}
