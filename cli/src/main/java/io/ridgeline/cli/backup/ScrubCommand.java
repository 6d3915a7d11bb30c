package io.ridgeline.cli.backup;

import io.ridgeline.admin.Admin;
import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.api.v1.BackupPoint;
import io.ridgeline.api.v1.PartitionIncrement;
import io.ridgeline.api.v1.StoredTransaction;
import io.ridgeline.cli.backup.store.BackupStore;
import io.ridgeline.cli.command.ConsentOption;
import io.ridgeline.cli.command.ServerOptions;
import io.ridgeline.cli.events.TagConverter;
import io.ridgeline.cli.output.CommandTally;
import io.ridgeline.cli.output.Progress;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Tag;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "scrub",
        description = "Remove the content of erased events from all backups in a folder.",
        footer = {
            "",
            "First adds a backup, so that the folder knows of all erasures. If it is interrupted, the folder stays restorable; repeat it."
        })
final class ScrubCommand extends BackupSubcommand {
    private static final List<String> OUT_OF_REACH =
            List.of(
                    "copies and snapshots of this folder, and folders of other clusters, such as the one that this cluster was restored from",
                    "replicas of an S3 bucket, and earlier versions of objects that this user may not list",
                    "free blocks of the file system",
                    "events that no erasure names, unless --tag finds them: those that a recovery had given up, and trimmed ones that an erasure by tag has missed before release 0.6",
                    "stream names, partition keys and event types");

    @Mixin ServerOptions server = new ServerOptions();
    @Mixin ConsentOption consent = new ConsentOption();

    @Option(
            names = "--offline",
            description =
                    "Add no backup, and apply only the erasures that the folder knows of. Needs no cluster.")
    boolean isOffline;

    @Option(names = "--dry-run", description = "Change nothing; print what would happen.")
    boolean dryRun;

    @Option(
            names = "--tag",
            paramLabel = "K=V",
            converter = TagConverter.class,
            description =
                    "After 'erase --tag': also erase the trimmed events with this tag, which only the backups can still find. Give it once for each such erasure.")
    List<Tag> tags = new ArrayList<>();

    @Option(
            names = "--keep-snapshots",
            description =
                    "With --tag: do not erase the snapshots that Axon and Pekko keep of the affected streams.")
    boolean keepsSnapshots;

    @Option(names = "--yes", description = "With --tag: erase these snapshots without asking.")
    boolean yes;

    @Option(
            names = "--delete-versions",
            description =
                    "In an S3 bucket with versioning: verify the folder, and delete all earlier versions of its files for good.")
    boolean deletesVersions;

    @Override
    void run(BackupFolder folder, Progress progress) throws IOException {
        if (!tags.isEmpty() && isOffline) {
            throw usage("--tag needs the cluster, so it cannot be combined with --offline");
        }
        // The lock would create a folder whose name is mistyped.
        if (isOffline || dryRun || folder.lastNumber() == 0) {
            var _ = new BackupChain(folder).newest();
        }
        try (RidgelineClient client = isOffline ? null : server.connectPatiently(terminal());
                Closeable _ = dryRun ? null : folder.lock()) {
            scrub(client, folder, progress);
        }
    }

    private void scrub(@Nullable RidgelineClient client, BackupFolder folder, Progress progress)
            throws IOException {
        TaggedRemains tagged = new TaggedRemains();
        FolderScan scan = new FolderScan(folder, progress);
        if (client != null && !tags.isEmpty()) {
            BackupWriter.requireSameCluster(
                    folder, new BackupChain(folder).newest(), Admin.of(client).backups().point(0));
            if (!dryRun) {
                // A replica can still have trimmed events that the erasure has missed on another.
                BackupWriter.addIncrement(client, folder, counter(progress));
            }
            progress.next("files searched");
            tagged.search(scan, tags, client);
            if (!keepsSnapshots) {
                tagged.describeSnapshots(client)
                        .ifPresent(
                                snapshots -> progress.printing(() -> confirmErasureOf(snapshots)));
            }
        }
        if (client != null && !dryRun) {
            tagged.erase(client, keepsSnapshots);
            BackupWriter.addIncrement(client, folder, counter(progress));
        }
        BackupChain chain = new BackupChain(folder);
        FolderErasures erasures = chain.erasures();
        tagged.addTo(erasures.known());
        if (client != null && dryRun) {
            addUnsaved(client, chain, erasures.known());
        }
        progress.next("files searched");
        TagErasures byTag = new TagErasures(folder, scan);
        List<CommandTally.Shortfall> unresolved = byTag.unresolved(tags, erasures.known());
        progress.next("files checked");
        Scrub.Result result =
                new Scrub(chain, erasures.known(), dryRun, Scrub.STEP_BYTES).run(progress);
        progress.close();
        CommandTally tally =
                CommandTally.of(
                        result.tally().what(),
                        result.tally().expected(),
                        Stream.of(
                                        erasures.unreadable(),
                                        result.tally().notDone(),
                                        scan.unread(),
                                        unresolved,
                                        unfinished(chain),
                                        erasures.known().events() == 0
                                                ? List.<CommandTally.Shortfall>of()
                                                : scrubVersions(folder)
                                                        .map(problem ->
                                                                new CommandTally.Shortfall(
                                                                        0, problem))
                                                        .stream()
                                                        .toList())
                                .flatMap(List::stream)
                                .toList());
        if (tally.isComplete() && !dryRun) {
            byTag.resolve(chain.newest().number());
        }
        consent.require(tally, terminal());
        print(chain.newest(), erasures.known().events(), result, tally);
    }

