package io.ridgeline.benchmarks.comparison;

import io.ridgeline.benchmarks.process.PageCache;
import io.ridgeline.client.Appender;
import io.ridgeline.client.EventData;
import io.ridgeline.client.EventIterator;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;

/// Compares a store as it is after years with PostgreSQL: each event has a transaction of its own,
/// the events of a stream lie far apart, and none of them is cached.
///
/// @param folder an empty directory that the user `postgres` can access
record AgedTable(Path root, Path folder, int millions) {
    static final int STREAM_EVENTS = 20;
    static final int LOADS = 1_000;

    /// The streams that warm up the code, without filling the page cache.
    private static final int WARM_UP_STREAMS = 10;

    private static final int WARM_UP_LOADS = 20_000;

    /// The cost of loading a stream.
    record Load(double bytes, double micros) {}

    /// {@return the table in Markdown}
    String measure() throws IOException {
        int streams = millions * (1_000_000 / STREAM_EVENTS);
        long events = (long) streams * STREAM_EVENTS;
        try (RidgelineCluster node = RidgelineCluster.trained(root, folder, 1, 0);
                RidgelineClient client = node.connect()) {
            fill(client, streams);
        }
        Path data = folder.resolve("data");
        long stored = size(data);
        Load cold;
        PageCache.drop(data);
        try (RidgelineCluster node = RidgelineCluster.trained(root, folder, 1, 0);
                RidgelineClient client = node.connect()) {
            load(client, WARM_UP_STREAMS, WARM_UP_LOADS);
            cold = load(client, streams, LOADS);
        }
        double replayed;
        PageCache.drop(data);
        try (RidgelineCluster node = RidgelineCluster.trained(root, folder, 1, 0);
                RidgelineClient client = node.connect()) {
            long before = PageCache.bytesRead();
            require(events, count(client, Source.all()));
            replayed = (double) (PageCache.bytesRead() - before) / stored;
        }
        try (PostgreSql postgres = new PostgreSql(folder, false, 0)) {
            long theirBytes =
                    postgres.fillAged(streams, STREAM_EVENTS, data(new Random(), streams - 1));
            Load theirs = postgres.loadCold(streams, LOADS);
            return """
            | %d million events | Ridgeline | PostgreSQL |
            | --- | --- | --- |
            | read from disk to load a cold stream of %d events | %.2f MB | %.2f MB |
            | its time | %.1f ms | %.1f ms |
            | bytes on disk for an event | %d | %d |
            | read from disk for a cold replay, to the size of the store | %.2f | |
            """
                    .formatted(
                            millions,
                            STREAM_EVENTS,
                            cold.bytes / 1e6,
                            theirs.bytes / 1e6,
                            cold.micros / 1e3,
                            theirs.micros / 1e3,
                            stored / events,
                            theirBytes / events,
                            replayed);
        }
    }

    private static void fill(RidgelineClient client, int streams) {
        Random random = new Random(1);
        try (Appender appender = client.appender()) {
            for (int version = 0; version < STREAM_EVENTS; version++) {
                for (int stream = 0; stream < streams; stream++) {
                    appender.add(
                            client.append("order-" + stream)
                                    .event(
                                            EventData.json("ItemAdded", data(random, stream))
                                                    .withId(randomId(random))));
                }
            }
        }
    }

    private static String data(Random random, int stream) {
        return "{\"orderId\":\"order-"
                + stream
                + "\",\"customerId\":\"customer-"
                + stream / 3
                + "\",\"product\":{\"sku\":\"SKU-"
                + random.nextInt(50_000)
                + "\",\"quantity\":"
                + random.nextInt(9)
                + ",\"unitPrice\":{\"amount\":"
                + random.nextInt(99_999)
                + ",\"currency\":\"EUR\"}},\"channel\":\"web\",\"correlationId\":\""
                + randomId(random)
                + "\",\"occurredAt\":\""
                + Instant.now()
                + "\"}";
    }

    private static UUID randomId(Random random) {
        return new UUID(random.nextLong(), random.nextLong());
    }

    private static Load load(RidgelineClient client, int streams, int loads) throws IOException {
        Random random = new Random(2);
        long bytes = PageCache.bytesRead();
        long began = System.nanoTime();
        for (int i = 0; i < loads; i++) {
            require(
                    STREAM_EVENTS,
                    count(client, Source.stream("order-" + random.nextInt(streams))));
        }
        return new Load(
                (double) (PageCache.bytesRead() - bytes) / loads,
                (System.nanoTime() - began) / 1e3 / loads);
    }

    private static long count(RidgelineClient client, Source source) {
        long count = 0;
        try (EventIterator events = client.read(source).iterator()) {
            for (; events.hasNext(); events.next()) {
                count++;
            }
        }
        return count;
    }

    private static void require(long expected, long found) {
        if (found != expected) {
            throw new IllegalStateException(
                    "read %d events instead of %d".formatted(found, expected));
        }
    }

    private static long size(Path data) throws IOException {
        try (Stream<Path> files = Files.walk(data)) {
            return files.filter(Files::isRegularFile)
                    .mapToLong(file -> file.toFile().length())
                    .sum();
        }
    }
}
