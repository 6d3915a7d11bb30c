package io.ridgeline.cli.cluster;

import io.ridgeline.admin.DrainedReplicas;
import io.ridgeline.admin.OperationContext;
import io.ridgeline.admin.ReplicaAction;
import io.ridgeline.admin.ReplicaChange;
import io.ridgeline.cli.output.Progress;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The commands for the replicas of a partition: `sync`, `drain`, `return` and `rebuild`.
abstract class ReplicaCommand extends PartitionSubcommand {
    /// A command that names its replica.
    abstract static class OfOneReplica extends ReplicaCommand {
        @Parameters(paramLabel = "PARTITION", description = "The number of the partition.")
        String partition = "";

        @Option(
                names = "--node",
                paramLabel = "NODE",
                required = true,
                description = "The node of the replica.")
        String node = "";

        final int change(OperationContext context, ReplicaAction action, boolean waits) {
            return report(
                    context, ReplicaChange.run(context, number(partition), node, action), waits);
        }
    }

    @Command(
            name = "sync",
            description = "Let a replica catch up now, and show the progress.",
            footer = {
                "",
                "Replicas catch up by themselves. This lifts the rate limit of a new or rebuilt one, and waits."
            })
    static final class Sync extends OfOneReplica {
        @Override
        int run(OperationContext context) {
            return report(context, ReplicaChange.sync(context, number(partition), node), true);
        }
    }

    @Command(
            name = "drain",
            description = "Take a replica out of service.",
            footer = {
                "",
                "It stops voting, coordinating and serving reads, and keeps its data. Refused if fewer than a quorum of intact copies would remain."
            })
    static final class Drain extends OfOneReplica {
        @Override
        int run(OperationContext context) {
            return change(context, ReplicaAction.DRAIN, false);
        }
    }

    /// The option of a command after which a replica has to catch up before it counts again.
    static final class Readmission {
        @Option(
                names = "--wait",
                description = "Wait until it counts again, and show the progress.")
        boolean waits;
    }

    @Command(
            name = "return",
            description = "Bring drained replicas back.",
            footer = {
                "",
                "Each counts again once it has caught up. A recovery without loss drains the replicas that it leaves out."
            })
    static final class Return extends ReplicaCommand {
        @Parameters(
                paramLabel = "PARTITION",
                arity = "0..1",
                description = "The number of the partition.")
        String partition = "";

        @Option(names = "--all", description = "All drained replicas of the node or the zone.")
        boolean all;

        @Option(names = "--node", paramLabel = "NODE", description = "The node of the replica.")
        String node = "";

        @Option(
                names = "--in-zone",
                paramLabel = "ZONE",
                description = "With --all: all nodes of a zone.")
        String zone = "";

        @Mixin Readmission readmission = new Readmission();

        @Override
        int run(OperationContext context) {
            if (all != partition.isEmpty()
                    || node.isEmpty() == zone.isEmpty()
                    || (!all && node.isEmpty())) {
                throw usage("give PARTITION and --node, or --all and either --node or --in-zone");
            }
            List<ReplicaChange> changes =
                    all
                            ? DrainedReplicas.returnAll(
                                    context,
                                    node.isEmpty()
                                            ? DrainedReplicas.nodesIn(context, zone)
                                            : List.of(node))
                            : List.of(
                                    ReplicaChange.run(
                                            context,
                                            number(partition),
                                            node,
                                            ReplicaAction.RETURN));
            if (changes.isEmpty() && !common.json) {
                printLine("no replica is drained there");
            }
            changes.forEach(change -> report(context, change, readmission.waits));
            return 0;
        }
    }

    @Command(
            name = "rebuild",
            description = "Delete a replica, and copy it anew from the others.",
            footer = {
                "",
                "Its node copies at most ridgeline.limits.copy-rate. Refused if fewer than a quorum of intact copies would remain."
            })
    static final class Rebuild extends OfOneReplica {
        @Mixin Readmission readmission = new Readmission();

        @Override
        int run(OperationContext context) {
            return change(context, ReplicaAction.REBUILD, readmission.waits);
        }
    }

    /// Prints the state of the replica.
    ///
    /// @param waits whether to show the progress until it is intact and up to date
    /// @return the exit code
    final int report(OperationContext context, ReplicaChange change, boolean waits) {
        ReplicaChange result = change;
        if (waits && !dryRun) {
            try (Progress progress = Progress.start(terminal(), !common.json, "entries copied")) {
                result =
                        change.awaitCatchUp(
                                context,
                                replica -> {
                                    long copied = replica.entries() - replica.missingEntries();
                                    progress.set((double) copied / replica.entries(), copied);
                                });
            }
        }
        print(result.state().toString(), result);
        return 0;
    }
}
