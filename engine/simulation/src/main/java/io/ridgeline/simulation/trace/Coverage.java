package io.ridgeline.simulation.trace;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// Counts how often each kind of event has occurred, to show what the runs have tested.
public final class Coverage {
    private final SortedMap<String, Long> counts = new TreeMap<>();

    /// Counts one event.
    public void count(String event) {
        counts.merge(event, 1L, Long::sum);
    }

    /// Counts several events.
    public void count(String event, long times) {
        if (times > 0) {
            counts.merge(event, times, Long::sum);
        }
    }

    /// Adds the counts of another run.
    public void add(Coverage other) {
        other.counts.forEach((event, times) -> counts.merge(event, times, Long::sum));
    }

    /// {@return how often an event has occurred}
    public long of(String event) {
        return counts.getOrDefault(event, 0L);
    }

    /// {@return all counts by name}
    public SortedMap<String, Long> counts() {
        return Collections.unmodifiableSortedMap(counts);
    }
}
