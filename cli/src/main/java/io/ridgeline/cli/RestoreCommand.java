package io.ridgeline.cli;

import io.ridgeline.cli.backup.BackupChain;
import io.ridgeline.cli.backup.BackupFolder;
import io.ridgeline.cli.backup.RestorePlan;
import io.ridgeline.cli.backup.Restorer;
import io.ridgeline.client.Position;
import io.ridgeline.client.RidgelineClient;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

@Command(
        name = "restore",
        description = "Restore a backup into a new cluster.",
        footer = {
            "",
            "The cluster needs as many partitions as the original one was founded with, and must have no events. Splits and merges are repeated. It refuses clients until the restore is finished. If the command is interrupted, repeat it."
        })
final class RestoreCommand extends BackupSubcommand {
    @Mixin ServerOptions server = new ServerOptions();

    @Option(
            names = "--backup",
            paramLabel = "N",
            description = "Restore this backup instead of the newest.")
    @Nullable Integer number;

    @Option(
            names = "--to-time",
            paramLabel = "TIME",
            description =
                    "Restore the events that the servers had confirmed by then, as in 2026-03-01T18:00Z or 2026-03-01T19:00:30+01:00.")
    @Nullable String time;

    @Option(
            names = "--to-position",
            paramLabel = "POSITION",
            description =
                    "Restore the events up to a position in all partitions, such as a checkpoint.")
    @Nullable String position;

    @Option(
            names = "--approximate",
            description = "With --to-time: end earlier where time marks are missing.")
    boolean approximate;

    @Option(
            names = "--dry-run",
            description = "Check the backup and the cluster, and change nothing.")
    boolean dryRun;

    @Override
    void run(BackupFolder folder) {
        RestorePlan plan = plan(new BackupChain(folder));
        IncompleteTransactions incomplete = null;
        try (RidgelineClient client = server.connectPatiently(terminal())) {
            Restorer restorer = new Restorer(client, folder, plan);
            if (dryRun) {
                restorer.check();
            } else {
                restorer.restore(this::count);
                incomplete = IncompleteTransactions.find(client);
            }
        }
        if (common.json) {
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("restored", !dryRun);
            fields.put("backup", plan.backup().number());
            fields.put("events", plan.events());
            fields.put("copiedEvents", counted());
            fields.put("position", plan.position());
            if (incomplete != null) {
                fields.put("incompleteTransactions", incomplete.toJson());
            }
            printJson(fields);
        } else {
            terminal()
                    .line(
                            "%s %,d of the %,d events in backup %d"
                                    .formatted(
                                            dryRun ? "would restore" : "restored",
                                            plan.events(),
                                            plan.backup().events(),
                                            plan.backup().number()));
            terminal().line("checkpoints remain valid up to " + plan.position());
            if (incomplete != null) {
                incomplete.print(terminal());
            }
        }
    }

    private RestorePlan plan(BackupChain chain) {
        if (Stream.of(number, time, position).filter(Objects::nonNull).count() > 1) {
            throw new ParameterException(
                    spec.commandLine(), "give only one of --backup, --to-time and --to-position");
        } else if (time != null) {
            return RestorePlan.toTime(chain, parseTime(time), approximate);
        } else if (approximate) {
            throw new ParameterException(spec.commandLine(), "--approximate needs --to-time");
        } else if (position != null) {
            return RestorePlan.toPosition(chain, parsePosition(position));
        }
        return RestorePlan.of(chain, number == null ? chain.newest() : chain.get(number));
    }

    private Instant parseTime(String text) {
        try {
            return OffsetDateTime.parse(text).toInstant();
        } catch (DateTimeParseException e) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--to-time: '" + text + "' is not a time with a zone, as in 2026-03-01T18:00Z",
                    e);
        }
    }

    private Position parsePosition(String text) {
        try {
            return Position.parse(text);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), "--to-position: " + e.getMessage(), e);
        }
    }
}
