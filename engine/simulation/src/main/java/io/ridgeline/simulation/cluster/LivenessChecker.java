package io.ridgeline.simulation.cluster;

import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.ReadIndexRequest;
import io.ridgeline.engine.request.ReadIndexResult;
import io.ridgeline.engine.settings.AdaptationPolicy;
import io.ridgeline.engine.shard.Shard;
import io.ridgeline.engine.state.PartitionStatus;
import io.ridgeline.engine.state.PartitionStatus.ReplicaStatus;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.engine.state.QuorumInUse;
import io.ridgeline.engine.state.Role;
import io.ridgeline.simulation.checker.Operation;
import io.ridgeline.simulation.checker.Violation;
import io.ridgeline.simulation.plan.SimPlan;
import io.ridgeline.simulation.time.SeededRandom;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.quorum.Quorum;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Checks that partitions make progress once the faults have ended. If max(W, T) voters of each
/// partition can talk to each other, every partition must accept a write within a time limit, even
/// if all other links are down. If all links work, all replicas must also become equal, and epochs
/// must stop rising.
public final class LivenessChecker {
    private static final long SECOND = 1_000_000_000;
    private static final long TICK = SECOND / 5;
    private static final int NEW_EPOCHS_MAX = 12;

    /// Far more than any healthy run needs. Exceeding it indicates a storm of messages or timers.
    private static final long EVENTS_MAX = 1_500_000;

    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    private final SimCluster cluster;
    private final ClientRequests requests;
    private final SeededRandom random;
    private final long timeLimitNanos;

    /// An append that is repeated until it is acknowledged.
    private static final class Probe {
        private final PartitionId partition;
        private final Operation operation;
        private final List<SimNode> nodes;
        private int next;
        private boolean done;

        Probe(PartitionId partition, Operation operation, List<SimNode> nodes) {
            this.partition = partition;
            this.operation = operation;
            this.nodes = nodes;
        }
    }

    public LivenessChecker(SimCluster cluster, ClientRequests requests) {
        this.cluster = cluster;
        this.requests = requests;
        this.random = cluster.split("liveness", 0);
        this.timeLimitNanos = (long) (60 * SECOND * cluster.plan().timeoutFactor());
    }

    /// {@return a random small set of nodes that has max(W, T) voters of every partition; all nodes
    /// if some replica has lost data}
    public List<Integer> core() {
        List<Integer> core = new ArrayList<>();
        for (SimNode node : cluster.nodes()) {
            core.add(node.index());
        }
        if (cluster.plan().changesMembers()) {
            // Partitions may be in the middle of a change.
            return core;
        }
        for (PartitionId partition : cluster.partitions()) {
            // The first start of a partition needs all its replicas.
            if (cluster.dataLoss().lostCount(partition) > 0
                    || cluster.checker().chosenIndex(partition) == 0) {
                return core;
            }
            for (SimNode node : cluster.replicasOf(partition)) {
                if (node.storage().isDamaged(partition)) {
                    return core;
                }
            }
        }
        int tries = core.size();
        for (int i = 0; i < tries; i++) {
            int place = random.between(0, core.size() - 1);
            List<Integer> fewer = new ArrayList<>(core);
            fewer.subList(place, place + 1).clear();
            if (suffices(fewer)) {
                core.subList(place, place + 1).clear();
            }
        }
        core.sort(null);
        return core;
    }

    private boolean suffices(List<Integer> core) {
        for (PartitionId partition : cluster.partitions()) {
            int present = 0;
            for (SimNode node : cluster.replicasOf(partition)) {
                present += core.contains(node.index()) ? 1 : 0;
            }
            if (present < requiredVoters(partition)) {
                return false;
            }
        }
        return true;
    }

    /// {@return the number of voters that a partition needs, by the strictest quorum that any
    /// replica knows}
    private int requiredVoters(PartitionId partition) {
        int replicas = cluster.replicasOf(partition).size();
        Quorum planned = SimPlan.quorum(replicas, cluster.plan().writeQuorum());
        int requiredVoters = Math.max(planned.write(), planned.takeover());
        for (SimNode node : cluster.replicasOf(partition)) {
            @Nullable Shard shard = node.shard();
            @Nullable PartitionStatus status = shard == null ? null : shard.status().get(partition);
            if (status != null) {
                requiredVoters =
                        Math.max(
                                requiredVoters,
                                Math.max(status.quorum().write(), status.quorum().takeover()));
            }
        }
        return requiredVoters;
    }

