package io.ridgeline.benchmarks.comparison;

import static io.ridgeline.benchmarks.comparison.AgedStore.STREAM_EVENTS;
import static io.ridgeline.benchmarks.comparison.StreamLoadCost.LOADS;
import static io.ridgeline.benchmarks.comparison.StreamLoadCost.WARM_LOADS;

import io.ridgeline.client.EventIterator;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import java.io.IOException;
import java.util.List;
import java.util.Random;

/// The speed of cached reads from an [AgedStore] that is not packed, and from one that is. Their
/// nodes take turns, so a machine that changes its speed affects both alike.
record AlternatingReads(Speed unpacked, Speed packed) {
    private static final int TURN_EVENTS = 500_000;
    private static final int LOAD_TURNS = 40;

    record Speed(double loadMicros, double replayedPerSecond) {
        private static Speed of(List<Measurement> loads, List<Measurement> replays) {
            return new Speed(
                    1e6 * STREAM_EVENTS / Measurement.overallRate(loads),
                    Measurement.overallRate(replays));
        }
    }

    /// Reads the events of [AgedStore#fill], which must be the first ones in both stores.
    static AlternatingReads measure(RidgelineClient unpacked, RidgelineClient packed, int streams)
            throws IOException {
        Random random = new Random(2);
        warmUp(unpacked, random, streams);
        warmUp(packed, random, streams);
        List<List<Measurement>> loads =
                Turns.takeAll(
                        "loads, not packed and packed",
                        LOAD_TURNS,
                        _ -> load(unpacked, random, streams),
                        _ -> load(packed, random, streams));
        List<List<Measurement>> replays = replay(unpacked, packed, streams * STREAM_EVENTS);
        return new AlternatingReads(
                Speed.of(loads.getFirst(), replays.getFirst()),
                Speed.of(loads.getLast(), replays.getLast()));
    }

    /// Fills the page cache, checks that no event is missing, and lets the JVMs compile both reads.
    private static void warmUp(RidgelineClient client, Random random, int streams)
            throws IOException {
        AgedStore.require(
                (long) streams * STREAM_EVENTS,
                AgedStore.count(client, Source.all(), AgedStore::isInFilledStream));
        StreamLoadCost.measure(client, random, streams, WARM_LOADS);
    }

    private static Measurement load(RidgelineClient client, Random random, int streams)
            throws IOException {
        double micros = StreamLoadCost.measure(client, random, streams, LOADS).micros();
        return new Measurement(1e6 * STREAM_EVENTS / micros, 0);
    }

    private static List<List<Measurement>> replay(
            RidgelineClient unpacked, RidgelineClient packed, int events) throws IOException {
        try (EventIterator one = unpacked.read(Source.all()).iterator();
                EventIterator other = packed.read(Source.all()).iterator()) {
            return Turns.takeAll(
                    "replays, not packed and packed",
                    events / TURN_EVENTS,
                    _ -> take(one),
                    _ -> take(other));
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
