package io.ridgeline.it.reads;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.api.v1.AppendRequest;
import io.ridgeline.api.v1.Filter;
import io.ridgeline.api.v1.GetStatusRequest;
import io.ridgeline.api.v1.PartitionPosition;
import io.ridgeline.api.v1.Position;
import io.ridgeline.api.v1.ReadPartitionRequest;
import io.ridgeline.api.v1.RecordedEvent;
import io.ridgeline.api.v1.SubscribeRequest;
import io.ridgeline.api.v1.SubscribeRequest.AllSource;
import io.ridgeline.api.v1.SubscribeRequest.PartitionSource;
import io.ridgeline.api.v1.SubscribeRequest.StreamSource;
import io.ridgeline.api.v1.Tag;
import io.ridgeline.it.events.Requests;
import io.ridgeline.it.events.StoredEvents;
import io.ridgeline.it.events.SubscriptionReader;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.TestEnvironment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Subscribers that begin at random times and positions during writes
/// (`-Dit.subscription.readers=`) see exactly the events in the log.
class SubscriptionIT {
    private static final int STREAMS = 12;
    private static final int LIVE_EVENTS = 150;

    private static Node node;
    private static ExecutorService threads;
    private static Future<?> writer;
    private static final AtomicBoolean WRITING = new AtomicBoolean(true);

    private final Random random = TestEnvironment.random(SubscriptionIT.class);

    @BeforeAll
    static void writeAllTheTime() {
        node =
                Node.on(TestEnvironment.folder(SubscriptionIT.class, "load").resolve("data"))
                        .start();
        threads = Executors.newFixedThreadPool(5);
        Random seed = new Random(1);
        for (int stream = 0; stream < STREAMS; stream++) {
            node.events().append(transaction("stream-" + stream, seed));
        }
        writer = threads.submit(SubscriptionIT::write);
    }

    @AfterAll
    static void stop() {
        WRITING.set(false);
        threads.shutdownNow();
        node.close();
    }

    @Test
    @org.junit.jupiter.api.Tag("ci")
    void aSubscriberSeesEveryEventOnceWhereverItBegins() throws Exception {
        int readers = TestEnvironment.setting("it.subscription.readers", 100);
        List<Future<List<SubscriptionReader>>> runs = new ArrayList<>();
        for (int reader = 0; reader < readers; reader++) {
            Random own = new Random(random.nextLong());
            runs.add(threads.submit(() -> runSubscriber(own)));
        }
        List<List<SubscriptionReader>> results = new ArrayList<>();
        for (Future<List<SubscriptionReader>> run : runs) {
            results.add(run.get());
        }
        WRITING.set(false);
        writer.get();

        StoredEvents stored = StoredEvents.of(node.events());
        results.forEach(parts -> compare(parts, stored));
        System.out.printf("SubscriptionIT: %d readers of %d events%n", readers, stored.size());
    }

    /// Runs one subscriber from a random position until it has received some live events. Half of
    /// them are followed by a second one that resumes at a checkpoint of the first.
    private static List<SubscriptionReader> runSubscriber(Random random) {
        Map<Integer, Long> watermarks = watermarks();
        SubscribeRequest request = randomRequest(random, watermarks);
        List<SubscriptionReader> parts = new ArrayList<>();
        try (SubscriptionReader first = SubscriptionReader.start(node.events(), request)) {
            first.until(first::isLive);
            if (isFromTheEnd(request)) {
                assertThat(first.events())
                        .as("events from the end")
                        .allMatch(event ->
                                event.getSequence()
                                        > watermarks.getOrDefault(event.getPartition(), -1L));
            }
            int more = 1 + random.nextInt(LIVE_EVENTS);
            readMore(first, more);
            parts.add(first);
            if (!request.hasStream() && random.nextBoolean()) {
                int checkpoints = first.checkpoints();
                first.until(() -> first.checkpoints() > checkpoints);
                SubscribeRequest later = resumed(request, first.checkpoint());
                try (SubscriptionReader second = SubscriptionReader.start(node.events(), later)) {
                    readMore(second, more);
                    parts.add(second);
                }
            }
        }
        return parts;
    }

