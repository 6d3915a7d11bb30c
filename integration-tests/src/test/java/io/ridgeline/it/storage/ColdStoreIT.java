package io.ridgeline.it.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.ridgeline.client.AppendResult;
import io.ridgeline.client.Appender;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/// A node whose files are not in the page cache.
@EnabledOnOs(OS.LINUX)
@Tag("slow")
@Processes
class ColdStoreIT {
    private static final int STREAMS = 400;
    private static final int OLD_EVENTS = 10;
    private static final int NEW_EVENTS = 3;
    private static final String PADDING = " ".repeat(1_000);

    private final Path folder = TestEnvironment.folder(ColdStoreIT.class, "node");
    private final Node.Launcher launcher =
            Node.on(folder.resolve("data"))
                    .with("ridgeline.partitions", "4")
                    .with("ridgeline.storage.file.segment-size", "256K");

    private static RidgelineClient connect(Node node) {
        return RidgelineClient.builder()
                .servers("127.0.0.1:" + node.port())
                .timeout(Duration.ofMinutes(1))
                .build();
    }

    private void fill() {
        try (Node node = launcher.start();
                RidgelineClient client = connect(node)) {
            try (Appender appender = client.appender()) {
                for (int i = 0; i < STREAMS * OLD_EVENTS; i++) {
                    appender.add(
                            client.append("s-" + i % STREAMS).event("T", i / STREAMS + PADDING));
                }
                // These move the streams out of the part of the index that is in memory.
                for (int i = 0; i < 2_000; i++) {
                    appender.add(client.append("later").event("T", i + PADDING));
                }
            }
            node.terminate();
        }
    }

    private void dropPageCache() throws IOException {
        String script =
                "find data -type f -exec sync {} ';' -exec dd if={} iflag=nocache count=0 status=none ';'";
        assertThat(Command.of(folder, "sh", "-c", script).run().exit()).isZero();
        assumeFalse(
                Set.of("tmpfs", "ramfs").contains(Files.getFileStore(folder).type()),
                "this file system keeps its files in memory");
    }

    @Test
    void appendsToOldStreamsKeepTheirOrderWhileOtherThreadsWaitForTheDisk() throws IOException {
        fill();
        dropPageCache();
        try (Node node = launcher.start();
                RidgelineClient client = connect(node)) {
            assertEvents(client, 0, OLD_EVENTS);
            List<CompletableFuture<AppendResult>> results = new ArrayList<>();
            for (int stream = 0; stream < STREAMS; stream++) {
                for (int version = OLD_EVENTS; version < OLD_EVENTS + NEW_EVENTS; version++) {
                    results.add(client.append("s-" + stream).event("T", "" + version).sendAsync());
                }
            }
            results.forEach(CompletableFuture::join);

            for (int stream = 0; stream < STREAMS; stream++) {
                assertEvents(client, stream, OLD_EVENTS + NEW_EVENTS);
            }
            // A native executable goes by the time of its reads, which a fast disk keeps short.
            if (!TestEnvironment.isNative()) {
                assertThat(node.metric("ridgeline_cold_lookups_total")).isPositive();
            }
            assertThat(node.log()).doesNotContain(" ERROR ");
        }
    }

    private static void assertEvents(RidgelineClient client, int stream, int count) {
        assertThat(client.read(Source.stream("s-" + stream)).stream().map(RecordedEvent::dataText))
                .map(String::strip)
                .isEqualTo(IntStream.range(0, count).mapToObj(Integer::toString).toList());
    }
}
