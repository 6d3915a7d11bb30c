package io.ridgeline.simulation.scenario;

import static io.ridgeline.simulation.scenario.ScenarioDriver.PARTITION;
import static io.ridgeline.simulation.scenario.ScenarioDriver.require;

import io.ridgeline.engine.log.RestoredCopy;
import io.ridgeline.engine.request.ReadIndexRequest;
import io.ridgeline.engine.request.ReadIndexResult;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.engine.state.Role;
import io.ridgeline.simulation.cluster.SimNode;
import io.ridgeline.simulation.time.SeededRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Predicate;

/// Scenarios in which nodes start from copies of their data, and notice it.
final class CopiedDataScenarios {
    private CopiedDataScenarios() {}

    static List<Scenario> all() {
        return List.of(
                new Scenario(
                        "H20: an older copy and a replica that is behind are left",
                        List.of("RESTORED_COPY_IS_BLANK", "COPIES_WAIT_FOR_ALL"),
                        new Scenario.Setup(3),
                        driver -> olderCopy(driver, true)),
                new Scenario(
                        "H20: only a peer remembers that a replica was further",
                        List.of("REMEMBERED_COPY_LOSES_VOTE"),
                        new Scenario.Setup(3),
                        driver -> olderCopy(driver, false)),
                new Scenario(
                        "H22: two older copies, and one replica with the last writes",
                        List.of("COPIES_WAIT_FOR_ALL"),
                        new Scenario.Setup(3),
                        CopiedDataScenarios::twoOlderCopies),
                new Scenario(
                        "H22: a copy, an empty disk, and one replica with the last writes",
                        List.of(),
                        new Scenario.Setup(3),
                        CopiedDataScenarios::copyAndEmptyDisk),
                new Scenario(
                        "H22: a copy from the founding has a promise, but no entry",
                        List.of(),
                        new Scenario.Setup(3),
                        CopiedDataScenarios::emptyCopy),
                new Scenario(
                        "H22: all folders are moved after a power failure",
                        List.of("COPY_KEEPS_UNCONFIRMED"),
                        new Scenario.Setup(3),
                        CopiedDataScenarios::allMoved),
                new Scenario(
                        "H22: all replicas are older copies",
                        List.of("COPIES_BEGIN_A_HISTORY"),
                        new Scenario.Setup(3),
                        CopiedDataScenarios::allOlder));
    }

    /// A and B acknowledge X without C. A fails, and B starts from an image without X. B and C must
    /// not elect a coordinator, and B votes again once A is back.
    private static void olderCopy(ScenarioDriver driver, boolean noticesAtStart) {
        SimNode a = driver.startUpgraded();
        SimNode b = driver.otherThan(a);
        SimNode c = driver.otherThan(a, b);
        b.storage().takeImage();
        driver.isolate(c);
        driver.appendAcknowledged(a);
        driver.crash(a);
        driver.crash(b);
        b.storage().restoreImage();
        if (noticesAtStart) {
            startAsCopy(driver, b);
        } else {
            driver.start(b);
            driver.run(0.1);
            b.submit((shard, now) -> shard.onOlderCopyNoticed(now));
        }
        driver.heal();
        requireWaiting(driver);
        driver.start(a);
        requireAllVote(driver);
        require(
                driver.cluster().checker().historyOf(PARTITION) == 0,
                "a minority of copies changes no position",
                "a new history has begun");
    }

    private static void twoOlderCopies(ScenarioDriver driver) {
        SimNode a = driver.startUpgraded();
        List<SimNode> older = driver.cluster().nodes().stream().filter(it -> it != a).toList();
        older.forEach(node -> node.storage().takeImage());
        driver.appendAcknowledged(a);
        long events = chosenEvents(driver);
        driver.cluster().nodes().forEach(driver::crash);
        older.forEach(node -> node.storage().restoreImage());
        older.forEach(node -> startAsCopy(driver, node));
        requireWaiting(driver);
        driver.start(a);
        requireKept(driver, events);
    }

    private static void copyAndEmptyDisk(ScenarioDriver driver) {
        SimNode a = driver.startUpgraded();
        SimNode b = driver.otherThan(a);
        SimNode c = driver.otherThan(a, b);
        b.storage().takeImage();
        driver.appendAcknowledged(a);
        long events = chosenEvents(driver);
        driver.wipe(c);
        driver.crash(b);
        b.storage().restoreImage();
        driver.run(5);
        startAsCopy(driver, b);
        driver.start(c);
        requireKept(driver, events);
    }

    /// A and B acknowledge X without C. A fails, and B must not pass for a founding member.
    private static void emptyCopy(ScenarioDriver driver) {
        List<SimNode> nodes = driver.cluster().nodes();
        nodes.forEach(node -> node.install(false));
        nodes.forEach(driver::start);
        Predicate<SimNode> hasOnlyPromised =
                node -> {
                    PartitionView state = node.published(PARTITION);
                    return state != null
                            && state.role() == Role.FOLLOWING
                            && state.epoch() > 0
                            && Objects.requireNonNull(node.reader(PARTITION))
                                    .entries(1, Long.MAX_VALUE, 1)
                                    .isEmpty();
                };
        driver.await("a promise", 10, () -> nodes.stream().anyMatch(hasOnlyPromised));
        SimNode b = nodes.stream().filter(hasOnlyPromised).findFirst().orElseThrow();
        b.storage().sync();
        b.storage().takeImage();
        SimNode a = driver.awaitCoordinator();
        driver.run(1);
        driver.isolate(driver.otherThan(a, b));
        driver.appendAcknowledged(a);
        long events = chosenEvents(driver);
        driver.crash(a);
        driver.crash(b);
        b.storage().restoreImage();
        startAsCopy(driver, b);
        driver.heal();
        requireWaiting(driver);
        driver.start(a);
        requireKept(driver, events);
    }

