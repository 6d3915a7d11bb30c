package io.ridgeline.it.layout;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.client.Append;
import io.ridgeline.client.LayoutChange;
import io.ridgeline.client.Operations;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.it.load.ClusterLoad;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.TestEnvironment;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Measures the rate of appends while nodes are added, replaced and removed. It prints ratios, and
/// requires only that no write fails.
///
/// All nodes share one machine, so more nodes are slower even while nothing moves. Therefore the
/// rate after each change is printed, too. Each node holds replicas once before the measurement, so
/// that its code is compiled.
@Tag("long")
@Processes
class LayoutThroughputIT {
    private static final Duration PATIENCE = Duration.ofMinutes(5);
    private static final Duration STEADY = Duration.ofSeconds(10);
    private static final Duration WARM_UP = Duration.ofSeconds(60);
    private static final int WRITERS = 16;
    private static final int BATCH = 100;

    @Test
    void noWriteFailsWhileLargeReplicasMove() {
        Path folder = TestEnvironment.folder(LayoutThroughputIT.class, "cluster");

        try (LocalCluster cluster =
                LocalCluster.withMembersFile(
                        folder,
                        6,
                        launcher -> launcher.with("ridgeline.timings.hand-back", "1s"))) {
            List.of(4, 5, 6)
                    .forEach(each -> cluster.launcher(each).with("ridgeline.found", "false"));
            cluster.list(1, 2, 3);
            cluster.join(1, 2, 3);
            cluster.list(1, 2, 3, 4, 5, 6);
            cluster.join(4, 5, 6);
            try (RidgelineClient client = RidgelineClient.connect(cluster.addresses());
                    ClusterLoad load =
                            ClusterLoad.start(cluster.addresses(), WRITERS, Duration.ofMinutes(1))
                                    .atFullSpeed()) {
                apply(LayoutChange.add("n4", "n5", "n6"), client.operations());
                fill(client);
                LockSupport.parkNanos(WARM_UP.toNanos());
                apply(LayoutChange.remove("n4", "n5", "n6"), client.operations());
                measure("add two", LayoutChange.add("n4", "n5"), client.operations(), load);
                measure("replace one", LayoutChange.replace("n1", "n6"), client.operations(), load);
                measure("remove one", LayoutChange.remove("n2"), client.operations(), load);
                assertThat(load.failures()).isEmpty();
            }
        }
    }

    private static void fill(RidgelineClient client) {
        String payload = "x".repeat(256);
        for (int i = 0; i < TestEnvironment.setting("it.layout.events", 200_000) / BATCH; i++) {
            Append append = client.append("old-" + i);
            for (int event = 0; event < BATCH; event++) {
                append.event("Written", payload);
            }
            append.send();
        }
    }

    private static void measure(
            String name, LayoutChange change, Operations operations, ClusterLoad load) {
        Runnable steady = () -> LockSupport.parkNanos(STEADY.toNanos());
        double before = rate(load, steady);
        long startNanos = System.nanoTime();
        double during = rate(load, () -> apply(change, operations));
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        double after = rate(load, steady);
        System.out.printf(
                "%s: %,.0f appends/s before, %.0f %% of that for %.0f s, then %.0f %%%n",
                name, before, 100 * during / before, seconds, 100 * after / before);
    }

    private static void apply(LayoutChange change, Operations operations) {
        long old = operations.layout().version();
        operations.changeLayout(change);
        Awaitility.await()
                .atMost(PATIENCE)
                .pollInterval(Duration.ofSeconds(1))
                .until(operations::layout, layout -> layout.version() > old && layout.settled());
    }

    private static double rate(ClusterLoad load, Runnable task) {
        long appends = load.acknowledged();
        long startNanos = System.nanoTime();
        task.run();
        return (load.acknowledged() - appends) * 1e9 / (System.nanoTime() - startNanos);
    }
}
