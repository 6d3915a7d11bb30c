package io.ridgeline.cli.cluster;

import io.ridgeline.admin.LayoutChange;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "move", description = "Move a replica to another node.")
final class MoveCommand extends LayoutChangeCommand {
    @Parameters(paramLabel = "PARTITION", description = "The number of the partition.")
    String partition = "";

    @Option(
            names = "--from",
            paramLabel = "NODE",
            required = true,
            description = "A node that holds the partition.")
    String from = "";

    @Option(
            names = "--to",
            paramLabel = "NODE",
            required = true,
            description = "A node of the layout that does not.")
    String to = "";

    @Override
    LayoutChange change() {
        return LayoutChange.move(number(partition), from, to);
    }
}
