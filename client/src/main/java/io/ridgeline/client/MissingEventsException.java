package io.ridgeline.client;

/// A [StreamHistory] lacks events, so a state that is built from it could be wrong.
public final class MissingEventsException extends IllegalStateException {
    MissingEventsException(String message) {
        super(message);
    }
}
