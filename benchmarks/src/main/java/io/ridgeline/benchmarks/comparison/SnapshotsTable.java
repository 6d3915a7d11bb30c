package io.ridgeline.benchmarks.comparison;

import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.typed.TypedAggregates;
import io.ridgeline.client.typed.TypedClient;
import io.ridgeline.client.typed.TypedEvents;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/// Compares the load of a long stream from its snapshot with that of a short stream, in turns on
/// the same node. No state is cached.
final class SnapshotsTable {
    private static final int TURNS = 5;
    private static final int SHORT_EVENTS = 20;
    private static final int LONG_EVENTS = 100_000;

    /// About 256 bytes as JSON.
    private static final Noted EVENT = new Noted("x".repeat(245));

    sealed interface Event {}

    record Noted(String text) implements Event {}

    record Notes(int count, String last) {
        Notes apply(Event event) {
            return new Notes(count + 1, ((Noted) event).text());
        }
    }

    private SnapshotsTable() {}

    /// {@return the table in Markdown}
    ///
    /// @param seconds five times the length of a turn
    static String measure(Path root, Path folder, int seconds) throws IOException {
        try (RidgelineCluster node = RidgelineCluster.trained(root, folder, 1, seconds);
                RidgelineClient client = RidgelineClient.connect(node.servers())) {
            TypedEvents<Event> events = TypedClient.of(client).events(Event.class);
            TypedAggregates.Builder<Notes, Event> builder =
                    events.aggregates(new Notes(0, ""), Notes::apply);
            TypedAggregates<Notes, Event> plain = builder.cacheSize(0).build();
            TypedAggregates<Notes, Event> stored = builder.snapshots(Notes.class, 1).build();
            TypedAggregates<Notes, Event> writer = builder.cacheSize(10).build();

            write(writer, "short", SHORT_EVENTS);
            // By default, every hundredth event has a snapshot, so 50 follow it on average.
            List<Integer> tails = List.of(0, 50, 99);
            tails.forEach(tail -> write(writer, "long-" + tail, LONG_EVENTS + tail));

            Duration turn = Duration.ofMillis(200L * seconds);
            Turns.Side[] sides = {
                _ -> loads(plain, "short", SHORT_EVENTS, turn),
                _ -> loads(stored, "short", SHORT_EVENTS, turn),
                _ -> loads(stored, "long-0", LONG_EVENTS, turn),
                _ -> loads(stored, "long-50", LONG_EVENTS + 50, turn),
                _ -> loads(stored, "long-99", LONG_EVENTS + 99, turn),
                _ -> loads(plain, "long-0", LONG_EVENTS, turn)
            };
            Turns.take("warm-up", 2, sides);
            return table(Turns.take("loads", TURNS, sides));
        }
    }

    private static void write(TypedAggregates<Notes, Event> aggregates, String stream, int count) {
        for (int written = 0; written < count; written += 100) {
            int events = Math.min(100, count - written);
            aggregates.execute(stream, _ -> Collections.nCopies(events, EVENT));
        }
    }

    private static Measurement loads(
            TypedAggregates<Notes, Event> aggregates, String stream, int events, Duration turn) {
        long began = System.nanoTime();
        long loads = 0;
        for (; System.nanoTime() - began < turn.toNanos(); loads++) {
            if (aggregates.load(stream).state().count() != events) {
                throw new IllegalStateException("the state of " + stream + " lacks events");
            }
        }
        return new Measurement(loads * 1e9 / (System.nanoTime() - began), 0);
    }

    private static String table(List<Measurement> medians) {
        List<String> rows =
                List.of(
                        "20 | off",
                        "20 | on",
                        "100,000 | on, no event after the snapshot",
                        "100,050 | on, 50 after it",
                        "100,099 | on, 99 after it",
                        "100,000 | off");
        StringBuilder table =
                new StringBuilder(
                        """
                        | events | snapshots | a load takes | as a multiple of the first row |
                        | --- | --- | --- | --- |
                        """);
        for (int row = 0; row < rows.size(); row++) {
            double rate = medians.get(row).perSecond();
            table.append(
                    "| %s | %,.2f ms | %,.1f |%n"
                            .formatted(
                                    rows.get(row), 1e3 / rate, medians.get(0).perSecond() / rate));
        }
        return table.toString();
    }
}
