package io.ridgeline.it.modelbased.step;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.admin.Admin;
import io.ridgeline.admin.LayoutStatus;
import io.ridgeline.it.modelbased.front.Patience;
import java.util.Set;

/// Splits and merges, which change nothing in the model.
final class LayoutSteps {
    private LayoutSteps() {}

    static void split(Run run) {
        int parent = run.choices().of(run.client().lineage().live());
        run.send("split partition " + parent, front -> front.split(parent));
        awaitEnd(run, parent);
    }

    static void merge(Run run) {
        Set<Integer> live = run.client().lineage().live();
        int first = run.choices().of(live);
        int second = run.choices().of(live, other -> other != first);
        run.send(
                "merge the partitions " + first + " and " + second,
                front -> front.merge(first, second));
        awaitEnd(run, first);
    }

    private static void awaitEnd(Run run, int parent) {
        Patience.eventually(() -> {
            assertThat(run.client().lineage().live()).doesNotContain(parent);
            assertThat(Admin.of(run.client()).layout()).matches(LayoutStatus::settled);
        });
        run.cluster().awaitHealthy();
    }
}
