package io.ridgeline.cli.cluster;

import io.ridgeline.admin.Admin;
import io.ridgeline.admin.ClusterJson;
import io.ridgeline.admin.LayoutStatus;
import io.ridgeline.admin.LayoutUpdate;
import io.ridgeline.admin.PartitionNumbers;
import io.ridgeline.cli.output.Style;
import io.ridgeline.cli.output.Table;
import io.ridgeline.cli.output.Terminal;
import java.time.Duration;
import java.util.List;

/// Prints layouts, their changes and their progress.
record LayoutPrinter(Terminal terminal, boolean json) {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    /// Prints the progress to standard error until a layout of at least a version is settled.
    LayoutStatus follow(Admin operations, long version) throws InterruptedException {
        terminal.flush();

        String printed = "";
        while (true) {
            LayoutStatus layout = operations.layout();
            if (layout.version() >= version && layout.settled()) {
                return layout;
            }
            String progress = progress(layout);
            if (!json && !progress.equals(printed)) {
                terminal.err().println("remaining: " + progress);
                printed = progress;
            }
            Thread.sleep(POLL_INTERVAL);
        }
    }

    void layout(LayoutStatus layout) {
        if (!json) {
            List<LayoutStatus.Partition> ofClients =
                    layout.partitions().stream()
                            .filter(each -> each.partition() != LayoutStatus.SYSTEM_PARTITION)
                            .filter(each -> !each.planned() && !layout.hasEnded(each))
                            .toList();
            Table nodes = new Table("node", "zone", "replicas", "coordinates");
            for (LayoutStatus.Node node : layout.nodes()) {
                nodes.row(
                        node.node(),
                        !node.zone().isEmpty() && node.zone().equals(layout.preferredZone())
                                ? node.zone() + " (preferred)"
                                : node.zone(),
                        ofClients.stream()
                                .filter(each -> each.nodes().contains(node.node()))
                                .count(),
                        ofClients.stream()
                                .filter(each -> each.coordinator().equals(node.node()))
                                .count());
            }
            print(nodes);
            Table partitions =
                    new Table(
                            "partition", "should be on", "is on", "coordinator", "bucket", "state");
            for (LayoutStatus.Partition each : layout.partitions()) {
                partitions.row(
                        Integer.toUnsignedString(each.partition()),
                        String.join(",", each.nodes()),
                        String.join(",", each.members()),
                        each.coordinator(),
                        each.partition() == LayoutStatus.SYSTEM_PARTITION ? "-" : each.bucket(),
                        state(layout, each));
            }
            print(partitions);
            moves(layout.remainingMoves());
        }
        state(layout);
    }

    private static String state(LayoutStatus layout, LayoutStatus.Partition partition) {
        if (partition.planned()) {
            return "planned, waits for " + PartitionNumbers.list(partition.parents());
        } else if (partition.children().isEmpty() || layout.hasEnded(partition)) {
            return PartitionNumbers.state(partition.children());
        }
        return "ending, will continue in " + PartitionNumbers.list(partition.children());
    }

    /// Prints one line that says whether a layout is settled.
    void state(LayoutStatus layout) {
        if (json) {
            terminal.json(ClusterJson.of(layout));
            return;
        }
        Style style = terminal.outStyle();
        String name = "layout " + layout.version();
        terminal.line(
                (layout.settled()
                                ? style.good(name + " is settled: ")
                                : style.warning(name + " is not settled: "))
                        + progress(layout));
    }

    private static String progress(LayoutStatus layout) {
        List<String> silent =
                layout.nodes().stream()
                        .filter(node -> !node.responds())
                        .map(LayoutStatus.Node::node)
                        .toList();
        List<String> unknown =
                layout.partitions().stream()
                        .filter(each -> !layout.settled() && each.coordinator().isEmpty())
                        .filter(each -> !each.planned())
                        .map(each -> Integer.toUnsignedString(each.partition()))
                        .toList();
        List<Integer> ending =
                layout.partitions().stream()
                        .filter(each -> !each.children().isEmpty() && !layout.hasEnded(each))
                        .map(LayoutStatus.Partition::partition)
                        .toList();
        return LayoutUpdate.summary(layout.remainingMoves(), layout.remainingTime())
                + (ending.isEmpty()
                        ? ""
                        : "; waiting for the end of " + PartitionNumbers.format(ending))
                + (unknown.isEmpty()
                        ? ""
                        : "; no coordinator of partition " + String.join(", ", unknown))
                + (silent.isEmpty()
                        ? ""
                        : "; no answer from " + String.join(", ", silent) + " (start or replace)");
    }

    void moves(List<LayoutStatus.Move> moves) {
        if (moves.isEmpty()) {
            return;
        }
        Table table = new Table("partition", "from", "to", "bytes");
        for (LayoutStatus.Move move : moves) {
            table.row(
                    Integer.toUnsignedString(move.partition()),
                    move.from(),
                    move.to(),
                    "%,d".formatted(move.bytes()));
        }
        print(table);
    }

    private void print(Table table) {
        terminal.print(table);
        terminal.line("");
    }
}
