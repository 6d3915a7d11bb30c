package io.ridgeline.engine.shard;

import io.ridgeline.engine.command.AdminCommand;
import io.ridgeline.engine.command.CommandResult;
import io.ridgeline.engine.context.ByteBudget;
import io.ridgeline.engine.context.EngineEvent;
import io.ridgeline.engine.context.Ports;
import io.ridgeline.engine.forward.Forwarding;
import io.ridgeline.engine.forward.RequestExecutor;
import io.ridgeline.engine.lineage.Lineage;
import io.ridgeline.engine.message.FrameHeader;
import io.ridgeline.engine.message.FrameReader;
import io.ridgeline.engine.message.Message;
import io.ridgeline.engine.message.NodeMessage;
import io.ridgeline.engine.message.NodeMessage.DigestEntry;
import io.ridgeline.engine.message.PartitionMessage;
import io.ridgeline.engine.message.Sync.PartitionSyncRequest;
import io.ridgeline.engine.message.Takeover.PollAnswer;
import io.ridgeline.engine.peer.PeerListener;
import io.ridgeline.engine.peer.PeerSet;
import io.ridgeline.engine.replica.ChildRouter;
import io.ridgeline.engine.replica.CopyThrottle;
import io.ridgeline.engine.replica.PartitionReplica;
import io.ridgeline.engine.replica.ReplicaHost;
import io.ridgeline.engine.replica.Resharding;
import io.ridgeline.engine.request.AppendResult.Indeterminate.Cause;
import io.ridgeline.engine.request.ExecuteTransaction;
import io.ridgeline.engine.request.KeyLock;
import io.ridgeline.engine.request.ReadIndexRequest;
import io.ridgeline.engine.request.ReadIndexResult;
import io.ridgeline.engine.settings.ShardSettings;
import io.ridgeline.engine.state.PartitionStatus;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.engine.state.Placement;
import io.ridgeline.spi.Incarnation;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.codec.MalformedDataException;
import io.ridgeline.spi.storage.Condition;
import io.ridgeline.spi.storage.LogBucket;
import io.ridgeline.spi.storage.PartitionLog;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.transport.Lane;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// All replicas of one bucket on this node, run by one thread at a time as a deterministic state
/// machine.
///
/// It has no clock, thread, lock or I/O of its own: it takes inputs, and acts through [Ports] and
/// the [LogBucket]. Bucket b of a node talks only to bucket b of other nodes, heartbeats included,
/// so a shard is a complete protocol node. A single node is a cluster of one and runs the same
/// code.
///
/// The owner repeats this turn:
/// 1. Pass in a limited number of inputs, call [#endTurn], and flush the transport.
/// 2. If the bucket is dirty, sync it; then call [#onSynced] and [#endTurn], and flush again.
/// 3. Wait for inputs, or until [#nextTimerNanos]; then call [#onTimer].
///
/// Inputs may arrive during a sync. Then the bucket is still dirty at [#onSynced], and those inputs
/// are durable after the next sync. Replies and ports are called during an input. They must not
/// call the shard.
///
/// An error in one partition stops that partition; a storage failure stops all of them.
public final class Shard {
    private static final long PAGES_PER_TURN_MAX = 64;

    private final ShardSettings settings;
    private final CopyThrottle copyThrottle;
    private final LogBucket bucket;
    private final Ports ports;
    private final RandomGenerator random;
    private final Map<PartitionId, HostedReplica> replicas = new TreeMap<>();

    /// The same as [#replicas], for the lookup that each append and each message needs.
    private final Map<PartitionId, HostedReplica> byPartition = new HashMap<>();

    /// The values of [#replicas], for the heartbeats.
    private final List<PartitionReplica> opened = new ArrayList<>();

    /// The nodes that should hold each partition of the bucket.
    private SortedMap<PartitionId, List<NodeId>> placements;

    /// The version of [#placements]; 0 for those of the founding.
    private long layoutVersion;

    private final PeerSet peers;
    private final Forwarding forwarding;
    private final Resharding resharding;
    private final ChildRouter childRouter;
    private final ByteBudget recentBytes;
    private final ByteBudget bufferedBytes;
    private final TimerQueue timers = new TimerQueue();
    private final Queue<PageRequest> pageRequests = new ArrayDeque<>();

