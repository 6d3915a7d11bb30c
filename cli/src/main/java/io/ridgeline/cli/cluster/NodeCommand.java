package io.ridgeline.cli.cluster;

import io.ridgeline.admin.LayoutChange;
import io.ridgeline.cli.command.CommandGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "node",
        description = "'node add|replace|remove': change the nodes that hold partitions.",
        subcommands = {NodeCommand.Add.class, NodeCommand.Replace.class, NodeCommand.Remove.class})
public final class NodeCommand extends CommandGroup {
    private static final String STOP_LATER =
            "Stop an old node only after its replicas have moved: use --wait.";

    @Command(name = "add", description = "Give new nodes their share of the partitions.")
    static final class Add extends LayoutChangeCommand {
        @Parameters(
                paramLabel = "NODE",
                arity = "1..*",
                description = "Nodes that 'ridgeline status' shows as alive.")
        String[] nodes = {};

        @Override
        LayoutChange change() {
            return LayoutChange.add(nodes);
        }
    }

    @Command(
            name = "replace",
            description = "Move all replicas of a node to a new one.",
            footer = {"", STOP_LATER})
    static final class Replace extends LayoutChangeCommand {
        @Parameters(paramLabel = "NODE", description = "The old node, which may have failed.")
        String node = "";

        @Option(
                names = "--by",
                paramLabel = "NODE",
                required = true,
                description = "A running node that is not in the layout.")
        String by = "";

        @Override
        LayoutChange change() {
            return LayoutChange.replace(node, by);
        }
    }

    @Command(
            name = "remove",
            description = "Move all replicas of some nodes to the others.",
            footer = {"", STOP_LATER})
    static final class Remove extends LayoutChangeCommand {
        @Parameters(
                paramLabel = "NODE",
                arity = "1..*",
                description = "The nodes, which may have failed.")
        String[] nodes = {};

        @Override
        LayoutChange change() {
            return LayoutChange.remove(nodes);
        }
    }
}
