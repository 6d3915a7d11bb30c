package io.ridgeline.benchmarks.comparison;

import io.ridgeline.benchmarks.process.PageCache;
import io.ridgeline.client.Append;
import io.ridgeline.client.Appender;
import io.ridgeline.client.EventData;
import io.ridgeline.client.EventIterator;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.SortedSet;

/// Measures how much slower Ridgeline becomes as the store grows. The table has a row for each
/// size.
final class GrowthTable {
    private static final int NODES = 3;
    private static final int CALLERS = 64;
    private static final int EVENTS_PER_STREAM = 100;
    private static final int STREAMS_PER_MILLION = 1_000_000 / EVENTS_PER_STREAM;

    /// Half a million events are written or read for each measurement.
    private static final int MEASURED_STREAMS = STREAMS_PER_MILLION / 2;

    /// The distance between streams that are read, so that the operating system does not read one
    /// ahead with another.
    private static final int READ_DISTANCE = 20;

    private static final String DATA = "\"" + "x".repeat(254) + "\"";

    private final Path root;
    private final Path folder;
    private final int seconds;
    private final int warmUpSeconds;
    private int streams;

    /// @param root the root directory of the project
    GrowthTable(Path root, Path folder, int seconds, int warmUpSeconds) {
        this.root = root;
        this.folder = folder;
        this.seconds = seconds;
        this.warmUpSeconds = warmUpSeconds;
    }

    /// Fills the store, and measures each size.
    ///
    /// @param sizes the numbers of events, in millions
    /// @return the table in Markdown
    String measure(SortedSet<Integer> sizes) throws IOException {
        StringBuilder table =
                new StringBuilder(
                        """
                        | events | appends, 64 callers | bulk | cold read | warm read |
                        | --- | --- | --- | --- | --- |
                        """);
        Row first = null;
        for (int millions : sizes) {
            Row row = measure(millions);
            if (first == null) {
                first = row;
            }
            table.append(row.format(first));
        }
        return table.toString();
    }

    /// The results for one size: rates, and the median times to read a stream.
    private record Row(
            int millions,
            double appendsPerSecond,
            double bulkPerSecond,
            double coldMicros,
            double warmMicros) {
        /// {@return the row with its ratios to the first one}
        String format(Row first) {
            return "| %d million | %s | %s | %s | %s |%n"
                    .formatted(
                            millions,
                            format("%,.0f/s", appendsPerSecond, first.appendsPerSecond, first),
                            format("%,.0f/s", bulkPerSecond, first.bulkPerSecond, first),
                            format("%,.0f µs", coldMicros, first.coldMicros, first),
                            format("%,.0f µs", warmMicros, first.warmMicros, first));
        }

        private String format(String format, double value, double firstValue, Row first) {
            String text = format.formatted(value);
            return equals(first) ? text : "%s (%.2f)".formatted(text, value / firstValue);
        }
    }

    private Row measure(int millions) throws IOException {
        double bulk;
        double appends;
        try (RidgelineCluster cluster = start()) {
            int target = millions * STREAMS_PER_MILLION;
            fill(cluster, target - MEASURED_STREAMS);
            // The nodes are warm from here on.
            appends = cluster.append(CALLERS, 1).perSecond();
            bulk = fill(cluster, target);
        }
        // After a restart, nothing is cached.
        PageCache.drop(folder);
        try (RidgelineCluster cluster = start();
                RidgelineClient client = cluster.connect()) {
            // The newest streams warm up the code, but not the caches for the oldest ones.
            readMicros(client, streams - MEASURED_STREAMS, 1);
            double cold = readMicros(client, 0, READ_DISTANCE);
            double warm = readMicros(client, 0, READ_DISTANCE);
            Row row = new Row(millions, appends, bulk, cold, warm);
            // Standard output has nothing but the table.
            System.err.print(row.format(row));
            return row;
        }
    }

    private RidgelineCluster start() throws IOException {
        return new RidgelineCluster(root, folder, NODES, seconds, warmUpSeconds);
    }

    /// Writes streams of 100 events each, until the store has a number of them.
    ///
    /// @return events per second
    private double fill(RidgelineCluster cluster, int target) {
        byte[] data = DATA.getBytes(StandardCharsets.UTF_8);
        int first = streams;
        long began = System.nanoTime();
        try (RidgelineClient client = cluster.connect();
                Appender appender = client.appender()) {
            while (streams < target) {
                Append append = client.append(name(streams));
                for (int i = 0; i < EVENTS_PER_STREAM; i++) {
                    append.event(EventData.of("Measured", "", data));
                }
                appender.add(append);
                streams++;
            }
            appender.flush();
            return (streams - first) * EVENTS_PER_STREAM / ((System.nanoTime() - began) / 1e9);
        }
    }

    private static String name(int stream) {
        return "growth-" + stream;
    }

    /// Reads some of half a million events.
    ///
    /// @return the median time to read a stream
    private static double readMicros(RidgelineClient client, int firstStream, int distance) {
        double[] micros = new double[MEASURED_STREAMS / distance];
        Arrays.setAll(micros, i -> readMicros(client, name(firstStream + i * distance)));
        return Measurement.median(micros);
    }

    private static double readMicros(RidgelineClient client, String stream) {
        long began = System.nanoTime();
        int count = 0;
        try (EventIterator events = client.read(Source.stream(stream)).iterator()) {
            while (events.hasNext()) {
                events.next();
                count++;
            }
        }
        double micros = (System.nanoTime() - began) / 1e3;
        if (count != EVENTS_PER_STREAM) {
            throw new IllegalStateException(stream + " has " + count + " events");
        }
        return micros;
    }
}
