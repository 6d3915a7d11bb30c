package io.ridgeline.engine.shard;

import io.ridgeline.engine.admin.Commands;
import io.ridgeline.engine.command.AdminCommand;
import io.ridgeline.engine.command.CommandResult;
import io.ridgeline.engine.context.ByteBudget;
import io.ridgeline.engine.context.EngineEvent;
import io.ridgeline.engine.context.NodeClock;
import io.ridgeline.engine.context.Ports;
import io.ridgeline.engine.context.WantedCopy;
import io.ridgeline.engine.coordinator.TransferRamp;
import io.ridgeline.engine.forward.Forwarding;
import io.ridgeline.engine.forward.RequestExecutor;
import io.ridgeline.engine.lineage.Lineage;
import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.engine.message.FrameHeader;
import io.ridgeline.engine.message.FrameReader;
import io.ridgeline.engine.message.FromCoordinator.ReplicateWrite;
import io.ridgeline.engine.message.Message;
import io.ridgeline.engine.message.NodeMessage;
import io.ridgeline.engine.message.NodeMessage.DigestEntry;
import io.ridgeline.engine.message.PartitionMessage;
import io.ridgeline.engine.message.Sync.PartitionSyncResponse;
import io.ridgeline.engine.message.Takeover.PollAnswer;
import io.ridgeline.engine.peer.PeerListener;
import io.ridgeline.engine.peer.PeerSet;
import io.ridgeline.engine.replica.ClientActivity;
import io.ridgeline.engine.replica.CopyThrottle;
import io.ridgeline.engine.replica.PartitionReplica;
import io.ridgeline.engine.replica.SharedBudgets;
import io.ridgeline.engine.request.AppendResult.Indeterminate.Cause;
import io.ridgeline.engine.request.ExecuteTransaction;
import io.ridgeline.engine.request.KeyLock;
import io.ridgeline.engine.request.ReadIndexRequest;
import io.ridgeline.engine.request.ReadIndexResult;
import io.ridgeline.engine.reshard.ChildRouter;
import io.ridgeline.engine.reshard.Resharding;
import io.ridgeline.engine.settings.Limits;
import io.ridgeline.engine.settings.ShardSettings;
import io.ridgeline.engine.state.PartitionStatus;
import io.ridgeline.spi.Incarnation;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.codec.MalformedDataException;
import io.ridgeline.spi.storage.Condition;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.LogBucket;
import io.ridgeline.spi.storage.LogReader;
import io.ridgeline.spi.storage.StorageException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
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
    /// The default limit for the size of an append.
    private static final int FULL_DISK_BYTES = 4 << 20;

    private final ShardSettings settings;
    private final LogBucket bucket;
    private final Ports ports;

    private final SharedBudgets budgets;
    private final ReplicaScheduler scheduler = new ReplicaScheduler();
    private final ReplicaTable replicas;
    private final ReplicaLifecycle lifecycle;
    private final PeerSet peers;
    private final Forwarding forwarding;
    private final Resharding resharding;
    private final ChildRouter childRouter;
    private final NodeClock clock;
    private final Ceiling ceiling;
    private final ClosedTimeExchange closedTimes;
    private final ColdInputs coldInputs;

    private long syncStartedAt = -1;
    private boolean hasJustSynced;

    /// Whether the last sync led to writes that need another one.
    private boolean needsSync;

    /// Opens the replicas that have data here.
    ///
    /// @param bucket owned by the shard's thread from now on
    /// @param random used only by this shard, for jitter and nonces
    /// @param clock shared by all shards of the node
    /// @param savedCeiling the last time that [Ports#saveCeiling] has made durable; 0 for none
    public Shard(
            ShardSettings settings,
            LogBucket bucket,
            Ports ports,
            RandomGenerator random,
            NodeClock clock,
            long savedCeiling) {
        this.clock = clock;
        this.ceiling = new Ceiling(ports, savedCeiling);
        this.settings = settings;
        this.bucket = bucket;
        this.ports = ports;
        Limits limits = settings.limits();
        this.budgets =
                new SharedBudgets(
                        new CopyThrottle(limits.copyBytesPerSecondMax()),
                        new ClientActivity(),
                        new TransferRamp(),
                        new ByteBudget(limits.memory().recent()),
                        new ByteBudget(limits.memory().buffered()));
        // Held entries must be acknowledged before their coordinator sends them again.
        this.coldInputs =
                new ColdInputs(
                        ports,
                        scheduler::now,
                        settings.timings().resendNanos() / 2,
                        budgets.bufferedBytes());
        this.replicas = new ReplicaTable(settings.replicas());
        this.peers =
                new PeerSet(
                        settings,
                        ports,
                        replicas.opened(),
                        new ContactListener(),
                        scheduler::now,
                        clock);
        this.forwarding =
                new Forwarding(
                        settings,
                        ports,
                        peers,
                        partition -> replicas.placements().get(partition),
                        random.nextLong() >>> 2,
                        scheduler::now,
                        clock,
                        new LocalExecutor());
        this.closedTimes =
                new ClosedTimeExchange(
                        settings.self().node(), ports, replicas, peers, forwarding, scheduler::now);
        this.resharding = new Resharding(replicas, ports, peers);
        this.childRouter =
                new ChildRouter(
                        resharding, replicas, this::executeInPartition, settings, scheduler::now);
        this.lifecycle =
                new ReplicaLifecycle(
                        new HostedReplica.Services(
                                settings,
                                ports,
                                random,
                                budgets,
                                scheduler,
                                replicas,
                                peers,
                                forwarding,
                                resharding,
                                clock,
                                ceiling,
                                closedTimes),
                        bucket);
    }

    /// Starts all replicas as followers. Called once, before all other methods.
    public void start(long nowNanos) {
        scheduler.setNow(nowNanos);
        lifecycle.start();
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
        scheduler.setNow(nowNanos);
        lifecycle.onLayout(version, nodes, lineage);
    }

    /// Adds a partition whose log this node may begin together with the other founders, as if
    /// [ShardSettings#replicas] contained it. Ignored once there is a layout. Called after
    /// [#start].
    public void found(PartitionId partition, List<NodeId> founders, long nowNanos) {
        scheduler.setNow(nowNanos);
        lifecycle.found(partition, founders);
    }

    /// The copy that [Ports#copyBucket] has begun is installed in the bucket, or is discarded.
    public void onCopyEnded(long nowNanos) {
        scheduler.setNow(nowNanos);
        lifecycle.onCopyEnded();
    }

    // ---- other nodes ----

    /// A frame of an authenticated peer has arrived.
    ///
    /// @param frame must not change afterwards
    public void onMessage(NodeId from, ByteBuffer frame, long nowNanos) {
        onMessage(from, frame, 0, nowNanos);
    }

    /// Does the same for a frame that has waited for the shard, as during a slow sync.
    public void onMessage(NodeId from, ByteBuffer frame, long waitedNanos, long nowNanos) {
        scheduler.setNow(nowNanos);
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
                dispatch(sender, message, waitedNanos);
            }
        } catch (MalformedDataException e) {
            recordRefused(from, "frame", String.valueOf(e.getMessage()));
        }
    }

    private void dispatch(Incarnation sender, Message message, long waitedNanos) {
        switch (message) {
            case PartitionMessage between -> onPartitionMessage(sender, between);
            case NodeMessage.Heartbeat heartbeat -> peers.onHeartbeat(sender, heartbeat);
            case NodeMessage.ExecuteForward forward -> forwarding.onForward(sender, forward);
            case NodeMessage.ExecuteAnswer answer -> forwarding.onAnswer(sender, answer);
            case NodeMessage.ReadIndexForward forward -> forwarding.onForward(sender, forward);
            case NodeMessage.ReadIndexAnswer answer -> forwarding.onAnswer(sender, answer);
            case NodeMessage.Clocks clocks -> peers.onClocks(sender.node(), clocks, waitedNanos);
            case NodeMessage.CopyingBucket _ -> peers.onCopying(sender.node());
            case NodeMessage.CloseRequest(long time) -> closedTimes.onRequest(sender.node(), time);
            case NodeMessage.CloseAnswer answer -> closedTimes.onAnswer(answer);
            case NodeMessage.OutdatedIncarnation(long newest) -> lifecycle.onOutdated(newest);
        }
    }

    private void onPartitionMessage(Incarnation sender, PartitionMessage message) {
        if (message instanceof ReplicateWrite write && !write.entries().isEmpty()) {
            budgets.clientActivity().onRequest(scheduler.now());
        }
        if (!mayHoldBack()) {
            deliver(sender, message);
            return;
        }
        PartitionId partition = message.header().partition();
        List<Entry> entries = entriesOf(message);
        Runnable delivery =
                () -> {
                    // The sender may have restarted meanwhile (H8).
                    if (sender.equals(peers.incarnationOf(sender.node()))) {
                        deliver(sender, message);
                    }
                };
        coldInputs.run(
                new ColdInputs.Input(
                        partition,
                        entries.stream().mapToInt(Entry::lengthBytes).sum(),
                        false,
                        delivery),
                coldLookups(partition, replica -> replica.coldLookups(entries)));
    }

    private static List<Entry> entriesOf(PartitionMessage message) {
        if (message instanceof ReplicateWrite write) {
            return write.entries();
        }
        return message instanceof PartitionSyncResponse page ? page.entries() : List.of();
    }

    private void deliver(Incarnation sender, PartitionMessage message) {
        if (message instanceof PollAnswer answer) {
            resharding.onPollAnswer(sender.node(), answer);
        }
        PartitionId partition = message.header().partition();
        HostedReplica hosted = replicas.get(partition);
        if (hosted == null) {
            recordRefused(sender.node(), "message", "no partition " + partition);
        } else {
            hosted.call(replica -> replica.onMessage(sender, message));
        }
    }

    private boolean mayHoldBack() {
        return bucket.isCold() || !coldInputs.isEmpty();
    }

    private List<Runnable> coldLookups(
            PartitionId partition, Function<PartitionReplica, List<Runnable>> listing) {
        List<Runnable> lookups = new ArrayList<>();
        if (bucket.isCold()) {
            replicas.call(partition, replica -> lookups.addAll(listing.apply(replica)));
        }
        return lookups;
    }

    private void recordRefused(NodeId from, String message, String reason) {
        ports.record(new EngineEvent.MessageRefused(null, from, message, reason));
    }

    /// There is a connection to a peer.
    public void onConnected(NodeId peer, long nowNanos) {
        scheduler.setNow(nowNanos);
        peers.onConnected(peer);
        replicas.callAll(replica -> replica.role().onNewContact(peer));
    }

    /// There is no connection to a peer any more.
    public void onDisconnected(NodeId peer, long nowNanos) {
        scheduler.setNow(nowNanos);
        peers.onDisconnected(peer);
    }

    /// These nodes should not coordinate from now on. If this node is one of them, it hands its
    /// partitions over to replicas that are not.
    public void onSickNodes(Set<NodeId> nodes, long nowNanos) {
        scheduler.setNow(nowNanos);
        peers.setSick(nodes);
    }

    /// These nodes are in the zone of the applications. They take over before the others, and get
    /// partitions back from them (M20). May be called before [#start].
    public void onPreferredNodes(Set<NodeId> nodes, long nowNanos) {
        scheduler.setNow(nowNanos);
        peers.setPreferred(nodes);
    }

    /// This node will stop in a few seconds. It hands its partitions over gradually (U12).
    public void onStopPlanned(long nowNanos) {
        scheduler.setNow(nowNanos);
        replicas.callAll(replica -> replica.role().onStopPlanned());
    }

    /// Other nodes remember a later state of this node than its data shows (H20).
    public void onOlderCopyNoticed(long nowNanos) {
        scheduler.setNow(nowNanos);
        replicas.callAll(PartitionReplica::onOlderCopyNoticed);
    }

    /// These other nodes have no space for new events from now on.
    public void onFullPeers(Set<NodeId> nodes) {
        peers.setFull(nodes);
    }

    private final class LocalExecutor implements RequestExecutor {
        @Override
        public void execute(ExecuteTransaction request) {
            onExecute(request, scheduler.now());
        }

        @Override
        public void execute(ReadIndexRequest request) {
            onReadIndex(request, scheduler.now());
        }
    }

    private final class ContactListener implements PeerListener {
        @Override
        public void onNewIncarnation(NodeId node) {
            replicas.callAll(replica -> replica.onNewIncarnation(node));
            onContactChanged();
        }

        @Override
        public void onDigest(Incarnation sender, DigestEntry entry, boolean knowsUs) {
            resharding.onDigest(entry);
            HostedReplica hosted = replicas.get(entry.partition());
            if (hosted == null) {
                forwarding.onDigest(sender.node(), entry);
            } else {
                hosted.call(replica -> replica.onDigest(sender, entry, knowsUs));
            }
        }

        @Override
        public void onContactChanged() {
            replicas.callAll(replica -> replica.role().onContactChanged());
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
        scheduler.setNow(nowNanos);
        budgets.clientActivity().onRequest(nowNanos);
        if (mayHoldBack()) {
            // By key, since a split may give later requests another partition.
            coldInputs.run(
                    new ColdInputs.Input(
                            request.transaction().partitionKey(),
                            request.transaction().lengthBytes(),
                            request.hops() == 0,
                            () -> execute(request)),
                    coldLookups(request.partition(), replica -> replica.coldLookups(request)));
        } else {
            execute(request);
        }
    }

    /// The lookups of [Ports#lookUp] have ended.
    public void onLookedUp(long ticket, long nowNanos) {
        scheduler.setNow(nowNanos);
        coldInputs.release(ticket);
    }

    /// {@return the number of appends that have arrived at this node, and wait for lookups}
    public int heldAppends() {
        return coldInputs.appends();
    }

    /// {@return the size of all inputs that wait for lookups}
    public int heldBytes() {
        return coldInputs.bytes();
    }

    private void execute(ExecuteTransaction request) {
        if (resharding.lineage().contains(request.partition())) {
            childRouter.execute(request);
        } else {
            executeInPartition(request);
        }
    }

    private void executeInPartition(ExecuteTransaction request) {
        HostedReplica hosted = replicas.get(request.partition());
        if (hosted == null) {
            forwarding.forwardToReplica(request);
            return;
        }
        try {
            hosted.replica.role().onExecute(request);
        } catch (RuntimeException e) {
            hosted.onFailure(e);
        }
    }

    /// Announces a request that [#onExecute] will get soon, so that a remote storage can answer its
    /// lookups together with those of others.
    public void prefetch(ExecuteTransaction request) {
        HostedReplica hosted = replicas.get(request.partition());
        if (hosted != null) {
            hosted.replica.prefetch(request);
        }
    }

    /// Answers up to which position a read may be served.
    public void onReadIndex(ReadIndexRequest request, long nowNanos) {
        scheduler.setNow(nowNanos);
        budgets.clientActivity().onRequest(nowNanos);
        PartitionId partition = request.partition();
        HostedReplica hosted = replicas.get(partition);
        if (hosted != null) {
            hosted.call(replica -> replica.onReadIndex(request));
        } else if (replicas.placements().containsKey(partition)) {
            request.answer(
                    new ReadIndexResult.NotCoordinator(
                            partition, forwarding.coordinator(partition), 0));
        } else {
            request.answer(new ReadIndexResult.UnknownPartition(partition));
        }
    }

    /// Ordered readers of this node wait until all partitions of the bucket have closed a time.
    /// [Ports#closed] reports each one. Requests can be lost, so repeat this while readers wait.
    ///
    /// @param time a later time than the node's clock counts as that. With
    ///   [NodeMessage.CloseRequest#NO_TIME], nothing is closed, but this node hears of commits at
    ///   once for some seconds
    public void onCloseWanted(long time, long nowNanos) {
        scheduler.setNow(nowNanos);
        closedTimes.request(Math.min(time, clock.now()));
    }

    /// A ceiling of [Ports#saveCeiling] is durable.
    public void onCeilingSaved(long time, long nowNanos) {
        scheduler.setNow(nowNanos);
        ceiling.onSaved(time);
    }

    /// Executes an operator's command.
    public void onCommand(AdminCommand command, long nowNanos) {
        scheduler.setNow(nowNanos);
        HostedReplica hosted = replicas.get(command.partition());
        if (hosted == null) {
            NodeId coordinator = forwarding.coordinator(command.partition());
            command.reply().accept(new CommandResult.NotCoordinator(coordinator));
        } else {
            hosted.call(replica -> Commands.execute(command, replica));
        }
    }

    /// A verification could not read confirmed entries.
    ///
    /// @return whether other replicas are asked for them
    public boolean onDamageReported(
            PartitionId partition, List<Condition.IndexRange> ranges, long nowNanos) {
        scheduler.setNow(nowNanos);
        boolean[] isRepairing = new boolean[1];
        replicas.call(partition, replica -> isRepairing[0] = replica.onDamageReported(ranges));
        return isRepairing[0];
    }

    /// Repairs the damage that the storage has noticed while other threads were reading.
    public void repairKnownDamage(long nowNanos) {
        if (lifecycle.hasStorageFailed()) {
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
        scheduler.setNow(nowNanos);
        needsSync = false;
        coldInputs.onTimer();
        peers.onTimer();
        forwarding.onTimer();
        scheduler.runTimers();
    }

    /// {@return the time at which [#onTimer] is due; the largest number if it is not}
    public long nextTimerNanos() {
        if (scheduler.hasPages() || needsSync) {
            return scheduler.now();
        }
        return Math.min(
                Math.min(peers.nextHeartbeatNanos(), scheduler.nextTimerNanos()),
                Math.min(
                        forwarding.earliestDeadline(),
                        Math.min(childRouter.dueNanos(), coldInputs.dueNanos())));
    }

    /// Sends the messages that were gathered.
    public void endTurn(long nowNanos) {
        scheduler.setNow(nowNanos);
        // Later appends of their keys would reach the next coordinator first.
        if (!coldInputs.isEmpty()
                && replicas.opened().stream().anyMatch(PartitionReplica::isTransferring)) {
            coldInputs.releaseAll();
        }
        lifecycle.endTurn();
        resharding.endTurn();
        childRouter.endTurn();
        scheduler.servePages(settings.limits().bulkBytesPerTurnMax());
        closedTimes.anticipate(clock);
        scheduler.endTurn();
        closedTimes.endTurn();
        peers.flush();
        needsSync = hasJustSynced && !lifecycle.hasStorageFailed() && bucket.isDirty();
        hasJustSynced = false;
        if (syncStartedAt < 0 && scheduler.awaitsSync()) {
            syncStartedAt = nowNanos;
        }
    }

    /// The bucket's sync has succeeded: everything that was written before it is durable.
    public void onSynced(long nowNanos) {
        scheduler.setNow(nowNanos);
        long duration = syncStartedAt < 0 ? 0 : nowNanos - syncStartedAt;
        boolean slow = duration > settings.timings().syncLateNanos();
        peers.setDiskStalled(slow ? duration : 0);
        syncStartedAt = -1;
        hasJustSynced = true;
        scheduler.onSynced(!bucket.isDirty());
        if (slow) {
            replicas.callAll(replica -> replica.role().onSlowDisk());
        }
    }

    /// The owner noticed that the shard was not running for a while, so that the silence of others
    /// during that time shows nothing.
    public void onPaused(long pausedNanos, long nowNanos) {
        scheduler.setNow(nowNanos);
        peers.onPaused(pausedNanos);
    }

    // ---- the end ----

    /// The node is shutting down: refuses new writes and hands partitions over. The owner continues
    /// with turns until [#isDrained], or until the grace period is over.
    public void stop(long nowNanos) {
        scheduler.setNow(nowNanos);
        coldInputs.releaseAll();
        lifecycle.stop();
    }

    /// {@return whether nothing is left to be answered or handed over}
    public boolean isDrained() {
        return forwarding.isEmpty()
                && childRouter.isEmpty()
                && coldInputs.isEmpty()
                && replicas.opened().stream().allMatch(PartitionReplica::isDrained);
    }

    /// The bucket's sync, or another call, has failed. The bucket accepts nothing more, and all
    /// partitions stop.
    public void onStorageFailed(StorageException failure, long nowNanos) {
        scheduler.setNow(nowNanos);
        lifecycle.onStorageFailed(failure);
    }

    /// Stops all partitions until the process is restarted.
    public void halt(String reason, long nowNanos) {
        scheduler.setNow(nowNanos);
        lifecycle.haltAll(reason, Cause.PARTITION_STOPPED);
    }

    // ---- state ----

    /// {@return whether the log of a partition names the replica on this node}
    public boolean isMember(PartitionId partition) {
        HostedReplica hosted = replicas.get(partition);
        return hosted != null && hosted.replica.isMember();
    }

    /// {@return the queries of a replica for other threads, which hide erased content; null if
    /// there is no replica here}
    public @Nullable LogReader reader(PartitionId partition) {
        HostedReplica hosted = replicas.get(partition);
        return hosted == null ? null : hosted.replica.log().erasures().sharedReader();
    }

    /// {@return whether a replica here may still have content that the erasures up to an index have
    /// erased}
    public boolean hasErasedContent(PartitionId partition, int history, long lastIndex) {
        HostedReplica hosted = replicas.get(partition);
        if (hosted == null) {
            // A copy may have content that its source has destroyed since (H21).
            return lifecycle.awaitsCopy();
        }
        ReplicaLog log = hosted.replica.log();
        return log.promises().history() != history || !log.erasures().areDestroyedUpTo(lastIndex);
    }

    /// {@return whether the shard waits for [#onCopyEnded]}
    public boolean awaitsCopy() {
        return lifecycle.awaitsCopy();
    }

    /// {@return what a copy should bring} A layout may have changed that since [Ports#copyBucket].
    public WantedCopy wantedCopy() {
        return lifecycle.wantedCopy();
    }

    /// {@return the partitions that have a replica here}
    public List<PartitionId> partitions() {
        return replicas.all().stream().map(HostedReplica::partition).toList();
    }

    /// {@return whether another node may copy the bucket} Its replicas must be sound.
    public boolean mayBeCopied() {
        List<PartitionReplica> all = replicas.opened();
        return all.stream().allMatch(Shard::isSound)
                && all.stream().anyMatch(replica -> !replica.log().memberships().isEmpty());
    }

    private static boolean isSound(PartitionReplica replica) {
        ReplicaLog log = replica.log();
        return !replica.isStopped()
                && (log.lastIndex() == 0 || (replica.isMember() && log.isReadable()));
    }

    /// {@return whether clients have lately used the partitions of the bucket}
    public boolean isInUse() {
        return budgets.clientActivity().isRecent(scheduler.now());
    }

    /// {@return whether a replica that votes has been catching up for seconds}
    public boolean isBehind() {
        return replicas.opened().stream().anyMatch(replica -> replica.role().isBehind());
    }

    /// {@return the size of the entries that were appended since the last call} The size of the
    /// inputs would not do: entries are sent again and again to a replica with a slow disk, and
    /// would excuse its slowness (U3).
    public long takeAppendedBytes() {
        return lifecycle.takeAppendedBytes();
    }

    /// {@return whether the disk has hardly any space for new events}
    public boolean isDiskFull() {
        return lifecycle.appendBytesFree() < FULL_DISK_BYTES;
    }

    /// {@return whether a log here has a confirmed erasure}
    public boolean hasErasures() {
        return replicas.opened().stream()
                .anyMatch(replica -> replica.log().erasures().confirmed().lastIndex() > 0);
    }

    /// {@return the coordinator of a partition without a replica here; null if it is not known}
    public @Nullable NodeId remoteCoordinator(PartitionId partition) {
        NodeId coordinator = forwarding.coordinator(partition);
        return coordinator != null && peers.isAlive(coordinator) ? coordinator : null;
    }

    /// {@return the number of bytes that the shard uses of its `MemoryShares`}
    public long bytesInUse() {
        return budgets.recentBytes().usedBytes()
                + budgets.bufferedBytes().usedBytes()
                + forwarding.bytesInUse();
    }

    /// {@return the locked keys of the partitions that are coordinated here}
    public List<KeyLock> locks() {
        return replicas.opened().stream()
                .flatMap(replica -> replica.role().locks().stream())
                .toList();
    }

    /// {@return the status of every partition that has a replica here}
    public SortedMap<PartitionId, PartitionStatus> status() {
        SortedMap<PartitionId, PartitionStatus> all = new TreeMap<>();
        replicas.all().forEach(hosted -> all.put(hosted.partition(), hosted.reporter.status()));
        return all;
    }
}
