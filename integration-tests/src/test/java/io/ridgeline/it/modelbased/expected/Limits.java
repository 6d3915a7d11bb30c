package io.ridgeline.it.modelbased.expected;

import java.util.concurrent.TimeUnit;

/// The limits of a rule, or of stream metadata. Each is 0 if it is absent.
public record Limits(long maxCount, long maxAgeSeconds) {
    public static final Limits NONE = new Limits(0, 0);

    /// An age that every event reaches within its step.
    public static final long SHORT_AGE = 1;

    /// An age that events reach only by a wrong clock.
    public static final long LONG_AGE = TimeUnit.DAYS.toSeconds(90);

    /// {@return the looser value of each limit}
    public Limits loosenedBy(Limits other) {
        return new Limits(
                looser(maxCount, other.maxCount), looser(maxAgeSeconds, other.maxAgeSeconds));
    }

    private static long looser(long one, long other) {
        return one == 0 || other == 0 ? 0 : Math.max(one, other);
    }

    /// {@return the first version of a stream that is within the limits}
    long firstKept(long nextVersion, boolean countsAge) {
        if (countsAge && maxAgeSeconds == SHORT_AGE) {
            return nextVersion;
        }
        return maxCount == 0 ? 0 : Math.max(0, nextVersion - maxCount);
    }
}
