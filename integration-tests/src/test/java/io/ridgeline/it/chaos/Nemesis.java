package io.ridgeline.it.chaos;

import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.SlowDisk;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.it.process.TmpfsDisk;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Injects random faults into a cluster, as Jepsen's nemesis does.
///
/// At most one disk is wiped per run, because losing two of a partition's three replicas may lose
/// data.
public final class Nemesis {
    private final LocalCluster cluster;
    private final NetworkProxy network;
    private final Random random;
    private final int nodes;

    /// By node number; empty if no disk can be filled.
    private final Map<Integer, TmpfsDisk> disks;

    private final @Nullable NodeDatabase database;
    private final Map<Fault, Integer> injected = new EnumMap<>(Fault.class);
    private final List<Fault> possible = new ArrayList<>(List.of(Fault.values()));

    /// The node whose process is never ended; 0 for none.
    private int survivor;

    /// The kinds of faults.
    public enum Fault {
        KILL,
        KILL_THE_COORDINATOR,
        KILL_ALL,
        STOP_IN_ORDER,
        PAUSE,
        CUT_OFF_ONE,
        CUT_OFF_THE_COORDINATOR,
        CUT_ONE_WAY,
        CUT_A_RING,
        SLOW_LINKS,
        LOSSY_LINKS,
        SLOW_DISK,
        RESET_CONNECTIONS,
        SHIFT_A_CLOCK,
        FILL_A_DISK,
        WIPE_ONE,
        KILL_TWO,
        CUT_IN_TWO,
        KILL_THE_DATABASE,
        CUT_OFF_THE_DATABASE
    }

    private static final Set<Fault> AT_THE_COORDINATOR =
            EnumSet.of(
                    Fault.KILL_THE_COORDINATOR,
                    Fault.CUT_OFF_THE_COORDINATOR,
                    Fault.LOSSY_LINKS,
                    Fault.SLOW_DISK);

    private static final Set<Fault> ENDING_THE_VICTIM =
            EnumSet.of(
                    Fault.KILL,
                    Fault.KILL_THE_COORDINATOR,
                    Fault.STOP_IN_ORDER,
                    Fault.SHIFT_A_CLOCK,
                    Fault.FILL_A_DISK,
                    Fault.WIPE_ONE);

    private static final Set<Fault> ONLY_WITH_A_DATABASE =
            EnumSet.of(Fault.KILL_THE_DATABASE, Fault.CUT_OFF_THE_DATABASE);

    /// With three nodes, these would leave no quorum or equal the isolation of a single node.
    private static final Set<Fault> ONLY_WITH_MORE_THAN_THREE_NODES =
            EnumSet.of(Fault.KILL_TWO, Fault.CUT_IN_TWO);

    /// @param disks the disks that can be filled, by node number
    /// @param database the database of a node, if one has any
    public Nemesis(
            LocalCluster cluster,
            NetworkProxy network,
            Map<Integer, TmpfsDisk> disks,
            @Nullable NodeDatabase database,
            Random random) {
        this.cluster = cluster;
        this.network = network;
        this.disks = disks;
        this.database = database;
        this.random = random;
        this.nodes = cluster.numbers().size();
        if (!LocalCluster.canShiftClocks()) {
            System.out.println("chaos: clocks are not shifted, as libfaketime is not installed");
            possible.remove(Fault.SHIFT_A_CLOCK);
        }
        if (!TestEnvironment.isInstalled("strace")) {
            System.out.println("chaos: disks are not slowed down, as strace is not installed");
            possible.remove(Fault.SLOW_DISK);
        }
        if (nodes <= 3) {
            possible.removeAll(ONLY_WITH_MORE_THAN_THREE_NODES);
        }
        if (database == null) {
            possible.removeAll(ONLY_WITH_A_DATABASE);
        }
        if (disks.isEmpty()) {
            possible.remove(Fault.FILL_A_DISK);
        }
    }

    /// Never ends the process of a node, which still suffers all other faults.
    public Nemesis sparing(int number) {
        survivor = number;
        return without(Fault.KILL_ALL).without(Fault.KILL_TWO);
    }

    /// Never injects a kind of fault.
    public Nemesis without(Fault fault) {
        possible.remove(fault);
        return this;
    }

    /// Injects faults for about the given time, and repairs everything at the end.
    public void injectFaults(Duration howLong) throws Exception {
        long end = System.nanoTime() + howLong.toNanos();
        while (System.nanoTime() < end) {
            TimeUnit.MILLISECONDS.sleep(300 + random.nextInt(2_500));
            Fault fault = possible.get(random.nextInt(possible.size()));
            if (fault == Fault.WIPE_ONE) {
                possible.remove(fault);
            }
            int victim =
                    AT_THE_COORDINATOR.contains(fault)
                            ? cluster.coordinatorOf(0)
                            : 1 + random.nextInt(nodes);
            if (victim == survivor && ENDING_THE_VICTIM.contains(fault)) {
                victim = others(survivor).get(random.nextInt(nodes - 1));
            }
            System.out.println("chaos: " + fault + " n" + victim);
            inject(fault, victim);
            injected.merge(fault, 1, Integer::sum);
        }
        network.heal();
    }

