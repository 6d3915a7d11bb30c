package io.ridgeline.admin.json;

import io.ridgeline.client.PendingTimer;

/// The JSON of a pending timer, as the commands and the HTTP API write it. The names of the fields
/// are part of the public interface.
public final class TimerJson {
    private TimerJson() {}

    /// {@return the object for a timer} Its tags and metadata have the forms of an event's.
    public static JsonFields of(PendingTimer timer) {
        return withEventFields(summary(timer), timer);
    }

    /// {@return the same without the tags, the metadata and the schema}
    public static JsonFields summary(PendingTimer timer) {
        return new JsonFields()
                .put("stream", timer.stream())
                .put("partitionKey", timer.partitionKey())
                .put("name", timer.name())
                .put("id", timer.id())
                .put("type", timer.type())
                .put("dueAt", timer.dueAt())
                .put("setAt", timer.setAt())
                .put("due", timer.isDue())
                .put("paused", timer.isPaused());
    }

    /// Adds the fields that a timer passes on to its event.
    public static JsonFields withEventFields(JsonFields object, PendingTimer timer) {
        JsonFields.Fragment metadata = json -> EventJson.value(json, "metadata", timer.metadata());
        JsonFields.Fragment tags = json -> EventJson.tags(json, timer.tags());
        object.put("metadata", metadata).put("tags", tags);
        return timer.schemaId() == 0
                ? object
                : object.put("schemaId", Integer.toUnsignedLong(timer.schemaId()));
    }
}
