package io.ridgeline.engine.group.dispatch;

/// A member's report that an event has failed.
///
/// @param pauseNanos the time until the next attempt; 0 for the backoff of the group
public record HandlerFailure(String error, Parks parks, long pauseNanos) {
    /// The point at which the event, or its stream, is parked.
    public enum Parks {
        AFTER_LAST_ATTEMPT,
        AT_ONCE,
        NEVER
    }

    /// @param isLast whether the group's attempts are used up
    boolean allowsRetry(boolean isLast) {
        return switch (parks) {
            case AFTER_LAST_ATTEMPT -> !isLast;
            case AT_ONCE -> false;
            case NEVER -> true;
        };
    }
}
