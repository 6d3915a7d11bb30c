package io.ridgeline.runtime.access;

import java.util.List;

/// Selects streams by the beginnings of their names.
public final class StreamPrefixes {
    private StreamPrefixes() {}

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
