package io.ridgeline.runtime.monitoring;

import java.util.ArrayDeque;
import java.util.Deque;

/// The rate at which a number has grown over its last samples. Not thread-safe.
final class RecentRate {
    private final int intervals;
    private final Deque<Sample> samples = new ArrayDeque<>();

    private record Sample(double value, long atNanos) {}

    RecentRate(int intervals) {
        this.intervals = intervals;
    }

    /// Adds a sample.
    ///
    /// @return the growth per second; 0 for the first sample
    double add(double value, long nowNanos) {
        if (samples.size() > intervals) {
            samples.removeFirst();
        }
        samples.addLast(new Sample(value, nowNanos));
        Sample oldest = samples.getFirst();
        return samples.size() == 1
                ? 0
                : (value - oldest.value()) * 1e9 / (nowNanos - oldest.atNanos());
    }
}
