package io.ridgeline.adapter;

import io.ridgeline.client.NodeStatus;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import java.util.Map;

/// The health of a cluster as its client sees it.
///
/// @param up whether a node answers and is ready
/// @param details for the health endpoint
public record HealthReport(boolean up, Map<String, String> details) {
    /// Asks a node. Blocks for at most the client's timeout, and needs no particular role.
    public static HealthReport of(RidgelineClient client) {
        try {
            NodeStatus status = client.status();
            return new HealthReport(
                    status.ready(),
                    Map.of(
                            "cluster",
                            status.cluster(),
                            "node",
                            status.node(),
                            "version",
                            status.version()));
        } catch (RidgelineException e) {
            return new HealthReport(
                    false, Map.of("code", e.code().name(), "error", e.getMessage()));
        }
    }
}
