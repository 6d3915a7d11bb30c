package io.ridgeline.cli.cluster;

import io.ridgeline.admin.OperationContext;
import io.ridgeline.admin.Recovery;
import io.ridgeline.admin.RecoveryPlan;
import io.ridgeline.cli.output.Style;
import io.ridgeline.cli.output.Table;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "recover",
        description = "Continue partitions that have lost their quorum.",
        footer = {
            "",
            "If the replicas that answer have every acknowledged event, as after the loss of one of two zones, nothing is lost. Run it on one side of a cut only.",
            "",
            "Otherwise it is the last resort: it can lose acknowledged events, and cannot be undone. If the missing nodes can be started, do that instead. --dry-run states the loss, and prints the token for --accept-loss."
        })
final class RecoverCommand extends PartitionSubcommand {
    @Parameters(paramLabel = "PARTITION", description = "The numbers of the partitions.")
    List<String> partitions = new ArrayList<>();

    @Option(names = "--all", description = "All partitions without a quorum.")
    boolean all;

    @Option(
            names = "--from",
            paramLabel = "NODE",
            description =
                    "Continue with the log of this node, instead of the best one. Without loss: on its side of a cut.")
    @Nullable String from;

    @Option(
            names = "--accept-loss",
            paramLabel = "TOKEN",
            description = "Recover, if the state is still that of the dry run with this token.")
    @Nullable String token;

    @Option(
            names = "--reason",
            paramLabel = "TEXT",
            description = "An explanation, which the status shows for good.")
    String reason = "";

    @Option(
            names = {"-y", "--yes"},
            description = "Do not ask before a recovery that loses nothing.")
    boolean yes;

    @Option(
            names = "--last-resort",
            description =
                    "Begin a new history even if nothing seems to be lost, as when the missing nodes have gone on without these.")
    boolean isLastResort;

    @Override
    int run(OperationContext context) {
        List<Integer> named = numbers(partitions, all);
        if (dryRun ? token != null : token == null && isLastResort) {
            throw usage(
                    "use --dry-run first, and then --accept-loss with the token that it prints");
        }
        Recovery recovery =
                dryRun || token != null
                        ? Recovery.run(context, named, from, isLastResort, token, reason)
                        : Recovery.runWithoutLoss(context, named, from, this::ask);
        RecoveryPlan plan = recovery.plan();
        if (!common.json) {
            Style style = terminal().outStyle();
            Table table =
                    new Table(
                            "partition",
                            "from",
                            "events kept",
                            "events lost",
                            "may lose events after",
                            "not answering");
            for (RecoveryPlan.Step step : plan.steps()) {
                table.row(
                        Integer.toUnsignedString(step.partition()),
                        step.node(),
                        "%,d".formatted(step.keptEvents()),
                        step.lossless() ? "none" : "%,d or more".formatted(step.knownLostEvents()),
                        step.lossless()
                                ? "-"
                                : step.lastSafeSequence() < 0
                                        ? "the start"
                                        : "sequence " + step.lastSafeSequence(),
                        String.join(" ", step.missingNodes()));
            }
            terminal().print(table);
            recovery.problems().forEach(line -> printLine(style.bad("not possible: ") + line));
        }
        if (dryRun && plan.isLossless()) {
            print(
                    "dry run",
                    recovery.describe() + ". Repeat the command without --dry-run",
                    recovery.toJson());
        } else if (dryRun) {
            print(
                    "dry run",
                    "%s. To accept this loss, repeat the command with --accept-loss %s instead of --dry-run"
                            .formatted(recovery.describe(), plan.token()),
                    recovery.toJson());
        } else {
            print("recovered", recovery);
        }
        return plan.obstacles().isEmpty() ? 0 : 1;
    }

    private void ask() {
        if (!yes) {
            requireConsent(
                    "continue without the nodes that do not answer, which must never have gone on without these",
                    "nothing was changed");
        }
    }
}
