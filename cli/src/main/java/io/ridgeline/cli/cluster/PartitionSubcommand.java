package io.ridgeline.cli.cluster;

import io.ridgeline.admin.OperationContext;
import io.ridgeline.admin.OperationResult;
import io.ridgeline.cli.command.ClientCommand;
import io.ridgeline.client.RidgelineClient;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Option;

/// The options and the output that the subcommands of `ridgeline partition` share.
abstract class PartitionSubcommand extends ClientCommand {

    @Option(names = "--dry-run", description = "Change nothing; print what would happen.")
    boolean dryRun;

    @Override
    public final Integer call() throws IOException {
        try (RidgelineClient client = connect()) {
            return run(new OperationContext(client, dryRun));
        }
    }

    /// {@return the exit code}
    abstract int run(OperationContext context) throws IOException;

    /// Prints a result, for people or as JSON.
    final void print(String label, OperationResult result) {
        print(dryRun ? "dry run" : label, result.describe(), result.toJson());
    }

    /// {@return the numbers of the partitions on the command line; empty for `--all`}
    final List<Integer> numbers(List<String> partitions, boolean all) {
        if (all != partitions.isEmpty()) {
            throw usage("name the partitions, or use --all");
        }
        return partitions.stream().map(this::number).distinct().toList();
    }
}
