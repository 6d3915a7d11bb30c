package io.ridgeline.cli.backup;

import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.cli.command.ConsentOption;
import io.ridgeline.cli.command.ServerOptions;
import io.ridgeline.cli.output.CommandTally;
import io.ridgeline.cli.output.Progress;
import io.ridgeline.cli.output.Table;
import io.ridgeline.cli.server.CommonOptions;
import io.ridgeline.client.RidgelineClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "backup",
        description = "Save a running cluster to a folder, and check, prune and scrub its backups.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            BackupCommand.Create.class,
            BackupCommand.ListBackups.class,
            PruneCommand.class,
            ScrubCommand.class,
            BackupCommand.Verify.class
        })
public final class BackupCommand {
    @Mixin CommonOptions common = new CommonOptions();

    private static JsonFields fields(BackupFolder folder, Backup backup) {
        JsonFields fields = new JsonFields();
        fields.put("backup", backup.number());
        fields.put("time", backup.time());
        fields.put("cluster", backup.cluster());
        fields.put("partitions", backup.points().size());
        fields.put("foundingPartitions", backup.lineage().founding().size());
        fields.put("events", backup.events());
        fields.put("addedEvents", backup.addedEvents());
        fields.put("addedBytes", backup.addedBytes());
        fields.put("position", backup.position());
        fields.put("full", backup.isFull());
        fields.put("encrypted", folder.isEncrypted());
        fields.put("hasUsers", backup.manifest().hasUsers());
        return fields;
    }

    @Command(
            name = "create",
            description = "Save all events that were acknowledged so far.",
            footer = {
                "",
                "Copies only the events that the folder lacks. If it is interrupted, repeat it."
            })
    static final class Create extends BackupSubcommand {
        @Mixin ServerOptions server = new ServerOptions();
        @Mixin ConsentOption consent = new ConsentOption();

        @Option(
                names = "--full",
                description =
                        "Copy all events again, so that 'backup prune' can later delete the backups before this one.")
        boolean isFull;

        @Option(names = "--unencrypted", description = "Save to S3 without a key.")
        boolean isUnencrypted;

        @Override
        void checkEncryption(boolean hasKey, boolean isRemote) {
            if (hasKey && isUnencrypted) {
                throw usage(
                        "--unencrypted excludes --encryption-key-file and RIDGELINE_BACKUP_KEY");
            } else if (isRemote && !hasKey && !isUnencrypted) {
                throw usage(
                        "a backup to S3 needs a key, in --encryption-key-file or RIDGELINE_BACKUP_KEY; to save without one, or to continue an unencrypted folder, add --unencrypted");
            }
        }

        @Override
        void run(BackupFolder folder, Progress progress) throws IOException {
            BackupWriter.Result result;
            try (RidgelineClient client = server.connectPatiently(terminal())) {
                result = BackupWriter.create(client, folder, isFull, counter(progress));
            }
            Backup backup = result.backup();
            CommandTally tally = check(folder, result, progress);
            progress.close();
            consent.require(tally, terminal());
            if (common.json) {
                JsonFields fields = fields(folder, backup);
                fields.put("copiedEvents", counted());
                fields.put("silentNodes", result.silentNodes());
                fields.put("notifiedNodes", result.notifiedNodes());
                fields.putAll(tally.fields());
                printJson(fields);
                return;
            }
            printLine(
                    "backup %d of %s is %s: %,d events, of which %,d are new (%,d bytes%s)"
                            .formatted(
                                    backup.number(),
                                    backup.time(),
                                    tally.isComplete() ? "complete" : "saved",
                                    backup.events(),
                                    backup.addedEvents(),
                                    backup.addedBytes(),
                                    folder.isEncrypted() ? ", encrypted" : ""));
            if (!result.usersProblem().isEmpty()) {
                printLine("It lacks the users: " + result.usersProblem());
            }
            if (result.notifiedNodes().isEmpty()) {
                printLine("No node has noted its time, so their metrics do not show it.");
            }
            if (!result.silentNodes().isEmpty()) {
                printLine(
                        "It has all events, although %s did not answer; see 'ridgeline status'."
                                .formatted(String.join(", ", result.silentNodes())));
            }
        }

