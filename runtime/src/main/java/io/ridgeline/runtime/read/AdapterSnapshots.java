package io.ridgeline.runtime.read;

import io.ridgeline.spi.event.Events;
import java.nio.charset.StandardCharsets;

/// Recognizes the snapshots that the adapters for Axon 4 and Pekko keep in ordinary streams.
public final class AdapterSnapshots {
    private AdapterSnapshots() {}

    /// {@return whether an event has the stream and the marks of such a snapshot}
    public static boolean contains(Events event) {
        if (!event.stream().contains("-snapshots/")) {
            return false;
        }
        String metadata = StandardCharsets.UTF_8.decode(event.metadata()).toString();
        return event.tags().stream().anyMatch(tag -> tag.key().equals("axon-sequence"))
                || (metadata.contains("\"sequence-nr\":") && metadata.contains("\"serializer\":"));
    }
}