    /// No replica has saved a watermark that covers the last acknowledged event.
    private static void allMoved(ScenarioDriver driver) {
        driver.appendAcknowledged(driver.startUpgraded());
        long events = chosenEvents(driver);
        driver.cluster().nodes().forEach(driver::losePower);
        driver.cluster().nodes().forEach(node -> startAsCopy(driver, node));
        requireKept(driver, events);
    }

    private static void allOlder(ScenarioDriver driver) {
        SimNode a = driver.startUpgraded();
        List<SimNode> nodes = driver.cluster().nodes();
        nodes.forEach(node -> node.storage().takeImage());
        long events = chosenEvents(driver);
        driver.appendAcknowledged(a);
        nodes.forEach(driver::crash);
        nodes.forEach(node -> node.storage().restoreImage());
        nodes.forEach(node -> startAsCopy(driver, node));
        requireKept(driver, events);
        var lost = driver.read(a, new ReadIndexRequest.Level.Session(0, events));
        driver.run(0.1);
        require(
                lost.get() instanceof ReadIndexResult.OtherHistory,
                "positions beyond a copy are refused",
                lost.toString());
    }

    /// Stops all nodes twice at random moments. Some folders are moved, and fewer than a write
    /// quorum are older copies, so that no acknowledged event may be lost. Nodes lose power while
    /// they take over.
    static void random(ScenarioDriver driver) {
        SeededRandom random = driver.cluster().split("copies", 0);
        List<SimNode> nodes = driver.cluster().nodes();
        driver.startUpgraded();
        for (int round = 0; round < 2; round++) {
            List<SimNode> older = new ArrayList<>();
            for (SimNode node : nodes) {
                if (older.size() < nodes.size() / 2 && random.chance(0.4)) {
                    older.add(node);
                    node.storage().takeImage();
                }
                writeAtRandom(driver, random);
            }
            long events = chosenEvents(driver);
            nodes.forEach(driver::losePower);
            driver.heal();
            older.forEach(node -> node.storage().restoreImage());
            for (SimNode node : nodes) {
                if (older.contains(node) || random.chance(0.6)) {
                    startAsCopy(driver, node);
                } else {
                    driver.start(node);
                }
                driver.run(random.nextDouble() * random.nextDouble());
            }
            for (int left = random.between(0, 3); left > 0; left--) {
                long takeovers = driver.count("TakeoverStarted");
                driver.tryAwait(5, () -> driver.count("TakeoverStarted") > takeovers);
                driver.run(random.nextDouble() / 150);
                SimNode node = nodes.get(random.between(0, nodes.size() - 1));
                driver.losePower(node);
                driver.run(random.nextDouble());
                driver.start(node);
            }
            requireKept(driver, events);
        }
    }

    private static void writeAtRandom(ScenarioDriver driver, SeededRandom random) {
        List<SimNode> nodes = driver.cluster().nodes();
        for (int left = random.between(0, 10); left > 0; left--) {
            SimNode node = nodes.get(random.between(0, nodes.size() - 1));
            if (random.chance(0.05)) {
                driver.isolate(node);
            } else if (random.chance(0.1)) {
                driver.forceTakeover(node);
            }
            driver.append(node, driver.operation("s"));
            driver.run(random.nextDouble() / 100);
        }
    }

    /// Does what a node does when the identity of its folder has changed.
    private static void startAsCopy(ScenarioDriver driver, SimNode node) {
        SplittableRandom ids = new SplittableRandom(driver.cluster().queue().now() + node.index());
        RestoredCopy.revokeVote(node.storage().open().open(PARTITION), ids);
        node.storage().sync();
        node.storage().onProcessEnd();
        driver.start(node);
    }

    private static long chosenEvents(ScenarioDriver driver) {
        var checker = driver.cluster().checker();
        return checker.events(PARTITION).sequenceEnd(checker.chosenIndex(PARTITION));
    }

    private static void requireWaiting(ScenarioDriver driver) {
        require(
                !driver.tryAwait(15, () -> driver.coordinator() != null),
                "copies wait for the other replicas",
                "a coordinator was elected");
    }

    private static void requireAllVote(ScenarioDriver driver) {
        driver.await(
                "readmission",
                60,
                () ->
                        driver.coordinator() != null
                                && driver.cluster().nodes().stream().allMatch(driver::isVoter));
        driver.run(1);
        driver.appendAcknowledged(driver.awaitCoordinator());
    }

    /// Requires that the partition works again, and that the position of an event is still valid.
    ///
    /// @param events the number of events up to that one
    private static void requireKept(ScenarioDriver driver, long events) {
        int history = driver.cluster().checker().historyOf(PARTITION);
        requireAllVote(driver);
        var kept =
                driver.read(
                        driver.awaitCoordinator(),
                        new ReadIndexRequest.Level.Session(history, events - 1));
        driver.run(0.1);
        require(
                chosenEvents(driver) > events && kept.get() instanceof ReadIndexResult.Ready,
                "copies continue from the best log",
                "%d events after %d, %s".formatted(chosenEvents(driver), events, kept));
    }
}
