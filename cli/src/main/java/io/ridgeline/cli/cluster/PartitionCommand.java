package io.ridgeline.cli.cluster;

import io.ridgeline.admin.OperationContext;
import io.ridgeline.admin.Transfer;
import io.ridgeline.cli.command.CommandGroup;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "partition",
        description = "List, move, split, merge, verify, repair or recover a partition.",
        subcommands = {
            PartitionListCommand.class,
            PartitionCommand.TransferCommand.class,
            MoveCommand.class,
            SplitCommand.class,
            MergeCommand.class,
            QuorumCommand.class,
            ReplicaCommand.Sync.class,
            ReplicaCommand.Drain.class,
            ReplicaCommand.Return.class,
            ReplicaCommand.Rebuild.class,
            VerifyCommand.class,
            RecoverCommand.class,
            RejoinCommand.class
        })
public final class PartitionCommand extends CommandGroup {

    @Command(
            name = "transfer",
            description = "Let another node coordinate a partition.",
            footer = {
                "",
                "Writes wait for a moment, but none fails. The partition stays there until that node"
                        + " stops, fails or falls sick."
            })
    static final class TransferCommand extends PartitionSubcommand {

        @Parameters(
                paramLabel = "PARTITION",
                arity = "0..1",
                description = "The number of the partition.")
        String partition = "";

        @Option(
                names = "--from",
                paramLabel = "NODE",
                description =
                        "Instead of PARTITION: all that this node coordinates and the other one holds.")
        String from = "";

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

        @Override
        int run(OperationContext context) {
            if (partition.isEmpty() == from.isEmpty()) {
                throw usage("give either PARTITION or --from");
            }
            for (int number :
                    from.isEmpty()
                            ? List.of(number(partition))
                            : Transfer.candidates(context, from, node)) {
                print("transferred", Transfer.run(context, number, node, force));
            }
            return 0;
        }
    }
}
