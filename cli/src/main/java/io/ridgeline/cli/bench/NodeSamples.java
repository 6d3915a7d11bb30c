package io.ridgeline.cli.bench;

import io.ridgeline.admin.Monitoring;
import io.ridgeline.api.v1.NodeDetails;
import io.ridgeline.api.v1.ReplicaLag;
import io.ridgeline.client.RidgelineException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// Polls the details of all nodes in the background. Thread-safe.
final class NodeSamples implements AutoCloseable {
    private static final long POLL_MILLIS = 500;
    private static final long FRESH_POLL_MILLIS = 100;
    private static final long LAG_BYTES_MAX = 256 << 10;
    private static final long FRESH_WAIT_NANOS = TimeUnit.SECONDS.toNanos(15);

    private final Monitoring monitoring;
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().factory());
    private final Map<String, Long> peakHeapBytes = new ConcurrentHashMap<>();
    private volatile Map<String, NodeDetails> latest;

    /// @throws RidgelineException if the user may not monitor the cluster
    NodeSamples(Monitoring monitoring) {
        this.monitoring = monitoring;
        latest = monitoring.nodes().byNode();
        var _ =
                timer.scheduleWithFixedDelay(
                        this::poll, POLL_MILLIS, POLL_MILLIS, TimeUnit.MILLISECONDS);
    }

    private Map<String, NodeDetails> poll() {
        try {
            Map<String, NodeDetails> nodes = monitoring.nodes().byNode();
            nodes.forEach((node, details) ->
                    details.getBuffersList().stream()
                            .filter(each -> each.getName().equals("heap"))
                            .forEach(heap ->
                                    peakHeapBytes.merge(node, heap.getUsedBytes(), Math::max)));
            latest = nodes;
            return nodes;
        } catch (RidgelineException e) {
            // Overloaded nodes may miss a poll.
            return latest;
        }
    }

    /// {@return samples that the nodes have taken after this call; lacks nodes that take none in
    /// time} Also waits for replicas that lag, which would slow down the next measurement.
    Map<String, NodeDetails> awaitFresh() throws InterruptedException {
        Map<String, NodeDetails> old = poll();
        Map<String, NodeDetails> fresh = new TreeMap<>();
        long deadline = System.nanoTime() + FRESH_WAIT_NANOS;
        while ((fresh.size() < old.size() || isCatchingUp(fresh.keySet()))
                && System.nanoTime() - deadline < 0) {
            Thread.sleep(FRESH_POLL_MILLIS);
            poll().forEach((node, details) -> {
                if (details.getTimeMillis() != old.getOrDefault(node, details).getTimeMillis()) {
                    fresh.put(node, details);
                }
            });
        }
        return fresh;
    }

    private boolean isCatchingUp(Set<String> nodes) {
        return nodes.stream()
                .flatMap(node -> replicasOf(node).stream())
                .anyMatch(lag -> lag.getBytes() > LAG_BYTES_MAX);
    }

    /// {@return the highest heap usage of each node since the last call}
    Map<String, Long> takePeakHeapBytes() {
        Map<String, Long> peaks = new TreeMap<>(peakHeapBytes);
        peakHeapBytes.clear();
        return peaks;
    }

    /// {@return the replicas of a node, as their coordinators last saw them}
    List<ReplicaLag> replicasOf(String node) {
        return latest.values().stream()
                .flatMap(details -> details.getPartitionsList().stream())
                .flatMap(partition -> partition.getReplicasList().stream())
                .filter(replica -> replica.getNode().equals(node))
                .toList();
    }

    /// {@return the mean time of an append in each phase between two samples, over all nodes}
    static Map<String, Double> phaseMicros(
            Map<String, NodeDetails> before, Map<String, NodeDetails> after) {
        Map<String, Double> phases = new LinkedHashMap<>();
        long appends = 0;
        for (NodeDetails end : after.values()) {
            NodeDetails start = before.get(end.getNode());
            if (start != null && start.getStartedAtMillis() == end.getStartedAtMillis()) {
                appends += end.getAppendLatency().getCount() - start.getAppendLatency().getCount();
                end.getPhasesList()
                        .forEach(each ->
                                phases.merge(each.getName(), each.getTotalSeconds(), Double::sum));
                start.getPhasesList()
                        .forEach(each ->
                                phases.merge(each.getName(), -each.getTotalSeconds(), Double::sum));
            }
        }
        long count = Math.max(1, appends);
        phases.replaceAll((phase, seconds) -> Math.round(seconds * 1e7 / count) / 10.0);
        return phases;
    }

    @Override
    public void close() {
        timer.shutdown();
    }
}
