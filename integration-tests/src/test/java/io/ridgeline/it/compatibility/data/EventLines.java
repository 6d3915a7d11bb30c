package io.ridgeline.it.compatibility.data;

import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Describes events with all their fields, one line each. Compiles against every release.
final class EventLines {
    private EventLines() {}

    /// {@return all events of a cluster, ordered by partition and sequence}
    static List<String> of(RidgelineClient client) {
        try (Stream<RecordedEvent> events =
                client.read(Source.all()).processStreams().unordered().stream()) {
            return events.map(RecordedEvent::detach)
                    .sorted(
                            Comparator.comparingInt(RecordedEvent::partition)
                                    .thenComparingLong(RecordedEvent::sequence))
                    .map(EventLines::of)
                    .toList();
        }
    }

    static String of(RecordedEvent event) {
        return String.join(
                "\t",
                event.partition() + ":" + event.sequence(),
                event.stream(),
                Long.toString(event.version()),
                event.partitionKey(),
                event.id().toString(),
                event.type(),
                event.contentType(),
                Integer.toString(event.schemaId()),
                event.created().toString(),
                tags(event.tags()),
                base64(event.metadata()),
                base64(event.data()));
    }

    /// {@return the line without partition, sequence, version and the tag of a transaction over
    /// several keys, which an import does not keep}
    static String content(String line) {
        return line.replaceFirst("^[^\t]*\t([^\t]*)\t\\d+", "$1")
                .replaceFirst("Tag\\[key=\\$[^\\]]*\\]", "");
    }

    /// The client of release 0.1 returns a map, and later ones return a list.
    private static String tags(Object tags) {
        return tags instanceof Map<?, ?> map
                ? map.entrySet().stream()
                        .map(tag -> "Tag[key=%s, value=%s]".formatted(tag.getKey(), tag.getValue()))
                        .toList()
                        .toString()
                : tags.toString();
    }

    private static String base64(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.duplicate().get(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }
}
