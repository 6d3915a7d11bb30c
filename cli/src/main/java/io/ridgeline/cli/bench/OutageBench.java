package io.ridgeline.cli.bench;

import io.ridgeline.api.v1.ReplicaLag;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;

/// Kills a node under load, starts it again, and follows its catch-up. For one run.
final class OutageBench {
    private static final double CATCH_UP_SECONDS_MAX = 120;

    /// Under load, even a healthy replica lacks the newest entries.
    private static final double CAUGHT_UP_LAG_SECONDS = 1;

    /// Covers the detection of the failure, and a sample that shows it.
    private static final double DOWN_SECONDS_MIN = 3;

    private final DevNodeControl control;
    private final NodeSamples nodes;
    private final Bench slice;
    private final int rate;
    private final long startNanos = System.nanoTime();
    private final List<Map<String, Object>> samples = new ArrayList<>();

    /// @param slice measures one point of the charts
    /// @param rate the events per second, which must leave capacity for the catch-up
    OutageBench(DevNodeControl control, NodeSamples nodes, Bench slice, int rate) {
        this.control = control;
        this.nodes = nodes;
        this.slice = slice;
        this.rate = rate;
    }

    /// {@return the section of the report}
    ///
    /// @param fullLoad measures the throughput while the node is down
    /// @param seconds the time before and after the kill
    Map<String, Object> run(Bench fullLoad, double seconds) throws InterruptedException {
        Map<String, Object> result = new LinkedHashMap<>();
        result.put("node", control.node());
        result.put("rate", rate);
        load(seconds, () -> false);
        int replicas = nodes.replicasOf(control.node()).size();
        result.put("killedSecond", second());
        control.kill();
        load(Math.max(seconds, DOWN_SECONDS_MIN), () -> false);
        result.put("down", fullLoad.append().fields());

        double startedSecond = second();
        CompletableFuture<Void> started = CompletableFuture.runAsync(control::start);
        result.put("startedSecond", startedSecond);
        result.put(
                "caughtUp",
                load(
                        CATCH_UP_SECONDS_MAX,
                        () ->
                                started.isCompletedExceptionally()
                                        || (started.isDone() && hasCaughtUp(replicas))));
        result.put("catchUpSeconds", second() - startedSecond);
        result.put("samples", samples);
        try {
            started.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
        return result;
    }

    private boolean hasCaughtUp(int replicas) {
        List<ReplicaLag> lags = nodes.replicasOf(control.node());
        return lags.size() >= replicas
                && lags.stream()
                        .allMatch(lag ->
                                lag.getDegraded().isEmpty()
                                        && lag.getSeconds() < CAUGHT_UP_LAG_SECONDS);
    }

    /// {@return whether the load has ended because of the condition}
    private boolean load(double secondsMax, BooleanSupplier until) throws InterruptedException {
        double end = second() + secondsMax;
        while (second() < end) {
            Map<String, Object> sample = slice.appendAtRate(rate, 1).fields();
            sample.put("second", second());
            sample.put(
                    "lagEntries",
                    nodes.replicasOf(control.node()).stream()
                            .mapToLong(ReplicaLag::getEntries)
                            .sum());
            samples.add(sample);
            if (until.getAsBoolean()) {
                return true;
            }
        }
        return false;
    }

    private double second() {
        return (System.nanoTime() - startNanos) / 1e9;
    }
}
