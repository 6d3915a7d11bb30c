package io.ridgeline.simulation.cluster;

import io.ridgeline.engine.command.AdminCommand;
import io.ridgeline.engine.context.EngineEvent;
import io.ridgeline.engine.context.Ports;
import io.ridgeline.engine.context.WantedCopy;
import io.ridgeline.engine.lineage.Lineage;
import io.ridgeline.engine.lineage.SlotSet;
import io.ridgeline.engine.request.ReadIndexResult;
import io.ridgeline.engine.settings.AdaptationPolicy;
import io.ridgeline.engine.settings.Limits;
import io.ridgeline.engine.settings.MemoryShares;
import io.ridgeline.engine.settings.ShardSettings;
import io.ridgeline.engine.settings.Timings;
import io.ridgeline.engine.shard.Shard;
import io.ridgeline.engine.state.ClosedTime;
import io.ridgeline.engine.state.PartitionStatus;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.engine.state.Role;
import io.ridgeline.simulation.checker.Checker;
import io.ridgeline.simulation.checker.DurableState;
import io.ridgeline.simulation.checker.Violation;
import io.ridgeline.simulation.disk.DiskRule;
import io.ridgeline.simulation.disk.SimDisk;
import io.ridgeline.simulation.network.SimNetwork;
import io.ridgeline.simulation.plan.SimPlan;
import io.ridgeline.simulation.plan.SyncMode;
import io.ridgeline.simulation.time.EventQueue;
import io.ridgeline.simulation.time.SeededRandom;
import io.ridgeline.simulation.trace.Coverage;
import io.ridgeline.simulation.trace.MessageText;
import io.ridgeline.simulation.trace.Trace;
import io.ridgeline.spi.Incarnation;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Slots;
import io.ridgeline.spi.storage.LogBucket;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.transport.Lane;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// A simulated cluster: its nodes, their disks, the network and the checker.
public final class SimCluster {
    /// The wall clock time at the beginning of every run.
    public static final long START_MILLIS = 1_700_000_000_000L;

    /// The cluster id of every simulated cluster.
    public static final UUID ID = new UUID(7, 7);

    /// The delay before a process that could not start is started again.
    private static final long RESTART_DELAY_NANOS = 100_000_000;

    private final SimPlan plan;
    private final EventQueue queue = new EventQueue();
    private final SeededRandom random;
    private final Trace trace;
    private final Coverage coverage;
    private final Checker checker;
    private final SimNetwork network;
    private final Connections connections;
    private final DataLossTracker dataLoss;
    private final SimTransactions transactions;
    private final Causes causes;
    private final SimBucketCopies copies;
    private final List<SimNode> nodes = new ArrayList<>();
    private final SortedMap<PartitionId, List<NodeId>> replicas = new TreeMap<>();
    private final Set<Incarnation> incarnations = new HashSet<>();

    /// The nodes that should hold each partition.
    private SortedMap<PartitionId, List<NodeId>> placements;

    private Lineage lineage = Lineage.NONE;
    private Set<NodeId> preferred = Set.of();
    private long layoutVersion;
    private boolean monitorsHosts;
    private final boolean collidingStarts;

    /// Whether sent messages are compared with the sender's disk. Decoding them is slow, so only a
    /// third of the seeds does it.
    private final boolean checksMessages;

    /// @param broken the rules that the disks break
    public SimCluster(SimPlan plan, Set<DiskRule> broken, Trace trace, Coverage coverage) {
        this.plan = plan;
        this.trace = trace;
        this.coverage = coverage;
        this.random = new SeededRandom(plan.seed());
        for (int p = 0; p < plan.replicas().size(); p++) {
            replicas.put(
                    new PartitionId(p),
                    plan.replicas().get(p).stream().map(SimCluster::id).toList());
        }
        this.placements = replicas;
        this.checker = new Checker(replicas.keySet());
        this.network =
                new SimNetwork(
                        queue,
                        plan.network(),
                        plan.nodes(),
                        random.split("network", 0),
                        new Arrivals());
        for (int i = 0; i < plan.nodes(); i++) {
            nodes.add(
                    new SimNode(
                            i,
                            id(i),
                            queue,
                            random.split("loop", i),
                            storage(i, broken),
                            plan.syncMode() != SyncMode.BLOCKING && !plan.fileStorage(),
                            plan.syncNanos()));
        }
        installReleases(random.split("releases", 0));
        if (plan.hasColdDisks()) {
            makeDisksCold(random.split("cold", 0));
        }
        this.connections = new Connections(queue, network, nodes, random.split("links", 0));
        this.dataLoss = new DataLossTracker(this);
        this.transactions = new SimTransactions(this);
        this.causes = new Causes(checker.order(), random.split("causes", 0));
        this.copies = new SimBucketCopies(this, random.split("copies", 0));
        this.monitorsHosts = plan.hasHostMonitors();
        this.checksMessages = plan.seed() % 3 == 1;
        this.collidingStarts = random.split("starts", 0).chance(0.3);
    }

