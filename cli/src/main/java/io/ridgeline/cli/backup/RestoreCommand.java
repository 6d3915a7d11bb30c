package io.ridgeline.cli.backup;

import io.ridgeline.admin.Admin;
import io.ridgeline.admin.Plurals;
import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.cli.command.ConsentOption;
import io.ridgeline.cli.command.Converters;
import io.ridgeline.cli.command.ServerOptions;
import io.ridgeline.cli.command.TimeOptions;
import io.ridgeline.cli.events.IncompleteTransactions;
import io.ridgeline.cli.output.CommandTally;
import io.ridgeline.cli.output.Progress;
import io.ridgeline.client.Erase;
import io.ridgeline.client.EventKey;
import io.ridgeline.client.Position;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "restore",
        description = "Restore a backup into a new cluster.",
        footer = {
            "",
            "The cluster needs as many partitions as the original one was founded with, and must have no events. Splits and merges are repeated. It refuses clients until the restore is finished. If the command is interrupted, repeat it.",
            "",
            "It changes nothing if events cannot be brought back, a transaction over several keys would be cut, or the newest backup is incomplete, unless --accept-incomplete is given."
        })
public final class RestoreCommand extends BackupSubcommand {
    @Mixin ServerOptions server = new ServerOptions();

    @Option(
            names = "--backup",
            paramLabel = "N",
            description = "Restore this backup instead of the newest.")
    @Nullable Integer number;

    @Option(
            names = "--to-time",
            paramLabel = "TIME",
            converter = Converters.Time.class,
            description =
                    "Restore the events that the servers had committed by then, as in 2026-03-01T18:00Z or 2026-03-01T19:00:30+01:00.")
    TimeOptions.@Nullable Value time;

    @Mixin TimeOptions times = new TimeOptions();
    @Mixin ConsentOption consent = new ConsentOption();

    @Option(
            names = "--to-position",
            paramLabel = "POSITION",
            converter = Converters.Positions.class,
            description =
                    "Restore the events up to a position in all partitions, such as a checkpoint.")
    @Nullable Position position;

    @Option(
            names = "--approximate",
            description = "With --to-time: go on even if events of that time may be missing.")
    boolean approximate;

    @Option(
            names = "--dry-run",
            description = "Check the backup and the cluster, and change nothing.")
    boolean dryRun;

    @Option(
            names = "--users",
            description =
                    "Also add the users of the newest backup that the cluster lacks, with their tokens.")
    boolean addsUsers;

    @Override
    void run(BackupFolder folder, Progress progress) {
        BackupChain chain = new BackupChain(folder);
        RestorePlan plan = plan(chain);
        IncompleteTransactions cut;
        CommandTally tally;
        boolean isPaused = true;
        long lostEarlier;
        Optional<UserRestore> users = UserRestore.of(chain);
        if (addsUsers && users.isEmpty()) {
            throw chain.notFound(
                    "no backup has the users, which only an admin can save; omit --users, and add them with 'ridgeline user add'");
        }
        try (RidgelineClient client = server.connectPatiently(terminal())) {
            // An unfit cluster is refused before all files are read.
            new Restorer(client, plan).check();

            if (addsUsers) {
                users = users.map(all -> all.missingIn(Admin.of(client).users()));
            }
            progress.next("events checked");
            // A position asks for exactly its events.
            CheckedPlan checked =
                    CheckedPlan.of(
                            plan,
                            position == null,
                            dryRun ? RestoreGaps.Depth.ALL_FILES : RestoreGaps.Depth.SPECIAL_FILES,
                            progress);
            plan = checked.plan();
            cut = checked.cut();
            lostEarlier = checked.gaps().lostEarlier();
            tally = checked.tally(unusableBackups(chain, plan));
            if (!dryRun) {
                progress.printing(() -> consent.require(tally, terminal()));
                new Restorer(client, plan).restore(counter(progress));
                progress.close();
                isPaused = new RetentionPauseCheck(client, terminal()).isConfirmed();
                repeatErasures(client, checked.gaps().erasedLater());
                if (addsUsers) {
                    consent.require(
                            users.orElseThrow().addTo(Admin.of(client).users()), terminal());
                }
            }
        }
        progress.close();
        chain.copies()
                .bypassed()
                .forEach(path ->
                        terminal()
                                .warn(
                                        BackupException.Code.BACKUP_DAMAGED.name(),
                                        path
                                                + " is damaged, but other backups have its events; run 'ridgeline backup verify'"));
        if (lostEarlier > 0) {
            terminal()
                    .warn(
                            ConsentOption.INCOMPLETE,
                            "%,d events cannot be read, as in the saved cluster, which was restored without them"
                                    .formatted(lostEarlier));
        }
        print(plan, tally, cut, users, isPaused);
        if (dryRun) {
            terminal().flush();
            consent.require(tally, terminal());
        }
    }

