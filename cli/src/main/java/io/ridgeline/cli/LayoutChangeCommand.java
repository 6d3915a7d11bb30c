package io.ridgeline.cli;

import io.ridgeline.client.LayoutChange;
import io.ridgeline.client.LayoutPlan;
import io.ridgeline.client.Operations;
import io.ridgeline.client.RidgelineClient;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// A command that changes the layout.
abstract class LayoutChangeCommand implements Callable<Integer> {
    @Spec CommandSpec spec;
    @Mixin CommonOptions common = new CommonOptions();
    @Mixin ServerOptions server = new ServerOptions();

    @Option(
            names = "--dry-run",
            description = "Change nothing; print the moves, their size and their duration.")
    boolean dryRun;

    @Option(names = "--wait", description = "Print the progress until the change is complete.")
    boolean waits;

    @SuppressWarnings("NullAway.Init") // set by picocli
    LayoutChangeCommand() {}

    abstract LayoutChange change();

    /// {@return the parents of a split or merge}
    List<Integer> endingPartitions() {
        return List.of();
    }

    @Override
    public final Integer call() throws InterruptedException {
        if (dryRun && waits) {
            throw new ParameterException(
                    spec.commandLine(), "a dry run moves nothing: use either --dry-run or --wait");
        }
        LayoutChange change = change();
        Terminal terminal = ((Ridgeline) spec.root().userObject()).terminal();
        LayoutPrinter printer = new LayoutPrinter(terminal, common.json);
        try (RidgelineClient client = server.connect(terminal)) {
            Operations operations = client.operations();
            LayoutPlan plan =
                    dryRun ? operations.planLayout(change) : operations.changeLayout(change);
            printer.plan(plan, endingPartitions(), dryRun);
            if (waits) {
                printer.state(printer.follow(operations, plan.layout().version()));
            } else if (!dryRun && !common.json && !plan.layout().settled()) {
                terminal.line("Keep all nodes running until 'ridgeline layout --wait' returns.");
            }
        }
        return 0;
    }
}
