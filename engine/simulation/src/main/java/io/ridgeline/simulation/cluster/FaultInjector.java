package io.ridgeline.simulation.cluster;

import io.ridgeline.engine.command.AdminCommand;
import io.ridgeline.engine.command.AdminCommand.ChangeReplica.Action;
import io.ridgeline.engine.command.CommandResult;
import io.ridgeline.simulation.plan.Fault;
import io.ridgeline.simulation.time.EventQueue;
import io.ridgeline.simulation.time.SeededRandom;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.quorum.Quorum;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Injects the faults of a plan, and repairs everything at the end.
public final class FaultInjector {
    private static final long SECOND = 1_000_000_000;

    private final SimCluster cluster;
    private final EventQueue queue;
    private final LinkFaults links;
    private boolean healed;

    public FaultInjector(SimCluster cluster) {
        this.cluster = cluster;
        this.queue = cluster.queue();
        this.links = new LinkFaults(cluster);
    }

    /// Schedules all faults of the plan.
    public void schedule() {
        for (Fault fault : cluster.plan().faults()) {
            queue.at(fault.atNanos(), () -> inject(fault));
        }
    }

    /// {@return the injector of network faults}
    public LinkFaults links() {
        return links;
    }

    /// Injects a fault now, unless the faults have ended.
    public void inject(Fault fault) {
        if (healed) {
            return;
        }
        @Nullable SimNode target = target(fault);
        if (target == null) {
            return;
        }
        SimNode other = cluster.nodes().get(fault.other() % cluster.nodes().size());
        cluster.trace().log(queue.now(), "", "", () -> fault + " on " + target.id());
        cluster.coverage().count("fault." + fault.kind());
        switch (fault.kind()) {
            case CRASH,
                    POWER_LOSS,
                    POWER_LOSS_ALL,
                    STOP,
                    ROLLING_RESTART,
                    PAUSE,
                    PREVIOUS_RELEASE ->
                    injectProcessFault(fault, target);
            case CUT_ONE_WAY,
                    CUT,
                    ISOLATE,
                    MINORITY,
                    DEAF,
                    MUTE,
                    BRIDGE,
                    RING,
                    FLAP,
                    SLOW_LINKS,
                    HOLD ->
                    links.inject(fault, target, other);
            case SLOW_DISK, STALLED_DISK, DISK_FULL -> injectDiskFault(fault, target);
            case SYNC_ERROR -> target.storage().failNextSync(true);
            case DAMAGE_CONFIRMED,
                    DAMAGE_ANY,
                    DAMAGE_HARD_STATE,
                    DAMAGE_WATERMARK,
                    WIPE,
                    HOLD_PAST_WIPE ->
                    injectDataLoss(fault, target);
            case CLOCK_JUMP -> target.wall().jump((long) ((fault.amount() - 0.6) * 100_000));
            case MOVE_PARTITION -> move(fault);
            case REBUILD_REPLICA -> changeReplica(partitionOf(fault), other, Action.REBUILD);
            case DRAIN_REPLICA -> {
                PartitionId partition = partitionOf(fault);
                changeReplica(partition, other, Action.DRAIN);
                queue.after(fault.forNanos(), () -> keepReturning(partition, other));
            }
            case TRANSFER, FORCED_TRANSFER, CHANGE_QUORUM, SKIP_EVENT, FINISH_UPGRADE ->
                    command(fault, target, other);
        }
    }

    private @Nullable SimNode target(Fault fault) {
        if (fault.target() >= 0) {
            return cluster.nodes().get(fault.target());
        }
        PartitionId partition = partition(-1 - fault.target());
        @Nullable SimNode coordinator = cluster.coordinatorOf(partition);
        return coordinator == null ? cluster.replicasOf(partition).getFirst() : coordinator;
    }

    private PartitionId partition(int number) {
        return cluster.partitions().get(number % cluster.partitions().size());
    }

    private PartitionId partitionOf(Fault fault) {
        return fault.target() < 0
                ? partition(-1 - fault.target())
                : partition((int) (fault.amount() * 1_000));
    }

    private void restartLater(SimNode node, long nanos) {
        queue.after(nanos, () -> cluster.start(node));
    }

