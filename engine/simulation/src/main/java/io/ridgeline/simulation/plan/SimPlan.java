package io.ridgeline.simulation.plan;

import io.ridgeline.engine.settings.AdaptationPolicy;
import io.ridgeline.simulation.network.NetworkProfile;
import io.ridgeline.spi.quorum.Quorum;
import java.util.List;

/// Everything that is chosen by a seed. Two runs of the same plan are identical.
///
/// @param seed the seed for all random generators of the run
/// @param nodes the number of nodes, from 1 to 7
/// @param replicas the nodes with a replica, for each partition
/// @param writeQuorum W of every partition, at most its number of replicas; 0 for a majority
/// @param adaptation the policy for smaller quorums
/// @param clients the number of clients
/// @param appendsPerClient the number of operations that each client begins before the faults end
/// @param thinkNanos the mean time between two operations of a client
/// @param streams the number of streams in each partition; with few of them, conflicts are frequent
/// @param faultNanos the time until all faults end
/// @param timeoutFactor the factor for the engine's heartbeat interval and failure timeouts
/// @param syncNanos the mean duration of a sync
/// @param syncMode the behaviour of nodes during a sync
/// @param smallLimits whether the engine's buffers and windows are tiny
/// @param lostDisksMax the number of replicas of a partition that may have lost their data at the
///   same time
/// @param checksLiveness whether enough voters remain for partitions to make progress
/// @param fileStorage whether to run the storage plugin on a simulated disk, instead of the model
public record SimPlan(
        long seed,
        int nodes,
        List<List<Integer>> replicas,
        int writeQuorum,
        AdaptationPolicy adaptation,
        int clients,
        int appendsPerClient,
        long thinkNanos,
        int streams,
        long faultNanos,
        double timeoutFactor,
        long syncNanos,
        SyncMode syncMode,
        boolean smallLimits,
        int lostDisksMax,
        boolean checksLiveness,
        boolean fileStorage,
        NetworkProfile network,
        List<Fault> faults) {
    /// The seed from which on some runs have consumer groups.
    public static final long GROUP_SEEDS_FROM = 1_000_000;

    /// The seed from which on all runs have erasures.
    public static final long ERASURE_SEEDS_FROM = 2_000_000;

    /// The seed from which on every second run has monitors of the hosts' health.
    public static final long HEALTH_SEEDS_FROM = 3_000_000;

    /// The seed from which on lookups wait for the disk.
    public static final long COLD_SEEDS_FROM = 4_000_000;

    /// The first of the seeds in which empty buckets are copied from other nodes. They end before
    /// the random seeds, so that those keep their runs.
    public static final long COPY_SEEDS_FROM = 4_500_000;

    private static final long COPY_SEEDS_END = 5_000_000;

    /// The seed from which on clients only set and cancel timers. It lies beyond the random seeds
    /// and the regression seeds, so that these keep their clients.
    public static final long TIMER_SEEDS_FROM = 5_000_000_000L;

    public SimPlan {
        replicas = List.copyOf(replicas);
        faults = List.copyOf(faults);
    }

    /// {@return the quorum of a partition}
    ///
    /// @param writeQuorum W; 0 for a majority
    public static Quorum quorum(int replicas, int writeQuorum) {
        int write = writeQuorum == 0 ? replicas / 2 + 1 : Math.min(writeQuorum, replicas);
        return Quorum.forWrite(replicas, write);
    }

    /// {@return whether members can leave a partition or be suspended in this run}
    public boolean changesMembers() {
        return hasSplits()
                || adaptation.mode() != AdaptationPolicy.Mode.OFF
                || faults.stream().anyMatch(fault -> fault.kind().changesMembers());
    }

    /// {@return whether some clients use queries and trims} The regression seeds are not among
    /// these, so that they keep their schedules.
    public boolean hasQueries() {
        return Math.floorMod(seed, 15) == 8;
    }

    /// {@return whether some clients use transactions over several keys} No regression seed does.
    public boolean hasTransactions() {
        return Math.floorMod(seed, 15) == 11;
    }

    /// {@return whether partitions are split and merged, with clients that follow their keys} No
    /// older regression seed does.
    public boolean hasSplits() {
        return Math.floorMod(seed, 60) == 34 || (hasGroups() && seed % 5 == 4) || hasTimers();
    }

    /// {@return whether consumer groups run} The seeds of other tests and of mutants are not among
    /// these, so that they keep their schedules.
    public boolean hasGroups() {
        return seed >= GROUP_SEEDS_FROM && seed % 11 == 2;
    }

    /// {@return whether a client erases events, beside all others}
    public boolean hasErasures() {
        return seed >= ERASURE_SEEDS_FROM;
    }

    /// {@return whether sick nodes hand their partitions over}
    public boolean hasHostMonitors() {
        return seed >= HEALTH_SEEDS_FROM && seed % 2 == 0;
    }

    /// {@return whether shards hold inputs back for their lookups}
    public boolean hasColdDisks() {
        return seed >= COLD_SEEDS_FROM;
    }

    /// {@return whether a node without logs first tries to copy the bucket of another one}
    public boolean hasBucketCopies() {
        return seed >= COPY_SEEDS_FROM && seed < COPY_SEEDS_END;
    }

    /// {@return whether the run is one of timers}
    public boolean hasTimers() {
        return seed >= TIMER_SEEDS_FROM;
    }

    /// {@return whether readers ask for the cluster order, while the wall clocks are wrong}
    public boolean hasOrderedReaders() {
        return Math.floorMod(seed, 7) == 0 || hasSplits() || hasGroups();
    }

    /// {@return the same plan with other faults}
    public SimPlan withFaults(List<Fault> others) {
        return with(nodes, replicas, clients, appendsPerClient, faultNanos, network, others);
    }

    /// {@return the same plan with other partitions, clients, appends and duration}
    public SimPlan withSizes(
            List<List<Integer>> fewerReplicas, int fewerClients, int fewerAppends, long shorter) {
        return with(nodes, fewerReplicas, fewerClients, fewerAppends, shorter, network, faults);
    }

    /// {@return the same plan without the last nodes, for partitions with replicas on all nodes}
    public SimPlan withNodes(int fewer) {
        List<List<Integer>> kept =
                replicas.stream()
                        .map(all -> all.stream().filter(node -> node < fewer).toList())
                        .toList();
        List<Fault> among =
                faults.stream()
                        .filter(fault -> fault.target() < fewer && fault.other() < fewer)
                        .toList();
        return with(fewer, kept, clients, appendsPerClient, faultNanos, network, among);
    }

    /// {@return the same plan with another network}
    public SimPlan withNetwork(NetworkProfile other) {
        return with(nodes, replicas, clients, appendsPerClient, faultNanos, other, faults);
    }

    /// {@return the same plan with the storage plugin instead of the model}
    public SimPlan withFileStorage() {
        return new SimPlan(
                seed,
                nodes,
                replicas,
                writeQuorum,
                adaptation,
                clients,
                appendsPerClient,
                thinkNanos,
                streams,
                faultNanos,
                timeoutFactor,
                syncNanos,
                syncMode,
                smallLimits,
                lostDisksMax,
                checksLiveness,
                true,
                network,
                faults);
    }

    private SimPlan with(
            int newNodes,
            List<List<Integer>> newReplicas,
            int newClients,
            int newAppendsPerClient,
            long newFaultNanos,
            NetworkProfile newNetwork,
            List<Fault> newFaults) {
        return new SimPlan(
                seed,
                newNodes,
                newReplicas,
                writeQuorum,
                adaptation,
                newClients,
                newAppendsPerClient,
                thinkNanos,
                streams,
                newFaultNanos,
                timeoutFactor,
                syncNanos,
                syncMode,
                smallLimits,
                lostDisksMax,
                checksLiveness,
                fileStorage,
                newNetwork,
                newFaults);
    }
}
