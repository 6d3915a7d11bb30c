package io.ridgeline.cli.cluster;

import io.ridgeline.admin.LayoutChange;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "merge",
        description = "End two partitions, and continue their keys in a new one.",
        footer = {
            "",
            "Both must be in the same bucket; see 'ridgeline layout'. Writes wait for a moment, but"
                    + " none fails. All checkpoints stay valid."
        })
final class MergeCommand extends LayoutChangeCommand {
    @Parameters(
            index = "0",
            paramLabel = "FIRST",
            description = "The partition on whose nodes the new one begins.")
    String first = "";

    @Parameters(
            index = "1",
            paramLabel = "SECOND",
            description = "The other partition, which moves to these nodes first.")
    String second = "";

    @Override
    LayoutChange change() {
        List<Integer> parents = endingPartitions();
        return LayoutChange.merge(parents.getFirst(), parents.getLast());
    }

    @Override
    List<Integer> endingPartitions() {
        return List.of(number(first), number(second));
    }
}
