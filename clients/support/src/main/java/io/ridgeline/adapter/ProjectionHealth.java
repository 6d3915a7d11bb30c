package io.ridgeline.adapter;

import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.projection.ProjectionStatus;
import io.ridgeline.client.projection.ReadModel;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Checks the projections that a client has started. Each has a detail `projection.NAME.vVERSION`.
/// Does not block.
public final class ProjectionHealth {
    private ProjectionHealth() {}

    /// {@return a report that is down unless all can answer queries}
    public static HealthReport readiness(RidgelineClient client) {
        return of(client, Set.of(ProjectionStatus.State.RUNNING));
    }

    /// {@return a report that is down while one has stopped, or waits for its database}
    static HealthReport progress(RidgelineClient client) {
        return of(
                client, Set.of(ProjectionStatus.State.RUNNING, ProjectionStatus.State.CATCHING_UP));
    }

    private static HealthReport of(RidgelineClient client, Set<ProjectionStatus.State> good) {
        Map<String, String> details = new TreeMap<>();
        boolean isUp = true;
        for (ReadModel model : ReadModel.startedBy(client)) {
            ProjectionStatus status = model.status();
            isUp &= good.contains(status.state());
            details.put("projection." + model.group(), status.toString());
        }
        return new HealthReport(isUp, details);
    }
}
