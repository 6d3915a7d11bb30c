package io.ridgeline.simulation.client;

import io.ridgeline.simulation.checker.Violation;
import io.ridgeline.simulation.cluster.LivenessChecker;
import io.ridgeline.simulation.cluster.SimCluster;
import java.util.ArrayList;
import java.util.List;

/// The ordered readers of a run: two live ones, and a replay at its end.
public final class OrderedReaders {
    private static final long SECOND = 1_000_000_000;
    private static final int SECONDS_MAX = 60;

    private final SimCluster cluster;
    private final List<OrderedReader> readers = new ArrayList<>();

    /// Does nothing before [#start].
    public OrderedReaders(SimCluster cluster) {
        this.cluster = cluster;
    }

    /// Starts one reader now, and another one within some time.
    public void start(long withinNanos) {
        add(0);
        add(cluster.split("ordered readers", 0).between(0L, withinNanos));
    }

    private void add(long delayNanos) {
        OrderedReader reader = new OrderedReader(cluster, readers.size());
        readers.add(reader);
        cluster.queue().after(delayNanos, reader::poll);
    }

    /// Requires that all readers get all events, once the faults have ended.
    public void requireEverythingRead(LivenessChecker liveness) {
        if (readers.isEmpty()) {
            return;
        }
        add(0);
        for (int seconds = 0; !readers.stream().allMatch(OrderedReader::hasEverything); seconds++) {
            if (seconds == SECONDS_MAX) {
                throw new Violation("ordered readers see every event", readers.toString());
            }
            liveness.runUntil(cluster.queue().now() + SECOND);
        }
    }
}
