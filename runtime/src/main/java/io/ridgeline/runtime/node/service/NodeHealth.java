package io.ridgeline.runtime.node.service;

import io.ridgeline.api.v1.HealthFinding;
import io.ridgeline.api.v1.NodeDetails;
import io.ridgeline.runtime.monitoring.NodeMonitor;
import io.ridgeline.runtime.node.Node;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.eclipse.microprofile.health.HealthCheckResponse;

/// The health checks of a node. Orchestrators use the first three.
public final class NodeHealth {
    private static final Duration REPORT_INTERVAL = Duration.ofMillis(200);

    private final Node node;
    private final NodeMonitor monitor;

    NodeHealth(Node node, NodeMonitor monitor) {
        this.node = node;
        this.monitor = monitor;
    }

    /// {@return whether the data is recovered}
    public HealthCheckResponse started() {
        return response("recovered", node.hasStarted(), Map.of());
    }

    /// {@return whether the node [is ready][Node#isReady]}
    public HealthCheckResponse ready() {
        return response("coordinated", node.isReady(), Map.of());
    }

    /// {@return false if only a restart helps}
    public HealthCheckResponse live() {
        return response("buckets", node.isAlive(), Map.of());
    }

    /// {@return the check for load balancers} It is false unless the node is ready, and while
    /// callers should avoid it.
    public HealthCheckResponse traffic() {
        return response("preferred", wantsTraffic(), Map.of());
    }

    /// Reports the result of [#traffic] now, and then several times a second until the node stops.
    /// The health service of gRPC needs that, since its callers can watch for changes.
    public void reportTraffic(Consumer<Boolean> listener) {
        listener.accept(wantsTraffic());
        node.features()
                .context()
                .threads()
                .timer("grpc-health")
                .repeat(REPORT_INTERVAL, REPORT_INTERVAL, () -> listener.accept(wantsTraffic()));
    }

    private boolean wantsTraffic() {
        return node.isReady() && !node.features().health().isAvoided();
    }

    /// {@return the findings of the [NodeMonitor], for people and alerts} It is false if one is
    /// critical.
    public HealthCheckResponse well() {
        List<HealthFinding> findings =
                monitor.details().map(NodeDetails::getFindingsList).orElse(List.of());
        Map<String, Object> byCode = new LinkedHashMap<>();
        for (HealthFinding each : findings) {
            byCode.merge(
                    each.getCode(),
                    "%s: %s. %s".formatted(each.getNode(), each.getMessage(), each.getNextStep()),
                    (earlier, later) -> earlier + " " + later);
        }
        return response(
                "findings", findings.stream().noneMatch(HealthFinding::getCritical), byCode);
    }

    private static HealthCheckResponse response(String name, boolean up, Map<String, Object> data) {
        return new HealthCheckResponse(
                name,
                up ? HealthCheckResponse.Status.UP : HealthCheckResponse.Status.DOWN,
                data.isEmpty() ? Optional.empty() : Optional.of(data));
    }
}
