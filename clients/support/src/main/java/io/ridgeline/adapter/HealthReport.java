package io.ridgeline.adapter;

import io.ridgeline.client.NodeStatus;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import java.util.Map;
import java.util.TreeMap;

/// The result of a health check, in a form that any framework can show.
///
/// @param up whether the check has passed
/// @param details for the health endpoint
public record HealthReport(boolean up, Map<String, String> details) {
    /// {@return a report that is up if both are, with the details of both} Different values of one
    /// key are joined.
    public HealthReport and(HealthReport other) {
        Map<String, String> all = new TreeMap<>(details);
        other.details.forEach((key, value) ->
                all.merge(key, value, (own, next) -> own.equals(next) ? own : own + "; " + next));
        return new HealthReport(up && other.up, all);
    }

    /// Asks whether a node answers and is ready. Blocks for at most the client's timeout, and needs
    /// no particular role.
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
