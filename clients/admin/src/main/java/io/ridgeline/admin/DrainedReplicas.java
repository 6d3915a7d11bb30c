package io.ridgeline.admin;

import java.util.ArrayList;
import java.util.List;

/// Returns all drained replicas of a node or a zone, as after a recovery without them.
public final class DrainedReplicas {
    private DrainedReplicas() {}

    /// {@return the nodes that the layout has in a zone}
    public static List<String> nodesIn(OperationContext context, String zone) {
        List<LayoutStatus.Node> all = context.admin().layout().nodes();
        List<String> nodes =
                all.stream()
                        .filter(node -> node.zone().equals(zone))
                        .map(LayoutStatus.Node::node)
                        .toList();
        if (nodes.isEmpty()) {
            throw OperationException.refused(
                    "nothing was changed: no node is in zone %s; see 'ridgeline layout'"
                            .formatted(zone));
        }
        return nodes;
    }

    /// Starts to return the drained replicas on some nodes.
    ///
    /// @return a change for each of them
    public static List<ReplicaChange> returnAll(OperationContext context, List<String> nodes) {
        ClusterHealth health = context.health();
        for (String node : nodes) {
            // A node that is still away would later join at a time that nobody has chosen.
            if (!health.isHeardByAll(node)) {
                throw OperationException.refused(
                        "nothing was changed: %s does not answer, or is cut off; bring it back, or return the other nodes with --node"
                                .formatted(node));
            } else if (!health.fenced(node).isEmpty()) {
                throw OperationException.refused(
                        "nothing was changed: %s is fenced, and may have events that no other node has; see 'ridgeline status'"
                                .formatted(node));
            }
        }
        List<ReplicaChange> changes = new ArrayList<>();
        for (String node : nodes) {
            for (ClusterHealth.Finding each : health.findings()) {
                if (each.node().equals(node) && each.code().equals("DRAINED")) {
                    changes.add(
                            ReplicaChange.run(
                                    context, each.partition(), node, ReplicaAction.RETURN));
                }
            }
        }
        return changes;
    }
}
