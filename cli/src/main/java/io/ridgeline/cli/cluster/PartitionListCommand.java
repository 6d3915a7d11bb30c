package io.ridgeline.cli.cluster;

import io.ridgeline.admin.Admin;
import io.ridgeline.admin.PartitionNumbers;
import io.ridgeline.api.v1.NodeDetails;
import io.ridgeline.api.v1.PartitionDetails;
import io.ridgeline.api.v1.ReplicaLag;
import io.ridgeline.api.v1.TakeoverDetails;
import io.ridgeline.cli.command.MonitoringCommand;
import io.ridgeline.cli.output.Table;
import io.ridgeline.cli.output.Units;
import io.ridgeline.client.RidgelineClient;
import java.util.Comparator;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;

@Command(
        name = "list",
        description = "Print the coordinator, lag and last takeover of each partition.")
final class PartitionListCommand extends MonitoringCommand {
    /// The coordinator of the highest epoch knows a partition best.
    private static final Comparator<PartitionDetails> KNOWLEDGE =
            Comparator.comparingLong(PartitionDetails::getEpoch)
                    .thenComparingInt(PartitionDetails::getReplicasCount);

    @Override
    protected void run(RidgelineClient client) {
        SortedMap<Integer, PartitionDetails> partitions = new TreeMap<>(Integer::compareUnsigned);
        for (NodeDetails node : answered(Admin.of(client).monitoring().nodes()).values()) {
            node.getPartitionsList()
                    .forEach(each ->
                            partitions.merge(
                                    each.getPartition(), each, BinaryOperator.maxBy(KNOWLEDGE)));
        }
        Table table =
                new Table(
                        "partition",
                        "coordinator",
                        "epoch",
                        "events",
                        "unconfirmed",
                        "continues in",
                        "last takeover",
                        "lag");
        for (PartitionDetails each : partitions.values()) {
            TakeoverDetails takeover = each.getLastTakeover();
            boolean hasCoordinator = each.getReplicasCount() > 0;
            table.row(
                    Integer.toUnsignedString(each.getPartition()),
                    hasCoordinator ? each.getCoordinator() : "",
                    each.getEpoch(),
                    "%,d".formatted(each.getWatermark() + 1),
                    each.getUnconfirmedEntries(),
                    PartitionNumbers.list(each.getChildrenList()),
                    each.hasLastTakeover()
                            ? Units.time(takeover.getTimeMillis()) + " " + takeover.getCause()
                            : "",
                    hasCoordinator
                            ? each.getReplicasList().stream()
                                    .filter(lag ->
                                            lag.getSeconds() > 0 || !lag.getDegraded().isEmpty())
                                    .map(PartitionListCommand::describe)
                                    .collect(Collectors.joining("; "))
                            : "unknown");
        }
        print(partitions.values(), table, "the nodes that answer hold no partitions");
    }

    private static String describe(ReplicaLag lag) {
        String replica = (lag.getNode() + " " + lag.getDegraded().toLowerCase(Locale.ROOT)).strip();
        return lag.getSeconds() == 0
                ? replica
                : "%s: %,d entries, %s, %s"
                        .formatted(
                                replica,
                                lag.getEntries(),
                                Units.bytes(lag.getBytes()),
                                Units.duration(lag.getSeconds()));
    }
}