    /// Replicas that want to be called at the end of this turn.
    private List<HostedReplica> touched = new ArrayList<>();

    /// Replicas that want to be called after the next sync.
    private List<HostedReplica> awaitingSync = new ArrayList<>();

    /// Whether logs wait to be deleted or created, at the end of the turn or until the disk has
    /// space.
    private boolean hasPendingLogs;

    /// The disk space for the outcomes of prepared transactions.
    private long reservedDiskBytes;

    private long now;
    private long syncStartedAt = -1;
    private boolean hasJustSynced;

    /// Whether the last sync led to writes that need another one.
    private boolean needsSync;

    private boolean isStarted;
    private boolean stopping;
    private boolean failed;

    /// The start time of the newest incarnation of this node that a peer has reported.
    private long newestIncarnation;

    private record PageRequest(
            HostedReplica replica, Incarnation sender, PartitionSyncRequest request) {}

    /// Opens the replicas that have data here.
    ///
    /// @param bucket owned by the shard's thread from now on
    /// @param random used only by this shard, for jitter and nonces
    public Shard(ShardSettings settings, LogBucket bucket, Ports ports, RandomGenerator random) {
        this.settings = settings;
        this.copyThrottle = new CopyThrottle(settings.limits().copyBytesPerSecondMax());
        this.bucket = bucket;
        this.ports = ports;
        this.random = random;
        this.recentBytes = new ByteBudget(settings.limits().memory().recent());
        this.bufferedBytes = new ByteBudget(settings.limits().memory().buffered());
        this.placements = settings.replicas();

        this.peers = new PeerSet(settings, ports, opened, new ContactListener(), () -> now);
        this.forwarding =
                new Forwarding(
                        settings,
                        ports,
                        peers,
                        partition -> placements.get(partition),
                        random.nextLong() >>> 2,
                        () -> now,
                        new LocalExecutor());
        Resharding.Host reshardingHost = new ReshardingHost();
        this.resharding = new Resharding(reshardingHost, ports);
        this.childRouter = new ChildRouter(resharding, reshardingHost, settings, () -> now);
        List.copyOf(bucket.partitions()).forEach(this::open);
    }

    private HostedReplica open(PartitionId partition) {
        @Nullable List<NodeId> nodes = placements.get(partition);
        // If nothing says which nodes have the partition, another one may have its log.
        Placement placement =
                new Placement(
                        nodes == null ? List.of(settings.self().node()) : nodes, nodes != null);
        HostedReplica hosted = new HostedReplica(partition, placement, bucket.open(partition));
        replicas.put(partition, hosted);
        byPartition.put(partition, hosted);
        opened.add(hosted.replica);
        resharding.link();
        if (nodes != null && layoutVersion > 0) {
            hosted.call(replica -> replica.onPlaced(nodes));
        }
        return hosted;
    }

    /// Deletes the logs of obsolete replicas, and creates those that should be here.
    private void updateLogs() {
        hasPendingLogs = false;
        if (failed || newestIncarnation > 0) {
            return;
        }
        try {
            for (HostedReplica hosted : List.copyOf(replicas.values())) {
                if (hosted.isObsolete) {
                    remove(hosted);
                }
            }
            placements.forEach((partition, nodes) -> {
                if (nodes.contains(settings.self().node()) && !replicas.containsKey(partition)) {
                    open(partition).call(PartitionReplica::start);
                }
            });
        } catch (StorageException e) {
            if (e.kind() == StorageException.Kind.FULL) {
                hasPendingLogs = true;
            } else {
                onStorageFailed(e, now);
            }
        }
    }

    /// Starts all replicas as followers. Called once, before all other methods.
    public void start(long nowNanos) {
        now = nowNanos;
        TreeSet<NodeId> nodes = new TreeSet<>();
        placements.values().forEach(nodes::addAll);
        replicas.values().forEach(hosted -> hosted.replica.members().forEach(nodes::add));
        peers.start(nodes);
        isStarted = true;
        forEachReplica(PartitionReplica::start);
        resharding.link();
        updateLogs();
    }

