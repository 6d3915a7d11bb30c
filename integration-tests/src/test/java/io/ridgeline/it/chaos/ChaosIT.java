package io.ridgeline.it.chaos;

import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.TestEnvironment;
import java.nio.file.Path;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs a cluster and its clients while nodes are killed, paused, disconnected, slowed down, wiped
/// and started with wrong clocks. Afterwards all promises must hold.
///
/// Longer runs: `-Dit.chaos.runs=20 -Dit.chaos.seconds=60`; with more nodes than replicas:
/// `-Dit.chaos.spread.seconds=60 -Dit.chaos.nodes=5`; with PostgreSQL:
/// `-Dit.chaos.mixed.seconds=60`; with layout changes: `-Dit.chaos.layout.seconds=60`; with
/// transactions over several keys: `-Dit.chaos.transfers.seconds=60`; with consumer groups:
/// `-Dit.chaos.groups.seconds=60`. To repeat a run: `-Dit.seed=`.
@Processes
class ChaosIT {
    @Test
    @Tag("long")
    void threeNodesKeepTheirPromisesDespiteFaults() throws Exception {
        run("three", 3, TestEnvironment.setting("it.chaos.seconds", 30), false);
    }

    /// No node has a replica of every partition, so subscriptions to all events read from several
    /// nodes and change between them. One clock is an hour behind.
    @Test
    void moreNodesThanReplicasKeepTheirPromisesDespiteFaults() throws Exception {
        int nodes = TestEnvironment.setting("it.chaos.nodes", 5);
        run(
                "spread",
                TestEnvironment.setting("it.chaos.spread.seconds", 12),
                (folder, seed) -> new ChaosRun(folder, nodes, seed, false).withSlowClock());
    }

    @Test
    @Tag("slow")
    void consumerGroupsCountEachEventOnceDespiteFaults() throws Exception {
        run(
                "groups",
                TestEnvironment.setting("it.chaos.groups.seconds", 15),
                (folder, seed) -> new ChaosRun(folder, 3, seed, true).withGroups());
    }

    /// One node stores its data in PostgreSQL, and the other two in files.
    @Test
    @Tag("slow")
    void differentStoragesKeepTheirPromisesDespiteFaults() throws Exception {
        run("mixed", 3, TestEnvironment.setting("it.chaos.mixed.seconds", 20), true);
    }

    @Test
    @Tag("slow")
    void transfersBetweenPartitionsAddUpDespiteFaults() throws Exception {
        run(
                "transfers",
                TestEnvironment.setting("it.chaos.transfers.seconds", 15),
                (folder, seed) -> new ChaosRun(folder, 3, seed, true).withTransfers());
    }

    @Test
    @Tag("long")
    void fiveNodesKeepTheirPromisesWhileNodesJoinAndLeave() throws Exception {
        run(
                "layout",
                TestEnvironment.setting("it.chaos.layout.seconds", 12),
                (folder, seed) -> new ChaosRun(folder, 5, seed, false).withLayoutChanges());
    }

    private static void run(String name, int nodes, int seconds, boolean hasDatabase)
            throws Exception {
        run(name, seconds, (folder, seed) -> new ChaosRun(folder, nodes, seed, hasDatabase));
    }

    private static void run(String name, int seconds, BiFunction<Path, Long, ChaosRun> create)
            throws Exception {
        int runs = TestEnvironment.setting("it.chaos.runs", 1);
        // The first run uses the printed seed, so that each run can be repeated alone.
        long seed = TestEnvironment.seed(ChaosIT.class);
        for (int run = 1; run <= runs; run++, seed++) {
            Path folder = TestEnvironment.folder(ChaosIT.class, name + "-" + run);
            System.out.printf("ChaosIT: %s, run %d of %d, -Dit.seed=%d%n", name, run, runs, seed);
            create.apply(folder, seed).run(seconds);
            TestEnvironment.delete(folder);
        }
    }
}