    /// Reads some more events or, if the filter matches none, some more checkpoints.
    private static void readMore(SubscriptionReader reader, int more) {
        int events = reader.events().size() + more;
        int checkpoints = reader.checkpoints() + 5;
        reader.until(() -> reader.events().size() >= events || reader.checkpoints() >= checkpoints);
    }

    /// {@return the last confirmed sequence of each partition that has events}
    private static Map<Integer, Long> watermarks() {
        Map<Integer, Long> watermarks = new TreeMap<>();
        node.admin().getStatus(GetStatusRequest.getDefaultInstance()).getPartitionsList().stream()
                .filter(each -> each.getWatermark() >= 0)
                .forEach(each -> watermarks.put(each.getPartition(), each.getWatermark()));
        return watermarks;
    }

    private static boolean isFromTheEnd(SubscribeRequest request) {
        return request.getStream().hasEnd()
                || request.getPartition().hasEnd()
                || request.getAll().hasEnd();
    }

    private static SubscribeRequest randomRequest(Random random, Map<Integer, Long> watermarks) {
        SubscribeRequest.Builder request = SubscribeRequest.newBuilder();
        boolean atTheEnd = random.nextInt(4) == 0;
        boolean fromTheStart = random.nextInt(3) == 0;
        List<Integer> partitions = List.copyOf(watermarks.keySet());
        int partition = partitions.get(random.nextInt(partitions.size()));
        long watermark = watermarks.getOrDefault(partition, 0L);
        long from = fromTheStart ? 0 : random.nextLong(watermark + 1);
        switch (random.nextInt(3)) {
            case 0 -> {
                RecordedEvent event = eventAt(partition, from);
                StreamSource.Builder source =
                        request.getStreamBuilder().setStream(event.getStream());
                if (atTheEnd) {
                    source.setEnd(SubscribeRequest.End.getDefaultInstance());
                } else {
                    source.setFromVersion(event.getVersion());
                }
            }
            case 1 -> {
                PartitionSource.Builder source =
                        request.getPartitionBuilder().setPartition(partition);
                if (atTheEnd) {
                    source.setEnd(SubscribeRequest.End.getDefaultInstance());
                } else {
                    source.setFromSequence(from);
                }
            }
            default -> {
                AllSource.Builder source = request.getAllBuilder().setOrdered(false);
                if (atTheEnd) {
                    source.setEnd(SubscribeRequest.End.getDefaultInstance());
                } else if (!fromTheStart) {
                    source.setAfter(
                            Position.newBuilder()
                                    .addPartitions(
                                            PartitionPosition.newBuilder()
                                                    .setPartition(partition)
                                                    .setSequence(from)));
                }
            }
        }
        if (!request.hasStream() && random.nextBoolean()) {
            request.setFilter(randomFilter(random));
        }
        return request.setCheckpointEvents(1 + random.nextInt(100)).build();
    }

    private static RecordedEvent eventAt(int partition, long sequence) {
        return node.events()
                .readPartition(
                        ReadPartitionRequest.newBuilder()
                                .setPartition(partition)
                                .setFromSequence(sequence)
                                .setLimit(1)
                                .build())
                .next()
                .getEvents(0);
    }

    private static Filter randomFilter(Random random) {
        Filter.Builder filter = Filter.newBuilder();
        switch (random.nextInt(3)) {
            case 0 -> filter.addStreamPrefixes("stream-1").addStreamPrefixes("stream-2");
            case 1 -> filter.addTypes("Type1").addTypes("Type2");
            default -> filter.addTags(Tag.newBuilder().setKey("shade").setValue("dark"));
        }
        if (random.nextInt(3) == 0) {
            filter.addTags(Tag.newBuilder().setKey("shade").setValue("dark"));
        }
        return filter.build();
    }

    private static SubscribeRequest resumed(SubscribeRequest request, Position checkpoint) {
        SubscribeRequest.Builder later = request.toBuilder();
        if (request.hasPartition()) {
            PartitionPosition only = checkpoint.getPartitions(0);
            assertThat(only.getPartition()).isEqualTo(request.getPartition().getPartition());
            later.getPartitionBuilder().setFromSequence(only.getSequence() + 1);
        } else {
            later.getAllBuilder().setAfter(checkpoint);
        }
        return later.build();
    }