    /// The partitions should be on other nodes from now on. Each coordinator changes the members of
    /// its partition until they are. A replica that is not needed any more is removed with its log.
    ///
    /// Called before [#start] with the last known layout, if there is one.
    ///
    /// @param version an older layout than the last one is ignored
    /// @param nodes the nodes that should hold each partition of the bucket
    /// @param lineage contains all earlier ones. Parents end, so that their children can begin
    public void onLayout(
            long version,
            SortedMap<PartitionId, List<NodeId>> nodes,
            Lineage lineage,
            long nowNanos) {
        now = nowNanos;
        if (version <= layoutVersion || failed) {
            return;
        }
        placements = new TreeMap<>(nodes);
        layoutVersion = version;
        resharding.onLayout(lineage);
        placements.forEach((partition, placed) -> {
            @Nullable HostedReplica hosted = byPartition.get(partition);
            if (hosted != null) {
                hosted.call(replica -> replica.onPlaced(placed));
            }
        });
        if (isStarted) {
            updateLogs();
        }
    }

    /// Adds a partition whose log this node may begin together with the other founders, as if
    /// [ShardSettings#replicas] contained it. Ignored once there is a layout. Called after
    /// [#start].
    public void found(PartitionId partition, List<NodeId> founders, long nowNanos) {
        now = nowNanos;
        if (layoutVersion > 0 || failed || placements.containsKey(partition)) {
            return;
        }
        List<NodeId> nodes = founders.stream().sorted().toList();

        placements = new TreeMap<>(placements);
        placements.put(partition, nodes);
        updateLogs();
    }

    // ---- other nodes ----

    /// A frame of an authenticated peer has arrived.
    ///
    /// @param frame must not change afterwards
    public void onMessage(NodeId from, ByteBuffer frame, long nowNanos) {
        now = nowNanos;
        try {
            FrameReader messages = new FrameReader(frame);
            FrameHeader header = messages.header();
            if (!header.clusterId().equals(settings.clusterId())
                    || header.bucket() != settings.bucket()) {
                recordRefused(from, "frame", "of another cluster or bucket: " + header);
                return;
            }
            Incarnation sender = peers.onFrame(from, header.startedAt());
            if (sender == null) {
                return;
            }
            for (Message message = messages.next(); message != null; message = messages.next()) {
                dispatch(sender, message);
            }
        } catch (MalformedDataException e) {
            recordRefused(from, "frame", String.valueOf(e.getMessage()));
        }
    }

    private void dispatch(Incarnation sender, Message message) {
        switch (message) {
            case PartitionMessage between -> {
                if (between instanceof PollAnswer answer) {
                    resharding.onPollAnswer(sender.node(), answer);
                }
                PartitionId partition = between.header().partition();
                HostedReplica hosted = byPartition.get(partition);
                if (hosted == null) {
                    recordRefused(sender.node(), "message", "no partition " + partition);
                } else {
                    hosted.call(replica -> replica.onMessage(sender, between));
                }
            }
            case NodeMessage.Heartbeat heartbeat -> peers.onHeartbeat(sender, heartbeat);
            case NodeMessage.ExecuteForward forward -> forwarding.onForward(sender, forward);
            case NodeMessage.ExecuteAnswer answer -> forwarding.onAnswer(sender, answer);
            case NodeMessage.ReadIndexForward forward -> forwarding.onForward(sender, forward);
            case NodeMessage.ReadIndexAnswer answer -> forwarding.onAnswer(sender, answer);
            case NodeMessage.OutdatedIncarnation(long newest) -> onOutdated(newest);
        }
    }

    private void recordRefused(NodeId from, String message, String reason) {
        ports.record(new EngineEvent.MessageRefused(null, from, message, reason));
    }

    /// A newer incarnation of this node exists, so that this one must stop (H8).
    private void onOutdated(long newest) {
        long self = settings.self().startedAt();
        if (newest > self && newest > newestIncarnation) {
            newestIncarnation = newest;
            ports.record(new EngineEvent.Outdated(self, newest));
            haltAll("a newer incarnation of this node exists", Cause.PARTITION_STOPPED);
        }
    }

