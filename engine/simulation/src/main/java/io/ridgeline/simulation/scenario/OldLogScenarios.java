package io.ridgeline.simulation.scenario;

import static io.ridgeline.simulation.scenario.ScenarioDriver.FOREVER;
import static io.ridgeline.simulation.scenario.ScenarioDriver.require;

import io.ridgeline.engine.Protocol;
import io.ridgeline.engine.message.ToCoordinator.ReplicateWriteAck;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.simulation.cluster.SimNode;
import io.ridgeline.simulation.time.SeededRandom;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Starts of this release on the logs of an old one, after a full stop (V4).
final class OldLogScenarios {
    private OldLogScenarios() {}

    static List<Scenario> all() {
        return List.of(
                new Scenario(
                        "V4: an old log is raised without one replica, which joins late",
                        List.of("OLD_LOG_IS_RAISED"),
                        new Scenario.Setup(3),
                        OldLogScenarios::lateReplica),
                new Scenario(
                        "V4: a write arrives before an old log is raised",
                        List.of("OLD_LOG_TAKES_NO_WRITES"),
                        new Scenario.Setup(3),
                        OldLogScenarios::earlyWrite),
                new Scenario(
                        "V4: a coordinator lacks the operator's consent",
                        List.of("OLD_LOG_NEEDS_CONSENT"),
                        new Scenario.Setup(3),
                        OldLogScenarios::noConsent));
    }

    private static void lateReplica(ScenarioDriver driver) {
        writeOldLog(driver, 1);
        driver.start(driver.node(0));
        driver.start(driver.node(1));
        appendAfterTakeover(driver);
        driver.start(driver.node(2));
        requireRaised(driver);
    }

    private static void earlyWrite(ScenarioDriver driver) {
        writeOldLog(driver, 1);
        driver.hold(null, null, ReplicateWriteAck.class, FOREVER);
        SimNode coordinator = driver.startAll();
        AtomicReference<@Nullable AppendResult> answer =
                driver.append(coordinator, driver.operation("s"));
        driver.run(0.1);
        require(
                answer.get() instanceof AppendResult.Stopped,
                "an old log takes no writes",
                "the answer is " + answer.get());
        driver.endHolds();
    }

    private static void noConsent(ScenarioDriver driver) {
        int old = Protocol.VERSIONS.min() - 1;
        writeOldLog(driver, old);
        SimNode agreed = driver.node(2);
        SimNode first = driver.node(0);
        for (SimNode node : List.of(first, driver.node(1))) {
            node.convertOldLogs(false);
            driver.start(node);
        }
        driver.awaitCoordinator();
        driver.run(2);
        require(
                driver.status(first).logVersion() == old,
                "an old log is raised only with consent",
                "it was raised");

        driver.start(agreed);
        driver.run(2);
        driver.forceTakeover(agreed);
        requireRaised(driver);
        appendAfterTakeover(driver);
    }

    /// Nodes crash and lose power at random moments of the takeover and the raise, while clients
    /// write.
    static void random(ScenarioDriver driver) {
        SeededRandom random = driver.cluster().split("old logs", 0);
        List<SimNode> nodes = driver.cluster().nodes();
        writeOldLog(driver, random.between(1, Protocol.VERSIONS.min() - 1));
        for (int round = 0; round < 6; round++) {
            nodes.stream().filter(_ -> random.chance(0.8)).forEach(driver::start);
            boolean _ = driver.tryAwait(3, () -> driver.coordinator() != null);
            nodes.stream()
                    .filter(SimNode::isUp)
                    .forEach(node -> driver.append(node, driver.operation("s")));
            driver.run(random.between(0, 60) / 1e4);
            for (SimNode node : nodes) {
                if (random.chance(0.5)) {
                    driver.losePower(node);
                } else if (random.chance(0.5)) {
                    driver.crash(node);
                }
            }
        }
        driver.startAll();
        requireRaised(driver);
        appendAfterTakeover(driver);
    }

    static void appendAfterTakeover(ScenarioDriver driver) {
        driver.awaitCoordinator();
        driver.run(1);
        driver.appendAcknowledged(driver.awaitCoordinator());
    }

    private static void writeOldLog(ScenarioDriver driver, int version) {
        driver.cluster().nodes().forEach(node -> node.installOld(version));
        driver.appendAcknowledged(driver.startAll());
        stopAndUpgrade(driver);
    }

    static void stopAndUpgrade(ScenarioDriver driver) {
        for (SimNode node : driver.cluster().nodes()) {
            driver.crash(node);
            node.install(false);
        }
    }

    private static void requireRaised(ScenarioDriver driver) {
        driver.await(
                "raised log on all nodes",
                30,
                () ->
                        driver.cluster().nodes().stream()
                                .allMatch(node ->
                                        driver.isVoter(node)
                                                && driver.status(node).logVersion()
                                                        >= Protocol.VERSIONS.min()));
    }
}
