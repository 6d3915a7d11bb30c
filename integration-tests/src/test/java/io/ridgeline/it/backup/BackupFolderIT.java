package io.ridgeline.it.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.CommandTree;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The commands that keep a folder of backups, with one node. [BackupIT] covers the restores.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Processes
class BackupFolderIT {
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final String KEY = "--encryption-key-file";

    private final Path folder = TestEnvironment.folder(BackupFolderIT.class, "cluster");
    private final LocalCluster cluster =
            LocalCluster.of(folder, 1, node -> node.with("ridgeline.partitions", "2")).start();
    private final RidgelineClient client =
            RidgelineClient.builder().servers(cluster.addresses()).timeout(PATIENCE).build();
    private final String key = folder.resolve("key").toString();

    @BeforeAll
    void start() throws IOException {
        Files.writeString(Path.of(key), "\uFEFF" + "01".repeat(32) + "\r\n", UTF_16LE);
        append();
    }

    @AfterAll
    void stop() {
        client.close();
        cluster.close();
    }

    private void append() {
        for (int i = 0; i < 10; i++) {
            client.append("patient-" + i)
                    .event("Examined", "\"" + "diagnosis ".repeat(500) + "\"")
                    .send();
        }
    }

    private Outcome backup(String command, String name, String... more) {
        List<String> line =
                new ArrayList<>(
                        List.of("backup", command, folder.resolve(name).toString(), "--json"));
        if (command.equals("create")) {
            line.addAll(List.of("--server", cluster.addresses(), "--timeout", "60s"));
        }
        line.addAll(List.of(more));
        return CommandTree.start(line).await();
    }

    private static JsonNode good(Outcome outcome) {
        assertThat(outcome.exit()).as("%s", outcome).isZero();
        return outcome.json();
    }

    private static void assertFails(String code, Outcome outcome) {
        assertThat(outcome.exit()).as("%s", outcome).isOne();
        assertThat(outcome.err()).contains(code);
    }

    private List<Path> files(String name) throws IOException {
        try (Stream<Path> tree = Files.walk(folder.resolve(name))) {
            return tree.filter(Files::isRegularFile).sorted().toList();
        }
    }

    @Test
    void anEncryptedFolderRevealsNothingAndNeedsItsKey() throws IOException {
        good(backup("create", "secret", KEY, key));
        append();
        JsonNode second = good(backup("create", "secret", KEY, key));
        assertThat(second.get("encrypted").asBoolean()).isTrue();
        assertThat(second.get("copiedEvents").asLong()).isEqualTo(10);
        List<Path> files = files("secret");
        for (Path file : files) {
            assertThat(Files.readString(file, ISO_8859_1))
                    .doesNotContain("patient", "diagnosis", second.get("cluster").asText());
        }

        String other = Files.writeString(folder.resolve("other-key"), "02".repeat(32)).toString();
        for (String command : List.of("create", "list", "verify")) {
            assertFails("BACKUP_KEY_MISSING", backup(command, "secret"));
            assertFails("BACKUP_KEY_WRONG", backup(command, "secret", KEY, other));
        }
        assertThat(files("secret")).isEqualTo(files);
        Command verify = Command.ridgeline(folder, List.of("backup", "verify", "secret", "--json"));
        good(verify.with("RIDGELINE_BACKUP_KEY", "01".repeat(32)).run(PATIENCE));
        assertFails("BACKUP_KEY_INVALID", verify.with("RIDGELINE_BACKUP_KEY", "").run(PATIENCE));
    }

    @Test
    void anInterruptedEncryptedBackupIsNotContinuedInPlain() throws IOException {
        good(backup("create", "interrupted", KEY, key));
        Files.delete(folder.resolve("interrupted/backup-000001/manifest"));
        assertFails("BACKUP_KEY_MISSING", backup("create", "interrupted"));
        assertThat(good(backup("create", "interrupted", KEY, key)).get("copiedEvents").asLong())
                .isZero();
    }

    @Test
    void aPlainFolderIsCompressedAndRefusesAKey() {
        JsonNode backup = good(backup("create", "plain"));
        assertThat(backup.get("addedBytes").asLong())
                .isLessThan(backup.get("events").asLong() * 1_000);
        assertFails("BACKUP_NOT_ENCRYPTED", backup("create", "plain", KEY, key));
        assertFails("BACKUP_NOT_ENCRYPTED", backup("verify", "plain", KEY, key));
    }

    private Command trial(String name, Path temporary) {
        return Command.ridgeline(
                        folder, List.of("backup", "verify", name, "--restore", "--json", KEY, key))
                .with("TMPDIR", temporary.toString());
    }

