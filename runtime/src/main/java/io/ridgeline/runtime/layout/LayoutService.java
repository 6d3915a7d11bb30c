package io.ridgeline.runtime.layout;

import io.ridgeline.api.v1.ChangeLayoutRequest;
import io.ridgeline.api.v1.ChangeLayoutResponse;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.Layout;
import io.ridgeline.api.v1.ReplicaMove;
import io.ridgeline.engine.Protocol;
import io.ridgeline.engine.state.PartitionStatus;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.engine.state.Role;
import io.ridgeline.runtime.cluster.ClusterLayout;
import io.ridgeline.runtime.cluster.ClusterRecord;
import io.ridgeline.runtime.cluster.Peers;
import io.ridgeline.runtime.config.RidgelineConfig;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.shard.ShardLoop;
import io.ridgeline.runtime.thread.TimerThread;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.topology.Member;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/// Keeps the layout of this node up to date, and changes it for operators. Thread-safe.
///
/// A newer layout comes from the system partition or from the hello of another node. It is saved,
/// then passed to the shards, then sent to all other nodes (L2).
public final class LayoutService {
    private static final Logger LOG = Logger.getLogger(LayoutService.class);
    private static final Duration ADOPT_INTERVAL = Duration.ofMillis(200);
    private static final Duration MAINTAIN_INTERVAL = Duration.ofSeconds(1);

    private final NodeId self;
    private final RidgelineConfig config;
    private final ClusterRecord record;
    private final LayoutStore store;
    private final Peers peers;
    private final Supplier<List<Member>> connected;
    private final List<ShardLoop> loops;
    private final Partition system;
    private final ReplicaSurvey survey;
    private final LayoutStream stream;
    private final TimerThread timer;
    private volatile ClusterLayout current;

    /// Guarded by this.
    private boolean isHalted;

    /// Guarded by this.
    private @Nullable List<PartitionId> savedUnreplicated;

    // The following fields belong to the thread of the timer.
    private final AutoBalancer autoBalancer;
    private LogPosition readUpTo = LogPosition.NONE;
    private String lastFailure = "";

    /// @param initial the layout with which the loops were started
    /// @param connected the members that this node is connected to, and itself
    /// @param system the system partition
    public LayoutService(
            NodeContext context,
            RidgelineConfig config,
            ClusterRecord record,
            ClusterLayout initial,
            LayoutStore store,
            Peers peers,
            Supplier<List<Member>> connected,
            List<ShardLoop> loops,
            Partition system,
            ReplicaSurvey survey) {
        this.self = context.self();
        this.config = config;
        this.record = record;
        this.current = initial;
        this.store = store;
        this.peers = peers;
        this.connected = connected;
        this.loops = List.copyOf(loops);
        this.system = system;
        this.survey = survey;
        stream = new LayoutStream(context, system);
        timer = context.threads().timer("layout");
        autoBalancer = new AutoBalancer(config.replaceAfter());
    }

    /// Starts the work in the background.
    public void start() {
        repeat(this::adoptNewest, ADOPT_INTERVAL);
        repeat(this::foundSystemPartition, ADOPT_INTERVAL);
        repeat(this::maintain, MAINTAIN_INTERVAL);
        if (config.balance().equals("auto")) {
            repeat(this::balance, MAINTAIN_INTERVAL);
        }
    }

    private void repeat(Runnable task, Duration interval) {
        timer.repeat(interval, interval, () -> run(task));
    }