    /// There is a connection to a peer.
    public void onConnected(NodeId peer, long nowNanos) {
        now = nowNanos;
        peers.onConnected(peer);
        forEachReplica(replica -> replica.onConnected(peer));
    }

    /// There is no connection to a peer any more.
    public void onDisconnected(NodeId peer, long nowNanos) {
        now = nowNanos;
        peers.onDisconnected(peer);
    }

    private final class LocalExecutor implements RequestExecutor {
        @Override
        public void execute(ExecuteTransaction request) {
            onExecute(request, now);
        }

        @Override
        public void execute(ReadIndexRequest request) {
            onReadIndex(request, now);
        }
    }

    private final class ReshardingHost implements Resharding.Host {
        @Override
        public @Nullable PartitionReplica replicaOf(PartitionId partition) {
            return find(partition);
        }

        @Override
        public List<NodeId> nodesOf(PartitionId partition) {
            return placements.getOrDefault(partition, List.of());
        }

        @Override
        public void call(PartitionId partition, Consumer<PartitionReplica> input) {
            HostedReplica hosted = byPartition.get(partition);
            if (hosted != null) {
                hosted.call(input);
            }
        }

        @Override
        public void execute(ExecuteTransaction request) {
            executeInPartition(request);
        }
    }

    private @Nullable PartitionReplica find(PartitionId partition) {
        HostedReplica hosted = byPartition.get(partition);
        return hosted == null ? null : hosted.replica;
    }

    private final class ContactListener implements PeerListener {
        @Override
        public void onNewIncarnation(NodeId node) {
            forEachReplica(replica -> replica.onNewIncarnation(node));
            onContactChanged();
        }

        @Override
        public void onDigest(Incarnation sender, DigestEntry entry, boolean knowsUs) {
            resharding.onDigest(entry);
            HostedReplica hosted = byPartition.get(entry.partition());
            if (hosted == null) {
                forwarding.onDigest(sender.node(), entry);
            } else {
                hosted.call(replica -> replica.onDigest(sender, entry, knowsUs));
            }
        }

        @Override
        public void onContactChanged() {
            forEachReplica(PartitionReplica::onContactChanged);
        }

        @Override
        public void onSilent(NodeId node) {
            forwarding.onSilent(node);
        }

        @Override
        public void onForwardDropped(long requestId) {
            forwarding.onDropped(requestId);
        }
    }

    // ---- requests ----

    /// Appends events, or forwards the request to the coordinator.
    public void onExecute(ExecuteTransaction request, long nowNanos) {
        now = nowNanos;
        if (resharding.lineage().contains(request.partition())) {
            childRouter.execute(request);
        } else {
            executeInPartition(request);
        }
    }

    private void executeInPartition(ExecuteTransaction request) {
        HostedReplica hosted = byPartition.get(request.partition());
        if (hosted == null) {
            forwarding.forwardToReplica(request);
            return;
        }
        try {
            hosted.replica.onExecute(request);
        } catch (RuntimeException e) {
            onFailure(hosted, e);
        }
    }

    /// Announces a request that [#onExecute] will get soon, so that a remote storage can answer its
    /// lookups together with those of others.
    public void prefetch(ExecuteTransaction request) {
        HostedReplica hosted = byPartition.get(request.partition());
        if (hosted != null) {
            hosted.replica.prefetch(request);
        }
    }

    /// Answers up to which position a read may be served.
    public void onReadIndex(ReadIndexRequest request, long nowNanos) {
        now = nowNanos;
        PartitionId partition = request.partition();
        HostedReplica hosted = byPartition.get(partition);
        if (hosted != null) {
            hosted.call(replica -> replica.onReadIndex(request));
        } else if (placements.containsKey(partition)) {
            request.answer(
                    new ReadIndexResult.NotCoordinator(
                            partition, forwarding.coordinator(partition), 0));
        } else {
            request.answer(new ReadIndexResult.UnknownPartition(partition));
        }
    }

