package io.ridgeline.client;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/// The limit and the pauses of a command that decides again after conflicts.
record ConflictRetries(int attemptsMax) {
    static final ConflictRetries DEFAULT = new ConflictRetries(20);

    private static final long PAUSE_MICROS_MAX = 100_000;

    ConflictRetries {
        if (attemptsMax < 1) {
            throw new IllegalArgumentException("attempts " + attemptsMax + " is below 1");
        }
    }

    /// Waits for the next attempt, or throws the conflict after the last one.
    ///
    /// @param attempt the one that has failed, from 1
    void after(RidgelineException conflict, int attempt) {
        if (attempt == attemptsMax) {
            throw conflict;
        }
        if (attempt > 1) {
            // The first conflict shows an outdated state; further ones show competing writers.
            long micros = Math.min(PAUSE_MICROS_MAX, 500L << Math.min(attempt, 20));
            try {
                TimeUnit.MICROSECONDS.sleep(ThreadLocalRandom.current().nextLong(micros));
            } catch (InterruptedException e) {
                throw TurnLocks.interrupted();
            }
        }
    }
}
