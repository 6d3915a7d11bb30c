package io.ridgeline.storage.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.storage.Condition;
import io.ridgeline.spi.storage.EventStorage;
import io.ridgeline.spi.storage.LogBucket;
import io.ridgeline.spi.storage.PartitionLog;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.tck.TestEntries;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A storage notices every lost commit, and suspects no loss where there was none. Each test has
/// several nodes in different states, since a change of the server takes long.
class DatabaseFailoverTest {
    private static final PartitionId P = new PartitionId(1);
    private static final String LOST = "the database has lost committed transactions";

    @TempDir private static Path folder;
    private static ReplicatedDatabase database;

    private final List<Node> nodes = new ArrayList<>();

    @BeforeAll
    static void start() throws IOException {
        database = new ReplicatedDatabase(folder);
    }

    @AfterAll
    static void stop() throws IOException {
        database.close();
    }

    @AfterEach
    void stopNodes() {
        nodes.forEach(Node::stop);
    }

    /// A storage with one event.
    private final class Node {
        private final Map<String, String> settings = database.newSettings();
        private final Set<PartitionId> unreplicated;
        private Path dataFolder = Files.createTempDirectory(folder, "node");
        private EventStorage storage = TestStorage.open(settings, dataFolder);

        Node(PartitionId... unreplicated) throws IOException {
            this.unreplicated = Set.of(unreplicated);
            nodes.add(this);
            append();
        }

        LogBucket bucket() {
            return storage.bucket(0, unreplicated);
        }

        PartitionLog log() {
            return bucket().open(P);
        }

        void append() {
            TestEntries.append(log(), P, 1, "s", 1);
            TestStorage.confirm(bucket(), log());
        }

        void stop() {
            storage.close();
        }

        /// {@return the condition of the log after a restart}
        Condition restart() {
            stop();
            storage = TestStorage.open(settings, dataFolder);
            return log().state().condition();
        }

        Path counter() {
            return dataFolder.resolve("postgres/" + settings.get("schema") + "-0.syncs");
        }

        /// Leaves the counter as a killed process does.
        void kill() throws IOException {
            byte[] running = Files.readAllBytes(counter());
            stop();
            Files.write(counter(), running);
        }

        void restoreDataFolderFromCopy() throws IOException {
            stop();
            Path original = counter();
            dataFolder = Files.createTempDirectory(folder, "copy");
            Files.createDirectories(counter().getParent());
            Files.copy(original, counter(), StandardCopyOption.COPY_ATTRIBUTES);
        }
    }

    @Test
    void aSwitchoverWithoutLossNeedsNoOperator() throws Exception {
        Node killed = new Node();
        killed.kill();
        Node stopped = new Node(P);
        stopped.stop();
        Node copied = new Node();
        Node idle = new Node();
        Node busy = new Node();
        copied.restoreDataFolderFromCopy();

        database.switchOverBehindTheProxy();
        int before = database.proxiedConnections();
        CompletableFuture<?> append =
                CompletableFuture.runAsync(
                        busy::append, task -> Thread.ofPlatform().daemon().start(task));
        Awaitility.await("connections to the demoted server")
                .atMost(Duration.ofMinutes(1))
                .until(() -> database.proxiedConnections() > before + 3);
        assertThat(append).isNotDone();
        database.redirectProxy();
        append.get(1, TimeUnit.MINUTES);

        Awaitility.await("the idle node has checked the new server, and has its lock again")
                .atMost(Duration.ofMinutes(1))
                .until(
                        () ->
                                TestDatabase.query(
                                        idle.settings,
                                        """
                                        SELECT right(lineage, 8) = left(pg_walfile_name(pg_current_wal_lsn()), 8)
                                          AND (SELECT count(*) FROM pg_locks WHERE locktype = 'advisory') = 2
                                        FROM bucket
                                        """),
                        "t"::equals);
        for (Node running : List.of(idle, busy)) {
            // The database itself knows by now that nothing is lost.
            running.stop();
            Files.delete(running.counter());
        }
        for (Node node : List.of(killed, stopped, idle, busy)) {
            assertThat(node.restart()).isEqualTo(new Condition.Clean());
            assertThat(node.log().state().hardState().history()).isZero();
            assertThat(node.log().state().nextSequence()).isEqualTo(node.equals(busy) ? 2 : 1);
        }
        // The copy may be as old as a backup of the database.
        assertThat(copied.restart()).isInstanceOf(Condition.Blank.class);
    }

    @Test
    @Tag("ci")
    void aBaseBackupThatLacksTheLastEventIsNoticed() throws Exception {
        Node single = new Node(P);
        Node replica = new Node();
        database.stopReplication();
        single.append();
        single.kill();
        replica.append();
        replica.stop();

        database.restoreBaseBackup();

        assertThat(single.restart())
                .isInstanceOfSatisfying(
                        Condition.GaveUp.class,
                        gaveUp -> assertThat(gaveUp.reason()).contains("restored from a backup"));
        assertThat(replica.restart()).isInstanceOf(Condition.Blank.class);
        assertThat(single.restart()).isEqualTo(new Condition.Clean());
        assertThat(single.log().state().hardState().history()).isEqualTo(1);
    }

    @Test
    @Tag("ci")
    void aRunningNodeDoesNotUseAServerThatLacksAnyKindOfCommit() throws Exception {
        Node entries = new Node();
        Node values = new Node();
        Node unaffected = new Node();
        Node events = new Node();
        StreamKey stream =
                TestEntries.append(events.log(), P, 1, "s", 1).transaction().streams().getFirst();
        events.bucket().sync();
        database.stopReplication();
        entries.append();
        values.storage.write("layout", ByteBuffer.allocate(1));
        TestStorage.confirm(events.bucket(), events.log());

        database.failOver();

        assertThatThrownBy(entries::append)
                .isInstanceOf(StorageException.class)
                .hasMessageContaining(LOST);
        assertThatThrownBy(values::append).hasMessageContaining(LOST);
        // The server would answer with version 0, which the next event would follow. The cache has
        // the right one, and a lookup that needs the server fails.
        assertThat(events.log().lastVersion(stream)).isEqualTo(1);
        StreamKey uncached = new StreamKey("other", "other");
        assertThatThrownBy(() -> events.log().lastVersion(uncached)).hasMessageContaining(LOST);
        unaffected.append();
        assertThat(entries.restart()).isInstanceOf(Condition.Blank.class);
        assertThat(unaffected.restart()).isEqualTo(new Condition.Clean());
        assertThat(events.restart()).isEqualTo(new Condition.Clean());
        assertThat(events.log().lastVersion(stream)).isEqualTo(1);
    }
}
