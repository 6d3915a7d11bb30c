package io.ridgeline.client.internal;

import java.util.concurrent.ThreadLocalRandom;

/// The delay before a retry: doubles from 10 ms to half a second, and half of it is random, so that
/// clients do not retry in step. Longer delays would be noticeable, because a restart or a takeover
/// takes less than a second.
final class Backoff {
    private static final long FIRST_MILLIS = 10;
    private static final int DOUBLINGS_MAX = 6;
    private static final long LAST_MILLIS = 500;

    private Backoff() {}

    /// {@return the delay in milliseconds after a number of consecutive failures, at least one}
    static long millis(int failures) {
        long full = FIRST_MILLIS << Math.min(Math.max(failures, 1) - 1, DOUBLINGS_MAX);
        full = Math.min(full, LAST_MILLIS);
        return full / 2 + ThreadLocalRandom.current().nextLong(full / 2 + 1);
    }
}
