package io.ridgeline.client.process;

import io.ridgeline.client.internal.NeverParks;

/// Says that an event is left to another release of the application. It is no failure of the event.
final class OtherReleaseException extends RuntimeException implements NeverParks {
    private static final long serialVersionUID = 1;

    /// Whether that release runs, so that it can take over.
    final boolean isRunning;

    OtherReleaseException(String message, boolean isRunning) {
        super(message, null, false, false);
        this.isRunning = isRunning;
    }
}
