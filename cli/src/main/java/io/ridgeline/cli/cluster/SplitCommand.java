package io.ridgeline.cli.cluster;

import io.ridgeline.admin.LayoutChange;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "split",
        description = "End a partition, and continue its keys in two new ones.",
        footer = {
            "",
            "Writes wait for a moment, but none fails. No event moves, and all checkpoints stay valid."
                    + " The children begin on the same nodes; 'ridgeline balance' spreads them."
        })
final class SplitCommand extends LayoutChangeCommand {
    @Parameters(paramLabel = "PARTITION", description = "The number of the partition.")
    String partition = "";

    @Override
    LayoutChange change() {
        return LayoutChange.split(endingPartitions().getFirst());
    }

    @Override
    List<Integer> endingPartitions() {
        return List.of(number(partition));
    }
}
