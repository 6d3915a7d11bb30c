package io.ridgeline.benchmarks.comparison;

import io.ridgeline.client.EventIterator;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import java.io.IOException;
import java.util.List;

/// The rates of two replays that take turns, so a machine that changes its speed affects both
/// alike.
record AlternatingReplays(double unpackedPerSecond, double packedPerSecond) {
    private static final int TURN_EVENTS = 500_000;

    /// Replays the first events of both stores. A first pass fills the page cache.
    static AlternatingReplays measure(RidgelineClient unpacked, RidgelineClient packed, int events)
            throws IOException {
        replay("warm-up", unpacked, packed, events);
        List<List<Measurement>> turns = replay("not packed, packed", unpacked, packed, events);
        return new AlternatingReplays(
                Measurement.overallRate(turns.getFirst()),
                Measurement.overallRate(turns.getLast()));
    }

    private static List<List<Measurement>> replay(
            String names, RidgelineClient unpacked, RidgelineClient packed, int events)
            throws IOException {
        try (EventIterator one = unpacked.read(Source.all()).iterator();
                EventIterator other = packed.read(Source.all()).iterator()) {
            return Turns.takeAll(names, events / TURN_EVENTS, _ -> take(one), _ -> take(other));
        }
    }

    private static Measurement take(EventIterator events) {
        long began = System.nanoTime();
        for (int i = 0; i < TURN_EVENTS; i++) {
            events.next();
        }
        return new Measurement(TURN_EVENTS * 1e9 / (System.nanoTime() - began), 0);
    }
}
