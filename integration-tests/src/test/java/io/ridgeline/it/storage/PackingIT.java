package io.ridgeline.it.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.client.Appender;
import io.ridgeline.client.Erase;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.it.process.ByteSearch;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.SegmentFiles;
import io.ridgeline.it.process.TestEnvironment;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Test;

/// A node that packs its segments as soon as they are full.
class PackingIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final int STREAMS = 50;
    private static final int EVENTS = 40;

    private final Path data = TestEnvironment.folder(PackingIT.class, "node").resolve("data");
    private final Node.Launcher launcher =
            Node.on(data)
                    .with("ridgeline.partitions", "4")
                    .with("ridgeline.storage.file.segment-size", "64K")
                    .with("ridgeline.storage.file.cache-size", "0")
                    .with("ridgeline.storage.file.pack-after", "1s");

    private static RidgelineClient connect(Node node) {
        return RidgelineClient.builder()
                .servers("127.0.0.1:" + node.port())
                .timeout(PATIENCE)
                .build();
    }

    private static void until(ThrowingRunnable assertion) {
        Awaitility.await().atMost(PATIENCE).untilAsserted(assertion);
    }

    private static String text(int stream, int version) {
        return "\"person " + stream + " says " + version + "\"";
    }

    private static void assertEvents(RidgelineClient client, int stream) {
        List<RecordedEvent> events =
                client.read(Source.stream("s-" + stream)).linearizable().stream().toList();
        assertThat(events)
                .map(RecordedEvent::dataText)
                .isEqualTo(
                        IntStream.range(0, EVENTS)
                                .mapToObj(version -> text(stream, version))
                                .toList());
    }

    @Test
    @Processes
    void packedEventsAreReadAndErasedAndSurviveAKill() {
        try (Node node = launcher.start();
                RidgelineClient client = connect(node)) {
            try (Appender appender = client.appender()) {
                for (int i = 0; i < STREAMS * EVENTS; i++) {
                    appender.add(
                            client.append("s-" + i % STREAMS)
                                    .event("Said", text(i % STREAMS, i / STREAMS)));
                }
            }
            // Nothing is written while the last segment grows old.
            until(() -> assertThat(SegmentFiles.countPacked(data)).isGreaterThan(2));
            assertEvents(client, 7);
            assertThat(ByteSearch.inFiles(data, "person 7 ")).isNotEmpty();

            client.erasures().erase(Erase.stream("s-7"));
            until(() -> assertThat(client.erasures().receipt().isFinished()).isTrue());
            assertThat(ByteSearch.inFiles(data, "person 7 ")).isEmpty();
            node.kill();
        }
        try (Node node = launcher.start();
                RidgelineClient client = connect(node)) {
            assertThat(client.read(Source.stream("s-7")).linearizable().stream())
                    .hasSize(EVENTS)
                    .allMatch(RecordedEvent::isErased);
            IntStream.range(0, STREAMS)
                    .filter(stream -> stream != 7)
                    .forEach(stream -> assertEvents(client, stream));
            assertThat(node.log()).doesNotContain(" ERROR ", "damaged");
        }
    }
}
