package io.ridgeline.it.chaos;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.api.v1.PartitionStatus;
import io.ridgeline.it.events.StoredEvents;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.TmpfsDisk;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/// A run: starts a new cluster with clients, injects faults, and checks all results at the end.
public final class ChaosRun {
    private static final int REPLICAS = 3;
    private static final int PARTITIONS = 8;
    private static final int DISK_MEBIBYTES = 128;

    /// The minimum number of acknowledged appends for a meaningful check.
    private static final int ACKNOWLEDGED_MIN = 100;

    private final Path folder;
    private final int nodes;
    private final boolean smallDisks;
    private final boolean hasDatabase;
    private final Random random;
    private boolean changesLayout;
    private boolean runsTransfers;
    private boolean runsGroups;
    private boolean hasSlowClock;

    /// @param folder a new, empty directory
    /// @param nodes the number of nodes, at least the number of replicas
    /// @param seed determines the faults and requests, but not the timing of threads
    /// @param hasDatabase whether the first node stores its data in PostgreSQL
    public ChaosRun(Path folder, int nodes, long seed, boolean hasDatabase) {
        this.hasDatabase = hasDatabase;
        this.folder = folder;
        this.nodes = nodes;
        // Not drawn from the generator, as generators with similar seeds begin with similar values.
        this.smallDisks = seed % 2 == 0;
        this.random = new Random(seed);
    }

    /// Lets nodes join and leave the layout during the faults.
    public ChaosRun withLayoutChanges() {
        changesLayout = true;
        return this;
    }

    /// Starts the last node with a clock that is an hour behind.
    public ChaosRun withSlowClock() {
        hasSlowClock = true;
        return this;
    }

    /// Runs transactions over several keys instead of ordinary appends.
    public ChaosRun withTransfers() {
        runsTransfers = true;
        return this;
    }

    /// Runs consumer groups that write to PostgreSQL, instead of the usual clients.
    public ChaosRun withGroups() {
        runsGroups = true;
        return this;
    }

    /// Runs the cluster. Fails if a promise is broken or the cluster does not recover.
    public void run(int seconds) throws Exception {
        Map<Integer, TmpfsDisk> disks = new HashMap<>();
        try (NodeDatabase database =
                hasDatabase ? new NodeDatabase(folder.resolve("postgres")) : null) {
            run(seconds, disks, database);
        } finally {
            disks.values().forEach(TmpfsDisk::close);
        }
    }

    /// Alternates between real disks, which test syncs, and small ones, which can be filled.
    private void mount(LocalCluster cluster, Map<Integer, TmpfsDisk> disks) {
        if (smallDisks) {
            for (int number : cluster.numbers()) {
                TmpfsDisk.mount(cluster.disk(number), DISK_MEBIBYTES)
                        .ifPresent(disk -> disks.put(number, disk));
            }
        }
        System.out.println("chaos: " + (disks.isEmpty() ? "real disks" : "small disks"));
    }

