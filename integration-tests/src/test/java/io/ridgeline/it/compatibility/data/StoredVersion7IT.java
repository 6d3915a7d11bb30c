package io.ridgeline.it.compatibility.data;

import static io.ridgeline.it.compatibility.data.Version7Workload.LEDGER;
import static io.ridgeline.it.compatibility.data.Version7Workload.MARK_LINKS;
import static io.ridgeline.it.compatibility.data.Version7Workload.ORDERS;
import static io.ridgeline.it.compatibility.data.Version7Workload.QUEUE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kurrent.dbclient.KurrentDBClient;
import io.ridgeline.client.Erase;
import io.ridgeline.client.GroupMember;
import io.ridgeline.client.ParkedSelection;
import io.ridgeline.client.Position;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.it.process.ByteSearch;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Opens the data of [Version7Workload], most of which is in packed segments. Snapshots, marks and
/// indexes only save time, so right results are not enough: this build must also use them.
@Tag("ci")
class StoredVersion7IT {
    static final String ARCHIVE = "version-7.tar.gz";

    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final String PACKED_MAGIC = "RLP1";

    /// The distance of the version of a table of postings from the end of its file.
    private static final int VERSION_FROM_END_BYTES = 48;

    static List<Path> archives() throws IOException {
        return StoredCluster.archives(file -> file.endsWith(ARCHIVE));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("archives")
    void theFormatsOfLogVersion7AreReadAndContinued(Path archive) throws IOException, SQLException {
        try (StoredCluster stored = new StoredCluster(getClass(), archive)) {
            Path data = stored.folder().resolve("n1/data");
            checkFiles(data);
            stored.start();
            Node node = stored.nodes().getFirst();
            try (RidgelineClient client = stored.connect("no.token")) {
                assertThat(EventLines.of(client))
                        .containsExactlyElementsOf(stored.lines("events.txt"));
                StoredDataIT.checkIndexes(client);
                checkSnapshot(client, archive);
                checkMarks(stored, node, client);
                checkQueue(stored, client);
                checkErasures(data, client);
            }
            checkBackup(stored, archive);
        }
    }

    /// Requires that the archive has the formats, and that this build reads all of its files. A
    /// start would silently rebuild an index that it cannot read.
    private static void checkFiles(Path data) throws IOException {
        assertThat(contents(data, "segment-.*"))
                .map(bytes -> new String(bytes, 0, PACKED_MAGIC.length(), ISO_8859_1))
                .contains(PACKED_MAGIC);
        assertThat(contents(data, "run-.*[.](ids|streams|terms|filters)"))
                .map(bytes -> ByteBuffer.wrap(bytes).getInt(bytes.length - VERSION_FROM_END_BYTES))
                .contains(2, 3);
        Outcome verified = StoredCluster.withRecordedSettings(Node.on(data)).verifyStorage();
        assertThat(verified.exit()).as("%s", verified).isZero();
    }

    private static List<byte[]> contents(Path folder, String namePattern) throws IOException {
        List<byte[]> contents = new ArrayList<>();
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.toList()) {
                if (String.valueOf(file.getFileName()).matches(namePattern)) {
                    contents.add(Files.readAllBytes(file));
                }
            }
        }
        return contents;
    }

    private static void checkSnapshot(RidgelineClient client, Path archive) {
        assertThat(
                        client.read(Source.stream("$snapshot/" + LEDGER)).stream()
                                .map(RecordedEvent::dataText))
                .containsExactly("01234567");
        List<Long> applied = new ArrayList<>();
        String state =
                Version7Workload.ledgers(
                                client,
                                (text, event) -> {
                                    applied.add(event.version());
                                    return text + event.dataText();
                                })
                        .load(LEDGER)
                        .state();
        assertThat(state).isEqualTo("0123456789");
        assertThat(applied)
                .as("a snapshot of 0.4.0 does not name its last event, so it is not used")
                .hasSize(archive.startsWith("c31541f1") ? 10 : 2);
    }

    /// A node that did not find the marks of the release would store them again.
    private static void checkMarks(StoredCluster stored, Node node, RidgelineClient client) {
        KurrentDBClient kurrent = Version7Workload.connectAsKurrentDb("127.0.0.1:" + node.port());
        try {
            long before = Version7Workload.storedEvents(client);
            assertThat(Version7Workload.links(kurrent))
                    .isEqualTo(stored.lines(Version7Workload.LINKS_FILE));

            Version7Workload.appendOrders(client, "order-new", MARK_LINKS);
            int last = ORDERS + MARK_LINKS - 1;
            assertThat(Version7Workload.links(kurrent, "$ce-order", last))
                    .containsExactly(last + " " + (MARK_LINKS - 1) + "@order-new");

            long withNextMark = before + MARK_LINKS + 1;
            await().atMost(PATIENCE)
                    .until(() -> Version7Workload.storedEvents(client) >= withNextMark);
            assertThat(Version7Workload.storedEvents(client)).isEqualTo(withNextMark);
        } finally {
            kurrent.shutdown().join();
        }
    }

    /// The group continues after its checkpoints, and gets its parked events only on request.
    private static void checkQueue(StoredCluster stored, RidgelineClient client) {
        assertThat(Version7Workload.queue(client))
                .isEqualTo(stored.lines(Version7Workload.QUEUE_FILE));
        List<Long> handled = new CopyOnWriteArrayList<>();
        client.groups().resume(QUEUE);
        Position last = client.append(QUEUE).event("Queued", "{}").send().position();
        try (GroupMember _ =
                client.group(QUEUE).existing().start(event -> handled.add(event.version()))) {
            client.group(QUEUE).await(last, PATIENCE);
            assertThat(handled).containsExactlyInAnyOrder(10L, 11L, 12L);

            client.groups().retry(QUEUE, ParkedSelection.ALL);
            await().atMost(PATIENCE).until(() -> handled.size() >= 5);
        }
        assertThat(handled).containsExactlyInAnyOrder(2L, 7L, 10L, 11L, 12L);
    }

    /// Repeats the erasure of the release, and erases another event in a segment that it has
    /// packed.
    private static void checkErasures(Path data, RidgelineClient client) {
        client.erasures().erase(Version7Workload.ERASURE);
        assertThat(client.read(Source.stream("person-1")).backward().first())
                .map(RecordedEvent::dataText)
                .contains("\"after the erasure\"");

        assertThat(ByteSearch.inFiles(data, "second secret")).isNotEmpty();
        client.erasures().erase(Erase.stream("person-2"));
        await().atMost(PATIENCE).until(() -> client.erasures().receipt().isFinished());
        assertThat(ByteSearch.inFiles(data, "first secret", "second secret")).isEmpty();
    }

    private static void checkBackup(StoredCluster stored, Path archive) {
        try (Node target = stored.emptyNode("restored");
                RidgelineClient client = RidgelineClient.connect("127.0.0.1:" + target.port())) {
            stored.run(target, "restore", stored.path("backups"));
            assertThat(EventLines.of(client)).containsExactlyElementsOf(stored.lines("events.txt"));
            checkSnapshot(client, archive);
            checkQueue(stored, client);
        }
    }
}
