package io.ridgeline.admin;

import io.ridgeline.admin.json.JsonFields;
import java.util.List;
import java.util.Locale;

/// Makes another node the coordinator of a partition.
public record Transfer(int partition, String node, boolean dryRun) implements OperationResult {
    /// {@return the partitions that one node coordinates and another one holds; at least one}
    public static List<Integer> candidates(OperationContext context, String from, String to) {
        ClusterHealth health = context.health();
        List<Integer> partitions =
                health.coordinatedBy(from).stream()
                        .filter(number -> health.nodes(number).contains(to))
                        .toList();
        if (partitions.isEmpty()) {
            throw OperationException.refused(
                    "%s coordinates no partition that %s holds; see 'ridgeline partition list'"
                            .formatted(from, to));
        }
        return partitions;
    }

    /// Transfers a partition, or checks that the node can take it over.
    ///
    /// @param force whether to do without the consent of the present coordinator
    public static Transfer run(
            OperationContext context, int partition, String node, boolean force) {
        if (context.dryRun()) {
            check(context, partition, node, force);
        } else if (force) {
            context.admin().takeOver(partition, node);
        } else {
            context.admin().transfer(partition, node);
        }
        return new Transfer(partition, node, context.dryRun());
    }

    private static void check(OperationContext context, int partition, String node, boolean force) {
        ClusterHealth health = context.health();
        if (force
                && health.replica(partition, node).isEmpty()
                && health.nodes(partition).contains(node)) {
            // The coordinator does not answer, and a forced transfer does not need it.
            return;
        }
        ReplicaState state = ReplicaState.of(context.replica(partition, node));
        if (state != ReplicaState.INTACT && !(force && state == ReplicaState.BEHIND)) {
            throw OperationException.refused(
                    "the replica on %s is %s; choose another one, or see 'ridgeline status'"
                            .formatted(node, state.name().toLowerCase(Locale.ROOT)));
        }
    }

    @Override
    public String describe() {
        return node
                + (dryRun ? " can take over " : " coordinates ")
                + PartitionNumbers.name(partition);
    }

    @Override
    public JsonFields toJson() {
        JsonFields json = JsonFields.partition(partition);
        return dryRun
                ? json.put("node", node).put("state", ReplicaChange.State.UNCHANGED)
                : json.put("coordinator", node);
    }
}
