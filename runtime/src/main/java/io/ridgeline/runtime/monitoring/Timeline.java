package io.ridgeline.runtime.monitoring;

import java.util.ArrayList;
import java.util.List;

/// The times at which a growing number, such as the end of a log, reached its values. Not
/// thread-safe.
///
/// It keeps a limited number of samples, which are further apart the older they are.
final class Timeline {
    private static final int SAMPLES_MAX = 64;

    private final List<Sample> samples = new ArrayList<>();

    private record Sample(long value, long atNanos) {}

    /// Adds a sample. A lower value than before takes back the higher ones.
    void add(long value, long nowNanos) {
        long reachedAt = nowNanos;
        while (!samples.isEmpty() && samples.getLast().value() >= value) {
            reachedAt = samples.removeLast().atNanos();
        }
        samples.add(new Sample(value, reachedAt));
        if (samples.size() > SAMPLES_MAX) {
            int leastUseful = 1;
            for (int i = 2; i < samples.size() - 1; i++) {
                if (errorWithout(i, nowNanos) < errorWithout(leastUseful, nowNanos)) {
                    leastUseful = i;
                }
            }
            samples.remove(leastUseful);
        }
    }

    /// {@return the gap that removing a sample would leave, relative to its age}
    private double errorWithout(int index, long nowNanos) {
        long before = samples.get(index - 1).atNanos();
        return (double) (samples.get(index + 1).atNanos() - before) / (nowNanos - before);
    }

    /// {@return the time that has certainly passed since a value was reached; 0 if it has not been}
    double ageSeconds(long value, long nowNanos) {
        long reachedAt = nowNanos;
        for (int i = samples.size() - 1; i >= 0 && samples.get(i).value() >= value; i--) {
            reachedAt = samples.get(i).atNanos();
        }
        return (nowNanos - reachedAt) / 1e9;
    }
}
