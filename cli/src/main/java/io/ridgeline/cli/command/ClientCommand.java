package io.ridgeline.cli.command;

import io.ridgeline.admin.PartitionNumbers;
import io.ridgeline.client.RidgelineClient;
import picocli.CommandLine.Mixin;

/// A command that connects to a cluster.
public abstract class ClientCommand extends Subcommand {
    @Mixin protected ServerOptions server = new ServerOptions();

    protected final RidgelineClient connect() {
        return server.connect(terminal());
    }

    /// {@return the number of a partition on the command line}
    protected final int number(String partition) {
        try {
            return PartitionNumbers.parse(partition);
        } catch (NumberFormatException _) {
            throw usage(
                    "PARTITION must be a number, as in 'ridgeline status': '" + partition + "'");
        }
    }
}
