package io.ridgeline.cli;

import io.ridgeline.client.ClusterHealth;
import io.ridgeline.client.Operations;
import java.util.List;
import java.util.Locale;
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
        description = "List, move, split, merge, verify, repair or recover a partition.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            PartitionListCommand.class,
            PartitionCommand.Transfer.class,
            MoveCommand.class,
            SplitCommand.class,
            MergeCommand.class,
            ReplicaCommand.Sync.class,
            ReplicaCommand.Drain.class,
            ReplicaCommand.Return.class,
            ReplicaCommand.Rebuild.class,
            VerifyCommand.class,
            RecoverCommand.class,
            RejoinCommand.class
        })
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
    static final class Transfer extends PartitionSubcommand {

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
        int run(Operations operations) {
            if (partition.isEmpty() == from.isEmpty()) {
                throw new ParameterException(spec.commandLine(), "give either PARTITION or --from");
            }
            for (int number :
                    from.isEmpty()
                            ? List.of(number(partition))
                            : coordinated(operations.health())) {
                transfer(operations, number);
            }
            return 0;
        }

        private List<Integer> coordinated(ClusterHealth health) {
            List<Integer> partitions =
                    health.coordinatedBy(from).stream()
                            .filter(number -> health.nodes(number).contains(node))
                            .toList();
            if (partitions.isEmpty()) {
                throw refused(
                        "%s coordinates no partition that %s holds; see 'ridgeline partition list'"
                                .formatted(from, node));
            }
            return partitions;
        }

        private void transfer(Operations operations, int number) {
            String name = Integer.toUnsignedString(number);
            if (dryRun) {
                check(operations.health(), number);
                print(
                        "",
                        "%s can take over partition %s".formatted(node, name),
                        json -> json.replica(number, node, "unchanged"));
                return;
            } else if (force) {
                operations.takeOver(number, node);
            } else {
                operations.transfer(number, node);
            }
            print(
                    "transferred",
                    "%s coordinates partition %s".formatted(node, name),
                    json -> json.transferred(number, node));
        }

        private void check(ClusterHealth health, int number) {
            if (force
                    && health.replica(number, node).isEmpty()
                    && health.nodes(number).contains(node)) {
                // The coordinator does not answer, and a forced transfer does not need it.
                return;
            }
            String degraded = replica(health, number, node).degraded();
            if (!degraded.isEmpty() && !(force && degraded.equals("BEHIND"))) {
                throw refused(
                        "the replica on %s is %s; choose another one, or see 'ridgeline status'"
                                .formatted(node, degraded.toLowerCase(Locale.ROOT)));
            }
        }
    }
}
