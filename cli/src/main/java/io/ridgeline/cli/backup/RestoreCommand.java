package io.ridgeline.cli.backup;

import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.cli.command.ConsentOption;
import io.ridgeline.cli.command.Converters;
import io.ridgeline.cli.command.ServerOptions;
import io.ridgeline.cli.command.TimeOptions;
import io.ridgeline.cli.events.IncompleteTransactions;
import io.ridgeline.cli.output.CommandTally;
import io.ridgeline.cli.output.Progress;
import io.ridgeline.client.Position;
import io.ridgeline.client.RidgelineClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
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
            description = "With --to-time: end earlier where time marks are missing.")
    boolean approximate;

    @Option(
            names = "--dry-run",
            description = "Check the backup and the cluster, and change nothing.")
    boolean dryRun;

    @Override
    void run(BackupFolder folder, Progress progress) {
        BackupChain chain = new BackupChain(folder);
        RestorePlan plan = plan(chain);
        IncompleteTransactions cut;
        CommandTally tally;
        try (RidgelineClient client = server.connectPatiently(terminal())) {
            // An unfit cluster is refused before all files are read.
            new Restorer(client, plan).check();
            progress.next("events checked");
            // A position asks for exactly its events.
            CheckedPlan checked = CheckedPlan.of(folder, plan, position == null, progress::add);
            plan = checked.plan();
            cut = checked.cut();
            tally = checked.tally(unusableBackups(chain, plan));
            if (!dryRun) {
                progress.printing(() -> consent.require(tally, terminal()));
                new Restorer(client, plan).restore(counter(progress));
            }
        }
        progress.close();
        print(plan, tally, cut);
        if (dryRun) {
            terminal().flush();
            consent.require(tally, terminal());
        }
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

    private void print(RestorePlan plan, CommandTally tally, IncompleteTransactions cut) {
        if (common.json) {
            JsonFields fields = new JsonFields();
            fields.put("restored", !dryRun);
            fields.put("backup", plan.backup().number());
            fields.put("events", tally.done());
            fields.put("copiedEvents", counted());
            fields.put("position", plan.position());
            fields.put("incompleteTransactions", cut.toJson());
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
