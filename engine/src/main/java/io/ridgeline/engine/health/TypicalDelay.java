package io.ridgeline.engine.health;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.ToLongFunction;

/// The delay that was reached in three of the last six seconds with samples. A single hiccup,
/// however long, does not move it (U1).
final class TypicalDelay {
    /// The result while there are too few samples.
    static final long UNKNOWN = -1;

    private static final long SECOND = 1_000_000_000;

    private static final int SECONDS_KEPT = 6;

    private static final int SECONDS_NEEDED = 3;
    private static final long EXPIRY_NANOS = 60 * SECOND;

    private final Deque<Second> seconds = new ArrayDeque<>();

    private static final class Second {
        final long beganAt;
        long worst;
        double sum;
        double squares;

        Second(long beganAt) {
            this.beganAt = beganAt;
        }
    }

    void add(long nanos, long nowNanos) {
        if (seconds.isEmpty() || nowNanos - seconds.getLast().beganAt >= SECOND) {
            if (seconds.size() == SECONDS_KEPT) {
                seconds.removeFirst();
            }
            seconds.addLast(new Second(nowNanos));
        }
        Second current = seconds.getLast();
        current.worst = Math.max(current.worst, nanos);
        current.sum += nanos;
        current.squares += (double) nanos * nanos;
    }

    /// {@return the figure if each second counts with its worst sample}
    long worst(long nowNanos) {
        return typical(second -> second.worst, nowNanos);
    }

    /// {@return the figure if each second counts with the mean of its samples, weighted by their
    /// durations} That is the duration of the sync into which a random write runs.
    long mean(long nowNanos) {
        return typical(second -> (long) (second.squares / Math.max(1, second.sum)), nowNanos);
    }

    private long typical(ToLongFunction<Second> figure, long nowNanos) {
        long[] sorted =
                seconds.stream()
                        .filter(second -> nowNanos - second.beganAt < EXPIRY_NANOS)
                        .mapToLong(figure)
                        .sorted()
                        .toArray();
        return sorted.length < SECONDS_NEEDED ? UNKNOWN : sorted[sorted.length - SECONDS_NEEDED];
    }
}
