package io.ridgeline.it.chaos;

import io.ridgeline.admin.Admin;
import io.ridgeline.admin.LayoutChange;
import io.ridgeline.admin.LayoutStatus;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.it.process.LocalCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/// Removes, replaces and adds random nodes, whether or not the last change is complete.
final class LayoutChurn implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int CHANGES_MIN = 3;

    private final RidgelineClient client;
    private final List<String> all;
    private final int replicas;
    private final OperationHistory history;
    private final Random random;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

    LayoutChurn(LocalCluster cluster, int replicas, OperationHistory history, Random random) {
        this.client = RidgelineClient.connect(cluster.addresses());
        this.all = cluster.numbers().stream().map(number -> "n" + number).toList();
        this.replicas = replicas;
        this.history = history;
        this.random = random;
        ScheduledFuture<?> _ = timer.scheduleWithFixedDelay(this::change, 0, 2, TimeUnit.SECONDS);
    }

    private void change() {
        try {
            List<String> in =
                    Admin.of(client).layout().nodes().stream()
                            .map(LayoutStatus.Node::node)
                            .toList();
            List<String> out = all.stream().filter(node -> !in.contains(node)).toList();
            List<LayoutChange> changes = new ArrayList<>();
            if (in.size() > replicas) {
                changes.add(LayoutChange.remove(any(in)));
            }
            if (!out.isEmpty()) {
                changes.add(LayoutChange.add(any(out)));
                changes.add(LayoutChange.replace(any(in), any(out)));
            }
            LayoutStatus next = Admin.of(client).changeLayout(any(changes)).layout();
            System.out.printf(
                    "chaos: layout %d on %s%n",
                    next.version(), next.nodes().stream().map(LayoutStatus.Node::node).toList());
        } catch (RidgelineException e) {
            // Refusals and timeouts are expected during faults.
            if (e.code() == ErrorCode.INTERNAL) {
                history.reportViolation(e);
            }
        }
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /// Ends the changes, brings all nodes back, and waits until all replicas have moved.
    void finish() {
        Admin operations = Admin.of(client);
        ConditionFactory await =
                Awaitility.await()
                        .atMost(PATIENCE)
                        .pollInterval(Duration.ofMillis(250))
                        .ignoreExceptionsInstanceOf(RidgelineException.class);
        await.until(operations::layout, layout -> layout.version() >= CHANGES_MIN);
        timer.close();
        LayoutChange addAll = LayoutChange.add(all.toArray(String[]::new));
        long version =
                await.until(() -> operations.changeLayout(addAll), _ -> true).layout().version();
        await.until(
                operations::layout,
                layout ->
                        layout.version() == version
                                && layout.settled()
                                && layout.nodes().stream().allMatch(LayoutStatus.Node::responds));
    }

    @Override
    public void close() {
        timer.close();
        client.close();
    }
}