    @Test
    void aTrialRestoreIgnoresTheSettingsOfTheUserAndLeavesNothing() throws IOException {
        long events = good(backup("create", "proven", KEY, key)).get("events").asLong();
        Path temporary = Files.createDirectory(folder.resolve("a temporary földer"));
        JsonNode result =
                good(
                        trial("proven", temporary)
                                .with("RIDGELINE_STORAGE_TYPE", "unknown")
                                .with("RIDGELINE_PARTITIONS", "5")
                                .run(PATIENCE));
        assertThat(result.at("/restore/done").asLong()).isEqualTo(events);
        assertThat(temporary).isEmptyDirectory();

        Outcome failed = trial("proven", temporary).with("RIDGELINE_HEAP", "wrong").run(PATIENCE);
        assertFails("TRIAL_RESTORE_FAILED", failed);
        assertThat(failed.err()).contains("has not started", "wrong");
        assertThat(temporary).isEmptyDirectory();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTrialRestoreThatIsEndedLeavesNothing(boolean isKilled) throws IOException {
        good(backup("create", "ended", KEY, key));
        Path temporary = Files.createDirectory(folder.resolve("temporary-" + isKilled));
        try (Command.Running running = trial("ended", temporary).start()) {
            Awaitility.await()
                    .atMost(PATIENCE)
                    .ignoreExceptions()
                    .until(() ->
                            files(temporary.toString()).stream()
                                    .anyMatch(file -> file.toString().contains("/data/")));
            List<ProcessHandle> children = running.process().descendants().toList();
            ProcessHandle command = running.process().toHandle();
            assertThat(isKilled ? command.destroyForcibly() : command.destroy()).isTrue();
            running.process().onExit().join();
            // After SIGTERM, the command waits for the removal.
            if (isKilled) {
                Awaitility.await()
                        .atMost(PATIENCE)
                        .untilAsserted(() -> assertThat(temporary).isEmptyDirectory());
            }
            assertThat(temporary).isEmptyDirectory();
            assertThat(children)
                    .hasSizeGreaterThan(1)
                    .noneMatch(child ->
                            child.isAlive()
                                    && child.info()
                                            .commandLine()
                                            .orElse("")
                                            .matches(".* start --json --config /.*"));
        }
    }

    @Test
    void aNodeRemembersTheLastBackupAfterAKill() {
        JsonNode backup = good(backup("create", "noted"));
        assertThat(backup.get("notifiedNodes").toString()).isEqualTo("[\"n1\"]");
        cluster.kill(1);
        cluster.restart(1);
        assertThat(Math.round(1_000 * cluster.node(1).metric("ridgeline_backup_timestamp_seconds")))
                .isEqualTo(Instant.parse(backup.get("time").asText()).toEpochMilli());
    }

    @Test
    void aPrunedFolderIsContinuedAndRestored() throws IOException {
        good(backup("create", "pruned", KEY, key));
        append();
        assertThat(good(backup("create", "pruned", KEY, key)).get("full").asBoolean()).isFalse();
        JsonNode full = good(backup("create", "pruned", KEY, key, "--full"));
        assertThat(full.get("copiedEvents")).isEqualTo(full.get("events"));
        List<Path> files = files("pruned");

        assertThat(
                        good(backup("prune", "pruned", KEY, key, "--keep", "30d"))
                                .get("deletedBackups")
                                .asInt())
                .isZero();
        Awaitility.await()
                .atMost(PATIENCE)
                .until(() ->
                        good(backup("prune", "pruned", KEY, key, "--keep", "1ms", "--dry-run"))
                                        .get("deletedBackups")
                                        .asInt()
                                == 2);
        assertThat(backup("prune", "pruned", KEY, key, "--keep", "1ms").err())
                .contains("add --yes");
        assertFails("BACKUP_KEY_MISSING", backup("prune", "pruned", "--keep", "1ms", "--yes"));
        assertThat(files("pruned")).isEqualTo(files);
        assertFails("BACKUP_NOT_FOUND", backup("prune", "mistyped", "--keep", "1ms", "--yes"));
        assertThat(folder.resolve("mistyped")).doesNotExist();

        assertThat(
                        good(backup("prune", "pruned", KEY, key, "--keep", "1ms", "--yes"))
                                .get("firstBackup")
                                .asInt())
                .isEqualTo(3);
        assertThat(folder.resolve("pruned/backup-000002")).doesNotExist();
        append();
        JsonNode next = good(backup("create", "pruned", KEY, key));
        assertThat(next.get("backup").asInt()).isEqualTo(4);
        assertThat(next.get("copiedEvents").asInt()).isEqualTo(10);
        assertThat(
                        good(trial("pruned", Files.createDirectory(folder.resolve("temporary")))
                                        .run(PATIENCE))
                                .at("/restore/done"))
                .isEqualTo(next.get("events"));
    }

    @Test
    void aFullBackupIsCreatedDespiteADamagedManifestButOnlyWithTheSameKey() throws IOException {
        good(backup("create", "damaged", KEY, key));
        Files.writeString(folder.resolve("damaged/backup-000001/manifest"), "damaged");
        assertFails("BACKUP_DAMAGED", backup("create", "damaged", KEY, key));
        assertFails("BACKUP_KEY_MISSING", backup("create", "damaged", "--full"));
        good(backup("create", "damaged", KEY, key, "--full"));
        assertThat(good(backup("create", "damaged", KEY, key)).get("backup").asInt()).isEqualTo(3);
        assertFails("BACKUP_DAMAGED", backup("verify", "damaged", KEY, key));
    }
}