    /// Executes an operator's command.
    public void onCommand(AdminCommand command, long nowNanos) {
        now = nowNanos;
        HostedReplica hosted = byPartition.get(command.partition());
        if (hosted == null) {
            NodeId coordinator = forwarding.coordinator(command.partition());
            command.reply().accept(new CommandResult.NotCoordinator(coordinator));
        } else {
            hosted.call(replica -> replica.onCommand(command));
        }
    }

    /// A verification could not read confirmed entries.
    ///
    /// @return whether other replicas are asked for them
    public boolean onDamageReported(
            PartitionId partition, List<Condition.IndexRange> ranges, long nowNanos) {
        now = nowNanos;
        boolean[] isRepairing = new boolean[1];
        HostedReplica hosted = byPartition.get(partition);
        if (hosted != null) {
            hosted.call(replica -> isRepairing[0] = replica.onDamageReported(ranges));
        }
        return isRepairing[0];
    }

    /// Repairs the damage that the storage has noticed while other threads were reading.
    public void repairKnownDamage(long nowNanos) {
        if (failed) {
            return;
        }
        for (PartitionId partition : bucket.partitions()) {
            if (bucket.open(partition).state().condition() instanceof Condition.Damaged damage) {
                onDamageReported(partition, damage.ranges(), nowNanos);
            }
        }
    }

    // ---- the turn ----

    /// The time of [#nextTimerNanos] has come.
    public void onTimer(long nowNanos) {
        now = nowNanos;
        needsSync = false;
        peers.onTimer();
        forwarding.onTimer();
        for (HostedReplica due = timers.take(now); due != null; due = timers.take(now)) {
            due.onTimer();
        }
    }

    /// {@return the time at which [#onTimer] is due; the largest number if it is not}
    public long nextTimerNanos() {
        if (!pageRequests.isEmpty() || needsSync) {
            return now;
        }
        return Math.min(
                Math.min(peers.nextHeartbeatNanos(), timers.next()),
                Math.min(forwarding.earliestDeadline(), childRouter.dueNanos()));
    }

    /// Sends the messages that were gathered.
    public void endTurn(long nowNanos) {
        now = nowNanos;
        if (hasPendingLogs) {
            updateLogs();
        }
        resharding.endTurn();
        childRouter.endTurn();
        servePages();
        List<HostedReplica> turn = touched;
        touched = new ArrayList<>();
        for (int i = 0; i < turn.size(); i++) {
            turn.get(i).endTurn();
        }
        peers.flush();
        needsSync = hasJustSynced && !failed && bucket.isDirty();
        hasJustSynced = false;
        if (syncStartedAt < 0 && !awaitingSync.isEmpty()) {
            syncStartedAt = now;
        }
    }

    /// Removes a replica with its log.
    private void remove(HostedReplica hosted) {
        bucket.remove(hosted.partition);
        hosted.isRemoved = true;
        replicas.remove(hosted.partition);
        byPartition.remove(hosted.partition);
        opened.remove(hosted.replica);
        resharding.link();
        pageRequests.removeIf(page -> page.replica() == hosted);

        ports.record(new EngineEvent.ReplicaRemoved(hosted.partition));
    }

    private void servePages() {
        long bytes = 0;
        long served = 0;
        while (!pageRequests.isEmpty()
                && bytes < settings.limits().bulkBytesPerTurnMax()
                && served < PAGES_PER_TURN_MAX) {
            PageRequest page = pageRequests.remove();
            served++;
            try {
                bytes += page.replica().replica.servePage(page.sender(), page.request());
            } catch (RuntimeException e) {
                onFailure(page.replica(), e);
            }
        }
    }

    /// The bucket's sync has succeeded: everything that was written before it is durable.
    public void onSynced(long nowNanos) {
        now = nowNanos;
        long duration = syncStartedAt < 0 ? 0 : now - syncStartedAt;
        boolean slow = duration > settings.timings().syncLateNanos();
        peers.setDiskStalled(slow ? duration : 0);
        syncStartedAt = -1;
        hasJustSynced = true;
        boolean whole = !bucket.isDirty();
        List<HostedReplica> synced = awaitingSync;
        awaitingSync = new ArrayList<>();
        for (int i = 0; i < synced.size(); i++) {
            synced.get(i).onSynced(whole);
        }
        if (slow) {
            forEachReplica(PartitionReplica::onSlowDisk);
        }
    }

