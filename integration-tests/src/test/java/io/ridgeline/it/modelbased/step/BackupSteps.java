package io.ridgeline.it.modelbased.step;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.util.concurrent.Futures;
import io.ridgeline.cli.backup.BackupWriter;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.Source;
import io.ridgeline.it.modelbased.check.ErasureChecks;
import io.ridgeline.it.modelbased.expected.Event;
import io.ridgeline.it.modelbased.front.CliFront;
import io.ridgeline.it.modelbased.front.Patience;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.FutureTask;

/// Creates, prunes, scrubs and damages backups.
final class BackupSteps {
    private static final int BALLAST_BYTES = 500_000;

    /// This many fill the first file of a backup, after which it reports its progress.
    private static final int COPIED_EVENTS = 10;

    /// The newest 2 MiB stay in a node's cache, where no purge reaches them.
    private static final int BALLAST_EVENTS = COPIED_EVENTS + 6;

    private BackupSteps() {}

    static void backUp(Run run) {
        create(run, run.choices().oneIn(3));
    }

    static BackupFolder.Backup create(Run run, boolean isFull) {
        BackupFolder.Backup backup = run.backups().add(isFull, run.model());
        run.note("create " + (isFull ? "the full " : "") + backup);
        JsonNode created =
                run.cluster()
                        .cli()
                        .run(
                                "backup",
                                "create",
                                run.backups().path(),
                                CliFront.when(isFull, "--full"))
                        .json();
        assertThat(created.get("backup").asInt()).isEqualTo(backup.number());
        return backup;
    }

    /// Lets the nodes purge events between the cut of a backup and their download. The backup can
    /// then be whole only with the state after the trims.
    static void backUpDuringTrims(Run run) {
        boolean isFull = run.choices().oneIn(3);
        Ballast ballast = new Ballast(run);
        for (int i = 0; i < BALLAST_EVENTS; i++) {
            ballast.append(1, BALLAST_BYTES, 0);
        }
        RecordedEvent notYetCopied = ballast.stored(COPIED_EVENTS);
        // It runs once, and holds up the downloads of all partitions.
        FutureTask<Boolean> race =
                new FutureTask<>(() -> {
                    if (!run.events().readable().isEmpty()) {
                        DeletionSteps.trim(run);
                    }
                    ballast.trim();
                    ballast.awaitPurge(notYetCopied);
                    return true;
                });
        run.note("begin a" + (isFull ? " full" : "n incremental") + " backup");
        try {
            BackupWriter.Result result =
                    BackupWriter.create(
                            run.client(),
                            new io.ridgeline.cli.backup.BackupFolder(run.backups().path()),
                            isFull,
                            _ -> {
                                race.run();
                                var _ = Futures.getUnchecked(race);
                            });
            assertThat(result.mayLackEvents()).as("whether the backup lacks events").isFalse();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        BackupFolder.Backup backup = run.backups().add(isFull, run.model());
        verify(run);
        RestoreSteps.prove(run, backup);
    }

    static BackupFolder.Backup any(Run run) {
        return run.backups().all().isEmpty()
                ? create(run, false)
                : run.choices().of(run.backups().all());
    }

    /// Notes a time for a later restore.
    static void markTime(Run run) {
        Event event =
                new Draft(run)
                        .add(
                                run.choices()
                                        .of(
                                                Draft.openStreams(run),
                                                stream ->
                                                        run.hasTrueTimes()
                                                                && !run.retention()
                                                                        .hasLimits(stream)))
                        .commit();
        Instant time =
                run.client()
                        .read(Source.stream(event.stream().name(), event.stream().key()))
                        .from(event.version())
                        .linearizable()
                        .first()
                        .flatMap(RecordedEvent::commitTime)
                        .orElseThrow()
                        .plusMillis(1);
        // After a takeover, commit times are ahead of the clock.
        Patience.eventually(() -> assertThat(Instant.now()).isAfter(time.plusMillis(10)));
        run.backups().mark(event, time, run.model());
    }

    static void prune(Run run) {
        requireTrueTimes(run);
        BackupFolder.Backup old = any(run);
        try {
            // Some file servers add such folders.
            Files.writeString(
                    Files.createDirectories(run.backups().pathOf(old).resolve("@eaDir"))
                            .resolve("index"),
                    "foreign");
            pruneBefore(run, create(run, true));
            TestEnvironment.delete(run.backups().pathOf(old).resolve("@eaDir"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void pruneBefore(Run run, BackupFolder.Backup full) {

        run.note("prune the backups before " + full);
        Path path = run.backups().path();
        Patience.eventually(() -> {
            CliFront.offline("backup", "prune", path, "--keep=1s", "--yes");
            assertThat(Path.of(run.backups().pathOf(full) + ".first")).exists();
        });
        run.backups().pruneBefore(full.number());
        verify(run);
    }

    static void scrub(Run run) {
        any(run);
        DeletionSteps.erase(run);
        RetentionSteps.settle(run);
        run.note("scrub, which adds " + run.backups().add(false, run.model()));
        // The erasures by tag have erased their trimmed events by id, which the scrub cannot know.
        JsonNode scrub =
                run.cluster()
                        .cli()
                        .run("backup", "scrub", run.backups().path(), "--accept-incomplete")
                        .json();
        assertThat(scrub.get("notDone"))
                .allMatch(each -> each.get("reason").asText().contains("add --tag"));
        run.backups().onRewritten();
        new ErasureChecks(run.cluster(), run.events()).inBackups(run.backups().path());
        verify(run);
    }

    /// A full backup depends on nothing before it.
    static void damage(Run run) {
        requireTrueTimes(run);
        BackupFolder.Backup old = any(run);
        run.note("damage the manifest of " + old);
        try {
            Path manifest = run.backups().pathOf(old).resolve("manifest");
            byte[] bytes = Files.readAllBytes(manifest);
            bytes[bytes.length / 2] ^= 1;
            Files.write(manifest, bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        BackupFolder.Backup full = create(run, true);
        RestoreSteps.prove(run, full);
        pruneBefore(run, full);
    }

    /// A backup whose time lies in the future never gets old enough to be pruned.
    private static void requireTrueTimes(Run run) {
        if (!run.hasTrueTimes()) {
            throw new Choices.NoCandidate();
        }
    }

    private static void verify(Run run) {
        CliFront.offline("backup", "verify", run.backups().path());
        assertThat(CliFront.offline("backup", "list", run.backups().path()).lines())
                .map(line -> line.get("backup").asInt())
                .isEqualTo(run.backups().all().stream().map(BackupFolder.Backup::number).toList());
    }
}