    /// Requires that all planned children begin within the time limit.
    public void requireChildren() {
        run(
                cluster.queue().now() + timeLimitNanos,
                () ->
                        cluster.partitions().stream()
                                .allMatch(cluster.checker().lineage()::hasBegun));
        for (PartitionId child : cluster.partitions()) {
            if (!cluster.checker().lineage().hasBegun(child)) {
                throw new Violation(
                        "splits and merges finish",
                        cluster.lineage().parentsOf(child).stream()
                                        .map(this::describe)
                                        .collect(Collectors.joining())
                                + describe(child));
            }
        }
    }

    /// Requires that every partition without children accepts a write within the time limit.
    ///
    /// @param at the nodes that are asked
    public void requireWrites(List<Integer> at) {
        long begin = cluster.queue().now();
        List<Probe> probes = new ArrayList<>();
        for (PartitionId partition : cluster.partitions()) {
            if (!cluster.lineage().childrenOf(partition).isEmpty()) {
                continue;
            }
            List<SimNode> nodes =
                    cluster.replicasOf(partition).stream()
                            .filter(node -> at.contains(node.index()))
                            .toList();
            Probe probe = new Probe(partition, operation(partition), nodes);
            probes.add(probe);
            attempt(probe);
        }
        run(begin + timeLimitNanos, () -> probes.stream().allMatch(probe -> probe.done));
        for (Probe probe : probes) {
            if (!probe.done) {
                throw new Violation(
                        "partitions accept writes",
                        "partition %s accepted no write for %d s with links between %s: %s"
                                .formatted(
                                        probe.partition,
                                        timeLimitNanos / SECOND,
                                        at,
                                        describe(probe.partition)));
            }
        }
        cluster.coverage().count("recoveredMillis", (cluster.queue().now() - begin) / 1_000_000);
    }

    /// Requires that every partition serves a linearizable read within the time limit.
    public void requireReads() {
        Set<PartitionId> served = new TreeSet<>();
        long end = cluster.queue().now() + timeLimitNanos;
        while (served.size() < cluster.partitions().size() && cluster.queue().now() < end) {
            for (PartitionId partition : cluster.partitions()) {
                @Nullable SimNode node = cluster.coordinatorOf(partition);
                if (node != null && !served.contains(partition)) {
                    requests.readIndex(
                            node,
                            partition,
                            new ReadIndexRequest.Level.Linearizable(),
                            SECOND,
                            result -> {
                                if (result instanceof ReadIndexResult.Ready) {
                                    served.add(partition);
                                }
                            });
                }
            }
            runUntil(cluster.queue().now() + TICK);
        }
        if (served.size() < cluster.partitions().size()) {
            throw new Violation(
                    "partitions serve reads",
                    "only partitions " + served + " of " + cluster.partitions());
        }
    }

    private Operation operation(PartitionId partition) {
        NewEvent event =
                new NewEvent(
                        random.uuid(),
                        "probe" + partition,
                        "probed",
                        "",
                        0,
                        0,
                        List.of(),
                        EMPTY,
                        EMPTY);
        return cluster.checker()
                .history()
                .add(partition, "probe" + partition, List.of(event), List.of());
    }

    private void attempt(Probe probe) {
        SimNode node = probe.nodes.get(probe.next++ % probe.nodes.size());
        requests.append(
                node,
                probe.operation,
                SECOND,
                result -> {
                    if (result instanceof AppendResult.Appended) {
                        probe.done = true;
                    } else {
                        cluster.queue().after(SECOND / 10, () -> attempt(probe));
                    }
                });
    }

    private interface Condition {
        boolean holds();
    }

    private void run(long untilNanos, Condition condition) {
        while (cluster.queue().now() < untilNanos && !condition.holds()) {
            runUntil(Math.min(untilNanos, cluster.queue().now() + TICK));
        }
    }

    /// Runs all events up to a point in virtual time.
    public void runUntil(long nanos) {
        while (cluster.queue().step(nanos)) {
            // The work is done by the events.
            if (cluster.queue().fired() > EVENTS_MAX) {
                throw new Violation(
                        "work is bounded",
                        "%d events in %.1f s".formatted(EVENTS_MAX, cluster.queue().now() / 1e9));
            }
        }
    }

    /// Requires that all replicas have the same confirmed log and vote, within the time limit.
    public void requireConvergence() {
        run(cluster.queue().now() + timeLimitNanos, this::haveConverged);
        for (PartitionId partition : cluster.partitions()) {
            for (SimNode node : cluster.replicasOf(partition)) {
                @Nullable PartitionView state = node.published(partition);
                cluster.checker()
                        .checkComplete(
                                node.incarnation(),
                                partition,
                                node.storage(),
                                state == null ? 0 : state.watermark().index());
            }
            if (!areHealthy(partition)) {
                throw new Violation("replicas recover", describe(partition));
            }
        }
    }

