package io.ridgeline.simulation.timer;

import io.ridgeline.engine.context.HybridClock;
import io.ridgeline.engine.request.AppendCondition;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.ExecuteTransaction;
import io.ridgeline.engine.retention.RetentionClock;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.engine.state.Role;
import io.ridgeline.engine.timer.TimerGate;
import io.ridgeline.engine.timer.TimerScheduler;
import io.ridgeline.simulation.checker.Violation;
import io.ridgeline.simulation.cluster.SimCluster;
import io.ridgeline.simulation.cluster.SimNode;
import io.ridgeline.simulation.time.SeededRandom;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// The part of a node's runtime that drives its schedulers and follows the time.
final class TimerNode {
    private static final long SECOND = 1_000_000_000;

    private record Term(long epoch, TimerScheduler scheduler) {}

    private final SimCluster cluster;
    private final SimNode node;
    private final SeededRandom random;

    /// Whether the timers of the locked key cannot even be read.
    private final boolean hasDamage;

    private final TimerScheduler.Limits limits;
    private final Predicate<String> isLocked;
    private final SortedMap<PartitionId, Term> terms = new TreeMap<>();
    private RetentionClock clock =
            new RetentionClock(new RetentionClock.State(SimCluster.START_MILLIS * 1_000, 0, 0));
    private int generation;

    /// @param isLocked tells the keys whose timers cannot fire
    TimerNode(
            SimCluster cluster,
            SimNode node,
            TimerScheduler.Limits limits,
            Predicate<String> isLocked) {
        this.cluster = cluster;
        this.node = node;
        random = cluster.split("timer-writes", node.index());
        hasDamage = random.chance(0.3);
        this.limits = limits;
        this.isLocked = isLocked;
    }

    SimNode node() {
        return node;
    }

    /// {@return the time at which a delay begins on this node}
    OptionalLong delayStart() {
        return RetentionClock.delayStart(walls(), cluster.nodes().size());
    }

    private List<Long> walls() {
        HybridClock hybrid = (HybridClock) node.clock();
        List<Long> walls =
                new ArrayList<>(hybrid.wallsOf(cluster.nodes().stream().map(SimNode::id).toList()));
        walls.add(hybrid.ownWallMicros());
        return walls;
    }

    /// @param confirmedMicros the time of the operator's last resumption
    /// @param resumedOrdinal its ordinal
    void tick(long confirmedMicros, long resumedOrdinal) {
        if (generation != node.generation()) {
            generation = node.generation();
            clock = new RetentionClock(clock.state());
            terms.clear();
        }
        if (!node.isUp() || node.isPaused()) {
            return;
        }
        RetentionClock.Reading now =
                clock.read(
                        walls(),
                        cluster.nodes().size(),
                        cluster.queue().now() / 1_000,
                        confirmedMicros);
        for (PartitionId partition : cluster.partitions()) {
            PartitionView state = node.published(partition);
            if (state == null || state.role() != Role.COORDINATING || state.end() != null) {
                terms.remove(partition);
            } else if (!now.equals(RetentionClock.Reading.UNKNOWN)) {
                step(partition, state.epoch(), new TimerGate(now, Map.of(), resumedOrdinal));
            }
        }
    }

    private void step(PartitionId partition, long epoch, TimerGate gate) {
        try {
            Term term = terms.get(partition);
            if (term == null || term.epoch != epoch) {
                SimTimerLogs logs =
                        new SimTimerLogs(
                                cluster, node, partition, key -> hasDamage && isLocked.test(key));
                term = new Term(epoch, new TimerScheduler(logs, limits, gate));
                terms.put(partition, term);
            }
            term.scheduler.step(gate, () -> true, write -> write(partition, write));
            if (term.scheduler.loaded() > limits.queuedMax().getAsInt() + limits.writesMax()) {
                throw new Violation("memory is bounded", term.scheduler.loaded() + " timers");
            }
        } catch (StorageException _) {
            cluster.coverage().count("timers.unreadable");
        }
    }

    private void write(PartitionId partition, TimerScheduler.Write write) {
        if (isLocked.test(write.transaction().partitionKey())) {
            cluster.queue()
                    .after(SECOND / 2, () -> write.onResult().accept(lockedIn(partition, write)));
        } else if (random.chance(0.05)) {
            cluster.queue()
                    .after(
                            0,
                            () -> write.onResult().accept(new AppendResult.StorageFull(partition)));
        } else {
            // A slow thread leaves clients the time to cancel the timer.
            long delayNanos = random.chance(0.2) ? random.between(0L, 2 * SECOND) : 0;
            cluster.queue()
                    .after(
                            delayNanos,
                            () ->
                                    submit(
                                            partition,
                                            write.transaction(),
                                            write.conditions(),
                                            write.onResult()));
        }
    }

    private static AppendResult lockedIn(PartitionId partition, TimerScheduler.Write write) {
        return new AppendResult.Locked(partition, write.transaction().partitionKey());
    }

    /// @param reply not called if the process ends before
    void submit(
            PartitionId partition,
            Transaction transaction,
            List<AppendCondition> conditions,
            Consumer<AppendResult> reply) {
        node.submit((shard, now) ->
                shard.onExecute(
                        new ExecuteTransaction(
                                partition,
                                transaction,
                                conditions,
                                now + 2 * SECOND,
                                0,
                                List.of(),
                                result -> cluster.queue().after(0, () -> reply.accept(result))),
                        now));
    }
}
