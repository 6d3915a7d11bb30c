package io.ridgeline.it.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.admin.Admin;
import io.ridgeline.admin.LayoutChange;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.it.modelbased.cluster.NodeFiles;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A single node that has lost the records of a split or merge still serves all keys (E14).
@Tag("ci")
class DamagedSplitIT {
    private static final List<String> STREAMS =
            List.of("stream-0", "stream-1", "stream-2", "stream-3");
    private static final int PAGE_BYTES = 4096;
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final ConditionFactory AWAIT = Awaitility.await().atMost(PATIENCE);

    /// Partition 3, which the merge creates, in the list of unreplicated partitions.
    private static final String LAST_CHILD = "\0\0\0\2\0\0\0\3";

    private final Path folder = TestEnvironment.folder(DamagedSplitIT.class, "node");
    private final NodeFiles files = new NodeFiles(folder);
    private final Node.Launcher launcher =
            Node.on(folder.resolve("data"))
                    .with("ridgeline.partitions", "1")
                    .with("ridgeline.storage.file.segment-size", "1M");

    @Test
    void anyPagesOfTheLogCanBeLost() throws IOException {
        splitAndMerge();
        Path intact = folder.resolve("intact");
        files.copyTo(intact);
        Path segment = files.ofKind(NodeFiles.SEGMENT).getFirst();
        String stored = read(segment);
        int used = files.usedBytes(segment);
        for (int pages : new int[] {1, 2, 4}) {
            for (int from = 0; from < used; from += PAGE_BYTES) {
                int end = Math.min(used, from + pages * PAGE_BYTES);
                files.replaceBy(intact);
                files.zero(segment, from, end);

                List<String> types = appendAndReadTypes();

                String range = "with zeros from " + from + " to " + end;
                assertComplete(types, "AfterDamage", range);
                if (from > stored.lastIndexOf("BeforeSplit")) {
                    assertComplete(types, "BeforeSplit", range);
                }
                if (end < stored.indexOf("AfterSplit")) {
                    assertComplete(types, "AfterMerge", range);
                }
            }
        }
    }

    private void splitAndMerge() {
        try (Node node = launcher.start();
                RidgelineClient client = connect(node)) {
            appendToAll(client, "BeforeSplit");
            change(client, LayoutChange.split(0), 1);
            appendToAll(client, "AfterSplit");
            change(client, LayoutChange.merge(1, 2), 3);
            appendToAll(client, "AfterMerge");
            AWAIT.ignoreExceptions()
                    .until(() -> read(Path.of("values/unreplicated")).contains(LAST_CHILD));
        }
    }

    private List<String> appendAndReadTypes() {
        try (Node node = launcher.start();
                RidgelineClient client = connect(node)) {
            appendToAll(client, "AfterDamage");
            try (Stream<RecordedEvent> events = client.read(Source.all()).linearizable().stream()) {
                return events.map(RecordedEvent::type).toList();
            }
        }
    }

    private static void assertComplete(List<String> types, String type, String range) {
        assertThat(types).filteredOn(type::equals).as("%s %s", type, range).hasSameSizeAs(STREAMS);
    }

    private String read(Path file) throws IOException {
        return Files.readString(
                folder.resolve("data/storage-file").resolve(file), StandardCharsets.ISO_8859_1);
    }

    private static RidgelineClient connect(Node node) {
        return RidgelineClient.builder()
                .servers("127.0.0.1:" + node.port())
                .timeout(PATIENCE)
                .build();
    }

    private static void appendToAll(RidgelineClient client, String type) {
        STREAMS.forEach(stream -> client.append(stream).event(type, "{}").send());
    }

    private static void change(RidgelineClient client, LayoutChange change, int child) {
        Admin.of(client).changeLayout(change);
        AWAIT.until(() ->
                client.lineage().live().contains(child) && Admin.of(client).layout().settled());
    }
}