    private void run(int seconds, Map<Integer, TmpfsDisk> disks, @Nullable NodeDatabase database)
            throws Exception {
        OperationHistory history = new OperationHistory();
        try (NetworkProxy network = new NetworkProxy();
                LocalCluster cluster =
                        LocalCluster.of(
                                folder,
                                nodes,
                                network::link,
                                launcher ->
                                        launcher.noticingSlowness()
                                                .with(
                                                        "ridgeline.replicas",
                                                        Integer.toString(REPLICAS))
                                                .with(
                                                        "ridgeline.partitions",
                                                        Integer.toString(PARTITIONS))
                                                .with(
                                                        "ridgeline.storage.file.segment-size",
                                                        "4M"))) {
            mount(cluster, disks);
            if (database != null) {
                database.configure(cluster.launcher(NodeDatabase.NODE));
            }
            if (hasSlowClock && LocalCluster.canShiftClocks()) {
                cluster.shiftClock(nodes, -3_600);
            }
            cluster.start();
            Nemesis nemesis = new Nemesis(cluster, network, disks, database, random);
            if (runsGroups) {
                try (Projections projections =
                        new Projections(folder, cluster.addresses(), PARTITIONS, random)) {
                    nemesis.injectFaults(Duration.ofSeconds(seconds));
                    projections.finish();
                }
                stopAndVerify(cluster);
                return;
            } else if (runsTransfers) {
                try (Transfers transfers =
                        new Transfers(List.of(cluster.addresses().split(",")), random)) {
                    nemesis.injectFaults(Duration.ofSeconds(seconds));
                    transfers.finish();
                }
                stopAndVerify(cluster);
                return;
            }
            try (Workload workload =
                            new Workload(
                                    history,
                                    List.of(cluster.addresses().split(",")),
                                    PARTITIONS,
                                    random);
                    CausalChain chain = new CausalChain(List.of(cluster.addresses().split(",")));
                    LayoutChurn churn =
                            changesLayout
                                    ? new LayoutChurn(
                                            cluster,
                                            REPLICAS,
                                            history,
                                            new Random(random.nextLong()))
                                    : null) {
                nemesis.injectFaults(Duration.ofSeconds(seconds));
                if (churn != null) {
                    churn.finish();
                }
                // On a busy machine, starting the nodes may have taken all the time.
                Awaitility.await("enough acknowledged appends")
                        .atMost(60, SECONDS)
                        .until(() -> history.count(Attempt.Acknowledged.class) >= ACKNOWLEDGED_MIN);
                workload.finish();
                chain.finish();
                history.requireNoViolation();
                awaitRecovery(cluster, workload, history);
                workload.recordSubscriptions();
                chain.check();
            }
            List<StoredEvents> ends = new ArrayList<>();
            for (int number : cluster.numbers()) {
                ends.add(
                        StoredEvents.local(
                                cluster.node(number).events(), cluster.partitionsOf(number)));
            }
            Checker checker = new Checker(ends, REPLICAS);
            checker.check(history);
            stopAndVerify(cluster);
            report(history, nemesis, checker.events());
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError("logs of the nodes are in " + folder, e);
        }
    }

    /// Waits until all replicas and subscribers have all events.
    private static void awaitRecovery(
            LocalCluster cluster, Workload workload, OperationHistory history) {
        Map<Integer, Long> atLeast = history.acknowledged();
        Map<Integer, Long> ends =
                Awaitility.await("equal replicas after the last fault")
                        .atMost(60, SECONDS)
                        .pollInterval(Duration.ofMillis(200))
                        .until(
                                () -> watermarks(cluster),
                                found ->
                                        found.size() == PARTITIONS
                                                && atLeast.entrySet().stream()
                                                        .allMatch(each ->
                                                                found.getOrDefault(
                                                                                each.getKey(), -1L)
                                                                        >= each.getValue()));
        Awaitility.await("subscriptions that have received all events")
                .atMost(60, SECONDS)
                .pollInterval(Duration.ofMillis(200))
                .until(() -> workload.subscribersHaveReached(ends));
    }

    /// {@return the watermarks on which all replicas of a partition agree}
    private static Map<Integer, Long> watermarks(LocalCluster cluster) {
        Map<Integer, Set<Long>> said = new HashMap<>();
        for (int number : cluster.numbers()) {
            for (PartitionStatus each : cluster.status(number).getPartitionsList()) {
                said.computeIfAbsent(each.getPartition(), any -> new HashSet<>())
                        .add(each.getWatermark());
            }
        }
        Map<Integer, Long> agreed = new HashMap<>();
        said.forEach((partition, answers) -> {
            if (answers.size() == 1) {
                agreed.put(partition, answers.iterator().next());
            }
        });
        return agreed;
    }

    private static void stopAndVerify(LocalCluster cluster) {
        for (int number : cluster.numbers()) {
            Outcome stopped = cluster.terminate(number);
            assertThat(stopped.exit()).as("SIGTERM: %s", stopped).isZero();
        }
        for (int number : cluster.numbers()) {
            Outcome verified = cluster.launcher(number).verifyStorage();
            assertThat(verified.exit()).as("storage verify: %s", verified).isZero();
        }
    }

    private static void report(OperationHistory history, Nemesis nemesis, int events) {
        System.out.printf(
                "chaos: %d events; %d attempts acknowledged, %d refused, %d unknown; faults %s%n",
                events,
                history.count(Attempt.Acknowledged.class),
                history.count(Attempt.NothingHappened.class),
                history.count(Attempt.Unknown.class),
                nemesis.injectedFaults());
    }
}
