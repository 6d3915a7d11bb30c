package io.ridgeline.cli.cluster;

import io.ridgeline.admin.OperationContext;
import io.ridgeline.admin.ReplicaAction;
import io.ridgeline.admin.ReplicaChange;
import io.ridgeline.cli.output.Progress;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The commands for one replica of a partition: `sync`, `drain`, `return` and `rebuild`.
abstract class ReplicaCommand extends PartitionSubcommand {
    @Parameters(paramLabel = "PARTITION", description = "The number of the partition.")
    String partition = "";

    @Option(
            names = "--node",
            paramLabel = "NODE",
            required = true,
            description = "The node of the replica.")
    String node = "";

    @Command(
            name = "sync",
            description = "Let a replica catch up now, and show the progress.",
            footer = {
                "",
                "Replicas catch up by themselves. This lifts the rate limit of a new or rebuilt one, and waits."
            })
    static final class Sync extends ReplicaCommand {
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
    static final class Drain extends ReplicaCommand {
        @Override
        int run(OperationContext context) {
            return change(context, ReplicaAction.DRAIN, false);
        }
    }

    /// A command after which the replica has to catch up before it counts again.
    abstract static class Readmission extends ReplicaCommand {
        @Option(
                names = "--wait",
                description = "Wait until it counts again, and show the progress.")
        boolean waits;
    }

    @Command(
            name = "return",
            description = "Bring a drained replica back.",
            footer = {"", "It counts again once it has caught up."})
    static final class Return extends Readmission {

        @Override
        int run(OperationContext context) {
            return change(context, ReplicaAction.RETURN, waits);
        }
    }

    @Command(
            name = "rebuild",
            description = "Delete a replica, and copy it anew from the others.",
            footer = {
                "",
                "Its node copies at most ridgeline.limits.copy-rate. Refused if fewer than a quorum of intact copies would remain."
            })
    static final class Rebuild extends Readmission {

        @Override
        int run(OperationContext context) {
            return change(context, ReplicaAction.REBUILD, waits);
        }
    }

    final int change(OperationContext context, ReplicaAction action, boolean waits) {
        return report(context, ReplicaChange.run(context, number(partition), node, action), waits);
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