    /// Requires that all locks end, and that each transaction has all of its parts or none.
    public void requireSettledTransactions() {
        run(cluster.queue().now() + timeLimitNanos, cluster.transactions()::areSettled);
        cluster.transactions().checkOutcomes();
    }

    /// Requires that idle nodes release all memory for replication.
    public void requireFreedMemory() {
        run(cluster.queue().now() + timeLimitNanos, () -> bytesInUse() == 0);
        if (bytesInUse() > 0) {
            throw new Violation("memory is released", bytesInUse() + " bytes are in use");
        }
    }

    private long bytesInUse() {
        long bytes = 0;
        for (SimNode node : cluster.nodes()) {
            @Nullable Shard shard = node.shard();
            bytes += shard == null ? 0 : shard.bytesInUse();
        }
        return bytes;
    }

    private boolean haveConverged() {
        for (PartitionId partition : cluster.partitions()) {
            long end = cluster.checker().chosenIndex(partition);
            for (SimNode node : cluster.replicasOf(partition)) {
                @Nullable PartitionView state = node.published(partition);
                if (!node.isUp() || state == null || state.watermark().index() < end) {
                    return false;
                }
            }
            if (!areHealthy(partition)) {
                return false;
            }
        }
        return true;
    }

    /// {@return whether the coordinator's log names the nodes that should hold the partition}
    private boolean isInPlace(PartitionId partition) {
        @Nullable SimNode coordinator = cluster.coordinatorOf(partition);
        @Nullable Shard shard = coordinator == null ? null : coordinator.shard();
        @Nullable PartitionStatus status = shard == null ? null : shard.status().get(partition);
        return status != null
                && status.replicas().stream()
                        .filter(ReplicaStatus::member)
                        .map(ReplicaStatus::node)
                        .toList()
                        .equals(cluster.replicasOf(partition).stream().map(SimNode::id).toList());
    }

    /// {@return whether a node still has the log of a partition that should be on others}
    private boolean isElsewhere(PartitionId partition) {
        List<SimNode> replicas = cluster.replicasOf(partition);
        return cluster.hasLayout()
                && cluster.nodes().stream()
                        .filter(node -> !replicas.contains(node))
                        .map(SimNode::shard)
                        .anyMatch(shard -> shard != null && shard.status().containsKey(partition));
    }

    private boolean areHealthy(PartitionId partition) {
        if (!isInPlace(partition) || isElsewhere(partition)) {
            return false;
        }
        boolean adapts = cluster.plan().adaptation().mode() != AdaptationPolicy.Mode.OFF;
        for (SimNode node : cluster.replicasOf(partition)) {
            @Nullable Shard shard = node.shard();
            @Nullable PartitionStatus status = shard == null ? null : shard.status().get(partition);
            if (status == null
                    || !status.voter()
                    || (adapts && status.quorum().reduction() != QuorumInUse.Reduction.NONE)
                    || status.role() == Role.STOPPED
                    || status.damagedEntries() > 0) {
                return false;
            }
        }
        return true;
    }

    /// Requires that no partition keeps changing its coordinator without a fault.
    ///
    /// @param epochCountsBefore the result of [#epochCounts] after the last fault
    public void requireStableEpochs(List<Integer> epochCountsBefore) {
        for (int i = 0; i < epochCountsBefore.size(); i++) {
            PartitionId partition = cluster.partitions().get(i);
            int since = cluster.checker().epochCount(partition) - epochCountsBefore.get(i);
            if (since > NEW_EPOCHS_MAX) {
                throw new Violation(
                        "epochs stop rising",
                        "%d new epochs in partition %s after all faults had ended"
                                .formatted(since, partition));
            }
        }
    }

    /// {@return the number of epochs that have begun, by partition}
    public List<Integer> epochCounts() {
        return cluster.partitions().stream().map(cluster.checker()::epochCount).toList();
    }

    private String describe(PartitionId partition) {
        StringBuilder text = new StringBuilder();
        for (SimNode node : cluster.nodes()) {
            @Nullable Shard shard = node.shard();
            text.append("\n  ").append(node.id()).append(' ');
            text.append(shard == null ? "down" : String.valueOf(shard.status().get(partition)));
        }
        return text.toString();
    }
}
