package io.ridgeline.cli;

import io.ridgeline.cli.json.JsonLines;
import io.ridgeline.client.Operations;
import io.ridgeline.client.RidgelineClient;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

@Command(
        name = "partition",
        description = "'partition transfer': let another node coordinate a partition.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {PartitionCommand.Transfer.class, MoveCommand.class, VerifyCommand.class})
final class PartitionCommand implements Runnable {
    @ParentCommand Ridgeline ridgeline;
    @Spec CommandSpec spec;
    @Mixin CommonOptions common = new CommonOptions();

    @SuppressWarnings("NullAway.Init") // set by picocli
    PartitionCommand() {}

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "a command is missing");
    }

    @Command(
            name = "transfer",
            description = "Let another node coordinate a partition.",
            footer = {
                "",
                "Writes wait for a moment, but none fails. The partition stays there until that node"
                        + " stops or fails."
            })
    static final class Transfer implements Callable<Integer> {
        @ParentCommand PartitionCommand partitions;
        @Spec CommandSpec spec;
        @Mixin CommonOptions common = new CommonOptions();
        @Mixin ServerOptions server = new ServerOptions();

        @Parameters(paramLabel = "PARTITION", description = "The number of the partition.")
        String partition = "";

        @Option(
                names = "--to",
                paramLabel = "NODE",
                required = true,
                description = "A node that holds the partition.")
        String node = "";

        @Option(
                names = "--force",
                description =
                        "Do not wait for the consent of the present coordinator, which may hang."
                                + " Writes can fail, but no acknowledged event is lost.")
        boolean force;

        @SuppressWarnings("NullAway.Init") // set by picocli
        Transfer() {}

        @Override
        public Integer call() {
            int number = number();
            Terminal terminal = partitions.ridgeline.terminal();
            try (RidgelineClient client = server.connect(terminal)) {
                Operations operations = client.operations();
                if (force) {
                    operations.takeOver(number, node);
                } else {
                    operations.transfer(number, node);
                }
            }
            if (common.json) {
                JsonLines lines = new JsonLines(terminal.out());
                lines.transferred(number, node);
                lines.flush();
            } else {
                terminal.line(
                        terminal.outStyle().good("transferred: ")
                                + "%s coordinates partition %s".formatted(node, partition));
            }
            return 0;
        }

        private int number() {
            try {
                return Integer.parseUnsignedInt(partition);
            } catch (NumberFormatException e) {
                throw new ParameterException(
                        spec.commandLine(),
                        "PARTITION must be a number, as in 'ridgeline status': '" + partition + "'",
                        e);
            }
        }
    }
}