    /// Some clusters start in the middle of an upgrade.
    private void installReleases(SeededRandom releases) {
        if (releases.chance(0.3)) {
            nodes.forEach(node -> node.install(releases.chance(0.5)));
        }
    }

    /// Some lookups take longer than a shard holds their input.
    private void makeDisksCold(SeededRandom cold) {
        double share = cold.nextDouble();
        for (SimNode node : nodes) {
            node.makeCold(_ -> cold.chance(share), () -> cold.logUniform(100_000, 400_000_000));
        }
    }

    private NodeStorage storage(int node, Set<DiskRule> broken) {
        SeededRandom own = random.split("disk", node);
        if (plan.fileStorage()) {
            return new PluginStorage(node, id(node), own, checker);
        }
        SimDisk disk = new SimDisk(node, id(node), own, checker, broken);
        if (plan.syncMode() == SyncMode.OVERLAPPING_BY_POSITION) {
            disk.reportSyncedPosition();
        }
        return new ModelStorage(disk);
    }

    private static NodeId id(int node) {
        return new NodeId("n" + node);
    }

    /// {@return the plan}
    public SimPlan plan() {
        return plan;
    }

    /// {@return the queue of all events, which is also the clock}
    public EventQueue queue() {
        return queue;
    }

    /// {@return the network}
    public SimNetwork network() {
        return network;
    }

    /// {@return what judges the run}
    public Checker checker() {
        return checker;
    }

    /// {@return the counters of events}
    public Coverage coverage() {
        return coverage;
    }

    /// {@return the trace of the run}
    public Trace trace() {
        return trace;
    }

    /// {@return the tracker of replicas that have lost data}
    public DataLossTracker dataLoss() {
        return dataLoss;
    }

    /// {@return the transactions over several keys}
    public SimTransactions transactions() {
        return transactions;
    }

    /// {@return the times that clients have seen}
    public Causes causes() {
        return causes;
    }

    /// {@return the copies of whole buckets}
    public SimBucketCopies copies() {
        return copies;
    }

    /// {@return the nodes}
    public List<SimNode> nodes() {
        return nodes;
    }

    /// {@return the partitions in ascending order, planned children included}
    public List<PartitionId> partitions() {
        return List.copyOf(placements.keySet());
    }

    /// {@return the partitions of the founding}
    public List<PartitionId> foundingPartitions() {
        return List.copyOf(replicas.keySet());
    }

    /// {@return the splits and merges of the newest layout}
    public Lineage lineage() {
        return lineage;
    }

    /// {@return the slots of a partition of the founding}
    public SlotSet slotsOf(PartitionId founding) {
        return SlotSet.of(slot -> slot * replicas.size() / Slots.COUNT == founding.value());
    }

    /// {@return the partitions that have had a key, as far as a node knows; oldest first}
    public List<PartitionId> partitionsOf(String key, SimNode node) {
        return checker.lineage().partitionsOf(key, node::hasBegun);
    }

    /// {@return the nodes that should have a replica of a partition}
    public List<SimNode> replicasOf(PartitionId partition) {
        List<NodeId> names = placements.getOrDefault(partition, List.of());
        return nodes.stream().filter(node -> names.contains(node.id())).toList();
    }

    /// {@return whether any partition was placed on other nodes}
    public boolean hasLayout() {
        return layoutVersion > 0;
    }

    /// Places a partition on other nodes. Each node learns of it after a delay.
    public void place(PartitionId partition, List<SimNode> on, SeededRandom delays) {
        placements = new TreeMap<>(placements);
        placements.put(partition, on.stream().map(SimNode::id).sorted().toList());
        spreadLayout(randomDelays(delays));
    }

    /// Names the nodes that should coordinate. The nodes learn of it with the next layout.
    public void prefer(List<SimNode> zone) {
        preferred = Set.copyOf(zone.stream().map(SimNode::id).toList());
    }

    /// {@return delays of up to two seconds}
    public static ToLongFunction<SimNode> randomDelays(SeededRandom random) {
        return _ -> random.logUniform(1_000_000L, 2_000_000_000L);
    }

