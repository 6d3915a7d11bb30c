package io.ridgeline.it.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.ridgeline.admin.Admin;
import io.ridgeline.cli.backup.BackupFolder;
import io.ridgeline.cli.backup.BackupWriter;
import io.ridgeline.client.Aggregates;
import io.ridgeline.client.EventData;
import io.ridgeline.client.MissingEventsException;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.it.events.TextCodec;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.storage.postgres.TestDatabase;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Backups of events that trims delete. The original is on PostgreSQL, which purges them at once.
class BackupTrimsIT {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final String PURGEABLE = "1".repeat(300);

    private static TestDatabase database;

    @TempDir Path folder;

    private final List<Store> stores = new ArrayList<>();
    private Store original;
    private String backups;

    private record Store(Node node, RidgelineClient client, Cli cli) {}

    @BeforeAll
    static void startDatabase() {
        database =
                TestDatabase.start(
                        TestEnvironment.folder(BackupTrimsIT.class, "postgres"), Map.of());
    }

    @AfterAll
    static void stopDatabase() {
        database.close();
    }

    @BeforeEach
    void startOriginal() {
        Node.Launcher launcher = launcher().with("ridgeline.storage.type", "postgres");
        database.newSettings()
                .forEach((key, value) -> launcher.with("ridgeline.storage.postgres." + key, value));
        original = start(launcher);
        backups = folder.resolve("backups").toString();
    }

    @AfterEach
    void stop() {
        for (Store each : stores) {
            each.client().close();
            each.node().close();
        }
    }

    @Test
    void aBackupIncludesTheTrimOfEventsThatArePurgedWhileItRuns() throws IOException {
        RidgelineClient client = original.client();
        // Fills the first file, after which the writer reports its progress.
        for (int i = 0; i < 12; i++) {
            client.append("old").event("Large", "1".repeat(500_000)).send();
        }
        long replaced = append("state");
        AtomicBoolean isFirstFile = new AtomicBoolean(true);

        BackupWriter.create(
                client,
                new BackupFolder(Path.of(backups)),
                false,
                _ -> {
                    if (isFirstFile.getAndSet(false)) {
                        append("state");
                        client.trim("state").keepLast(1).send();
                        awaitPurge(replaced);
                    }
                });

        Store restored = restore(backups);
        assertThat(versions(restored, "state")).containsExactly(1L);
    }

    @Test
    void replacedSnapshotsDoNotFailARestore() {
        Aggregates<String> carts = carts(original);
        addItems(carts, 10);
        long snapshot = awaitSnapshot().sequence();
        addItems(carts, 5);
        String position = original.client().end(Source.all()).toString();
        addItems(carts, 5);
        awaitPurge(snapshot);
        original.cli().json("backup", "create", backups);

        Store restored = restore(backups, "--to-position", position);

        assertThat(carts(restored).load("cart").state()).hasSize(15 * PURGEABLE.length());
        addItems(carts(restored), 5);
        assertThat(carts(restored).load("cart").state()).hasSize(20 * PURGEABLE.length());
    }

    /// @param saved the number of events that an earlier backup has with their content
    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void anAcceptedLossIsNoticedByReadersAndNotByLaterBackups(int saved) {
        append("other");
        for (int i = 0; i < saved; i++) {
            append("account");
        }
        original.cli().json("backup", "create", backups);
        long lost = append("account");
        String position = original.client().end(Source.all()).toString();
        original.client().trim("account").keepLast(0).send();
        awaitPurge(lost);
        original.cli().json("backup", "create", backups);

        Store restored = restore(backups, "--to-position", position, "--accept-incomplete");
        assertThat(versions(restored, "account")).hasSize(saved);
        assertReadersNoticeTheLoss(restored, saved);

        String later = folder.resolve("later").toString();
        assertThat(restored.cli().json("backup", "create", later).get("notDone")).isEmpty();
        JsonNode verified = restored.cli().json("backup", "verify", later);
        assertThat(verified.get("restorable").asBoolean()).isTrue();
        assertReadersNoticeTheLoss(restore(later), saved);
    }

    private static void assertReadersNoticeTheLoss(Store store, int saved) {
        RidgelineClient client = store.client();
        List<EventData> opened = List.of(EventData.json("Opened", "1"));
        List<Runnable> readers =
                List.of(
                        () -> client.history("account", "").forEachRemaining(_ -> {}),
                        () -> counts(client).build().load("account"),
                        () -> counts(client).build().execute("account", _ -> opened),
                        () -> counts(client).build().execute("account", _ -> List.of()),
                        () -> carts(store).load("account"));
        for (Runnable reader : readers) {
            assertThatThrownBy(reader::run)
                    .isInstanceOf(MissingEventsException.class)
                    .hasMessageContaining("versions " + saved + " to " + saved);
        }
        assertThat(
                        counts(client)
                                .allowTrimmed()
                                .build()
                                .execute("account", _ -> List.of())
                                .aggregate()
                                .state())
                .isEqualTo(saved);
    }

    private static Aggregates.Builder<Integer> counts(RidgelineClient client) {
        return client.aggregates(0, (Integer count, RecordedEvent _) -> count + 1);
    }

    private static Aggregates<String> carts(Store store) {
        return store.client()
                .aggregates("", (String state, RecordedEvent event) -> state + event.dataText())
                .snapshots("cart-1", new TextCodec())
                .snapshotEvery(10)
                .build();
    }

    private static void addItems(Aggregates<String> carts, int count) {
        for (int i = 0; i < count; i++) {
            carts.execute("cart", _ -> List.of(EventData.json("Added", PURGEABLE)));
        }
    }

    private RecordedEvent awaitSnapshot() {
        return Awaitility.await()
                .atMost(PATIENCE)
                .until(
                        () -> original.client().read(Source.stream("$snapshot/cart")).first(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private long append(String stream) {
        return original.client().append(stream).event("Changed", PURGEABLE).send().lastSequence();
    }

    private void awaitPurge(long sequence) {
        var cluster = Admin.of(original.client()).backups();
        Awaitility.await("the purge of event " + sequence)
                .atMost(PATIENCE)
                .until(() -> {
                    var stored = cluster.read(cluster.point(0), sequence, sequence).getFirst();
                    return Transaction.parse(stored.getPayload().asReadOnlyByteBuffer())
                            .firstEvent()
                            .isPurged();
                });
    }

    private static List<Long> versions(Store store, String stream) {
        try (var events = store.client().read(Source.stream(stream)).stream()) {
            return events.map(RecordedEvent::version).toList();
        }
    }

    private Store restore(String... arguments) {
        Store target = start(launcher());
        List<String> command = new ArrayList<>(List.of("restore"));
        command.addAll(List.of(arguments));
        target.cli().json(command.toArray(String[]::new));
        return target;
    }

    private Node.Launcher launcher() {
        return Node.on(folder.resolve("node-" + stores.size())).with("ridgeline.partitions", "1");
    }

    private Store start(Node.Launcher launcher) {
        Node node = launcher.start();
        RidgelineClient client =
                RidgelineClient.builder()
                        .servers("127.0.0.1:" + node.port())
                        .timeout(PATIENCE)
                        .build();
        stores.add(new Store(node, client, Cli.inThisJvm(folder, node.port())));
        return stores.getLast();
    }
}