    /// {@return the number of injected faults by kind}
    public Map<Fault, Integer> injectedFaults() {
        return injected;
    }

    private void inject(Fault fault, int victim) throws Exception {
        switch (fault) {
            case KILL, KILL_THE_COORDINATOR -> {
                cluster.kill(victim);
                letFaultLast();
                cluster.restart(victim);
            }
            case KILL_ALL -> {
                cluster.numbers().forEach(cluster::kill);
                cluster.numbers().forEach(cluster::launch);
                cluster.numbers().forEach(cluster::awaitReady);
            }
            case STOP_IN_ORDER -> {
                cluster.terminate(victim);
                cluster.restart(victim);
            }
            case PAUSE -> {
                cluster.pause(victim);
                letFaultLast();
                cluster.resume(victim);
            }
            case CUT_OFF_ONE, CUT_OFF_THE_COORDINATOR -> {
                for (int other : others(victim)) {
                    network.cut(victim, other);
                    network.cut(other, victim);
                }
                letFaultLast();
                heal();
            }
            case CUT_ONE_WAY -> {
                boolean deaf = random.nextBoolean();
                for (int other : others(victim)) {
                    network.cut(deaf ? other : victim, deaf ? victim : other);
                }
                letFaultLast();
                heal();
            }
            case CUT_A_RING -> {
                // Each node hears only its predecessor. With three nodes, each of them loses one
                // link.
                for (int node : cluster.numbers()) {
                    for (int other : others(node)) {
                        if (other != node % nodes + 1) {
                            network.cut(node, other);
                        }
                    }
                }
                letFaultLast();
                heal();
            }
            case SLOW_LINKS -> {
                int millis = 5 + random.nextInt(100);
                for (int other : others(victim)) {
                    network.slow(victim, other, millis);
                    network.slow(other, victim, millis);
                }
                letFaultLast();
                heal();
            }
            case LOSSY_LINKS -> {
                for (int other : others(victim)) {
                    network.lose(victim, other);
                    network.lose(other, victim);
                }
                letSicknessLast();
                heal();
            }
            case SLOW_DISK -> {
                Node node = cluster.node(victim);
                try (SlowDisk _ =
                        new SlowDisk(
                                Files.createDirectories(
                                        cluster.disk(victim).resolveSibling("strace")),
                                node,
                                Duration.ofMillis(100 + random.nextInt(900)))) {
                    letSicknessLast();
                }
            }
            case RESET_CONNECTIONS -> network.reset();
            case SHIFT_A_CLOCK -> {
                cluster.kill(victim);
                cluster.shiftClock(victim, random.nextInt(7_200) - 3_600);
                cluster.restart(victim);
            }
            case FILL_A_DISK -> {
                TmpfsDisk disk = Objects.requireNonNull(disks.get(victim));
                disk.fill();
                letFaultLast();
                if (random.nextBoolean()) {
                    cluster.kill(victim);
                    cluster.restart(victim);
                    letFaultLast();
                }
                disk.free();
            }
            case WIPE_ONE -> {
                cluster.kill(victim);
                cluster.wipe(victim);
                if (database != null && victim == NodeDatabase.NODE) {
                    database.wipe();
                }
                cluster.restart(victim);
            }
            case KILL_THE_DATABASE -> Objects.requireNonNull(database).killAndRestart();
            case CUT_OFF_THE_DATABASE -> Objects.requireNonNull(database).cutConnections();
            case KILL_TWO -> {
                List<Integer> both = List.of(victim, victim % nodes + 1);
                both.forEach(cluster::kill);
                letFaultLast();
                both.forEach(cluster::launch);
                both.forEach(cluster::awaitReady);
            }
            case CUT_IN_TWO -> {
                // The smaller half begins with the chosen node.
                Set<Integer> half = new TreeSet<>();
                for (int i = 0; i < nodes / 2; i++) {
                    half.add((victim - 1 + i) % nodes + 1);
                }
                for (int node : half) {
                    for (int other : others(node)) {
                        if (!half.contains(other)) {
                            network.cut(node, other);
                            network.cut(other, node);
                        }
                    }
                }
                letFaultLast();
                heal();
            }
        }
    }

    private List<Integer> others(int victim) {
        return cluster.numbers().stream().filter(number -> number != victim).toList();
    }

    private void letFaultLast() throws InterruptedException {
        TimeUnit.MILLISECONDS.sleep(500 + random.nextInt(4_500));
    }

    /// Ends before, during or after the handover.
    private void letSicknessLast() throws InterruptedException {
        TimeUnit.MILLISECONDS.sleep(4_000 + random.nextInt(3_000));
    }

    private void heal() {
        if (random.nextInt(3) == 0) {
            network.reset();
        }
        network.heal();
    }
}