    /// The owner noticed that the shard was not running for a while, so that the silence of others
    /// during that time shows nothing.
    public void onPaused(long pausedNanos, long nowNanos) {
        now = nowNanos;
        peers.onPaused(pausedNanos);
    }

    // ---- the end ----

    /// The node is shutting down: refuses new writes and hands partitions over. The owner continues
    /// with turns until [#isDrained], or until the grace period is over.
    public void stop(long nowNanos) {
        now = nowNanos;
        stopping = true;
        forEachReplica(PartitionReplica::onShutdown);
    }

    /// {@return whether nothing is left to be answered or handed over}
    public boolean isDrained() {
        return forwarding.isEmpty()
                && childRouter.isEmpty()
                && replicas.values().stream().allMatch(hosted -> hosted.replica.isDrained());
    }

    /// The bucket's sync, or another call, has failed. The bucket accepts nothing more, and all
    /// partitions stop.
    public void onStorageFailed(StorageException failure, long nowNanos) {
        now = nowNanos;
        if (failed) {
            return;
        }
        failed = true;
        peers.setDiskStalled(-1);
        String reason = String.valueOf(failure.getMessage());
        ports.record(new EngineEvent.StorageFailed(reason));
        haltAll("storage failed: " + reason, Cause.STORAGE_FAILED);
    }

    /// Stops all partitions until the process is restarted.
    public void halt(String reason, long nowNanos) {
        now = nowNanos;
        haltAll(reason, Cause.PARTITION_STOPPED);
    }

    private void haltAll(String reason, Cause cause) {
        replicas.values().forEach(hosted -> hosted.replica.halt(reason, cause));
    }

    private void forEachReplica(Consumer<PartitionReplica> input) {
        replicas.values().forEach(hosted -> hosted.call(input));
    }

    /// Contains an error: it stops only the partition if the others are not affected.
    private void onFailure(HostedReplica hosted, RuntimeException failure) {
        if (failure instanceof StorageException storage
                && storage.kind() != StorageException.Kind.DAMAGED) {
            onStorageFailed(storage, now);
            return;
        }
        ports.record(new EngineEvent.Violation(hosted.partition, failure));
        hosted.replica.halt(String.valueOf(failure.getMessage()), Cause.PARTITION_STOPPED);
    }

    // ---- state ----

    /// {@return whether the log of a partition names the replica on this node}
    public boolean isMember(PartitionId partition) {
        HostedReplica hosted = byPartition.get(partition);
        return hosted != null && hosted.replica.isMember();
    }

    /// {@return the coordinator of a partition without a replica here; null if it is not known}
    public @Nullable NodeId remoteCoordinator(PartitionId partition) {
        NodeId coordinator = forwarding.coordinator(partition);
        return coordinator != null && peers.isAlive(coordinator) ? coordinator : null;
    }

    /// {@return the number of bytes that the shard uses of its [MemoryShares]}
    public long bytesInUse() {
        return recentBytes.usedBytes() + bufferedBytes.usedBytes() + forwarding.bytesInUse();
    }

    /// {@return the locked keys of the partitions that are coordinated here}
    public List<KeyLock> locks() {
        return opened.stream().flatMap(replica -> replica.locks().stream()).toList();
    }

    /// {@return the status of every partition that has a replica here}
    public SortedMap<PartitionId, PartitionStatus> status() {
        SortedMap<PartitionId, PartitionStatus> all = new TreeMap<>();
        replicas.forEach((partition, hosted) -> all.put(partition, hosted.replica.status()));
        return all;
    }

    /// A replica and its place in the shard's turn.
    final class HostedReplica implements ReplicaHost {
        private final PartitionId partition;
        private final PartitionReplica replica;
        private boolean isTouched;
        private boolean isPublishDue;
        private boolean isObsolete;
        private boolean isRemoved;
        private @Nullable PartitionView lastPublished;
        private long timerAt = Long.MAX_VALUE;

