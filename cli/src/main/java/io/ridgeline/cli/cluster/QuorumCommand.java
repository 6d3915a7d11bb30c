package io.ridgeline.cli.cluster;

import io.ridgeline.admin.OperationContext;
import io.ridgeline.admin.QuorumChange;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "quorum",
        description = "Change the number of replicas that a write or a takeover needs.",
        footer = {
            "",
            "Both quorums together must exceed the number of replicas, and a takeover needs a majority. A lower write quorum makes events less durable, so the command asks first."
        })
final class QuorumCommand extends PartitionSubcommand {
    @Parameters(paramLabel = "PARTITION", description = "The numbers of the partitions.")
    List<String> partitions = new ArrayList<>();

    @Option(names = "--all", description = "All partitions except the system partition.")
    boolean all;

    @Option(
            names = "--write",
            paramLabel = "N",
            description = "The replicas that must store a write; by default the current number.")
    @Nullable Integer write;

    @Option(
            names = "--takeover",
            paramLabel = "N",
            description =
                    "The replicas that a new coordinator needs; by default as few as is safe.")
    @Nullable Integer takeover;

    @Option(names = "--yes", description = "Do not ask.")
    boolean yes;

    @Override
    int run(OperationContext context) {
        List<Integer> named = numbers(partitions, all);
        if (write == null && takeover == null) {
            throw usage("give --write, --takeover, or both");
        }
        List<QuorumChange> changes =
                (all ? context.partitions() : named)
                        .stream()
                                .map(each -> QuorumChange.plan(context, each, write, takeover))
                                .toList();
        if (!dryRun && !yes && changes.stream().anyMatch(QuorumChange::lowersDurability)) {
            changes.forEach(change -> terminal().note(change.describe()));
            requireConsent("lower the write quorum", "nothing was changed");
        }
        for (QuorumChange change : changes) {
            change.run(context);
            print(
                    dryRun ? "dry run" : "changed",
                    change.describe(),
                    change.toJson().put("dryRun", dryRun));
        }
        return 0;
    }
}