    private void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException e) {
            String failure = String.valueOf(e.getMessage());
            if (timer.isStopped() || failure.equals(lastFailure)) {
                return;
            }
            lastFailure = failure;
            if (e instanceof RefusedException || e instanceof StorageException) {
                LOG.warnf("cannot update the layout, and will try again: %s", failure);
            } else {
                LOG.error("internal error while updating the layout; please report it", e);
            }
        }
    }

    /// {@return the connected members that have joined, this node included}
    private SortedMap<NodeId, Member> running() {
        SortedMap<NodeId, Member> running = new TreeMap<>();
        for (Member member : connected.get()) {
            if (peers.hasJoined(member.node())) {
                running.put(member.node(), member);
            }
        }
        return running;
    }

    private void adoptNewest() {
        peers.newestLayout().ifPresent(this::adopt);
        // The node that has appended a layout may have failed before it told any other.
        PartitionView state = system.published();
        if (system.servesReads() && state.readable() && !state.watermark().equals(readUpTo)) {
            stream.read(state.watermark().index()).layout().ifPresent(this::adopt);
            readUpTo = state.watermark();
        }
    }

    private synchronized void adopt(ClusterLayout layout) {
        if (!layout.isNewerThan(current)) {
            return;
        }
        if (!layout.lineage().containsAll(current.lineage())) {
            haltForLostSplits(layout);
            return;
        }
        store.forgetMoving(self, current, layout);
        savedUnreplicated = null;
        store.save(layout);
        current = layout;
        loops.forEach(loop -> loop.place(layout));
        peers.setLayout(layout);
        LOG.infof("layout %d places the partitions on %s", layout.version(), layout.nodes());
    }

    /// The layout was changed after a recovery of the system partition, by nodes that knew nothing
    /// of a split or merge. They may use the numbers of its children for other keys.
    private void haltForLostSplits(ClusterLayout layout) {
        if (!isHalted) {
            isHalted = true;
            String reason =
                    "layout %d lacks splits or merges that this node has (%s); keep its data folder, and see docs/reference/layout.md#a-layout-that-lacks-a-split"
                            .formatted(layout.version(), current.lineage());
            LOG.errorf("stopping all partitions: %s", reason);
            loops.forEach(loop -> loop.submit((shard, now) -> shard.halt(reason, now)));
        }
    }

    /// The previous release would take the system partition for one of its own. So it is opened
    /// only once a log shows that there is no way back. A single node does without it.
    private void foundSystemPartition() {
        ClusterLayout layout = current;
        List<NodeId> founders = layout.nodesOf(system.id());
        if (layout.version() > 0
                || system.isLocal()
                || !founders.contains(self)
                || running().size() < 2) {
            return;
        }
        List<PartitionStatus> local = survey.localStatus().orElse(List.of());
        int logVersion =
                local.isEmpty()
                        ? survey.ask(running().keySet()).logVersion(layout.placements().firstKey())
                        : local.stream().mapToInt(PartitionStatus::logVersion).max().orElse(0);
        if (logVersion > 0) {
            system.loop().found(system.id(), founders);
        }
    }

    /// Makes up for lost hellos, refreshes the routing hints, and notes where partitions have
    /// arrived.
    private void maintain() {
        ClusterLayout layout = current;
        if (layout.version() == 0) {
            return;
        }
        running().keySet().forEach(peers::resendLayout);
        loops.forEach(loop -> loop.place(layout));
        if (layout.replicas() == 1) {
            survey.localStatus().ifPresent(this::saveUnreplicated);
        }
    }

    private synchronized void saveUnreplicated(List<PartitionStatus> replicas) {
        List<PartitionId> sole =
                replicas.stream()
                        .filter(status ->
                                status.role() == Role.COORDINATING && status.replicas().size() == 1)
                        .map(PartitionStatus::partition)
                        .toList();
        if (!sole.equals(savedUnreplicated)) {
            store.saveUnreplicated(sole);
            savedUnreplicated = sole;
        }
    }

    private void balance() {
        ChangeLayoutRequest request =
                autoBalancer.next(current, running(), System.nanoTime()).orElse(null);
        if (request == null || system.published().role() != Role.COORDINATING) {
            return;
        }
        change(request);
        if (request.hasReplaceNode()) {
            LOG.warnf(
                    "node %s replaces node %s, which was silent for ridgeline.replace-after",
                    request.getReplaceNode().getBy(), request.getReplaceNode().getNode());
        }
    }

    /// {@return the layout and its progress} Blocks while it asks the other nodes.
    public Layout describe() {
        SurveyResult replicas = survey.ask(running().keySet());
        // The answers follow the hellos that announce a change.
        ClusterLayout layout = current;
        return replicas.describe(
                peers.newestLayout().filter(heard -> heard.isNewerThan(layout)).orElse(layout),
                record,
                copyRate());
    }

    private long copyRate() {
        return config.limits().copyRate().asLongValue();
    }

    /// Changes the layout. Blocks until the new one is confirmed.
    ///
    /// @throws RefusedException if the change is not possible, or if this node does not coordinate
    ///   the system partition
    public ChangeLayoutResponse change(ChangeLayoutRequest request) {
        if (current.version() == 0) {
            requireFirstLayoutAllowed();
            if (isAlone()) {
                openSystemPartitionFor(request);
            }
        }
        LayoutStream.Tail tail = stream.readLatest();
        SortedMap<NodeId, Member> running = running();
        SurveyResult replicas = survey.ask(running.keySet());
        // After a recovery, nodes may have newer layouts than the stream.
        tail.layout().ifPresent(this::adopt);
        peers.newestLayout().ifPresent(this::adopt);
        ClusterLayout before = current;
        if (!request.getBalance().getPreferredZone().isEmpty()
                && before.placements().keySet().stream()
                        .noneMatch(each -> replicas.logVersion(each) >= Protocol.PREFERRED_ZONE)) {
            throw LayoutPlanner.refused(
                    "nodes of the last release would forget the preferred zone; run 'ridgeline upgrade finish' first");
        }
        ClusterLayout after =
                new LayoutPlanner(
                                before,
                                new SplitPlanner(before, record, replicas::logVersion),
                                running,
                                config.replicas())
                        .plan(request);
        // Even without moves, the first layout spreads the coordinators.
        if (!after.equals(before) || (before.version() == 0 && request.hasBalance())) {
            after = after.withNextVersion(system.published().history());
            if (!request.getDryRun()) {
                if (!stream.append(after, tail)) {
                    throw RefusedException.of(
                            ErrorCode.NOT_READY,
                            "another change of the layout came first; try again");
                }
                adopt(after);
            }
        }
        List<ReplicaMove> moves = replicas.moves(before, after);
        return ChangeLayoutResponse.newBuilder()
                .setLayout(replicas.describe(after, record, copyRate()))
                .addAllMoves(moves)
                .setCopyMillis(SurveyResult.copyMillis(moves, copyRate()))
                .build();
    }

    /// A node with a layout begins no log, so all logs must have begun.
    private void requireFirstLayoutAllowed() {
        ClusterLayout layout = current;
        Set<NodeId> running = running().keySet();
        SurveyResult replicas = survey.ask(running);
        Set<PartitionId> partitions = layout.placements().headMap(system.id()).keySet();
        for (PartitionId partition : partitions) {
            // After a disaster, a partition without survivors must not block the repair of the
            // others.
            boolean isLost =
                    system.published().history() > 0
                            && Collections.disjoint(layout.nodesOf(partition), running);
            if (replicas.logVersion(partition) == 0 && !isLost) {
                throw RefusedException.of(
                        ErrorCode.NOT_READY,
                        "no node reports the log of partition %s; start %s, and try again"
                                .formatted(partition, layout.nodesOf(partition)));
            }
        }
    }

    private boolean isAlone() {
        return current.nodes().equals(Set.of(self)) && running().size() == 1;
    }

    /// A single node needs a layout only to split or merge.
    private void openSystemPartitionFor(ChangeLayoutRequest request) {
        if (!request.hasSplitPartition() && !request.hasMergePartitions()) {
            throw LayoutPlanner.refused(
                    "no other node is connected; see \"Add, replace and remove nodes\" in docs/operating/scaling.md");
        }
        if (!system.isLocal()) {
            system.loop().found(system.id(), List.of(self));
            throw RefusedException.of(
                    ErrorCode.NOT_READY, "the system partition is being opened; try again");
        }
    }
}
