package io.ridgeline.cli;

import io.ridgeline.client.RidgelineClient;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

@Command(name = "layout", description = "Print where the partitions should be, and where they are.")
final class LayoutCommand implements Callable<Integer> {
    @ParentCommand Ridgeline ridgeline;
    @Mixin CommonOptions common = new CommonOptions();
    @Mixin ServerOptions server = new ServerOptions();

    @Option(names = "--wait", description = "Print the progress until all changes are complete.")
    boolean waits;

    @SuppressWarnings("NullAway.Init") // set by picocli
    LayoutCommand() {}

    @Override
    public Integer call() throws InterruptedException {
        LayoutPrinter printer = new LayoutPrinter(ridgeline.terminal(), common.json);
        try (RidgelineClient client = server.connect(ridgeline.terminal())) {
            printer.layout(
                    waits ? printer.follow(client.operations(), 0) : client.operations().layout());
        }
        return 0;
    }
}
