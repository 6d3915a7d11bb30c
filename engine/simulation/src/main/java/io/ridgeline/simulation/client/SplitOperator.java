package io.ridgeline.simulation.client;

import io.ridgeline.engine.lineage.Lineage;
import io.ridgeline.simulation.cluster.SimCluster;
import io.ridgeline.simulation.time.SeededRandom;
import io.ridgeline.spi.PartitionId;
import java.util.List;

/// Plans random splits and merges while the faults of a run last.
public final class SplitOperator {
    private static final int CHANGES = 6;

    private final SimCluster cluster;
    private final SeededRandom random;

    /// Plans nothing before [#start].
    public SplitOperator(SimCluster cluster) {
        this.cluster = cluster;
        this.random = cluster.split("splits", 0);
    }

    /// Schedules the changes.
    public void start() {
        for (int i = 0; i < CHANGES; i++) {
            cluster.queue().at(random.between(0L, cluster.plan().faultNanos()), this::act);
        }
    }

    private void act() {
        // The first layout needs all logs (N2). A replica that is not named at the end counts as a
        // lost disk, and so must not meet one that is lost later.
        if (cluster.foundingPartitions().stream()
                        .anyMatch(each -> cluster.checker().chosenIndex(each) == 0)
                || cluster.dataLoss().isLossPending()) {
            return;
        }
        Lineage lineage = cluster.lineage();
        List<PartitionId> live =
                cluster.partitions().stream()
                        .filter(each ->
                                lineage.childrenOf(each).isEmpty()
                                        && cluster.checker().chosenIndex(each) > 0)
                        .toList();
        if (live.isEmpty()) {
            return;
        }
        PartitionId first = random.pick(live);
        PartitionId second = random.pick(live);
        // The second parent of a merge moves, which uses up the disks that it can spare.
        boolean mayMerge =
                cluster.replicasOf(first).equals(cluster.replicasOf(second))
                        || cluster.plan().faults().stream()
                                .noneMatch(fault -> fault.kind().destroysData());
        boolean merges = !first.equals(second) && mayMerge && random.chance(0.7);
        cluster.planChildren(
                merges ? List.of(first, second) : List.of(first), SimCluster.randomDelays(random));
        cluster.coverage().count(merges ? "merges" : "splits");
    }
}
