package io.ridgeline.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.api.v1.BackupManifest;
import io.ridgeline.api.v1.BackupPoint;
import io.ridgeline.api.v1.PartitionIncrement;
import io.ridgeline.api.v1.TransactionPage;
import io.ridgeline.cli.backup.FileCodec.Format;
import io.ridgeline.cli.backup.store.LocalStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PrunePlanTest {
    @TempDir Path root;

    /// Creates a backup for each letter: F is full, i incremental, and o full without commit times.
    /// Backup N is from second 10 N, and has N events.
    private static BackupFolder create(Path path, String kinds) throws IOException {
        BackupFolder folder = new BackupFolder(path);
        for (int i = 0; i < kinds.length(); i++) {
            char kind = kinds.charAt(i);
            BackupChain chain = new BackupChain(folder);
            int number = chain.nextNumber();
            boolean isFull = kind != 'i';
            TransactionPage page =
                    TransactionPage.newBuilder()
                            .addAllTransactions(
                                    LongStream.range(isFull ? 0 : number - 1, number)
                                            .mapToObj(each ->
                                                    BackupWriterTest.stored(0, false).toBuilder()
                                                            .setFirstSequence(each)
                                                            .setLastSequence(each)
                                                            .build())
                                            .toList())
                            .build();
            PartitionIncrement.Builder increment =
                    PartitionIncrement.newBuilder()
                            .setPoint(
                                    BackupPoint.newBuilder()
                                            .setCluster(new UUID(1, 1).toString())
                                            .setLastSequence(number - 1)
                                            .setTimeMillis(number * 10_000L)
                                            .setClock(kind == 'o' ? 0 : 1))
                            .setKeptFiles(isFull ? 0 : chain.files(chain.newest(), 0).size())
                            .addFiles(
                                    BackupWriter.describe(
                                            folder.write(
                                                    BackupFolder.path(number, "p0.events"),
                                                    page,
                                                    Format.COMPRESSED),
                                            page));
            folder.commit(
                    number,
                    BackupManifest.newBuilder()
                            .setPreviousChecksum(chain.lastChecksum())
                            .addPartitions(increment)
                            .build(),
                    Format.COMPRESSED);
        }
        return folder;
    }

    private static PrunePlan plan(BackupFolder folder, long second) {
        return PrunePlan.of(folder, Instant.ofEpochSecond(second));
    }

    /// {@return the numbers of the backups, after reading the events of each}
    private static List<Integer> restorable(BackupFolder folder) {
        BackupChain chain = new BackupChain(folder);
        assertThat(chain.verify(_ -> {})).isEmpty();
        assertThat(chain.unusable()).isEmpty();
        for (Backup each : chain.backups()) {
            RestorePlan plan = RestorePlan.of(chain, chain.get(each.number()));
            assertThat(plan.request(0).getLastSequence()).isEqualTo(each.number() - 1);
            assertThat(
                            plan.files(0, 0).stream()
                                    .flatMap(file -> folder.transactions(file).stream()))
                    .hasSize(each.number());
        }
        return chain.backups().stream().map(Backup::number).toList();
    }

    @Test
    void theLastFullBackupBeforeTheTimeStays() throws IOException {
        BackupFolder folder = create(root, "FiFiFi");
        assertThat(
                        LongStream.of(0, 29, 30, 49, 50, 999)
                                .mapToObj(second -> plan(folder, second).first().number()))
                .containsExactly(1, 1, 3, 3, 5, 5);
        assertThat(plan(folder, 29).hasWork()).isFalse();
    }

    @Test
    void nothingGoesWithoutAFullBackupThatHasCommitTimes() throws IOException {
        assertThat(plan(create(root, "oioi"), 999).hasWork()).isFalse();
    }

    @Test
    void aPruneThatIsKilledAtAnyStepLeavesARestorableChainAndCanBeRepeated() throws IOException {
        boolean wasKilled = true;
        for (int steps = 0; wasKilled; steps++) {
            Path path = root.resolve("killed-" + steps);
            // This is the second prune of the folder.
            plan(create(path, "FFiiFi"), 20).execute();
            List<String> changes = new ArrayList<>();
            try {
                plan(
                                new BackupFolder(
                                        DyingStore.after(steps, new LocalStore(path), changes),
                                        null),
                                55)
                        .execute();
                wasKilled = false;
                assertThat(changes)
                        .as("the marker is durable first")
                        .startsWith("write", "sync", "delete")
                        .hasSizeGreaterThan(12);
            } catch (DyingStore.Killed _) {
                // Checked below.
            }

            BackupFolder folder = new BackupFolder(path);
            assertThat(restorable(folder))
                    .isEqualTo(steps == 0 ? List.of(2, 3, 4, 5, 6) : List.of(5, 6));
            assertThat(restorable(create(path, "i"))).endsWith(5, 6, 7);
            PrunePlan again = plan(folder, 55);
            if (again.hasWork()) {
                again.execute();
            }
            assertThat(new LocalStore(path).list(""))
                    .containsExactlyInAnyOrder(
                            "backup-000005",
                            "backup-000005.complete",
                            "backup-000005.first",
                            "backup-000006",
                            "backup-000006.complete",
                            "backup-000007",
                            "backup-000007.complete");
        }
    }

    @Test
    void onlyDamageInTheBackupsThatStayPreventsAPrune() throws IOException {
        BackupFolder folder = create(root, "FiFi");
        Files.delete(root.resolve("backup-000001/p0.events"));
        plan(folder, 999).requireKeptIntact(_ -> {});
        Files.delete(root.resolve("backup-000003/p0.events"));
        assertThatThrownBy(() -> plan(folder, 999).requireKeptIntact(_ -> {}))
                .hasMessageContainingAll("nothing was deleted", "backup-000003/p0.events");
    }

    @Test
    void lostBackupsAreNotTakenForPrunedOnes() throws IOException {
        BackupFolder folder = create(root, "FiF");
        Path marker = Files.createFile(root.resolve("backup-000002.first"));
        assertThatThrownBy(() -> new BackupChain(folder).get(2))
                .hasMessageContaining("needs earlier backups");
        Files.delete(marker);

        plan(folder, 999).execute();
        assertThatThrownBy(() -> new BackupChain(folder).get(2))
                .hasMessageContaining("from 3 to 3");
        assertThatThrownBy(() ->
                        RestorePlan.toTime(
                                new BackupChain(folder), Instant.ofEpochSecond(29), false))
                .hasMessageContaining("were pruned");
        Files.move(root.resolve("backup-000003/manifest"), root.resolve("aside"));
        assertThatThrownBy(() -> new BackupChain(folder).requireIntactManifests())
                .hasMessageContaining("backup-000003/manifest is missing");
        Files.move(root.resolve("aside"), root.resolve("backup-000003/manifest"));
        Files.delete(root.resolve("backup-000003.first"));
        assertThatThrownBy(() -> new BackupChain(folder).requireIntactManifests())
                .hasMessageContaining("backup-000001/manifest is missing");
    }

    @Test
    void aFullBackupNeedsNoManifestBeforeIt() throws IOException {
        BackupFolder folder = create(root, "FiFi");
        Files.writeString(root.resolve("backup-000001/manifest"), "damaged");
        BackupChain chain = new BackupChain(folder);

        assertThat(RestorePlan.of(chain, chain.newest()).events()).isEqualTo(4);
        assertThatThrownBy(() -> chain.get(2)).hasMessageContaining("backup-000001/manifest");
        assertThat(chain.verify(_ -> {}))
                .singleElement()
                .asString()
                .startsWith("backup-000001/manifest");
        assertThat(plan(folder, 29).hasWork())
                .as("damaged backups within the time to keep")
                .isFalse();
        plan(folder, 30).execute();
        assertThat(restorable(folder)).containsExactly(3, 4);
    }

    @Test
    void aFullBackupAfterADamagedManifestStaysValidOnceThatIsRepaired() throws IOException {
        BackupFolder folder = create(root, "Fi");
        Path manifest = root.resolve("backup-000002/manifest");
        byte[] intact = Files.readAllBytes(manifest);
        Files.writeString(manifest, "damaged");
        create(root, "Fi");
        Files.write(manifest, intact);
        assertThat(restorable(folder)).containsExactly(1, 2, 3, 4);
    }

    @Test
    void aForeignFolderStaysAndEverythingElseGoes() throws IOException {
        BackupFolder folder = create(root, "FiF");
        Path foreign =
                Files.createFile(
                        Files.createDirectory(root.resolve("backup-000001/@eaDir"))
                                .resolve("index"));
        plan(folder, 999).execute();
        assertThat(folder.pathsBefore(3)).containsExactly("backup-000001/@eaDir", "backup-000001");
        assertThat(foreign).exists();
    }
}
