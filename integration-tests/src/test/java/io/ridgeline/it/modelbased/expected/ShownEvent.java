package io.ridgeline.it.modelbased.expected;

import java.util.regex.Pattern;

/// An event as a reader gets it, in a form that is the same for all fronts.
public record ShownEvent(
        StreamId stream,
        long version,
        String id,
        String type,
        String person,
        String data,
        String metadata) {
    private static final Pattern PADDING = Pattern.compile("~{2,}");

    /// Shortens the padding for messages. Of stream metadata, only the data is the writer's.
    public ShownEvent {
        data = PADDING.matcher(data).replaceAll(run -> "~" + run.group().length());
        // KurrentDB's append to several streams stores these properties as the metadata.
        if (metadata.equals("{\"$schema.format\":\"Json\",\"$schema.name\":\"" + type + "\"}")) {
            metadata = "";
        }
        // The node names the cause of the event of a timer.
        if (metadata.contains("\"$timer\"")) {
            metadata = "";
        }
        if (stream.isMetadata()) {
            id = "";
            metadata = "";
        }
    }

    /// {@return whether it is the notice of an erasure}
    public boolean isNotice() {
        return type.equals("$erasure");
    }

    /// {@return whether it stands for an event that was lost to damage}
    public boolean isGivenUp() {
        return type.equals("$given-up");
    }

    @Override
    public String toString() {
        return String.join(" ", stream + "@" + version, type, id, person, data, metadata).strip();
    }
}
