package io.ridgeline.it.compatibility.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ridgeline.admin.Admin;
import io.ridgeline.client.AccessDeniedException;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.Expect;
import io.ridgeline.client.GroupMember;
import io.ridgeline.client.Position;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.Source;
import io.ridgeline.it.process.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Opens the data of [DeletionWorkload]. Deleted events stay deleted, limits go on deleting, and
/// nothing else begins to.
@Tag("ci")
class StoredDeletionsIT {
    static final String ARCHIVE = "deletions.tar.gz";

    private static final Duration PATIENCE = Duration.ofMinutes(2);

    static List<Path> archives() throws IOException {
        return StoredCluster.archives(file -> file.endsWith(ARCHIVE));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("archives")
    void aReleaseAndThisBuildDeleteTheSameEvents(Path archive) throws IOException, SQLException {
        try (StoredCluster stored = new StoredCluster(getClass(), archive)) {
            stored.start();
            try (RidgelineClient client = stored.connect("admin.token")) {
                checkEvents(stored, client);
                stored.checkOutput("rules.jsonl", "retention", "list");
                stored.checkOutput(
                        "notices.jsonl", "read", "--all", "--ordered", "--erasure-notices");
                await().atMost(PATIENCE).until(() -> client.erasures().receipt().isFinished());
                checkUsers(stored);
                checkEncryptedBackups(stored);
                removeANewLimit(client);

                checkLimits(client);
                assertThat(Admin.of(client).finishUpgrade()).isEmpty();
                await().atMost(PATIENCE).until(() -> Admin.of(client).upgradeStatus().isFinished());
                checkLimits(client);
                checkGroups(client);
            }
        }
    }

    private static void checkEvents(StoredCluster stored, RidgelineClient client) {
        assertThat(EventLines.of(client)).containsExactlyElementsOf(stored.lines("events.txt"));
        assertThatThrownBy(client.append("closed").event("Noted", "{}")::send)
                .isInstanceOfSatisfying(
                        RidgelineException.class,
                        e -> assertThat(e.code()).isEqualTo(ErrorCode.STREAM_DELETED));
    }

    private static void checkUsers(StoredCluster stored) {
        try (RidgelineClient managed = stored.connect("managed.token")) {
            assertThat(managed.read(Source.stream("log-1")).first()).isPresent();
            assertThatThrownBy(managed.read(Source.stream("visits"))::first)
                    .isInstanceOf(AccessDeniedException.class);
        }
        for (String token : List.of("rotated.token", "removed.token")) {
            assertThat(stored.token(token)).isNotEmpty();
            try (RidgelineClient revoked = stored.connect(token)) {
                assertThatThrownBy(revoked.read(Source.stream("log-1"))::first)
                        .isInstanceOf(AccessDeniedException.class);
            }
        }
    }

    /// The first backup of the folder is older than the erasures, and the second one has them.
    private static void checkEncryptedBackups(StoredCluster stored) {
        String key = "--encryption-key-file=" + stored.path("backup.key");
        stored.run(stored.nodes().getFirst(), "backup", "scrub", stored.path("backups"), key);
        try (Node target = stored.emptyNode("restored");
                RidgelineClient client = RidgelineClient.connect("127.0.0.1:" + target.port())) {
            stored.run(target, "restore", stored.path("backups"), "--backup", "2", key);
            checkEvents(stored, client);
        }
    }

    private static void removeANewLimit(RidgelineClient client) {
        client.retention().setMetadata("released", "", "{\"$maxCount\":1}", Expect.noStream());

        client.retention().setMetadata("released", "", "{}", Expect.version(0));
        client.append("released").event("Noted", "{}").send();
    }

    private static void checkLimits(RidgelineClient client) {
        List<String> kept = new ArrayList<>(DeletionWorkload.INERT);
        kept.addAll(List.of("log-audit", "held-1", "raised", "released"));
        // The limit of "limited" is not meant for this stream.
        for (int i = 0; i < DeletionWorkload.EVENTS_PER_STREAM; i++) {
            client.append("limited").partitionKey("other").event("Noted", "{}").send();
        }
        kept.forEach(stream -> client.append(stream).event("Noted", "{}").send());
        // The second round shows that the sweep of the first one has ended.
        for (int round = 0; round < 2; round++) {
            DeletionWorkload.LIMITED
                    .keySet()
                    .forEach(stream -> client.append(stream).event("Noted", "{}").send());
            DeletionWorkload.LIMITED.forEach((stream, count) ->
                    await().atMost(PATIENCE)
                            .untilAsserted(() ->
                                    assertThat(client.range(stream, stream).count())
                                            .as(stream)
                                            .isEqualTo(count)));
        }
        assertThat(kept)
                .allSatisfy(
                        stream -> assertThat(client.range(stream, stream).firstVersion()).isZero());
        assertThat(client.range("limited", "other").firstVersion()).isZero();
        assertThat(client.range("truncated", "truncated").firstVersion()).isEqualTo(3);
    }

    private static void checkGroups(RidgelineClient client) {
        assertThat(consume(client, "forgetter")).containsExactly("$erased/person-1");
        long held = client.range("held-1", "held-1").count();
        assertThat(consume(client, "holder")).hasSize((int) held);
        await().atMost(PATIENCE).until(() -> client.range("held-1", "held-1").count() == 1);
    }

    /// {@return the stream of each event that a group delivers}
    private static List<String> consume(RidgelineClient client, String group) {
        List<String> streams = new CopyOnWriteArrayList<>();
        try (GroupMember _ =
                client.group(group).existing().start(event -> streams.add(event.stream()))) {
            client.group(group).await(Position.START, PATIENCE);
        }
        return streams;
    }
}
