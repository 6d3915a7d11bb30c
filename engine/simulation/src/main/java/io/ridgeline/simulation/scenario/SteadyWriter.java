package io.ridgeline.simulation.scenario;

import io.ridgeline.simulation.checker.Operation;
import io.ridgeline.simulation.cluster.SimHealth;
import io.ridgeline.simulation.cluster.SimNode;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntConsumer;

/// Appends five times a second at the coordinator of a cluster with host monitors, and keeps track
/// of the latency, the handovers and the diagnoses.
final class SteadyWriter {
    static final int STEPS_PER_SECOND = 10;

    private final ScenarioDriver driver;
    private final Set<SimNode> everSick = new HashSet<>();
    private final long firstEpoch;
    private int lateAppends;

    /// Starts the cluster, and lets the monitors learn its normal state.
    SteadyWriter(ScenarioDriver driver) {
        this.driver = driver;
        driver.cluster().monitorHosts();
        driver.startUpgraded();
        firstEpoch = driver.epoch(driver.awaitCoordinator());
        run(6);
        lateAppends = 0;
    }

    static SimHealth health(SimNode node) {
        return Objects.requireNonNull(node.health());
    }

    void run(int seconds) {
        run(seconds, _ -> {});
    }

    /// @param fault called before each step, with its number
    void run(int seconds, IntConsumer fault) {
        for (int step = 0; step < seconds * STEPS_PER_SECOND; step++) {
            fault.accept(step);
            SimNode coordinator = driver.coordinator();
            Operation append = step % 2 == 0 ? driver.operation("s") : null;
            if (append != null && coordinator != null) {
                driver.append(coordinator, append);
            }
            driver.run(1.0 / STEPS_PER_SECOND);
            lateAppends += append == null || append.isAcknowledged() ? 0 : 1;
            observe();
        }
    }

    private void observe() {
        List<SimNode> running = driver.cluster().nodes().stream().filter(SimNode::isUp).toList();
        running.stream().filter(node -> health(node).state().isSick()).forEach(everSick::add);
        ScenarioDriver.require(
                !running.stream().allMatch(node -> health(node).isAvoided()),
                "some node keeps its callers",
                "all send them away");
    }

    /// Requires that, from ten seconds into a fault on, each append takes less than 100 ms.
    void requireRiddenOut(IntConsumer fault) {
        run(10, fault);
        lateAppends = 0;
        run(40, fault);
        requireLateAppends(0);
    }

    void requireLateAppends(int max) {
        ScenarioDriver.require(
                lateAppends <= max, "one sick host slows no append", lateAppends + " were late");
    }

    void requireHandovers(int min, int max) {
        long handovers = driver.epoch(driver.awaitCoordinator()) - firstEpoch;
        ScenarioDriver.require(
                min <= handovers && handovers <= max,
                "coordinators move only as needed",
                "%d handovers instead of %d to %d".formatted(handovers, min, max));
    }

    /// Requires that exactly these nodes have taken themselves for sick so far.
    void requireSick(SimNode... nodes) {
        ScenarioDriver.require(
                everSick.equals(Set.of(nodes)),
                "only sick hosts are diagnosed",
                everSick.stream().map(SimNode::id).sorted().toList() + " were");
    }

    /// Requires that no node was ever sick, and that the coordinator is still the first one.
    void requireCalm() {
        requireSick();
        requireHandovers(0, 0);
    }
}