    /// The events have come back without their content, but projections that continue from the
    /// restored time still need the notices.
    private void repeatErasures(RidgelineClient client, List<EventKey> events) {
        try {
            var _ = client.erasures().erase(Erase.events(events).keepingSnapshots());
        } catch (RidgelineException e) {
            terminal()
                    .warn(
                            ConsentOption.INCOMPLETE,
                            "%,d events are restored as erased, but may lack their notices; repeat the restore with the role eraser: %s"
                                    .formatted(events.size(), e.getMessage()));
        }
    }

    private String describe(UserRestore users) {
        return (!addsUsers
                        ? "left out %s of backup %d; repeat the same command with --users to add them"
                        : dryRun ? "would add %s of backup %d" : "added %s of backup %d")
                .formatted(Plurals.counted(users.users().size(), "user"), users.backup());
    }

    private List<CommandTally.Shortfall> unusableBackups(BackupChain chain, RestorePlan plan) {
        List<CommandTally.Shortfall> missing = new ArrayList<>();
        chain.unusable()
                .ifPresent(problem -> {
                    if (number == null && time == null && position == null) {
                        missing.addFirst(
                                new CommandTally.Shortfall(
                                        0,
                                        problem
                                                + "; --backup %d restores the one before it"
                                                        .formatted(plan.backup().number())));
                    } else {
                        terminal()
                                .warn(
                                        ConsentOption.INCOMPLETE,
                                        "events that were skipped or erased later may reappear: "
                                                + problem);
                    }
                });
        return missing;
    }

    private void print(
            RestorePlan plan,
            CommandTally tally,
            IncompleteTransactions cut,
            Optional<UserRestore> users,
            boolean isPaused) {
        if (common.json) {
            JsonFields fields = new JsonFields();
            fields.put("restored", !dryRun);
            fields.put("backup", plan.backup().number());
            fields.put("events", tally.done());
            fields.put("copiedEvents", counted());
            fields.put("position", plan.position());
            fields.put("incompleteTransactions", cut.toJson());
            fields.put(
                    "users",
                    users.filter(_ -> addsUsers).map(UserRestore::names).orElse(List.of()));
            fields.put("retentionPaused", !dryRun && isPaused);
            fields.putAll(tally.fields());
            printJson(fields);
        } else {
            printLine(
                    "%s %,d of the %,d events in backup %d"
                            .formatted(
                                    dryRun ? "would restore" : "restored",
                                    tally.done(),
                                    Math.max(plan.backup().events(), plan.events()),
                                    plan.backup().number()));
            printLine("checkpoints remain valid up to " + plan.position());
            if (plan.completions().events() > 0) {
                printLine(
                        "%,d of them follow that position, and complete transactions over several keys"
                                .formatted(plan.completions().events()));
            }
            cut.print(terminal());
            users.filter(each -> addsUsers || !each.users().isEmpty())
                    .ifPresent(each -> printLine(describe(each)));
            if (isPaused) {
                printLine(
                        "retention %s paused until 'ridgeline retention resume'; check the rules and the consumer groups first"
                                .formatted(dryRun ? "would be" : "is"));
                printLine(
                        "any timers %s paused until 'ridgeline timer resume'"
                                .formatted(dryRun ? "would be" : "are"));
            }
        }
    }

    private RestorePlan plan(BackupChain chain) {
        if (Stream.of(number, time, position).filter(Objects::nonNull).count() > 1) {
            throw usage("give only one of --backup, --to-time and --to-position");
        } else if (time != null) {
            return RestorePlan.toTime(
                    chain, times.resolve("--to-time", time, terminal()), approximate);
        } else if (approximate) {
            throw usage("--approximate needs --to-time");
        } else if (position != null) {
            return RestorePlan.toPosition(chain, position);
        }
        return RestorePlan.of(chain, number == null ? chain.newest() : chain.get(number));
    }
}
