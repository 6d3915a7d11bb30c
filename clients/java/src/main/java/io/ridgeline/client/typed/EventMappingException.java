package io.ridgeline.client.typed;

import org.jspecify.annotations.Nullable;

/// An event cannot be converted to or from its record: its type is unknown, its schema is too old
/// or too new, its JSON does not fit, or it would lose data. Nothing is appended or skipped.
/// Correct the records or their [EventTypes], and try again.
public final class EventMappingException extends RuntimeException {
    EventMappingException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
