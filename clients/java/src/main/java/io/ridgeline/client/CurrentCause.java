package io.ridgeline.client;

import org.jspecify.annotations.Nullable;

/// The event that a thread is handling. A loop over events looks it up once, and then only sets the
/// field.
final class CurrentCause {
    private static final ThreadLocal<CurrentCause> OF_THREAD =
            ThreadLocal.withInitial(CurrentCause::new);

    @Nullable RecordedEvent event;

    /// Whether the thread is in a handler, even one of batches, which has no single cause.
    boolean isHandling;

    private CurrentCause() {}

    static CurrentCause ofThread() {
        return OF_THREAD.get();
    }
}
