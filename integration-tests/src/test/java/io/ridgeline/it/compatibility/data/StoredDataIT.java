package io.ridgeline.it.compatibility.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.ridgeline.admin.Admin;
import io.ridgeline.admin.PartitionReport;
import io.ridgeline.client.AccessDeniedException;
import io.ridgeline.client.ClientHooks;
import io.ridgeline.client.Erase;
import io.ridgeline.client.EventData;
import io.ridgeline.client.Expect;
import io.ridgeline.client.GroupMember;
import io.ridgeline.client.Position;
import io.ridgeline.client.Query;
import io.ridgeline.client.Read;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.StreamPage;
import io.ridgeline.client.Tag;
import io.ridgeline.it.events.TextCodec;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.Node;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Opens the data that each release has written, and compares it with the results that the release
/// itself has read. The nodes of the release were ended with `kill -9`.
class StoredDataIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final Path MOST_FEATURES = Path.of("7dbb59c2/one-node.tar.gz");

    /// The other archives have tests of their own.
    static List<Path> otherArchives() throws IOException {
        return StoredCluster.archives(file ->
                !file.equals(MOST_FEATURES)
                        && !file.endsWith("adapters.tar.gz")
                        && !file.endsWith(StoredDeletionsIT.ARCHIVE)
                        && !file.endsWith(StoredVersion7IT.ARCHIVE)
                        && !file.endsWith(StoredApplicationsIT.ARCHIVE)
                        && !file.endsWith(StoredTimersIT.ARCHIVE));
    }

    @Test
    void theDataWithTheMostFeaturesOpensWhole() throws IOException, SQLException {
        theDataOfAReleaseOpensWhole(MOST_FEATURES);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("otherArchives")
    @org.junit.jupiter.api.Tag("ci")
    void theDataOfAReleaseOpensWhole(Path archive) throws IOException, SQLException {
        try (StoredCluster stored = new StoredCluster(getClass(), archive)) {
            stored.start();
            try (RidgelineClient client = stored.connect("admin.token")) {
                assertThat(EventLines.of(client))
                        .isNotEmpty()
                        .containsExactlyElementsOf(stored.lines("events.txt"));
                checkIndexes(client);
                checkCheckpoints(stored, client);
                if (stored.has(OrderWorkload.GROUPS_FILE)) {
                    assertThat(OrderWorkload.groups(client))
                            .isEqualTo(stored.lines(OrderWorkload.GROUPS_FILE));
                }
                if (stored.has(OrderWorkload.RETENTION_FILE)) {
                    assertThat(stored.lines(OrderWorkload.RETENTION_FILE))
                            .containsExactly(client.retention().list().toString());
                }
                if (stored.has("schemas.jsonl")) {
                    stored.checkOutput("schemas.jsonl", "schema", "list");
                    stored.checkOutput("compatibility.jsonl", "schema", "compatibility");
                    stored.checkOutput("audit.jsonl", "audit");
                }
                if (stored.has("users.properties")) {
                    checkUsers(stored);
                }
                if (stored.has("backups")) {
                    checkBackups(stored);
                }
                if (stored.has("export.jsonl")) {
                    checkImports(stored, archive.startsWith("96c591a"));
                }
                checkWrites(client);
                checkNewGroup(client);
            }
        }
    }

    @Test
    @org.junit.jupiter.api.Tag("ci")
    void theBackupsOfAReleaseCanBeScrubbed() throws IOException, SQLException {
        try (StoredCluster stored =
                new StoredCluster(getClass(), Path.of("7dbcdf86/one-node.tar.gz"))) {
            stored.start();
            Node node = stored.nodes().getFirst();
            try (RidgelineClient client = stored.connect("admin.token")) {
                assertThat(Admin.of(client).finishUpgrade()).isEmpty();
                await().atMost(PATIENCE).until(() -> Admin.of(client).upgradeStatus().isFinished());
                client.erasures().erase(Erase.stream("account-1"));
            }
            Path manifest = stored.folder().resolve("backups/backup-000001/manifest");
            String before = Files.readString(manifest, StandardCharsets.ISO_8859_1);

            stored.run(node, "backup", "scrub", stored.path("backups"));

            assertThat(Files.readString(manifest, StandardCharsets.ISO_8859_1))
                    .startsWith("ridgeline backup 1")
                    .isNotEqualTo(before);
            new Cli(stored.folder(), node.port()).json("backup", "verify", "backups", "--restore");
        }
    }

    /// A group gets each event once, also those without a commit time.
    private static void checkNewGroup(RidgelineClient client) {
        Queue<UUID> handled = new ConcurrentLinkedQueue<>();
        try (GroupMember _ = client.group("new").shared().start(event -> handled.add(event.id()))) {
            client.group("new").await(Position.START, Duration.ofMinutes(1));
        }
        assertThat(handled)
                .containsExactlyInAnyOrderElementsOf(
                        read(client, Source.all()).stream()
                                .filter(event -> !event.isSkipped())
                                .map(RecordedEvent::id)
                                .toList());
    }

    /// Finds each event by its stream, its id and its tags.
    static void checkIndexes(RidgelineClient client) {
        Map<List<String>, List<RecordedEvent>> streams = new LinkedHashMap<>();
        List<RecordedEvent> all = read(client, Source.all());
        for (RecordedEvent event : all) {
            streams.computeIfAbsent(
                            List.of(event.stream(), event.partitionKey()), _ -> new ArrayList<>())
                    .add(event);
            assertThat(client.get(event.id(), event.partitionKey()).map(EventLines::of))
                    .contains(EventLines.of(event));
        }
        streams.forEach((name, events) ->
                assertThat(lines(read(client, Source.stream(name.get(0), name.get(1)))))
                        .containsExactlyElementsOf(lines(events)));
        Tag tea = new Tag("item", "tea-1");
        assertThat(lines(client.key("shop").read(Query.tags(tea.key(), tea.value())).events()))
                .isNotEmpty()
                .containsExactlyElementsOf(
                        lines(all.stream().filter(event -> event.tags().contains(tea)).toList()));
        checkSearchesOverAllKeys(client, all);
        assertThat(listStreams(client)).containsAll(streams.keySet()).doesNotHaveDuplicates();
    }

    private static void checkSearchesOverAllKeys(RidgelineClient client, List<RecordedEvent> all) {
        for (int i = 0; i < all.size(); i += all.size() / 8 + 1) {
            RecordedEvent picked = all.get(i);
            checkSearch(
                    client.read(Source.all()).unordered().type(picked.type()),
                    all,
                    event -> event.type().equals(picked.type()));
            checkSearch(
                    client.read(Source.all()).unordered().streamPrefix(picked.stream()),
                    all,
                    event -> event.stream().startsWith(picked.stream()));
        }
        Tag tea = new Tag("item", "tea-1");
        checkSearch(
                client.read(Source.all()).unordered().tag(tea.key(), tea.value()),
                all,
                event -> event.tags().contains(tea));
    }

    private static void checkSearch(
            Read read, List<RecordedEvent> all, Predicate<RecordedEvent> matches) {
        try (Stream<RecordedEvent> found = read.stream()) {
            assertThat(found.map(EventLines::of).sorted().toList())
                    .isEqualTo(all.stream().filter(matches).map(EventLines::of).sorted().toList());
        }
    }

    /// {@return the name and the partition key of each stream}
    private static List<List<String>> listStreams(RidgelineClient client) {
        List<List<String>> names = new ArrayList<>();
        String token = "";
        do {
            StreamPage page = client.streams("", token, 50);
            page.streams().forEach(each -> names.add(List.of(each.stream(), each.partitionKey())));
            token = page.nextPageToken();
        } while (!token.isEmpty());
        return names;
    }

    private static void checkCheckpoints(StoredCluster stored, RidgelineClient client) {
        assertThat(stored.lines("checkpoints.txt"))
                .isNotEmpty()
                .allSatisfy(line -> {
                    Checkpoint checkpoint = Checkpoint.parse(line);
                    assertThat(checkpoint.line() + "\t" + checkpoint.resume(client).ids())
                            .isEqualTo(line);
                });
        if (stored.has(OrderWorkload.FILE)) {
            assertThat(stored.lines(OrderWorkload.FILE))
                    .isNotEmpty()
                    .allSatisfy(line ->
                            assertThat(
                                            OrderWorkload.line(
                                                    client, line.substring(0, line.indexOf('\t'))))
                                    .isEqualTo(line));
        }
    }

    private static void checkUsers(StoredCluster stored) {
        try (RidgelineClient limited = stored.connect("limited.token");
                RidgelineClient anonymous = stored.connect("no.token")) {
            assertThat(read(limited, Source.stream("account-1"))).isNotEmpty();
            assertThatThrownBy(() -> read(limited, Source.stream("sensor")))
                    .isInstanceOf(AccessDeniedException.class);
            assertThatThrownBy(() -> read(anonymous, Source.stream("account-1")))
                    .isInstanceOf(AccessDeniedException.class);
        }
    }

    /// Continues the chain of backups, and restores it to a time of which only the time marks in
    /// the node's folder know.
    private static void checkBackups(StoredCluster stored) {
        stored.run(stored.nodes().getFirst(), "backup", "create", stored.path("backups"));
        try (Node target = stored.emptyNode("restored");
                RidgelineClient client = RidgelineClient.connect("127.0.0.1:" + target.port())) {
            stored.run(
                    target,
                    "restore",
                    stored.path("backups"),
                    "--to-time",
                    stored.lines("time.txt").getFirst());
            assertThat(EventLines.of(client))
                    .containsExactlyElementsOf(stored.lines("events-at-time.txt"));
            Checkpoint first = Checkpoint.parse(stored.lines("checkpoints.txt").getFirst());
            assertThat(first.resume(client).ids()).isNotEmpty();
        }
    }

    private static void checkImports(StoredCluster stored, boolean isFirstRelease) {
        JsonNode repeated =
                stored.run(
                                stored.nodes().getFirst(),
                                "import",
                                stored.path("input.jsonl"),
                                "--json")
                        .json();
        assertThat(repeated.get("duplicates").asInt())
                .as("events without an id get the same ids as in the release")
                .isEqualTo(stored.lines("input.jsonl").size());

        try (Node target = stored.emptyNode("imported");
                RidgelineClient client = RidgelineClient.connect("127.0.0.1:" + target.port())) {
            if (isFirstRelease) {
                stored.run(target, "import", "--from", "export-0.1", stored.path("export.jsonl"));
            } else {
                stored.run(target, "import", stored.path("export.jsonl"));
            }
            assertThat(exported(EventLines.of(client), isFirstRelease))
                    .containsExactlyInAnyOrderElementsOf(
                            exported(stored.lines("events.txt"), isFirstRelease));
        }
    }

    /// {@return the events and fields that an export and an import keep}
    private static List<String> exported(List<String> lines, boolean isFirstRelease) {
        return lines.stream()
                .filter(line -> !line.contains("\t$skipped\t"))
                .filter(line -> !isFirstRelease || !line.contains("\t" + Workload.AMBIGUOUS + "\t"))
                .map(EventLines::content)
                .toList();
    }

    private static boolean storesSnapshots(RidgelineClient client) {
        client.aggregates("", (text, event) -> text + event.dataText())
                .snapshots("text", new TextCodec())
                .snapshotEvery(1)
                .build()
                .execute("counted", _ -> List.of(EventData.json("Counted", "{}")));
        await().atMost(PATIENCE).until(() -> ClientHooks.of(client).appendsInFlight() == 0);
        return !read(client, Source.stream("$snapshot/counted")).isEmpty();
    }

    /// Appends before and after finishing the upgrade, and then compares the replicas.
    private static void checkWrites(RidgelineClient client) {
        RecordedEvent old = read(client, Source.stream("account-1")).getFirst();
        EventData again =
                EventData.json(old.type(), old.dataText())
                        .withId(old.id())
                        .withMetadata(old.metadataText())
                        .withTag(old.tags().getFirst().key(), old.tags().getFirst().value());
        assertThat(client.append("account-1").event(again).send().isDuplicate()).isTrue();

        appendToEachStream(client);
        assertThat(storesSnapshots(client)).as("before the upgrade is finished").isTrue();
        assertThat(Admin.of(client).finishUpgrade()).isEmpty();
        await().atMost(PATIENCE).until(() -> Admin.of(client).upgradeStatus().isFinished());
        assertThat(storesSnapshots(client)).isTrue();
        appendToEachStream(client);
        client.trim("account-1").keepLast(2).send();
        assertThat(read(client, Source.stream("account-1")))
                .extracting(RecordedEvent::type)
                .containsExactly("Continued", "Continued");

        List<PartitionReport> reports = new ArrayList<>();
        Admin.of(client).verifyAll(true, reports::add);
        assertThat(reports).isNotEmpty().allMatch(PartitionReport::isIntact);
    }

    private static void appendToEachStream(RidgelineClient client) {
        Map<String, RecordedEvent> last = new TreeMap<>();
        read(client, Source.all()).forEach(event -> last.put(event.stream(), event));
        last.forEach((stream, event) -> {
            UUID id =
                    client.append(stream)
                            .partitionKey(event.partitionKey())
                            .expect(Expect.version(event.version()))
                            .event("Continued", "{}")
                            .send()
                            .eventIds()
                            .getFirst();
            assertThat(client.get(id, event.partitionKey()).map(RecordedEvent::version))
                    .contains(event.version() + 1);
        });
    }

    private static List<RecordedEvent> read(RidgelineClient client, Source source) {
        try (Stream<RecordedEvent> events = client.read(source).unordered().stream()) {
            return events.map(RecordedEvent::detach).toList();
        }
    }

    private static List<String> lines(List<RecordedEvent> events) {
        return events.stream().map(EventLines::of).toList();
    }
}