        /// Reads the folder as a restore does, unless the writer has seen that nothing is lacking.
        private static CommandTally check(
                BackupFolder folder, BackupWriter.Result result, Progress progress) {
            if (!result.mayLackEvents()) {
                return CommandTally.of("events are saved", result.backup().events(), List.of());
            }
            progress.next("events checked");
            return CheckedPlan.ofNewest(new BackupChain(folder), progress).tally(List.of());
        }
    }

    @Command(name = "list", description = "List the backups in a folder. Needs no cluster.")
    static final class ListBackups extends BackupSubcommand {
        @Override
        void run(BackupFolder folder, Progress progress) {
            BackupChain chain = new BackupChain(folder);
            progress.close();
            chain.incomplete()
                    .ifPresent(problem -> terminal().warn(ConsentOption.INCOMPLETE, problem));
            if (common.json) {
                chain.backups().forEach(backup -> printJson(fields(folder, backup)));
            } else if (!chain.backups().isEmpty()) {
                Table table =
                        new Table("backup", "time", "events", "new events", "new bytes", "kind");
                for (Backup backup : chain.backups()) {
                    table.row(
                            backup.number(),
                            backup.time(),
                            "%,d".formatted(backup.events()),
                            "%,d".formatted(backup.addedEvents()),
                            "%,d".formatted(backup.addedBytes()),
                            backup.isFull() ? "full" : "incremental");
                }
                terminal().print(table);
            }

            Backup newest = chain.newest();
            if (!common.json) {
                printLine(
                        "cluster %s, %d founding partitions"
                                .formatted(newest.cluster(), newest.lineage().founding().size()));
            }
            chain.requireIntactManifests();
        }
    }

    @Command(
            name = "verify",
            description =
                    "Check the files of all backups in a folder, and that the newest can be restored. Needs no cluster.")
    static final class Verify extends BackupSubcommand {
        @Mixin ConsentOption consent = new ConsentOption();

        @Option(
                names = "--restore",
                description =
                        "Also restore the newest backup into a temporary node, and compare. It needs room for all events in TMPDIR, or in /tmp.")
        boolean restores;

        @Override
        void run(BackupFolder folder, Progress progress) throws IOException {
            BackupChain chain = new BackupChain(folder);
            progress.next("events verified");
            List<String> problems = chain.verify(progress);
            CommandTally tally =
                    CommandTally.of(
                            "files are intact",
                            chain.expectedFiles(),
                            Stream.concat(problems.stream(), chain.incomplete().stream())
                                    .map(problem -> new CommandTally.Shortfall(1, problem))
                                    .toList());
            if (!problems.isEmpty()) {
                throw tally.toError(
                        BackupException.Code.BACKUP_DAMAGED.name(),
                        tally.describe(),
                        Map.of("files", problems.size()));
            }
            progress.printing(() -> consent.require(tally, terminal()));
            Backup newest = chain.newest();
            progress.next("events checked");
            CheckedPlan checked = CheckedPlan.ofNewest(chain, progress);
            CommandTally restorable = checked.tally(List.of());
            progress.printing(() -> consent.require(restorable, terminal()));
            if (restores) {
                Path parent = Path.of(terminal().environment("TMPDIR", "/tmp"));
                TrialRestore.run(checked.plan(), parent, progress);
            }
            progress.close();
            if (common.json) {
                JsonFields fields = fields(folder, newest);
                fields.put("intact", true);
                fields.put("restorable", restorable.isComplete());
                if (restores) {
                    fields.put("restore", restorable.fields());
                }
                fields.putAll(tally.fields());
                printJson(fields);
            } else {
                printLine(
                        "all %sbackups are intact; the newest is backup %d of %s, with %,d events"
                                .formatted(
                                        tally.isComplete() ? "" : "complete ",
                                        newest.number(),
                                        newest.time(),
                                        newest.events()));
                if (restores) {
                    printLine(
                            "a temporary node has restored %,d events, which equal the backup"
                                    .formatted(restorable.done()));
                }
            }
        }
    }
}