    /// Plans a split of one partition, or a merge of two.
    ///
    /// @param delayNanos the time after which each node learns of it
    /// @return the children
    public List<PartitionId> planChildren(
            List<PartitionId> parents, ToLongFunction<SimNode> delayNanos) {
        for (PartitionId parent : parents) {
            if (!lineage.contains(parent)) {
                lineage = lineage.including(parent, slotsOf(parent));
            }
        }
        PartitionId first = parents.getFirst();
        PartitionId next = new PartitionId(placements.lastKey().value() + 1);
        lineage =
                parents.size() == 1
                        ? lineage.splitting(first, next)
                        : lineage.merging(first, parents.getLast(), next);
        checker.onPlanned(lineage);
        placements = new TreeMap<>(placements);
        for (PartitionId child : lineage.childrenOf(first)) {
            placements.put(child, placements.get(first));
            // Each replica counts as lost until it votes, since the end entry may not name it.
            replicasOf(child).forEach(node -> dataLoss.onLost(node, child));
        }
        spreadLayout(delayNanos);
        return lineage.childrenOf(first);
    }

    private void spreadLayout(ToLongFunction<SimNode> delayNanos) {
        placements = lineage.placeParents(placements);
        layoutVersion++;
        for (SimNode node : nodes) {
            queue.after(delayNanos.applyAsLong(node), () -> tellLayout(node));
        }
    }

    private void tellLayout(SimNode node) {
        long version = layoutVersion;
        SortedMap<PartitionId, List<NodeId>> newest = placements;
        Lineage planned = lineage;
        Set<NodeId> zone = preferred;
        node.submit((shard, now) -> {
            shard.onPreferredNodes(zone, now);
            shard.onLayout(version, newest, planned, now);
        });
    }

    /// {@return an independent random generator for a component}
    public SeededRandom split(String consumer, int number) {
        return random.split(consumer, number);
    }

    /// {@return the engine's timeouts in this run}
    public Timings timings() {
        Timings normal = Timings.DEFAULT;
        double timeoutFactor = plan.timeoutFactor();
        return new Timings(
                (long) (2 * normal.heartbeatNanos() * timeoutFactor),
                (long) (normal.detectorNanos() * timeoutFactor),
                (long) (normal.lostNanos() * timeoutFactor),
                (long) (normal.stepNanos() * timeoutFactor),
                (long) (normal.takeoverNanos() * timeoutFactor),
                normal.resendNanos(),
                normal.resendMaxNanos(),
                normal.bufferAgeNanos(),
                plan.seed() % 3 == 0 ? normal.transferHoldNanos() / 10 : normal.transferHoldNanos(),
                normal.transferNanos(),
                normal.syncLateNanos(),
                normal.readIndexNanos(),
                plan.seed() % 2 == 0 ? 2_000_000_000L : normal.finishUpgradeNanos());
    }

    private Limits limits() {
        Limits normal = Limits.DEFAULT;
        if (!plan.smallLimits()) {
            return normal;
        }
        return new Limits(
                12,
                8,
                6,
                normal.transactionBytesMax(),
                1_000,
                4_000,
                10,
                1_200,
                3_000,
                4,
                4_000,
                normal.messageBytesMax(),
                2,
                normal.hopsMax(),
                15,
                normal.epochStepMax(),
                100_000,
                new MemoryShares(4_000, 3_000, 2_000));
    }

    /// Starts a process on a node.
    public void start(SimNode node) {
        if (node.isUp()) {
            return;
        }
        long before = node.storage().startedAt();
        long clock = node.wall().micros() / 1_000;
        if (collidingStarts) {
            // Incarnations that started within the same second get the same start time.
            clock = clock / 1_000 * 1_000;
        }
        Incarnation incarnation = new Incarnation(node.id(), Math.max(clock, before + 1));
        while (!incarnations.add(incarnation)) {
            // Two starts with equal times are possible only after a wipe; clocks that repeat to the
            // millisecond are not simulated.
            incarnation = new Incarnation(node.id(), incarnation.startedAt() + 1);
        }
        node.storage().saveStartedAt(incarnation.startedAt());
        Shard shard;
        try {
            shard = openShard(node, incarnation);
        } catch (StorageException e) {
            if (e.kind() != StorageException.Kind.FULL) {
                throw e;
            }
            log(node, () -> "cannot start: no space for the first log");
            node.storage().onProcessEnd();
            queue.after(RESTART_DELAY_NANOS, () -> start(node));
            return;
        }
        if (layoutVersion > 0) {
            shard.onPreferredNodes(preferred, node.nowNanos());
            shard.onLayout(layoutVersion, placements, lineage, node.nowNanos());
        }
        node.startProcess(incarnation, shard);
        connections.onStarted(node);
        if (monitorsHosts) {
            node.setHealth(new SimHealth(this, node));
        }
    }

