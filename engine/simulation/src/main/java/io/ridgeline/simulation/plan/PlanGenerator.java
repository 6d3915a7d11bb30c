package io.ridgeline.simulation.plan;

import io.ridgeline.engine.settings.AdaptationPolicy;
import io.ridgeline.simulation.network.NetworkProfile;
import io.ridgeline.simulation.time.SeededRandom;
import io.ridgeline.spi.quorum.Quorum;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Creates the plan of a run from a seed. Each seed enables a random subset of the faults, and
/// chooses their frequency and all sizes, so that rare combinations occur (swarm testing, Groce et
/// al. 2012).
public final class PlanGenerator {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000_000_000;
    private static final int[] NODES = {3, 3, 3, 3, 3, 5, 5, 4, 2, 1, 7};

    private PlanGenerator() {}

    /// {@return the plan for a seed, with the model of the storage}
    public static SimPlan plan(long seed) {
        return plan(seed, false);
    }

    /// {@return the plan for a seed}
    ///
    /// @param fileStorage whether to run the storage plugin on a simulated disk, instead of the
    ///   model
    public static SimPlan plan(long seed, boolean fileStorage) {
        SeededRandom random = new SeededRandom(seed).split("plan", 0);
        SeededRandom sizes = random.split("sizes", 0);
        int nodes = NODES[sizes.between(0, NODES.length - 1)];
        int partitions = sizes.between(1, nodes >= 5 ? 2 : 3);
        List<List<Integer>> replicas = new ArrayList<>();
        int least = nodes;
        for (int p = 0; p < partitions; p++) {
            List<Integer> members = members(sizes, nodes);
            least = Math.min(least, members.size());
            replicas.add(members);
        }
        int write = sizes.chance(0.7) ? 0 : sizes.between(1, least);
        // Some plans lose so many replicas that partitions may stop. They check only safety.
        boolean unrecoverable = sizes.chance(fileStorage ? 0.5 : 0.12);
        int lostDisksMax = Integer.MAX_VALUE;
        for (List<Integer> members : replicas) {
            Quorum quorum = SimPlan.quorum(members.size(), write);
            int spare = members.size() - Math.max(quorum.write(), quorum.takeover());
            lostDisksMax =
                    Math.min(
                            lostDisksMax,
                            Math.min(quorum.write() - 1, unrecoverable ? 99 : Math.min(1, spare)));
        }
        if (fileStorage && !unrecoverable) {
            // The files of the plugin do not show whether a restarted replica still knows about its
            // readmission.
            lostDisksMax = 0;
        }
        if (random.split("moves", 0).chance(0.25)) {
            lostDisksMax = 0;
        }
        boolean takeoverRaces = sizes.chance(0.35);
        long faultNanos = sizes.logUniform(3 * SECOND, takeoverRaces ? 8 * SECOND : 25 * SECOND);
        int clients = sizes.between(1, 4);
        long think =
                sizes.logUniform(
                        (takeoverRaces ? 4 : 20) * MILLI, (takeoverRaces ? 60 : 500) * MILLI);
        int appends = (int) Math.min(120, 2 + faultNanos / think);
        NetworkProfile network = network(random.split("network", 0));
        SeededRandom faulty = random.split("faults", 0);
        List<Fault> faults =
                takeoverRaces
                        ? TakeoverRaces.faults(faulty, nodes, partitions, faultNanos, lostDisksMax)
                        : faults(faulty, nodes, partitions, faultNanos, lostDisksMax);
        AdaptationPolicy adaptation =
                lostDisksMax == 0 || unrecoverable
                        ? adaptation(random.split("adaptation", 0))
                        : AdaptationPolicy.OFF;
        if (lostDisksMax == 0
                && (adaptation.mode() != AdaptationPolicy.Mode.OFF
                        || faults.stream().anyMatch(fault -> fault.kind().changesMembers()))) {
            // The last good copy of an entry may be on a replica that leaves.
            faults = faults.stream().filter(fault -> !fault.kind().destroysData()).toList();
        } else if (lostDisksMax > 0 && write == 0 && least >= 3 && nodes > 3) {
            faults = withMoves(random.split("moves with data loss", 0), faults);
        }
        if (adaptation.mode() != AdaptationPolicy.Mode.OFF && (nodes > 3 || write > 2)) {
            faults =
                    withAbsences(
                            random.split("absences", 0),
                            faults,
                            nodes,
                            faultNanos,
                            adaptation.afterNanos());
        }
        if (seed >= SimPlan.TIMER_SEEDS_FROM) {
            // These runs set the clocks themselves, since they must know the true time.
            faults = faults.stream().filter(fault -> fault.kind() != FaultKind.CLOCK_JUMP).toList();
        }
        return new SimPlan(
                seed,
                nodes,
                replicas,
                write,
                adaptation,
                clients,
                appends,
                think,
                sizes.between(1, 6),
                faultNanos,
                sizes.chance(0.5) ? 2 : 1,
                sizes.logUniform(MILLI / 10, 8 * MILLI),
                syncMode(sizes.chance(0.5), seed),
                sizes.chance(0.35),
                lostDisksMax,
                !unrecoverable,
                fileStorage,
                network,
                faults);
    }

