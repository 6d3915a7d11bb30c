package io.ridgeline.cli;

import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.Operations;
import io.ridgeline.client.QuorumRecovery;
import io.ridgeline.client.RecoveryPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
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
    int run(Operations operations) {
        List<Integer> named = numbers(partitions, all);
        if (dryRun == (token != null)) {
            throw new ParameterException(
                    spec.commandLine(),
                    "use --dry-run first, and then --accept-loss with the token that it prints");
        }
        QuorumRecovery recovery = operations.recovery();
        RecoveryPlan plan = recovery.plan(all ? recovery.unavailablePartitions() : named, from);
        if (plan.steps().isEmpty()) {
            throw refused(
                    plan.obstacles().isEmpty()
                            ? "all partitions have a quorum; there is nothing to recover"
                            : String.join("\n", describe(plan.obstacles())));
        } else if (dryRun) {
            return report(
                    plan,
                    "nothing was changed. To accept this loss, repeat the command with --accept-loss %s instead of --dry-run"
                            .formatted(plan.token()));
        } else if (!plan.token().equals(token)) {
            throw refused(
                    "nothing was changed: the state is not that of this token; repeat the dry run");
        }
        SortedMap<Integer, String> failures = recovery.recover(plan, reason);
        failures.putAll(plan.obstacles());
        List<RecoveryPlan.Step> done =
                plan.steps().stream()
                        .filter(step -> !failures.containsKey(step.partition()))
                        .toList();
        if (done.isEmpty()) {
            throw new UserError(
                    ErrorCode.INDETERMINATE.name(),
                    String.join("\n", describe(failures))
                            + "\nsee 'ridgeline status', and repeat the dry run",
                    Map.of());
        }
        return report(
                new RecoveryPlan(done, failures, plan.token()),
                "each has a single copy now. Replace the lost nodes with 'ridgeline node replace'; 'ridgeline status' lists the replicas that must rejoin");
    }

    private int report(RecoveryPlan plan, String summary) {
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
            table.lines(style).forEach(terminal()::line);
            describe(plan.obstacles())
                    .forEach(line -> terminal().line(style.bad("not possible: ") + line));
        }
        print("recovered", summary, json -> json.recovery(plan, !dryRun));
        return plan.obstacles().isEmpty() ? 0 : 1;
    }

    private static List<String> describe(SortedMap<Integer, String> reasons) {
        return reasons.entrySet().stream()
                .map(each ->
                        "partition %s: %s"
                                .formatted(
                                        Integer.toUnsignedString(each.getKey()), each.getValue()))
                .toList();
    }
}