    /// Gives the processes that start from now on a [SimHealth].
    public void monitorHosts() {
        monitorsHosts = true;
    }

    boolean isConnected(SimNode from, SimNode to) {
        return connections.isConnected(from.index(), to.index());
    }

    private Shard openShard(SimNode node, Incarnation incarnation) {
        LogBucket bucket = node.storage().open();
        coverage.count("replicasBlankAtStart", node.storage().blankReplicas());
        ShardSettings settings =
                new ShardSettings(
                        incarnation,
                        0,
                        ID,
                        replicas,
                        count -> SimPlan.quorum(count, plan.writeQuorum()),
                        plan.adaptation(),
                        limits(),
                        timings(),
                        node.versions(),
                        node.convertsOldLogs());
        checker.onStarted(incarnation, settings.versions());
        dataLoss.onOpened(node, bucket);
        log(node, () -> "starts as incarnation " + incarnation);
        return new Shard(
                settings,
                bucket,
                new NodePorts(node, incarnation),
                random.split("shard", node.index() * 1_000 + node.generation()),
                node.newClock(),
                node.ceiling().saved());
    }

    /// Kills a process.
    ///
    /// @param power whether the power fails, too, which loses unsynced writes
    public void crash(SimNode node, boolean power) {
        if (!node.isUp()) {
            return;
        }
        log(node, () -> power ? "loses power" : "crashes");
        node.endProcess();
        if (power) {
            int torn = node.storage().tornWrites();
            node.storage().losePower();
            coverage.count("tornWrites", node.storage().tornWrites() - torn);
        }
        connections.onEnded(node);
    }

    /// {@return the running node that coordinates a partition in the highest epoch, or null}
    public @Nullable SimNode coordinatorOf(PartitionId partition) {
        @Nullable SimNode best = null;
        long bestEpoch = -1;
        for (SimNode node : nodes) {
            @Nullable PartitionView state = node.published(partition);
            if (node.isUp()
                    && state != null
                    && state.role() == Role.COORDINATING
                    && state.epoch() > bestEpoch) {
                best = node;
                bestEpoch = state.epoch();
            }
        }
        return best;
    }

    /// Sends an operator's command to a node.
    public void command(SimNode node, AdminCommand command) {
        node.submit((shard, now) -> shard.onCommand(command, now));
    }

    void log(SimNode node, Supplier<String> text) {
        trace.log(queue.now(), node.id().name(), "", text);
    }

    /// Restarts a process whose disk has failed, as a supervisor would. It has lost nothing that it
    /// had acknowledged.
    private void restartSoon(SimNode node) {
        int expectedGeneration = node.generation();
        queue.after(
                1_000_000_000L,
                () -> {
                    if (node.isUp() && node.generation() == expectedGeneration) {
                        crash(node, false);
                        start(node);
                    }
                });
    }

    private void onOutdated(SimNode node, long newer) {
        // The runtime would stop this process and start one with a later start time.
        int expectedGeneration = node.generation();
        queue.after(
                500_000_000L,
                () -> {
                    if (node.isUp() && node.generation() == expectedGeneration) {
                        crash(node, false);
                        node.storage().saveStartedAt(Math.max(newer, node.storage().startedAt()));
                        start(node);
                    }
                });
    }

    /// The ports through which the shard of a process acts.
    private final class NodePorts implements Ports {

        private final SimNode node;
        private final Incarnation incarnation;
        private final int generation;

        NodePorts(SimNode node, Incarnation incarnation) {
            this.node = node;
            this.incarnation = incarnation;
            // The process starts right after its ports are created.
            this.generation = node.generation() + 1;
        }

        @Override
        public boolean send(NodeId to, Lane lane, ByteBuffer message) {
            if (node.generation() != generation) {
                return false;
            }
            int peer = Integer.parseInt(to.name().substring(1));
            if (!connections.isConnected(node.index(), peer)) {
                return false;
            }
            @Nullable DurableState disk = checksMessages ? node.storage().durableState() : null;
            if (disk != null) {
                checker.onSent(incarnation, message, disk);
            }
            network.send(node.index(), peer, lane, message);
            return true;
        }

