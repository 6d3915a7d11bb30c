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
        description = "Last resort: continue partitions whose quorum is lost for good.",
        footer = {
            "",
            "This can lose acknowledged events, and cannot be undone. If the missing nodes can be started, do that instead.",
            "",
            "Run it with --dry-run first, which states the loss and prints the token for --accept-loss."
        })
final class RecoverCommand extends PartitionSubcommand {
    @Parameters(paramLabel = "PARTITION", description = "The numbers of the partitions.")
    List<String> partitions = new ArrayList<>();

    @Option(names = "--all", description = "All partitions without a quorum.")
    boolean all;

    @Option(
            names = "--from",
            paramLabel = "NODE",
            description = "Continue with the log of this node, instead of the best one.")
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

    @Override
    int run(OperationContext context) {
        List<Integer> named = numbers(partitions, all);
        if (dryRun == (token != null)) {
            throw usage(
                    "use --dry-run first, and then --accept-loss with the token that it prints");
        }
        Recovery recovery = Recovery.run(context, named, from, token, reason);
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
                        "%,d or more".formatted(step.knownLostEvents()),
                        step.lastSafeSequence() < 0
                                ? "the start"
                                : "sequence " + step.lastSafeSequence(),
                        String.join(" ", step.missingNodes()));
            }
            terminal().print(table);
            recovery.problems().forEach(line -> printLine(style.bad("not possible: ") + line));
        }
        if (dryRun) {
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
}
