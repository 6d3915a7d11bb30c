package io.ridgeline.simulation.scenario;

import static io.ridgeline.simulation.scenario.ScenarioDriver.PARTITION;
import static io.ridgeline.simulation.scenario.ScenarioDriver.require;

import io.ridgeline.engine.shard.Shard;
import io.ridgeline.engine.state.PartitionStatus.Degradation;
import io.ridgeline.simulation.checker.Operation;
import io.ridgeline.simulation.cluster.SimNode;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/// Scenarios in which a node without logs copies the bucket of another one.
final class BucketCopyScenarios {
    private static final double STEP_SECONDS = 3;

    private final ScenarioDriver driver;
    private final SimNode a;
    private final SimNode b;
    private final SimNode c;

    /// A coordinates, and the partition has one event.
    private BucketCopyScenarios(ScenarioDriver driver) {
        this.driver = driver;
        a = driver.startUpgraded();
        b = driver.otherThan(a);
        c = driver.otherThan(a, b);
        driver.cluster().copies().enable(STEP_SECONDS);
    }

    static List<Scenario> all() {
        return List.of(
                scenario(
                        "H21: the source of a copy has an entry that is never confirmed",
                        3,
                        BucketCopyScenarios::unconfirmedEntry,
                        "DISK_COPY_IS_CONFIRMED"),
                scenario(
                        "H21: an event is erased during a copy",
                        3,
                        BucketCopyScenarios::erasure,
                        "COPY_KEEPS_RECEIPT_PENDING"),
                scenario(
                        "H21: layouts arrive during a copy",
                        4,
                        BucketCopyScenarios::layouts,
                        "COPY_HOLDS_LOGS_BACK",
                        "COPY_DROPS_FOREIGN_LOGS"),
                scenario(
                        "H21: a fenced replica is no source",
                        3,
                        BucketCopyScenarios::fencedSource,
                        "COPY_SOURCE_IS_SOUND"));
    }

    private static Scenario scenario(
            String name, int nodes, Consumer<BucketCopyScenarios> script, String... rules) {
        return new Scenario(
                name,
                List.of(rules),
                new Scenario.Setup(nodes),
                driver -> script.accept(new BucketCopyScenarios(driver)));
    }

    private static Shard shard(SimNode node) {
        return Objects.requireNonNull(node.shard());
    }

    private void awaitCopy() {
        long before = driver.count("bucketCopies.installed");
        driver.await("copy", 10, () -> driver.count("bucketCopies.installed") > before);
        driver.run(0.01);
    }

    private void unconfirmedEntry() {
        driver.wipe(c);
        driver.crash(b);
        driver.append(a, driver.operation("x"));
        driver.run(0.1);
        driver.start(c);
        awaitCopy();
        driver.start(b);
        driver.await("readmission", 30, () -> driver.isVoter(c));
        driver.crash(a);
        driver.await("takeover", 30, () -> driver.coordinates(b) || driver.coordinates(c));
        driver.appendAcknowledged(driver.awaitCoordinator());
    }

    /// The image has the content, and the erasure follows by entries.
    private void erasure() {
        driver.wipe(c);
        driver.start(c);
        driver.run(1);
        Operation erasure = driver.eraser().erasure(a, PARTITION, false, 0);
        driver.append(a, erasure);
        driver.await("acknowledgement", 1, erasure::isAcknowledged);
        long index = Objects.requireNonNull(erasure.chosen()).index();
        require(
                shard(c).hasErasedContent(PARTITION, 0, index),
                "a receipt waits for all copies",
                "the copy does not count");
        awaitCopy();
        driver.await(
                "destruction",
                30,
                () -> {
                    boolean _ = c.storage().maintain();
                    return !shard(c).hasErasedContent(PARTITION, 0, index);
                });
    }

    /// The partition leaves C while C copies it.
    private void layouts() {
        SimNode d = driver.otherThan(a, b, c);
        driver.wipe(c);
        driver.start(c);
        driver.run(0.1);
        driver.cluster().place(PARTITION, List.of(a, b, c, d), driver.cluster().split("delays", 0));
        driver.run(2.1);
        require(shard(c).partitions().isEmpty(), "a copy replaces no log", "C has opened one");
        Degradation marked = driver.status(a).replicas().get(c.index()).degraded();
        require(marked == Degradation.JOINING, "degraded replicas are marked", "it is " + marked);
        awaitCopy();
        driver.await("readmission", 30, () -> driver.isVoter(c));

        driver.wipe(c);
        driver.start(c);
        driver.run(0.1);
        driver.place(a, b, d);
        awaitCopy();
        require(shard(c).partitions().isEmpty(), "a copy brings no foreign logs", "C has one");
    }

    /// C recovers the partition without A and B. A returns and is fenced, and B has an empty disk.
    private void fencedSource() {
        driver.crash(a);
        driver.wipe(b);
        RecoveryScenarios.continueWith(driver, c);
        driver.start(a);
        driver.await("fence", 10, () -> driver.count("Fenced") > 0);
        driver.cutBoth(b, c);
        driver.start(b);
        driver.run(2 * STEP_SECONDS);
        require(
                driver.count("bucketCopies.installed") == 0,
                "only a sound replica is copied",
                "B has copied A");
        driver.wipe(a);
        driver.heal();
        driver.start(a);
    }
}
