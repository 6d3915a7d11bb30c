package io.ridgeline.admin;

import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.client.Position;

/// Hides an event that consumers cannot process.
public record Skip(int partition, Position.Place place) implements OperationResult {
    /// {@return the skip of the event with a sequence in the partition's present history}
    public static Skip plan(OperationContext context, int partition, long sequence) {
        Position.Place last =
                context.health()
                        .watermark(partition)
                        .orElseThrow(() ->
                                OperationException.refused(
                                        "no coordinator of this partition answers; check its number"));
        if (sequence > last.sequence()) {
            throw OperationException.refused(
                    "the last sequence is %d; check the position of the event"
                            .formatted(last.sequence()));
        }
        return new Skip(partition, new Position.Place(last.history(), sequence));
    }

    /// Hides the event, unless this is a dry run.
    ///
    /// @param reason the reason, which is stored
    public Skip run(OperationContext context, String reason) {
        if (!context.dryRun()) {
            context.admin().skip(partition, place, reason);
        }
        return this;
    }

    @Override
    public String describe() {
        return "a placeholder replaces the event with sequence %d of %s"
                .formatted(place.sequence(), PartitionNumbers.name(partition));
    }

    @Override
    public JsonFields toJson() {
        return JsonFields.partition(partition)
                .put("history", Integer.toUnsignedLong(place.history()))
                .put("sequence", place.sequence());
    }
}
