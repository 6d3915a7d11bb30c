package io.ridgeline.cli;

import io.ridgeline.cli.json.JsonLines;
import io.ridgeline.client.ClusterHealth;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.Operations;
import io.ridgeline.client.RidgelineClient;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/// The options and the output that the subcommands of `ridgeline partition` share.
abstract class PartitionSubcommand implements Callable<Integer> {
    @ParentCommand PartitionCommand parent;
    @Spec CommandSpec spec;
    @Mixin CommonOptions common = new CommonOptions();
    @Mixin ServerOptions server = new ServerOptions();

    @Option(names = "--dry-run", description = "Change nothing; print what would happen.")
    boolean dryRun;

    @SuppressWarnings("NullAway.Init") // set by picocli
    PartitionSubcommand() {}

    @Override
    public final Integer call() throws IOException {
        try (RidgelineClient client = server.connect(terminal())) {
            return run(client.operations());
        }
    }

    /// {@return the exit code}
    abstract int run(Operations operations) throws IOException;

    final Terminal terminal() {
        return parent.ridgeline.terminal();
    }

    /// Prints a result, for people or as JSON.
    final void print(String label, String text, Consumer<JsonLines> json) {
        if (common.json) {
            JsonLines lines = new JsonLines(terminal().out());
            json.accept(lines);
            lines.flush();
        } else {
            terminal().line(terminal().outStyle().good(dryRun ? "dry run: " : label + ": ") + text);
        }
        terminal().flush();
    }

    /// {@return the number of a partition on the command line}
    final int number(String partition) {
        return PartitionNumbers.parse(partition, spec);
    }

    /// {@return the numbers of the partitions on the command line; empty for `--all`}
    final List<Integer> numbers(List<String> partitions, boolean all) {
        if (all != partitions.isEmpty()) {
            throw new ParameterException(spec.commandLine(), "name the partitions, or use --all");
        }
        return partitions.stream().map(this::number).distinct().toList();
    }

    /// {@return a replica as its coordinator sees it}
    static ClusterHealth.Replica replica(ClusterHealth health, int partition, String node) {
        return health.replica(partition, node)
                .orElseThrow(() ->
                        refused(
                                "partition %s has no coordinator, or no replica on %s; see 'ridgeline status'"
                                        .formatted(Integer.toUnsignedString(partition), node)));
    }

    static UserError refused(String message) {
        return new UserError(ErrorCode.COMMAND_REFUSED.name(), message, Map.of());
    }
}
