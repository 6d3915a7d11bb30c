package io.ridgeline.simulation.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.ridgeline.simulation.plan.PlanGenerator;
import io.ridgeline.simulation.plan.SimPlan;
import io.ridgeline.simulation.runner.Simulation;
import io.ridgeline.simulation.trace.Coverage;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// Consumer groups under random faults. `-Dsimulation.groups=N` and `-Dsimulation.groups.model=N`
/// set the numbers of seeds.
class GroupSimulation {
    private static final int SEEDS = Integer.getInteger("simulation.groups", 30);
    private static final int MODEL_SEEDS = Integer.getInteger("simulation.groups.model", 100);
    private static final long FROM = Long.getLong("simulation.from", 1);

    private final Coverage coverage = new Coverage();
    private final List<String> failures = new ArrayList<>();

    @Test
    void breakNoPromiseOnTheRealEngine() {
        LongStream.iterate(SimPlan.GROUP_SEEDS_FROM + FROM, seed -> seed + 1)
                .mapToObj(PlanGenerator::plan)
                .filter(SimPlan::hasGroups)
                .limit(SEEDS)
                .map(Simulation::run)
                .forEach(result -> {
                    coverage.add(result.coverage());
                    if (result.failure() != null) {
                        failures.add("seed " + result.plan().seed() + ": " + result.failure());
                    }
                });

        assertThat(failures).isEmpty();
        assertThat(coverage.counts())
                .containsKeys(
                        "group.handled",
                        "group.handovers",
                        "group.deposedTurns",
                        "group.stored.RETRYING",
                        "group.passedWithoutEvents",
                        "splits",
                        "clockJumps");
    }

    /// A member parks an event at the new leader, and then reports its checkpoint to the deposed
    /// one.
    @Test
    void aDeposedLeaderDoesNotTakeAParkedEventForHandled() {
        assertThatNoException().isThrownBy(() -> GroupWorkload.runOnModel(289, coverage));
    }

    @Test
    void breakNoPromiseOnAModelOfTheCluster() {
        for (long seed = FROM; seed < FROM + MODEL_SEEDS; seed++) {
            try {
                GroupWorkload.runOnModel(seed, coverage);
            } catch (RuntimeException e) {
                failures.add("seed " + seed + ": " + e);
            }
        }

        assertThat(failures).isEmpty();
        assertThat(coverage.counts())
                .containsKeys(
                        "group.committed",
                        "group.overtakes",
                        "group.databaseRestores",
                        "group.fenced",
                        "group.lateAnswers",
                        "group.snapshots",
                        "group.resets",
                        "group.deletions",
                        "group.writesFailed",
                        "group.stored.SKIPPING",
                        "group.storedEvent.PARKED",
                        "group.storedEvent.RETRYING",
                        "group.storedEvent.SKIPPING",
                        "group.affinityChanges",
                        "group.shifts",
                        "group.ended.SILENT",
                        "group.ended.REMOVED",
                        "group.ended.NO_LEADER",
                        "group.ended.STALE_ANSWER");
    }
}
