package io.ridgeline.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.api.v1.RecordedEvent;
import io.ridgeline.client.Append;
import io.ridgeline.client.EventData;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.fake.FakeServer;
import io.ridgeline.client.fake.InMemoryEventStore;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `read --all --json | import -` copies a store exactly, whatever its events contain.
class CopyProperties {
    private static final List<String> CONTENTS =
            List.of(
                    "",
                    "null",
                    "{}",
                    " {\"a\": 1.10}\n",
                    "{\r\n\t\"a\":\n\"\\u00fc\"}",
                    "\"text\"",
                    "[\"🎷\",\"\\ud83c\"]",
                    "1e400",
                    "9".repeat(2_000),
                    "[".repeat(1_000) + "]".repeat(1_000),
                    "[".repeat(1_001) + "]".repeat(1_001),
                    "{by:me}",
                    "\uFEFF{}",
                    "just\r\ntext",
                    "\0\u0001",
                    "{\"a\":1,\"a\":2}");
    private static final List<String> NAMES =
            List.of("a", "ä ö", "\"quoted\\", "{}", "🎷", "\u2028", "a=b", "'", "null", "\uFEFFx");

    private static <T> T any(List<T> of, RandomGenerator random) {
        return of.get(random.nextInt(of.size()));
    }

    private static byte[] content(RandomGenerator random) {
        if (random.nextInt(4) == 0) {
            byte[] bytes = new byte[random.nextInt(30)];
            random.nextBytes(bytes);
            return bytes;
        }
        return any(CONTENTS, random).getBytes(StandardCharsets.UTF_8);
    }

    private static EventData event(RandomGenerator random) {
        EventData event =
                EventData.of(
                                any(NAMES, random),
                                any(List.of("", "text/plain"), random),
                                content(random))
                        .withMetadata(content(random))
                        .withSchemaId(any(List.of(0, 1, -1), random));
        for (int tags = random.nextInt(5); tags > 0; tags--) {
            event = event.withTag(any(NAMES, random), any(NAMES, random));
        }
        long micros = any(List.of(0L, -1L, 1L, random.nextLong(), Long.MAX_VALUE), random);
        Instant created =
                Instant.ofEpochSecond(
                        Math.floorDiv(micros, 1_000_000L),
                        Math.floorMod(micros, 1_000_000L) * 1_000L);
        return random.nextBoolean() ? event.withCreated(created) : event;
    }

    private static void fill(FakeServer server, RandomGenerator random) {
        try (RidgelineClient client = RidgelineClient.connect(server.address())) {
            for (int i = 0; i < 200; i++) {
                Append append = client.append(any(NAMES, random));
                if (random.nextBoolean()) {
                    append.partitionKey(any(NAMES, random));
                }
                append.event(event(random)).event(event(random)).send();
            }
        }
    }

    /// {@return the events without their order between partition keys, which may differ}
    private static List<RecordedEvent> events(InMemoryEventStore store) {
        return IntStream.range(0, InMemoryEventStore.PARTITIONS)
                .mapToObj(store::partition)
                .flatMap(List::stream)
                .map(event ->
                        event.toBuilder()
                                .clearSequence()
                                .clearOrdinal()
                                .clearCommitMicros()
                                .build())
                .sorted(
                        Comparator.comparing(CopyProperties::key)
                                .thenComparing(RecordedEvent::getStream)
                                .thenComparingLong(RecordedEvent::getVersion))
                .toList();
    }

    private static String key(RecordedEvent event) {
        return event.getPartitionKey().isEmpty() ? event.getStream() : event.getPartitionKey();
    }

    private static List<String> lines(CommandRun read) {
        return read.out()
                .lines()
                .map(it -> it.replaceFirst(",\"sequence\":.*?(?=,\"type\":)", ""))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void aCopyIsExact(long seed) {
        try (FakeServer from = new FakeServer(new InMemoryEventStore(), "from");
                FakeServer to = new FakeServer(new InMemoryEventStore(), "to")) {
            fill(from, new SplittableRandom(seed));
            CommandRun read =
                    CommandRun.of(from.address(), "", Set.of(), "read", "--all", "--json");
            assertThat(read.exit()).as(read.err()).isZero();
            for (int copies = 0; copies < 2; copies++) {
                CommandRun copy = CommandRun.of(to.address(), read.out(), Set.of(), "import", "-");
                assertThat(copy.exit()).as(copy.err()).isZero();
                assertThat(events(to.store())).isEqualTo(events(from.store()));
            }
            CommandRun again = CommandRun.of(to.address(), "", Set.of(), "read", "--all", "--json");
            assertThat(lines(again)).containsExactlyElementsOf(lines(read));
        }
    }
}
