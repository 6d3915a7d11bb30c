package io.ridgeline.cli.cluster;

import io.ridgeline.admin.Admin;
import io.ridgeline.cli.command.ClientCommand;
import io.ridgeline.client.RidgelineClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "layout", description = "Print where the partitions should be, and where they are.")
public final class LayoutCommand extends ClientCommand {

    @Option(names = "--wait", description = "Print the progress until all changes are complete.")
    boolean waits;

    @Override
    public Integer call() throws InterruptedException {
        LayoutPrinter printer = new LayoutPrinter(terminal(), common.json);
        try (RidgelineClient client = connect()) {
            printer.layout(waits ? printer.follow(Admin.of(client), 0) : Admin.of(client).layout());
        }
        return 0;
    }
}
