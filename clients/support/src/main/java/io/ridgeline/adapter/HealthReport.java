package io.ridgeline.adapter;

import io.ridgeline.api.v1.GetStatusResponse;
import io.ridgeline.client.ClusterCalls;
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
            GetStatusResponse status = ClusterCalls.of(client).status();
            return new HealthReport(
                    status.getReady(),
                    Map.of(
                            "cluster",
                            status.getCluster(),
                            "node",
                            status.getNode(),
                            "version",
                            status.getVersion()));
        } catch (RidgelineException e) {
            return new HealthReport(
                    false, Map.of("code", e.code().name(), "error", e.getMessage()));
        }
    }
}