    private static AdaptationPolicy adaptation(SeededRandom random) {
        if (random.chance(0.6)) {
            return AdaptationPolicy.OFF;
        }

        return new AdaptationPolicy(
                random.chance(0.3) ? AdaptationPolicy.Mode.WRITE : AdaptationPolicy.Mode.REPLICAS,
                2,
                3,
                random.logUniform(200 * MILLI, 4 * SECOND));
    }

    /// Adds nodes that stay away for about as long as quorums need to adapt, or for longer.
    private static List<Fault> withAbsences(
            SeededRandom random,
            List<Fault> faults,
            int nodes,
            long faultNanos,
            long adaptAfterNanos) {
        FaultKind[] kinds = {FaultKind.POWER_LOSS, FaultKind.ISOLATE, FaultKind.MINORITY};
        List<Fault> more = new ArrayList<>(faults);
        for (int left = random.between(1, nodes); left > 0; left--) {
            more.add(
                    new Fault(
                            kinds[random.between(0, kinds.length - 1)],
                            random.between(SECOND, faultNanos * 2 / 3),
                            adaptAfterNanos + random.between(0, 6 * SECOND),
                            random.between(0, nodes - 1),
                            random.between(0, nodes - 1),
                            random.nextDouble()));
        }
        more.sort(Comparator.comparingLong(Fault::atNanos));
        return more;
    }

    /// Lets partitions move in some plans that lose data. Every set of three or more replicas with
    /// majority quorums survives the loss of one disk, so further losses and other quorums become
    /// moves.
    private static List<Fault> withMoves(SeededRandom random, List<Fault> faults) {
        if (random.chance(0.6)) {
            return faults;
        }
        List<Fault> changed = new ArrayList<>();
        boolean hasLoss = false;
        for (Fault fault : faults) {
            boolean isLoss = fault.kind().destroysData() || fault.kind() == FaultKind.SYNC_ERROR;
            boolean moves =
                    isLoss
                            ? hasLoss
                            : fault.kind() == FaultKind.CHANGE_QUORUM || random.chance(0.3);
            hasLoss |= isLoss;
            changed.add(
                    moves
                            ? new Fault(
                                    FaultKind.MOVE_PARTITION,
                                    fault.atNanos(),
                                    fault.forNanos(),
                                    fault.target(),
                                    fault.other(),
                                    fault.amount())
                            : fault);
        }
        return changed;
    }

    private static SyncMode syncMode(boolean overlapping, long seed) {
        if (!overlapping) {
            return SyncMode.BLOCKING;
        }
        return seed % 2 == 1 ? SyncMode.OVERLAPPING_BY_POSITION : SyncMode.OVERLAPPING;
    }

    private static List<Integer> members(SeededRandom random, int nodes) {
        List<Integer> members = new ArrayList<>();
        int count = random.chance(0.8) ? nodes : random.between(1, nodes);
        for (int node = 0; node < nodes; node++) {
            members.add(node);
        }
        while (members.size() > count) {
            int place = random.between(0, members.size() - 1);
            members.subList(place, place + 1).clear();
        }
        return List.copyOf(members);
    }

    private static NetworkProfile network(SeededRandom random) {
        long delay = random.logUniform(MILLI / 20, 5 * MILLI);
        return new NetworkProfile(
                delay,
                random.logUniform(delay / 10, 3 * delay),
                random.chance(0.5) ? 0 : random.nextDouble() * 0.1,
                random.chance(0.6) ? 0 : random.nextDouble() * 0.1,
                random.chance(0.6) ? 0 : random.nextDouble() * 0.2,
                random.chance(0.7) ? 0 : random.nextDouble() * 0.02,
                random.between(2 * SECOND, 15 * SECOND));
    }

    private static List<Fault> faults(
            SeededRandom random, int nodes, int partitions, long faultNanos, int lostDisksMax) {
        List<FaultKind> kinds = new ArrayList<>();
        for (FaultKind kind : FaultKind.values()) {
            boolean possible =
                    switch (kind) {
                        case SYNC_ERROR, DAMAGE_ANY, WIPE, HOLD_PAST_WIPE -> lostDisksMax > 0;
                        case DAMAGE_CONFIRMED -> nodes > 1;
                        // Each may use up the disks that a partition can spare.
                        case MOVE_PARTITION, DRAIN_REPLICA, REBUILD_REPLICA ->
                                nodes > 1 && lostDisksMax == 0;
                        default -> true;
                    };
            // One generator per kind, so that a new kind does not change the others.
            double chance = kind.changesMembers() ? 0.7 : 0.3;
            boolean picked = random.split(kind.name(), 0).chance(chance);
            if (possible && picked) {
                kinds.add(kind);
            }
        }

        if (kinds.isEmpty()) {
            return List.of();
        }
        int count = (int) random.logUniform(1, 20);
        List<Fault> faults = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            SeededRandom one = random.split("fault", i);
            FaultKind kind = kinds.get(one.between(0, kinds.size() - 1));
            boolean aimed = one.chance(0.4);
            int target = aimed ? -1 - one.between(0, partitions - 1) : one.between(0, nodes - 1);
            faults.add(
                    new Fault(
                            kind,
                            one.between(SECOND / 2, faultNanos),
                            one.logUniform(20 * MILLI, 8 * SECOND),
                            target,
                            one.between(0, nodes - 1),
                            one.nextDouble()));
        }
        faults.sort(Comparator.comparingLong(Fault::atNanos));
        return faults;
    }
}
