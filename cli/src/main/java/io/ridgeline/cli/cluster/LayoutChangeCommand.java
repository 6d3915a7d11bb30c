package io.ridgeline.cli.cluster;

import io.ridgeline.admin.Admin;
import io.ridgeline.admin.LayoutChange;
import io.ridgeline.admin.LayoutStatus;
import io.ridgeline.admin.LayoutUpdate;
import io.ridgeline.admin.OperationContext;
import io.ridgeline.cli.command.ClientCommand;
import io.ridgeline.cli.output.Terminal;
import io.ridgeline.client.RidgelineClient;
import java.util.List;
import picocli.CommandLine.Option;

/// A command that changes the layout.
abstract class LayoutChangeCommand extends ClientCommand {

    @Option(
            names = "--dry-run",
            description = "Change nothing; print the moves, their size and their duration.")
    boolean dryRun;

    @Option(names = "--wait", description = "Print the progress until the change is complete.")
    boolean waits;

    abstract LayoutChange change();

    /// {@return the parents of a split or merge}
    List<Integer> endingPartitions() {
        return List.of();
    }

    LayoutUpdate run(OperationContext context, LayoutChange change) {
        return LayoutUpdate.run(context, change, endingPartitions());
    }

    @Override
    public final Integer call() throws InterruptedException {
        if (dryRun && waits) {
            throw usage("a dry run moves nothing: use either --dry-run or --wait");
        }
        LayoutChange change = change();
        Terminal terminal = terminal();
        LayoutPrinter printer = new LayoutPrinter(terminal, common.json);
        try (RidgelineClient client = connect()) {
            LayoutUpdate update = run(new OperationContext(client, dryRun), change);
            LayoutStatus layout = update.plan().layout();
            if (!common.json) {
                printer.moves(update.plan().moves());
            }
            print(
                    dryRun ? "dry run" : "layout " + layout.version(),
                    update.describe(),
                    update.toJson());
            if (waits) {
                printer.state(printer.follow(Admin.of(client), layout.version()));
            } else if (!dryRun && !common.json && !layout.settled()) {
                terminal.line("Keep all nodes running until 'ridgeline layout --wait' returns.");
            }
        }
        return 0;
    }
}
