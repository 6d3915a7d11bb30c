package io.ridgeline.it.modelbased.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.client.GroupStatus;
import io.ridgeline.it.modelbased.cluster.Deployment;
import io.ridgeline.it.modelbased.expected.GroupProgress;
import io.ridgeline.it.modelbased.expected.Model;

/// Compares everything that a cluster stores with the model.
public record FullCheck(Deployment cluster, Model model) {
    /// Runs all checks.
    ///
    /// @param number the node for the fronts that use only one
    public void run(int number) {
        EventChecks events = new EventChecks(cluster, model.events(), model.retention());
        events.thoroughly(number);
        events.byId();

        ErasureChecks erasures = new ErasureChecks(cluster, model.events());
        erasures.afterReceipt(cluster.java());
        erasures.notices();
        new TimerChecks(cluster.client(), model.timers()).pending();

        assertThat(cluster.java().rules())
                .as("the rules")
                .containsExactlyInAnyOrderElementsOf(model.retention().rules());
        if (model.retention().isPaused() && !model.retention().rules().isEmpty()) {
            assertThat(cluster.client().retention().doubts())
                    .as("the reasons for the pause of retention")
                    .isNotEmpty();
        }
        assertThat(cluster.client().groups().list())
                .as("the groups")
                .map(GroupStatus::name)
                .containsExactlyInAnyOrderElementsOf(
                        model.groups().stream().map(GroupProgress::name).toList());
        model.groups().forEach(group -> new GroupChecks(cluster.client(), group).status());
    }
}