        @Override
        public void published(PartitionId partition, PartitionView state) {
            if (node.generation() != generation) {
                return;
            }
            trace.mix(state.watermark().index() << 20 ^ state.epoch());
            checker.onPublished(
                    incarnation,
                    partition,
                    state,
                    node.storage(),
                    index -> node.storage().isDamaged(partition, index));
            node.publish(partition, state);
            log(node, () -> "publishes p" + partition + " " + state);
        }

        @Override
        public void readIndexAnnounced(
                PartitionId partition, ReadIndexResult.@Nullable Ready index) {
            if (node.generation() == generation) {
                node.announce(partition, index);
            }
        }

        @Override
        public void closed(ClosedTime closed) {
            if (node.generation() == generation) {
                log(node, closed::toString);
                coverage.count("closedTimes");
                checker.onClosed(closed);
                node.onClosed(closed);
            }
        }

        @Override
        public void lookUp(List<Runnable> lookups, long ticket) {
            if (node.generation() == generation) {
                coverage.count("coldInputs");
                node.lookUp(lookups, ticket);
            }
        }

        @Override
        public boolean copyBucket(WantedCopy wanted) {
            return node.generation() == generation
                    && copies.begin(node, wanted.partitions(), wanted.holders());
        }

        @Override
        public void saveCeiling(long time) {
            if (node.generation() == generation) {
                node.ceiling().save(time);
            }
        }

        @Override
        public void record(EngineEvent event) {
            coverage.count(name(event));
            log(node, event::toString);
            switch (event) {
                case EngineEvent.Violation(_, Violation ours) -> throw ours;
                case EngineEvent.Violation(PartitionId partition, Throwable cause) -> {
                    Violation violation =
                            new Violation(
                                    "the engine keeps its invariants",
                                    "%s, partition %s: %s"
                                            .formatted(incarnation, partition, cause));
                    violation.initCause(cause);
                    throw violation;
                }
                case EngineEvent.Outdated(_, long newer) -> onOutdated(node, newer);
                case EngineEvent.LockOverdue overdue ->
                        transactions.onOverdue(node, overdue.lock());
                case EngineEvent.Begun(PartitionId child) -> node.onBegun(child);
                case EngineEvent.StorageFailed _ -> restartSoon(node);
                case EngineEvent.TakeoverStarted(PartitionId partition, _, _) -> {
                    @Nullable Shard shard = node.shard();
                    // The published state may not yet include a repair of the same turn.
                    @Nullable PartitionStatus status =
                            shard == null ? null : shard.status().get(partition);
                    if (status != null) {
                        checker.onTakeoverStarted(incarnation, status);
                    }
                }
                case EngineEvent.BecameBlank(PartitionId partition, _) ->
                        dataLoss.onLost(node, partition);
                case EngineEvent.ReplicaRemoved(PartitionId partition) -> {
                    node.unpublish(partition);
                    checker.onRemoved(incarnation, partition);
                }
                case EngineEvent.QuorumAdapted adapted -> requireMinima(adapted);
                default -> {
                    // Only counted.
                }
            }
        }
    }

    private void requireMinima(EngineEvent.QuorumAdapted adapted) {
        AdaptationPolicy policy = plan.adaptation();
        if (adapted.quorum().write() < policy.writeMin()
                || adapted.quorum().replicas() < policy.replicasMin()) {
            throw new Violation("quorums stay above their minima", adapted + " with " + policy);
        }
    }

    private static String name(EngineEvent event) {
        String name = event.getClass().getSimpleName();
        return switch (event) {
            case EngineEvent.RoleChanged changed -> name + "." + changed.role();
            case EngineEvent.ReplicaChanged changed -> name + "." + changed.action();
            case EngineEvent.Transfer transfer -> name + "." + transfer.step();
            case EngineEvent.OutcomeLearned fate ->
                    name + (fate.confirmed() ? ".confirmed" : ".discarded");
            default -> name;
        };
    }

    private final class Arrivals implements SimNetwork.Receiver {
        @Override
        public void onArrived(int from, int to, Lane lane, ByteBuffer message) {
            SimNode node = nodes.get(to);
            trace.mix(queue.now() ^ (long) from << 56 ^ (long) to << 48 ^ SimNetwork.number(lane));
            trace.mix(message);
            trace.log(
                    queue.now(),
                    "n" + from,
                    "n" + to,
                    () -> (node.isUp() ? "" : "[down] ") + MessageText.of(message));
            NodeId sender = nodes.get(from).id();
            node.submit((shard, now) -> shard.onMessage(sender, message, now));
        }

        @Override
        public void onLost(int from, int to, Lane lane, ByteBuffer message) {
            trace.log(queue.now(), "n" + from, "n" + to, () -> "[lost] " + MessageText.of(message));
        }
    }
}
