package io.ridgeline.it.load;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// Slows writers down while the test waits for something else, such as the start of a node. They
/// run at full speed while it waits for them, and for a moment afterwards, when it causes its next
/// fault. Thread-safe.
final class Pace {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(40);
    private static final long FULL_SPEED_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private volatile long hurriedAt = System.nanoTime();

    /// Lets the writers run at full speed for a moment.
    void hurry() {
        hurriedAt = System.nanoTime();
    }

    /// Called by a writer between two writes.
    void pause() {
        if (System.nanoTime() - hurriedAt > FULL_SPEED_NANOS) {
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }
}
