package io.ridgeline.benchmarks.comparison;

import io.ridgeline.benchmarks.process.Processes;
import io.ridgeline.client.Appender;
import io.ridgeline.client.EventData;
import io.ridgeline.client.EventIterator;
import io.ridgeline.client.Position;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The data of one node as it is after years: each event has a transaction of its own, and the
/// events of a stream lie far apart.
///
/// @param hasTags whether each event has a tag that names its customer
record AgedStore(Path data, int streams, boolean hasTags) {
    static final int STREAM_EVENTS = 20;

    private static final List<String> TYPES =
            List.of(
                    "ItemAdded",
                    "ItemRemoved",
                    "AddressChanged",
                    "PaymentAuthorized",
                    "OrderShipped");
    private static final String STREAM_PREFIX = "order-";
    private static final String PACKED_MAGIC = "RLP1";

    /// The open segment and the next one.
    private static final int UNPACKED_SEGMENTS = 2;

    static String stream(int number) {
        return STREAM_PREFIX + number;
    }

    static boolean isInFilledStream(RecordedEvent event) {
        return event.stream().startsWith(STREAM_PREFIX);
    }

    void fill(RidgelineClient client) {
        fill(client, 0, streams);
    }

    /// Writes the streams in a range, which grow in turns.
    void fill(RidgelineClient client, int firstStream, int streamEnd) {
        try (Appender appender = client.appender()) {
            forEachEvent(
                    firstStream,
                    streamEnd,
                    each -> {
                        EventData event = EventData.json(each.type, each.json).withId(each.id);
                        appender.add(
                                client.append(stream(each.stream))
                                        .event(
                                                hasTags
                                                        ? event.withTag(
                                                                "customer", "" + each.stream / 3)
                                                        : event));
                    });
        }
    }

    record Event(int stream, int version, String type, String json, UUID id) {}

    /// Passes on the events of [#fill]. Only their times differ from call to call.
    static void forEachEvent(int firstStream, int streamEnd, Consumer<Event> action) {
        Random random = new Random(1L + firstStream);
        for (int version = 0; version < STREAM_EVENTS; version++) {
            for (int stream = firstStream; stream < streamEnd; stream++) {
                String type = TYPES.get(random.nextInt(TYPES.size()));
                action.accept(
                        new Event(stream, version, type, json(random, stream), randomId(random)));
            }
        }
    }

    static String json(Random random, int stream) {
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

    /// Copies the store, whose node must be stopped. The segments keep their age. The copy is
    /// synced, so that writing it back delays no later measurement.
    void copyTo(Path copy) throws IOException {
        Processes.run(List.of("cp", "-Rp", data.toString(), copy.toString()));
        Processes.run(List.of("sync"));
    }

    /// Sets the time from which the node counts the age of each segment.
    void setWrittenAt(Instant time) throws IOException {
        for (Path segment : segments()) {
            Files.setLastModifiedTime(segment, FileTime.from(time));
        }
    }

    /// Waits until all full segments are packed.
    void awaitPacking() throws IOException {
        while (!isPacked()) {
            Processes.pause(Duration.ofSeconds(1));
        }
    }

    private boolean isPacked() throws IOException {
        List<Path> segments = segments();
        int unpacked = 0;
        for (Path segment : segments) {
            try (InputStream in = Files.newInputStream(segment)) {
                byte[] magic = in.readNBytes(PACKED_MAGIC.length());
                unpacked +=
                        new String(magic, StandardCharsets.ISO_8859_1).equals(PACKED_MAGIC) ? 0 : 1;
            }
        }
        return unpacked
                <= UNPACKED_SEGMENTS * segments.stream().map(Path::getParent).distinct().count();
    }

    private List<Path> segments() {
        return files(data.toFile())
                .filter(file -> file.getName().startsWith("segment-"))
                .map(File::toPath)
                .toList();
    }

    /// {@return the number of sorted runs whose event ids take at least some bytes} It includes
    /// those that are being written.
    long countRuns(long bytesMin) {
        return files(data.toFile())
                .filter(file -> file.getName().endsWith(".ids") && file.length() >= bytesMin)
                .count();
    }

    long bytes() {
        return bytesIn(data);
    }

    /// {@return the size of the files below a folder, which may disappear meanwhile}
    static long bytesIn(Path folder) {
        return files(folder.toFile()).mapToLong(File::length).sum();
    }

    private static Stream<File> files(File file) {
        File[] children = file.listFiles();
        return children == null ? Stream.of(file) : Stream.of(children).flatMap(AgedStore::files);
    }

    static long count(RidgelineClient client, Source source) {
        return count(client, source, _ -> true);
    }

    static long count(RidgelineClient client, Source source, Predicate<RecordedEvent> isCounted) {
        long count = 0;
        try (EventIterator events = client.read(source).atLeast(Position.START).iterator()) {
            while (events.hasNext()) {
                count += isCounted.test(events.next()) ? 1 : 0;
            }
        }
        return count;
    }

    static void require(long expected, long found) {
        if (found != expected) {
            throw new IllegalStateException(
                    "found %d events instead of %d".formatted(found, expected));
        }
    }
}