    private void injectProcessFault(Fault fault, SimNode target) {
        switch (fault.kind()) {
            case CRASH -> {
                cluster.crash(target, false);
                restartLater(target, fault.forNanos());
            }
            case POWER_LOSS -> {
                cluster.crash(target, true);
                restartLater(target, fault.forNanos());
            }
            case POWER_LOSS_ALL -> {
                for (SimNode node : cluster.nodes()) {
                    cluster.crash(node, true);
                    restartLater(node, fault.forNanos() / (1 + node.index()));
                }
            }
            case STOP -> stop(target, fault.forNanos());
            case PREVIOUS_RELEASE -> {
                install(target, true);
                queue.after(fault.forNanos(), () -> install(target, false));
            }
            case ROLLING_RESTART -> {
                long at = 0;
                for (SimNode node : cluster.nodes()) {
                    queue.after(at, () -> stop(node, SECOND));
                    at += 3 * SECOND;
                }
            }
            default -> {
                target.pause();
                queue.after(fault.forNanos(), target::resume);
            }
        }
    }

    private void install(SimNode node, boolean previousRelease) {
        if (!healed) {
            node.install(previousRelease);
            cluster.crash(node, false);
            cluster.start(node);
        }
    }

    private void stop(SimNode node, long downNanos) {
        if (healed || !node.isUp()) {
            return;
        }
        int expectedGeneration = node.generation();
        node.submit((shard, now) -> shard.stop(now));
        queue.after(
                SECOND,
                () -> {
                    if (node.generation() == expectedGeneration && node.isUp()) {
                        if (!node.isStorageFailed()) {
                            node.storage().close();
                        }
                        cluster.crash(node, false);
                    }
                });
        queue.after(SECOND + downNanos, () -> cluster.start(node));
    }

    private void injectDiskFault(Fault fault, SimNode target) {
        switch (fault.kind()) {
            case SLOW_DISK -> {
                target.slowSyncs((long) (fault.amount() * SECOND / 2));
                queue.after(fault.forNanos(), () -> target.slowSyncs(0));
            }
            case STALLED_DISK -> target.stallUntil(queue.now() + fault.forNanos());
            default -> {
                target.storage().setFull(true);
                queue.after(fault.forNanos(), () -> target.storage().setFull(false));
            }
        }
    }

    private void injectDataLoss(Fault fault, SimNode target) {
        PartitionId partition = partitionOf(fault);
        switch (fault.kind()) {
            case DAMAGE_CONFIRMED -> {
                if (cluster.dataLoss().mayDamage(target, partition)) {
                    damage(target, partition, fault.amount(), true);
                }
            }
            case DAMAGE_WATERMARK -> {
                // Damaged entries can be repaired only if a saved watermark shows that they are
                // confirmed.
                if (!target.storage().isDamaged(partition)) {
                    target.storage().damageWatermark(partition);
                }
            }
            case DAMAGE_HARD_STATE -> {
                boolean first = fault.amount() < 0.7;
                if (cluster.dataLoss().mayLoseData(target)
                        || (!target.storage().isDamaged(partition) && first)) {
                    if (target.storage().damageHardState(partition, first)) {
                        cluster.dataLoss().onLost(target, partition);
                    }
                    restart(target, fault.forNanos());
                }
            }
            default -> {
                if (!cluster.dataLoss().mayLoseData(target)) {
                    return;
                }
                cluster.dataLoss().onLost(target);
                loseMemory(fault, target, partition);
            }
        }
    }

    private void loseMemory(Fault fault, SimNode target, PartitionId partition) {
        switch (fault.kind()) {
            case DAMAGE_ANY -> {
                cluster.crash(target, fault.amount() < 0.5);
                damage(target, partition, 1 - fault.amount() * fault.amount(), false);
                restartLater(target, fault.forNanos());
            }
            case HOLD_PAST_WIPE -> {
                cluster.dataLoss().setLossScheduled(target, true);
                links.holdPromises(target, fault.forNanos());
                queue.after(fault.forNanos() / 4, () -> wipe(target));
                queue.after(fault.forNanos() / 2, () -> cluster.start(target));
            }
            default -> {
                if (fault.amount() > 0.5) {
                    // The new disk has no saved start time, and the clock is behind the last one
                    // (H8).
                    target.wall().jump(-60_000);
                }
                wipe(target);
                restartLater(target, fault.forNanos());
            }
        }
    }