    /// Requires that a subscriber has received exactly the matching events in the log, from its
    /// first to its last position.
    private static void compare(List<SubscriptionReader> parts, StoredEvents stored) {
        for (SubscriptionReader part : parts) {
            Map<Integer, List<RecordedEvent>> seen = new HashMap<>();
            part.events()
                    .forEach(event ->
                            seen.computeIfAbsent(event.getPartition(), any -> new ArrayList<>())
                                    .add(event));
            stored.partitions()
                    .forEach((partition, events) -> {
                        Predicate<RecordedEvent> wanted = wanted(part, partition);
                        List<RecordedEvent> expected = events.stream().filter(wanted).toList();
                        List<RecordedEvent> found = seen.getOrDefault(partition, List.of());
                        assertThat(found.equals(expected))
                                .as(
                                        "partition %d: %d events seen, %d expected by %s",
                                        partition, found.size(), expected.size(), part.request())
                                .isTrue();
                    });
        }
    }

    private static Predicate<RecordedEvent> wanted(SubscriptionReader part, int partition) {
        SubscribeRequest request = part.request();
        long last = part.reached(partition);
        Predicate<RecordedEvent> wanted = event -> event.getSequence() <= last;
        wanted = wanted.and(event -> matches(request.getFilter(), event));
        return switch (request.getSourceCase()) {
            case STREAM -> {
                String name = request.getStream().getStream();
                wanted = wanted.and(event -> event.getStream().equals(name));
                if (request.getStream().hasEnd()) {
                    long first = firstSequence(part, partition);
                    yield wanted.and(event -> event.getSequence() >= first);
                }
                long first = request.getStream().getFromVersion();
                yield wanted.and(event -> event.getVersion() >= first);
            }
            case PARTITION -> {
                if (request.getPartition().getPartition() != partition) {
                    yield event -> false;
                }
                long first =
                        request.getPartition().hasEnd()
                                ? firstSequence(part, partition)
                                : request.getPartition().getFromSequence();
                yield wanted.and(event -> event.getSequence() >= first);
            }
            case ALL -> {
                long first =
                        request.getAll().hasEnd()
                                ? firstSequence(part, partition)
                                : sequenceAfter(request.getAll().getAfter(), partition);
                yield wanted.and(event -> event.getSequence() >= first);
            }
            case KEY, SOURCE_NOT_SET -> throw new AssertionError("a request without a source");
        };
    }

    /// {@return the first position of a subscriber that began at the end: events may arrive before
    /// the server has determined this position}
    private static long firstSequence(SubscriptionReader part, int partition) {
        return part.events().stream()
                .filter(event -> event.getPartition() == partition)
                .mapToLong(RecordedEvent::getSequence)
                .findFirst()
                .stream()
                .reduce(sequenceAfter(part.caughtUp(), partition), Math::min);
    }

    private static long sequenceAfter(Position position, int partition) {
        return position.getPartitionsList().stream()
                .filter(each -> each.getPartition() == partition)
                .mapToLong(each -> each.getSequence() + 1)
                .findFirst()
                .orElse(0);
    }

    private static boolean matches(Filter filter, RecordedEvent event) {
        return (filter.getStreamPrefixesCount() == 0
                        || filter.getStreamPrefixesList().stream()
                                .anyMatch(event.getStream()::startsWith))
                && (filter.getTypesCount() == 0 || filter.getTypesList().contains(event.getType()))
                && event.getTagsList().containsAll(filter.getTagsList());
    }

    private static void write() {
        Random random = new Random(2);
        while (WRITING.get()) {
            node.events().append(transaction("stream-" + random.nextInt(STREAMS), random));
        }
    }

    private static AppendRequest transaction(String stream, Random random) {
        AppendRequest.Builder request = AppendRequest.newBuilder();
        for (int i = random.nextInt(3); i >= 0; i--) {
            String shade = random.nextBoolean() ? "dark" : "light";
            request.addEvents(
                    Requests.event(stream, "Type" + random.nextInt(4), "{}").toBuilder()
                            .addTags(Tag.newBuilder().setKey("shade").setValue(shade)));
        }
        return request.build();
    }
}
