package io.ridgeline.client;

import io.ridgeline.api.v1.RemovedEvent;

/// A state could be wrong, because events that it needs are trimmed, erased or skipped. The message
/// names the events and the option that accepts their loss.
public final class MissingEventsException extends IllegalStateException {
    private static final String ALLOW_TRIMMED =
            "call allowTrimmed() if the other events are enough for its state";
    private static final String ALLOW_ERASED =
            "erase the whole stream, or call allowErased() if the other events are enough for its state";

    private MissingEventsException(String message) {
        super(message);
    }

    static MissingEventsException trimmed(String stream, long first, long last) {
        return new MissingEventsException(
                "a trim has deleted versions %d to %d of stream %s, or a restore has lost them; %s"
                        .formatted(first, last, stream, ALLOW_TRIMMED));
    }

    /// @param isRefused whether the reader refuses even a wholly erased stream
    static MissingEventsException at(RecordedEvent placeholder, boolean isRefused) {
        return new MissingEventsException(
                "version %d of stream %s is %s, %s"
                        .formatted(
                                placeholder.version(),
                                placeholder.stream(),
                                placeholder.isErased() ? "erased" : "skipped",
                                isRefused
                                        ? "and this reader refuses placeholders"
                                        : "so its state could be wrong; " + ALLOW_ERASED));
    }

    static MissingEventsException inQuery(RemovedEvent removed) {
        boolean isTrimmed = removed.getCause() == RemovedEvent.Cause.TRIMMED;
        String hidden = removed.getCause() == RemovedEvent.Cause.SKIPPED ? "skipped" : "erased";
        return new MissingEventsException(
                "version %d of stream %s is %s, and may have matched the query; %s"
                        .formatted(
                                removed.getVersion(),
                                removed.getStream(),
                                isTrimmed ? "trimmed" : hidden,
                                isTrimmed ? ALLOW_TRIMMED : ALLOW_ERASED));
    }
}