        HostedReplica(PartitionId partition, Placement placement, PartitionLog storage) {
            this.partition = partition;
            this.replica = new PartitionReplica(this, peers, placement, storage);
        }

        private void call(Consumer<PartitionReplica> input) {
            if (isRemoved) {
                return;
            }
            try {
                input.accept(replica);
            } catch (RuntimeException e) {
                onFailure(this, e);
            }
        }

        private void onTimer() {
            timerAt = Long.MAX_VALUE;
            call(each -> each.onTimer(now));
        }

        private void onSynced(boolean whole) {
            call(each -> each.onSynced(whole));
        }

        private void endTurn() {
            isTouched = false;
            if (isRemoved) {
                return;
            }
            call(PartitionReplica::endTurn);
            if (isPublishDue) {
                isPublishDue = false;
                PartitionView state = replica.published();
                // Usually the watermark has moved, which saves the comparison of all other fields.
                if (lastPublished == null
                        || state.watermark().index() != lastPublished.watermark().index()
                        || !state.equals(lastPublished)) {
                    lastPublished = state;
                    ports.published(partition, state);
                }
            }
        }

        /// {@return the time at which the replica's timer is due}
        long timerAt() {
            return timerAt;
        }

        @Override
        public void wakeBy(long atNanos) {
            if (atNanos < timerAt) {
                timerAt = atNanos;
                timers.add(this, atNanos);
            }
        }

        @Override
        public void touch() {
            if (!isTouched) {
                isTouched = true;
                touched.add(this);
            }
        }

        @Override
        public void remove() {
            replica.halt("being deleted", Cause.PARTITION_STOPPED);
            isObsolete = true;
            hasPendingLogs = true;
        }

        @Override
        public Lineage lineage() {
            return resharding.lineage();
        }

        @Override
        public @Nullable PartitionReplica replicaOf(PartitionId other) {
            return find(other);
        }

        @Override
        public boolean hasBegun(PartitionId child) {
            return resharding.hasBegun(child);
        }

        @Override
        public CopyThrottle copyThrottle() {
            return copyThrottle;
        }

        @Override
        public void awaitSync() {
            awaitingSync.add(this);
        }

        @Override
        public void publish() {
            isPublishDue = true;
            resharding.onChanged(partition);
            touch();
        }

        @Override
        public void digestChanged() {
            peers.sendDigest(replica);
        }

        @Override
        public void logMoved() {
            peers.onLogMoved(replica);
        }

        @Override
        public void piggybackWatermark(NodeId to) {
            peers.piggybackWatermark(to, replica);
        }

        @Override
        public void queuePage(Incarnation sender, PartitionSyncRequest request) {
            pageRequests.removeIf(page -> page.replica() == this && page.sender().equals(sender));
            pageRequests.add(new PageRequest(this, sender, request));
        }

        @Override
        public void send(NodeId to, Lane lane, Message message) {
            peers.send(to, lane, message);
        }

        @Override
        public void forward(ExecuteTransaction request, NodeId to) {
            forwarding.forward(request, to);
        }

        @Override
        public void forward(ReadIndexRequest request, NodeId to) {
            forwarding.forward(request, to);
        }

        @Override
        public void record(EngineEvent event) {
            ports.record(event);
        }

        @Override
        public void halt(String reason, Cause cause) {
            replica.halt(reason, cause);
        }

        @Override
        public PartitionId partition() {
            return partition;
        }

        @Override
        public ShardSettings settings() {
            return settings;
        }

        @Override
        public long now() {
            return now;
        }

        @Override
        public RandomGenerator random() {
            return random;
        }

        @Override
        public boolean isShuttingDown() {
            return stopping;
        }

        @Override
        public long clientBytesFree() {
            return bucket.clientBytesFree() - reservedDiskBytes;
        }

        @Override
        public void reserveDisk(long bytes) {
            reservedDiskBytes += bytes;
        }

        @Override
        public ByteBudget recentBytes() {
            return recentBytes;
        }

        @Override
        public ByteBudget bufferedBytes() {
            return bufferedBytes;
        }
    }
}
