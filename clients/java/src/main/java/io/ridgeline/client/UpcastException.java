package io.ridgeline.client;

import org.jspecify.annotations.Nullable;

/// [Upcasters] cannot convert an event, because a step is missing or has failed. The stored event
/// is intact: add or correct the step, and read it again.
public final class UpcastException extends RuntimeException {
    private final transient RecordedEvent event;
    private final int fromSchemaId;

    UpcastException(
            RecordedEvent event, int fromSchemaId, String problem, @Nullable Throwable cause) {
        super(
                "cannot upcast %s: the step from schema %d to %d %s"
                        .formatted(event, fromSchemaId, fromSchemaId + 1, problem),
                cause);
        this.event = event.detach();
        this.fromSchemaId = fromSchemaId;
    }

    /// {@return the event as it is stored, with its data}
    public RecordedEvent event() {
        return event;
    }

    /// {@return the id of the schema from which the upcasting step is missing or has failed}
    public int fromSchemaId() {
        return fromSchemaId;
    }
}
