package io.ridgeline.console;

import io.ridgeline.client.RecordedEvent;
import java.time.Instant;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Predicate;

/// All fields of a search but its text. The nodes apply only those of an [EventSelection], so each
/// event that the console shows must also pass this test.
final class EventCriteria {
    private EventCriteria() {}

    static Predicate<RecordedEvent> of(Parameters parameters) {
        EventSelection selection = EventSelection.of(parameters);
        String stream = parameters.text("stream");
        String key = parameters.text("key");
        Integer partition = parameters.text("partition").isEmpty() ? null : parameters.partition();
        UUID id = parameters.text("id").isBlank() ? null : parameters.id("id");
        Instant until = Objects.requireNonNullElse(parameters.time("until"), Instant.MAX);
        Instant since = Objects.requireNonNullElse(parameters.time("since"), Instant.MIN);
        Instant upTo = Objects.requireNonNullElse(parameters.time("upTo"), Instant.MAX);
        if (since.isAfter(upTo)) {
            throw new IllegalArgumentException(
                    "the range of times ends before it begins; swap them");
        }
        return event ->
                selection.matches(event)
                        && (stream.isEmpty() || stream.equals(event.stream()))
                        && (key.isEmpty() || key.equals(event.partitionKey()))
                        && (partition == null || partition == event.partition())
                        && (id == null || id.equals(event.id()))
                        && !event.commitTime().orElse(until).isAfter(until)
                        && !event.created().isBefore(since)
                        && !event.created().isAfter(upTo);
    }
}
