package io.ridgeline.benchmarks.comparison;

import io.ridgeline.benchmarks.process.Processes;
import io.ridgeline.client.Append;
import io.ridgeline.client.Appender;
import io.ridgeline.client.EventData;
import io.ridgeline.client.Read;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.StreamPage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Measures searches with ten hits in one store, and in another with ten times the events. Each
/// store is a node of its own, and they take turns, so that warm-up and other load affect both
/// alike.
final class SearchTable {
    private static final int SMALL_EVENTS = 1_000_000;

    /// PostgreSQL loads events about ten times slower.
    private static final int SMALL_EVENTS_IN_POSTGRES = 100_000;

    private static final int GROWTH = 10;
    private static final int EVENTS_PER_STREAM = 10;
    private static final int HITS = 10;
    private static final int WARM_UP_TURNS = 600;
    private static final int TURNS = 300;
    private static final byte[] DATA = "{\"amount\":249.90}".getBytes(StandardCharsets.UTF_8);

    /// @param hits runs the search, and counts its results
    private record Search(String name, ToLongFunction<RidgelineClient> hits) {}

    private static final List<Search> SEARCHES =
            List.of(
                    // Their names lie between those of other streams.
                    new Search(
                            "list of streams, by prefix",
                            client -> countStreams(client, "orders-5x")),
                    new Search("events of a type", client -> count(all(client).type("Refunded"))),
                    new Search(
                            "events with a tag",
                            client -> count(all(client).tag("customer", "ann"))),
                    new Search(
                            "events of a category",
                            client -> count(all(client).streamPrefix("claims-"))),
                    new Search(
                            "events of a longer prefix",
                            client -> count(all(client).streamPrefix("orders-5x"))));

    private final Path root;
    private final Path folder;
    private final @Nullable PostgreSql database;

    /// @param root the root directory of the project
    /// @param folder receives about 1 GB of data until the table is done
    /// @param database the server that stores the events; null for files
    SearchTable(Path root, Path folder, @Nullable PostgreSql database) {
        this.root = root;
        this.database = database;
        this.folder = folder.resolve("searches");
    }

    /// Fills both stores, and measures each search.
    ///
    /// @return the table in Markdown
    String measure() throws IOException {
        try (RidgelineCluster smallNode = start("small");
                RidgelineCluster largeNode = start("large");
                RidgelineClient small = smallNode.connect();
                RidgelineClient large = largeNode.connect()) {
            int events = database == null ? SMALL_EVENTS : SMALL_EVENTS_IN_POSTGRES;
            fill(large, GROWTH * events);
            fill(small, events);
            SEARCHES.forEach(search -> medianMillis(search, small, large, WARM_UP_TURNS));
            StringBuilder table =
                    new StringBuilder(
                            """
                            | ten hits | among %,d events | among %,d | ratio |
                            | --- | --- | --- | --- |
                            """
                                    .formatted(events, GROWTH * events));
            for (Search search : SEARCHES) {
                double[] millis = medianMillis(search, small, large, TURNS);
                table.append(
                        "| %s | %.1f ms | %.1f ms | %.2f |%n"
                                .formatted(
                                        search.name(),
                                        millis[0],
                                        millis[1],
                                        millis[1] / millis[0]));
            }
            return table.toString();
        } finally {
            Processes.delete(folder);
        }
    }

    private RidgelineCluster start(String name) throws IOException {
        Path own = Files.createDirectories(folder.resolve(name));
        return database == null
                ? new RidgelineCluster(root, own, 1, 0, 0)
                : new RidgelineCluster(
                        root, own, 1, 0, 0, database.nodeOptions(name).toArray(String[]::new));
    }

    /// Writes streams of ten events, with the hits at even distances between them.
    private static void fill(RidgelineClient client, int events) {
        int streams = events / EVENTS_PER_STREAM;
        int distance = streams / HITS;
        try (Appender appender = client.appender()) {
            for (int stream = 0; stream < streams; stream++) {
                Append append = client.append("orders-" + stream);
                append.event(event("Placed").withTag("customer", "c" + stream % 10_000));
                for (int i = 1; i < EVENTS_PER_STREAM; i++) {
                    append.event(event("Changed"));
                }
                appender.add(append);
                if (stream % distance == distance / 2) {
                    appender.add(client.append("orders-5x" + stream).event(event("Refunded")));
                    appender.add(
                            client.append("claims-" + stream)
                                    .event(event("Placed").withTag("customer", "ann")));
                }
            }
            appender.flush();
        }
    }

    private static EventData event(String type) {
        return EventData.of(type, "", DATA);
    }

    private static Read all(RidgelineClient client) {
        return client.read(Source.all());
    }

    /// A slow node ends a page early.
    private static long countStreams(RidgelineClient client, String prefix) {
        long count = 0;
        String token = "";
        do {
            StreamPage page = client.streams(prefix, token, 100);
            count += page.streams().size();
            token = page.nextPageToken();
        } while (!token.isEmpty());
        return count;
    }

    private static long count(Read read) {
        try (Stream<RecordedEvent> events = read.stream()) {
            return events.count();
        }
    }

    /// {@return the median times in the small and in the large store}
    private static double[] medianMillis(
            Search search, RidgelineClient small, RidgelineClient large, int turns) {
        double[][] millis = new double[2][turns];
        for (int turn = 0; turn < turns; turn++) {
            millis[0][turn] = millis(search, small);
            millis[1][turn] = millis(search, large);
        }
        return Arrays.stream(millis).mapToDouble(Measurement::median).toArray();
    }

    private static double millis(Search search, RidgelineClient client) {
        long began = System.nanoTime();
        long hits = search.hits().applyAsLong(client);
        if (hits != HITS) {
            throw new IllegalStateException(
                    "%s: %d hits instead of %d".formatted(search.name(), hits, HITS));
        }
        return (System.nanoTime() - began) / 1e6;
    }
}