    private void move(Fault fault) {
        PartitionId partition = partitionOf(fault);
        for (PartitionId each : cluster.foundingPartitions()) {
            if (cluster.checker().chosenIndex(each) == 0) {
                // The first layout is written when every partition has its log (N2).
                return;
            }
        }
        SeededRandom random = cluster.split("move", (int) (fault.atNanos() / 1_000_000));
        List<SimNode> on = new ArrayList<>(cluster.nodes());
        int count =
                random.between(cluster.plan().lostDisksMax() > 0 ? 3 : 1, Math.min(on.size(), 5));
        while (on.size() > count) {
            on.remove(random.between(0, on.size() - 1));
        }
        cluster.place(partition, on, random);
    }

    private void changeReplica(PartitionId partition, SimNode node, Action action) {
        @Nullable SimNode coordinator = cluster.coordinatorOf(partition);
        if (coordinator != null) {
            cluster.command(
                    coordinator,
                    new AdminCommand.ChangeReplica(
                            partition, node.id(), action, false, this::onReply));
        }
    }

    /// Never stops, because a later coordinator may adopt a drain that seemed to be lost.
    private void keepReturning(PartitionId partition, SimNode node) {
        changeReplica(partition, node, Action.RETURN);
        queue.after(2 * SECOND, () -> keepReturning(partition, node));
    }

    private void restart(SimNode node, long downNanos) {
        if (!healed) {
            cluster.crash(node, false);
            restartLater(node, downNanos);
        }
    }

    private void wipe(SimNode node) {
        cluster.dataLoss().setLossScheduled(node, false);
        if (healed) {
            return;
        }
        cluster.crash(node, true);
        node.wipe();
        cluster.dataLoss().onLost(node);
    }

    private void damage(SimNode node, PartitionId partition, double place, boolean confirmed) {
        long index = node.storage().damage(partition, place, confirmed);
        if (index > 0) {
            cluster.coverage().count("entriesDamaged");
            cluster.log(node, () -> "index " + index + " of p" + partition + " is damaged");
        }
    }

    private void command(Fault fault, SimNode target, SimNode other) {
        PartitionId partition = partitionOf(fault);
        AdminCommand command =
                switch (fault.kind()) {
                    case TRANSFER ->
                            new AdminCommand.TransferCoordinator(
                                    partition, other.id(), false, this::onReply);
                    case FORCED_TRANSFER ->
                            new AdminCommand.TransferCoordinator(
                                    partition, target.id(), true, this::onReply);
                    case SKIP_EVENT ->
                            new AdminCommand.SkipEvent(
                                    partition,
                                    (long)
                                            (fault.amount()
                                                    * cluster.checker().chosenIndex(partition)),
                                    "",
                                    this::onReply);
                    case FINISH_UPGRADE -> new AdminCommand.FinishUpgrade(partition, this::onReply);
                    default -> changeQuorum(fault, partition);
                };
        target.submit((shard, now) -> shard.onCommand(command, now));
    }

    private AdminCommand changeQuorum(Fault fault, PartitionId partition) {
        int replicas = cluster.replicasOf(partition).size();
        // The plan may lose up to W − 1 disks, so W must not become smaller than that.
        int least = Math.min(replicas, Math.max(1, cluster.plan().lostDisksMax() + 1));
        int most = Math.max(least, replicas - cluster.plan().lostDisksMax());
        int write = least + (int) (fault.amount() * (most - least + 1));
        Quorum quorum = Quorum.forWrite(replicas, Math.min(write, most));
        return new AdminCommand.ChangeQuorum(
                partition, quorum.write(), quorum.takeover(), false, this::onReply);
    }

    private void onReply(CommandResult result) {
        cluster.coverage().count("command." + result.getClass().getSimpleName());
    }

    /// Ends all faults: restores links and disk space, and starts all processes.
    public void heal() {
        healed = true;
        links.end();
        cluster.network().heal();
        for (SimNode node : cluster.nodes()) {
            node.resume();
            node.slowSyncs(0);
            node.stallUntil(0);
            node.storage().setFull(false);
            node.storage().failNextSync(false);
            if (node.isUp() && (node.isStorageFailed() || node.runsPreviousRelease())) {
                cluster.crash(node, false);
            }
            node.install(false);
            cluster.start(node);
        }
    }
}
