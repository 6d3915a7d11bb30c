package io.ridgeline.it.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.admin.Admin;
import io.ridgeline.admin.Users;
import io.ridgeline.api.v1.UserInfo;
import io.ridgeline.client.AppendResult;
import io.ridgeline.client.Erase;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.EventData;
import io.ridgeline.client.EventIterator;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.Source;
import io.ridgeline.it.process.ByteSearch;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.CommandTree;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Copies between two nodes with logins. The target is restored to a position before an erasure,
/// which also leaves out an older event of one partition; then it takes imports.
@Tag("ci")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CopiesIT {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final Path folder = TestEnvironment.folder(CopiesIT.class, "nodes");
    private final String backups = folder.resolve("backups").toString();
    private final Path users = folder.resolve("users.properties");
    private final String admin = Cli.addUser(folder, users, "root", "--role", "admin");
    private final String ann = Users.newToken();
    private final Node sourceNode = start("source");
    private final Node targetNode = start("target");
    private final RidgelineClient source = connect(sourceNode, admin);
    private final RidgelineClient target = connect(targetNode, admin);
    private String beforeLost = "";
    private String afterLost = "";
    private String position = "";
    private String restored = "";

    private Node start(String name) {
        return Node.on(folder.resolve(name))
                .with("ridgeline.partitions", "2")
                .with("ridgeline.auth.users", users.toString())
                .with("ridgeline.storage.file.segment-size", "64K")
                .start();
    }

    private static RidgelineClient connect(Node node, String token) {
        return RidgelineClient.builder()
                .servers("127.0.0.1:" + node.port())
                .token(token)
                .timeout(PATIENCE)
                .build();
    }

    private Outcome run(Node node, String... arguments) {
        return CommandTree.start(
                        Stream.concat(
                                        Stream.of(arguments),
                                        Stream.of(
                                                "--server=127.0.0.1:" + node.port(),
                                                "--token-file=" + folder.resolve("token"),
                                                "--timeout=2m"))
                                .toList())
                .await();
    }

    private String good(Node node, String... arguments) {
        Outcome outcome = run(node, arguments);
        assertThat(outcome.exit()).as("%s", outcome).isZero();
        return outcome.out();
    }

    @BeforeAll
    void restore() throws IOException {
        Files.writeString(folder.resolve("token"), admin);
        Admin.of(source)
                .users()
                .add(
                        UserInfo.newBuilder()
                                .setName("ann")
                                .addRoles("reader")
                                .addStreams("customer*")
                                .addStreams("**")
                                .build(),
                        ann);
        Admin.of(source)
                .users()
                .add(
                        UserInfo.newBuilder().setName("gone").addRoles("reader").build(),
                        Users.newToken());
        AppendResult kept = source.append("customer").event("Told", "1").send();
        beforeLost = checkpointAfter(1);
        source.append("customer").event("Lost", "2").send();
        String other =
                IntStream.range(0, 100)
                        .mapToObj(i -> "other-" + i)
                        .filter(key ->
                                source.end(Source.key(key)).partitions().firstKey()
                                        != kept.partition())
                        .findFirst()
                        .orElseThrow();
        AppendResult newest = source.append(other).event("Kept", "3").event("Kept", "4").send();
        afterLost = checkpointAfter(3);
        position =
                "--to-position=%d:0:%d,%d:0:%d"
                        .formatted(
                                kept.partition(),
                                kept.firstSequence(),
                                newest.partition(),
                                newest.firstSequence());
        good(sourceNode, "backup", "create", backups);
        source.erasures().erase(Erase.stream("customer"));
        Admin.of(source).users().remove("gone");
        good(sourceNode, "backup", "create", backups);
        restored = good(targetNode, "restore", backups, position);
    }

    private String checkpointAfter(int count) {
        try (EventIterator events = source.read(Source.all()).ordered().limit(count).iterator()) {
            events.forEachRemaining(_ -> {});
            return events.checkpoint();
        }
    }

    @AfterAll
    void stop() {
        source.close();
        target.close();
        sourceNode.close();
        targetNode.close();
    }

    @Test
    void aRestoreSaysWhetherRetentionIsPaused() {
        assertThat(restored).contains("retention is paused until 'ridgeline retention resume'");

        assertThat(target.retention().resume()).isNotEmpty();
        Outcome repeated = run(targetNode, "restore", backups, position);

        assertThat(repeated.out()).contains("restored").doesNotContain("is paused");
        assertThat(repeated.err()).contains("retention is not paused");
    }

    @Test
    void anErasureAfterTheRestoredPointGetsOneNotice() {
        good(targetNode, "restore", backups, position);
        assertThat(target.read(Source.key("customer")).erasureNotices().linearizable().stream())
                .map(RecordedEvent::dataText)
                .containsExactly("", "{\"stream\":\"customer\",\"versions\":[[0,0]]}");
    }

    @Test
    void aCheckpointAfterAnEventThatWasLeftOutIsRefused() {
        assertThat(
                        target.read(Source.all())
                                .fromCheckpoint(beforeLost)
                                .first()
                                .map(RecordedEvent::dataText))
                .contains("3");
        assertThatThrownBy(() -> target.read(Source.all()).fromCheckpoint(afterLost).first())
                .isInstanceOfSatisfying(
                        RidgelineException.class,
                        e -> assertThat(e.code()).isEqualTo(ErrorCode.HISTORY_MISMATCH));
    }

    @Test
    void theUsersOfTheNewestBackupComeBackOnRequest() {
        assertThat(restored).contains("left out 1 user of backup 2");
        good(targetNode, "restore", backups, position, "--users");
        assertThat(Admin.of(target).users().list())
                .map(UserInfo::getName)
                .containsExactly("ann", "root");
        assertThat(Admin.of(target).users().list().getFirst().getStreamsList())
                .containsExactlyInAnyOrder("customer", "*");
        try (RidgelineClient reader = connect(targetNode, ann)) {
            assertThat(reader.range("customer", "").count()).isOne();
            assertThatThrownBy(() -> Admin.of(reader).users().definitions())
                    .hasMessageContaining("admin");
        }
    }

    @Test
    void aScrubByTagErasesTrimmedEventsThatHaveLostTheirTags() {
        Path tagged = folder.resolve("tagged");
        source.append("visits")
                .event(
                        EventData.json("Seen", "\"TAGGED" + "x".repeat(4_000) + '"')
                                .withTag("person", "7"))
                .send();
        for (int i = 0; i < 100; i++) {
            source.append("visits").event("Seen", "\"UNRELATED" + "x".repeat(4_000) + '"').send();
        }
        good(sourceNode, "backup", "create", tagged.toString());
        source.trim("visits").keepLast(1).send();
        Awaitility.await()
                .atMost(PATIENCE)
                .until(() -> source.erasures().preview(Erase.tag("person", "7")).events() == 0);
        List.of("7", "8").forEach(person -> source.erasures().erase(Erase.tag("person", person)));
        source.append("visits")
                .event(EventData.json("Seen", "\"LIVE\"").withTag("person", "7"))
                .send();
        for (String option : List.of("--json", "--tag=person=8")) {
            Outcome incomplete = run(sourceNode, "backup", "scrub", tagged.toString(), option);
            assertThat(incomplete.exit()).isOne();
            assertThat(incomplete.err()).contains("add --tag person=VALUE", "2 in all");
        }
        assertThat(ByteSearch.inBackups(tagged, "TAGGED")).isNotEmpty();

        good(sourceNode, "backup", "scrub", tagged.toString(), "--tag=person=7", "--tag=person=8");
        good(sourceNode, "backup", "create", tagged.toString(), "--full");
        good(sourceNode, "backup", "scrub", tagged.toString());

        assertThat(ByteSearch.inBackups(tagged, "TAGGED")).isEmpty();
        assertThat(List.of("UNRELATED", "LIVE"))
                .noneMatch(text -> ByteSearch.inBackups(tagged, text).isEmpty());
    }

    @Test
    void aScrubByTagSearchesTheEventsThatNoBackupHadYet() {
        Path saved = folder.resolve("unsaved");
        good(sourceNode, "backup", "create", saved.toString());
        source.append("calls")
                .event(EventData.json("Called", "\"UNSAVED\"").withTag("caller", "7"))
                .send();
        source.trim("calls").keepLast(0).send();

        good(sourceNode, "backup", "scrub", saved.toString(), "--tag", "caller=7");

        assertThat(ByteSearch.inBackups(saved, "UNSAVED")).isEmpty();
    }

    @Test
    void aScrubByTagErasesSnapshotsOnlyWithConsent() {
        Path saved = folder.resolve("entities");
        List<String> carts = List.of("spared", "forgotten");
        for (String cart : carts) {
            source.append("shop/" + cart)
                    .partitionKey("shop")
                    .event(EventData.json("Filled", "\"BOUGHT\"").withTag("cart", cart))
                    .send();
            source.append("shop-snapshots/" + cart)
                    .event(EventData.json("Cart", "1").withTag("axon-sequence", "0"))
                    .send();
        }
        good(sourceNode, "backup", "create", saved.toString());
        carts.forEach(cart -> source.trim("shop/" + cart).partitionKey("shop").upTo(0).send());

        good(
                sourceNode,
                "backup",
                "scrub",
                saved.toString(),
                "--tag=cart=spared",
                "--keep-snapshots");
        assertThat(
                        run(sourceNode, "backup", "scrub", saved.toString(), "--tag=cart=forgotten")
                                .err())
                .contains("add --yes to erase 1 snapshots", "--keep-snapshots");
        assertThat(
                        run(
                                        sourceNode,
                                        "backup",
                                        "scrub",
                                        saved.toString(),
                                        "--tag=cart=forgotten",
                                        "--dry-run")
                                .err())
                .contains("would erase 1 snapshots");
        good(sourceNode, "backup", "scrub", saved.toString(), "--tag=cart=forgotten", "--yes");

        assertThat(ByteSearch.inBackups(saved, "BOUGHT")).isEmpty();
        assertThat(carts)
                .filteredOn(cart -> source.history("shop-snapshots/" + cart, "").hasNext())
                .containsExactly("spared");
    }

    private String export(String part) throws IOException {
        return Files.write(
                        folder.resolve(part + ".jsonl"),
                        good(sourceNode, "export")
                                .lines()
                                .filter(line -> line.contains(part))
                                .toList())
                .toString();
    }

    private static List<String> describe(RidgelineClient client, String part) {
        return client.read(Source.all()).ordered().linearizable().stream()
                .filter(event -> event.stream().contains(part))
                .map(event ->
                        List.of(
                                        event.id(),
                                        event.stream(),
                                        event.version(),
                                        event.type(),
                                        event.created(),
                                        event.dataText(),
                                        event.metadataText())
                                .toString())
                .toList();
    }

    @Test
    void anExactImportKeepsVersionsPlaceholdersTombstonesAndTheOrder() throws IOException {
        for (int i = 0; i < 18; i++) {
            source.append("copy-" + i % 6).event("Counted", "" + i).send();
        }
        List.of("$$copy-4", "$$copy-5")
                .forEach(stream -> source.append(stream).event("$metadata", "{}").send());
        source.erasures()
                .erase(
                        Erase.event(
                                source.read(Source.stream("copy-0"))
                                        .from(1)
                                        .first()
                                        .orElseThrow()
                                        .id()));
        Admin.of(source).skip(source.read(Source.stream("copy-1")).first().orElseThrow(), "a test");
        source.trim("copy-2").keepLast(1).send();
        source.trim("copy-3").keepLast(0).send();
        source.trim("copy-4").tombstone().send();
        source.trim("copy-unwritten").partitionKey("other").tombstone().send();
        source.trim("copy-open").keepLast(0).send();
        source.erasures().erase(Erase.stream("copy-5"));
        good(targetNode, "import", export("copy-"), "--exact", "--dry-run");
        assertThat(describe(target, "copy-")).isEmpty();

        for (int round = 0; round < 2; round++) {
            good(targetNode, "import", export("copy-"), "--exact");
            good(targetNode, "import", export("copy-"), "--exact", "--dry-run");
            assertThat(describe(target, "copy-")).isNotEmpty().isEqualTo(describe(source, "copy-"));
            assertThat(target.range("copy-3", "")).isEqualTo(source.range("copy-3", ""));
            assertThat(target.isDeleted("copy-4", "")).isTrue();
            assertThat(target.isDeleted("copy-unwritten", "other")).isTrue();
            assertThat(target.range("copy-unwritten", "other").lastVersion()).isEqualTo(-1);
            assertThat(target.range("copy-4", "")).isEqualTo(source.range("copy-4", ""));
            assertThat(target.isDeleted("copy-open", "")).isFalse();
            source.erasures().erase(Erase.stream("copy-0"));
            source.append("copy-0").event("Later", "{}").send();
        }
    }

    @Test
    void anExactImportNeitherShiftsNorDeletesTheEventsOfTheTarget() throws IOException {
        for (String stream : List.of("taken-open", "taken-closed")) {
            source.append(stream).event("Theirs", "{}").send();
            target.append(stream).event("Ours", "{}").send();
        }
        source.trim("taken-closed").tombstone().send();
        List<String> before = describe(target, "taken-");
        assertThat(run(targetNode, "import", export("taken-open"), "--exact", "--dry-run").out())
                .contains("has another event at version 0");
        assertThat(run(targetNode, "import", export("taken-open"), "--exact").err())
                .contains("VERSION_CONFLICT");
        assertThat(run(targetNode, "import", export("taken-closed"), "--exact").err())
                .contains("has a tombstone in the input");
        assertThat(describe(target, "taken-")).isEqualTo(before);
    }

    @Test
    void idsWithASecretAreStableAndConfirmNoGuess() throws IOException {
        String input =
                Files.writeString(
                                folder.resolve("input"),
                                "{\"stream\":\"patient\",\"type\":\"Tested\",\"data\":true}")
                        .toString();
        for (String secret :
                List.of("a".repeat(32), "\uFEFF" + "a".repeat(32) + "\r\n", "b".repeat(32))) {
            good(
                    targetNode,
                    "import",
                    input,
                    "--id-secret-file=" + Files.writeString(folder.resolve("secret"), secret));
        }
        good(targetNode, "import", input);
        assertThat(
                        run(
                                        targetNode,
                                        "import",
                                        input,
                                        "--id-secret-file="
                                                + Files.writeString(folder.resolve("secret"), ""))
                                .err())
                .contains("at least 32");
        assertThat(target.range("patient", "").count()).isEqualTo(3);
        assertThat(good(targetNode, "erase", "--receipt", "--wait")).contains("--id-secret-file");
    }
}