    private void confirmErasureOf(String snapshots) {
        String action =
                "erase "
                        + snapshots
                        + " of Axon or Pekko in the cluster, which may be the only state of their entities (--keep-snapshots keeps them)";
        if (dryRun) {
            terminal().warn("SNAPSHOTS_AFFECTED", "would " + action);
        } else if (!yes) {
            requireConsent(action, "nothing was erased");
        }
    }

    /// {@return the problem if the store keeps earlier versions of the files}
    private Optional<String> scrubVersions(BackupFolder folder) {
        try {
            List<BackupStore.Version> versions = folder.earlierVersions();
            if (deletesVersions && !versions.isEmpty()) {
                // An earlier version may be the only intact copy of a file.
                List<String> damage = new BackupChain(folder).verify(_ -> {});
                if (dryRun || !damage.isEmpty()) {
                    return damage.stream()
                            .findFirst()
                            .map(first -> "the earlier versions of files stay, since " + first);
                }
                for (BackupStore.Version each : versions) {
                    each.deletion().run();
                }
                versions = folder.earlierVersions();
            }
            return versions.isEmpty()
                    ? Optional.empty()
                    : Optional.of(
                            "the bucket keeps %,d earlier versions of files, such as %s, which may have erased content; add --delete-versions, or repeat the scrub once they have expired"
                                    .formatted(versions.size(), versions.getFirst().path()));
        } catch (IOException | UncheckedIOException e) {
            return Optional.of(
                    "earlier versions of files may have erased content: " + e.getMessage());
        }
    }

    /// {@return the problems that a scrub with the cluster and the lock would have solved}
    private List<CommandTally.Shortfall> unfinished(BackupChain chain) throws IOException {
        return Stream.concat(
                        chain
                                .incomplete()
                                .filter(_ -> isOffline)
                                .map(problem -> "later erasures may be unknown: " + problem)
                                .stream(),
                        chain.folder().hasUnfinishedScrub()
                                ? Stream.of(
                                        "a scrub is running or was interrupted, and the files that it replaces still exist; repeat it")
                                : Stream.empty())
                .map(problem -> new CommandTally.Shortfall(0, problem))
                .toList();
    }

    /// Reads the transactions that the next backup would save, for their erasures.
    private static void addUnsaved(
            RidgelineClient client, BackupChain chain, KnownErasures erasures) {
        Backup newest = chain.newest();
        for (BackupPoint point : BackupCut.of(client).values()) {
            BackupWriter.requireSameCluster(chain.folder(), newest, point);
            long next =
                    newest.increment(point.getPartition())
                            .map(PartitionIncrement::getPoint)
                            .map(saved ->
                                    1
                                            + Math.min(
                                                    saved.getLastSequence(),
                                                    Backup.lastSharedSequence(
                                                            point,
                                                            saved.getCluster(),
                                                            saved.getHistory())))
                            .orElse(0L);
            while (next <= point.getLastSequence()) {
                List<StoredTransaction> page =
                        Admin.of(client).backups().read(point, next, point.getLastSequence());
                erasures.add(point.getPartition(), page);
                next = page.getLast().getLastSequence() + 1;
            }
        }
    }

    private void print(Backup newest, long erasedEvents, Scrub.Result result, CommandTally tally) {
        if (common.json) {
            printJson(
                    new JsonFields()
                            .put("dryRun", dryRun)
                            .put("backup", newest.number())
                            .put("time", newest.time())
                            .put("erasedEvents", erasedEvents)
                            .put("scrubbedEvents", result.scrubbedEvents())
                            .put("rewrittenFiles", result.rewrittenFiles())
                            .put("deletedFiles", result.deletedFiles())
                            .put("outOfReach", OUT_OF_REACH)
                            .putAll(tally.fields()));
            return;
        }
        printLine(
                "%,d events were erased up to %s"
                        .formatted(
                                erasedEvents,
                                dryRun && !isOffline
                                        ? "now"
                                        : "backup %d of %s"
                                                .formatted(newest.number(), newest.time())));
        printLine(
                (dryRun
                                ? "would remove %,d copies of them from %,d files, and delete %,d files of interrupted commands"
                                : "removed %,d copies of them from %,d files, and deleted %,d files of interrupted commands")
                        .formatted(
                                result.scrubbedEvents(),
                                result.rewrittenFiles(),
                                result.deletedFiles()));
        printLine("out of reach:");
        OUT_OF_REACH.forEach(place -> printLine("  " + place));
    }
}
