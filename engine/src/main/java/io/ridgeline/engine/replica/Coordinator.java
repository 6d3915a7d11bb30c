package io.ridgeline.engine.replica;

import io.ridgeline.engine.context.EngineEvent;
import io.ridgeline.engine.coordinator.ConfigurationChanges;
import io.ridgeline.engine.coordinator.DeferredReplies;
import io.ridgeline.engine.coordinator.Failback;
import io.ridgeline.engine.coordinator.LogVersionUpgrade;
import io.ridgeline.engine.coordinator.MemberChanges;
import io.ridgeline.engine.coordinator.Progress;
import io.ridgeline.engine.coordinator.QuorumAdaptation;
import io.ridgeline.engine.coordinator.Replication;
import io.ridgeline.engine.coordinator.Restore;
import io.ridgeline.engine.coordinator.Rounds;
import io.ridgeline.engine.coordinator.Sequencer;
import io.ridgeline.engine.coordinator.Suspensions;
import io.ridgeline.engine.coordinator.TimeCloser;
import io.ridgeline.engine.coordinator.Transfer;
import io.ridgeline.engine.coordinator.WriteQueue;
import io.ridgeline.engine.log.Configuration;
import io.ridgeline.engine.log.EpochStart;
import io.ridgeline.engine.log.EpochStart.Reason;
import io.ridgeline.engine.message.Header;
import io.ridgeline.engine.message.NodeMessage.Phase;
import io.ridgeline.engine.message.ToCoordinator;
import io.ridgeline.engine.message.ToCoordinator.HorizonGrant;
import io.ridgeline.engine.message.ToCoordinator.RemovalRequest;
import io.ridgeline.engine.message.ToCoordinator.ReplicateRefusal;
import io.ridgeline.engine.message.ToCoordinator.ReplicateWriteAck;
import io.ridgeline.engine.message.ToCoordinator.RoundAnswer;
import io.ridgeline.engine.message.ToCoordinator.Superseded;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.AppendResult.Indeterminate.Cause;
import io.ridgeline.engine.request.ExecuteTransaction;
import io.ridgeline.engine.request.KeyLock;
import io.ridgeline.engine.request.ReadIndexRequest;
import io.ridgeline.engine.settings.AdaptationPolicy;
import io.ridgeline.engine.state.PartitionStatus.Degradation;
import io.ridgeline.engine.state.Role;
import io.ridgeline.engine.transaction.KeyLocks;
import io.ridgeline.spi.Incarnation;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.quorum.Quorum;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.spi.storage.StorageException;
import java.util.Collection;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The replica that orders the writes of its partition (Raft: the leader).
///
/// It begins by appending an entry of its own. Once that is confirmed, so are all entries before
/// it, and only then are requests answered. It counts itself like any other replica: after its own
/// sync.
///
/// Invariants:
/// - The watermark rises only to an entry of this epoch, and never falls.
/// - A write is answered only at or below the watermark, in log order.
///
/// It becomes a follower once it hears a higher epoch.
public final class Coordinator extends RoleState {
    private final long epoch;
    private final Reason reason;
    private final @Nullable Configuration first;
    private final WriteQueue queue = new WriteQueue();
    private final DeferredReplies deferredReplies;
    private final Replication replication;
    private final Rounds rounds;
    private final Sequencer sequencer;
    private final KeyLocks locks;
    private final StandingReadIndex standingReadIndex;
    private final ConfigurationChanges configurationChanges;
    private final QuorumAdaptation adaptation;
    private final MemberChanges memberChanges;
    private final Suspensions suspensions;
    private final LogVersionUpgrade upgrade;
    private final Restore restore;
    private final TimeCloser closer;
    private final Transfer transfer;
    private final Failback failback;
    private final Admission admission;
    private final WatermarkWaiters waiters;

    /// The index of the first entry of this epoch.
    private long epochStart;

    /// The number of entries of earlier epochs that were not known to be confirmed.
    private long inherited;

    private boolean isEpochConfirmed;

    /// Whether the role has ended. Damage can stop the partition in the middle of a handler.
    private boolean hasLeft;

    /// Whether heartbeats claim that this replica coordinates.
    private boolean claims = true;

    private long claimEndsAt = Long.MAX_VALUE;

    /// The index of the confirmed configuration by which the members in contact were counted.
    private long countedConfiguration;

    /// @param reason the reason for the takeover
    /// @param first the first configuration of an empty log, or that of a [CopyTakeover] or a
    ///   [SurvivorTakeover]; null otherwise
    Coordinator(PartitionReplica replica, Reason reason, @Nullable Configuration first) {
        super(replica);
        this.epoch = promises.epoch();
        this.reason = reason;
        this.first = first;
        this.waiters = replica.waiters;
        this.deferredReplies = new DeferredReplies(log, host);
        this.replication =
                new Replication(log, host, replica.detector, host.budgets().recentBytes());
        this.rounds = new Rounds(log, host, replication);
        this.locks = new KeyLocks(log, host);
        this.standingReadIndex = new StandingReadIndex(log, host, replication, locks);
        this.sequencer =
                new Sequencer(
                        log,
                        host,
                        locks::holdBack,
                        queue,
                        deferredReplies,
                        rounds,
                        replication,
                        replica.quorumContact);
        this.configurationChanges = new ConfigurationChanges(log, host, sequencer);
        this.upgrade = new LogVersionUpgrade(log, host, replica.detector, configurationChanges);
        this.restore = new Restore(log, host, replication);
        this.closer = new TimeCloser(log, host, restore);
        this.transfer = new Transfer(log, host);
        this.failback =
                new Failback(
                        log,
                        host,
                        replica.detector,
                        replication,
                        transfer,
                        replica.failbackDelay,
                        host.budgets().transferRamp());
        this.adaptation =
                new QuorumAdaptation(
                        log, host, replica.detector, replication, configurationChanges);
        this.memberChanges =
                new MemberChanges(
                        log,
                        host,
                        replication,
                        replica.quorumContact,
                        configurationChanges,
                        adaptation);
        this.suspensions = new Suspensions(log, host, replication);
        this.admission =
                new Admission(
                        log,
                        host,
                        replica.quorumContact,
                        transfer,
                        restore,
                        failback,
                        locks,
                        sequencer,
                        deferredReplies,
                        rounds,
                        replication);
    }

    @Override
    Role role() {
        return Role.COORDINATING;
    }

    @Override
    Phase phase() {
        return claims ? Phase.COORDINATING : Phase.NONE;
    }

    @Override
    void begin() {
        inherited = log.lastIndex() - log.watermark().index();
        try {
            if (first != null) {
                sequencer.append(first);
            }
            EpochStart start = new EpochStart(host.settings().self(), reason);
            epochStart = sequencer.append(EntryKind.EPOCH_START, start.encode());
            admission.onEpochStarted(epochStart);
        } catch (StorageException e) {
            if (e.kind() != StorageException.Kind.FULL) {
                throw e;
            }
            host.record(new EngineEvent.TakeoverFailed(host.partition(), epoch, "disk is full"));
            replica.become(new Follower(replica, 1));
            return;
        }
        replication.reviewLearners();
        onContactChanged();
    }

    // ---- parts ----

    /// {@return the gate for requests}
    public Admission admission() {
        return admission;
    }

    /// {@return the changes of the configuration}
    public ConfigurationChanges changes() {
        return configurationChanges;
    }

    /// {@return the progress of the other replicas}
    public Replication replication() {
        return replication;
    }

    /// {@return the transfer to another replica}
    public Transfer transfer() {
        return transfer;
    }

    /// {@return the choice of a successor}
    public Failback failback() {
        return failback;
    }

    /// {@return the upgrade of the log version}
    public LogVersionUpgrade upgrade() {
        return upgrade;
    }

    /// {@return the restore from a backup}
    public Restore restore() {
        return restore;
    }

    // ---- requests ----

    @Override
    public void onExecute(ExecuteTransaction request) {
        admission.onExecute(request);
    }

    @Override
    void onReadIndex(ReadIndexRequest request) {
        admission.onReadIndex(request);
    }

    @Override
    public void onCloseRequest(NodeId node, long time) {
        closer.onRequest(node, time);
    }

    @Override
    public void onCeilingSaved() {
        host.touch();
    }

    // ---- replicas ----

    @Override
    void onReplicaMessage(Incarnation sender, ToCoordinator message) {
        UUID storageId = message.header().storageId();
        boolean mayBeRemoved =
                message instanceof RemovalRequest
                        && isEpochConfirmed
                        && replicas.isDispensable(sender.node());
        if (mayBeRemoved || replication.isRemoved(storageId)) {
            replication.remove(sender.node(), storageId);
            return;
        }
        Progress progress = replication.of(sender.node());
        if (progress == null) {
            return;
        }
        boolean isNewStorage = !storageId.equals(progress.storageId());
        switch (message) {
            case ReplicateWriteAck ack -> {
                if (replication.onAck(sender, ack)) {
                    advanceWatermark();
                    transfer.onProgress(progress);
                    failback.review();
                    host.touch();
                }
                reviewMembers();
            }
            case ReplicateRefusal refusal -> replication.onRefusal(sender, refusal);
            case RoundAnswer(Header header, long round) -> {
                replication.onRoundAnswer(progress, header.storageId(), round);
                countRounds();
            }
            case HorizonGrant grant -> closer.onGrant(sender.node(), grant);
            case RemovalRequest _ -> {
                // It asks again.
            }
            case Superseded _ -> {
                // If its epoch were higher, this replica would be a follower by now.
            }
        }
        if (isNewStorage) {
            reviewQuorumContact();
        }
    }

    /// Appends the next configuration that the state of the replicas calls for, if there is one.
    private void reviewMembers() {
        if (configurationChanges.repeatConfirmed()) {
            replication.reviewLearners();
        }
        if (!transfer.isActive()) {
            adaptation.review();
            memberChanges.review();
            suspensions.review();
        }
    }

    @Override
    void onPageServed(NodeId node, long end) {
        replication.onPageServed(node, end);
    }

    @Override
    public void onNewContact(NodeId node) {
        replication.onNewContact(node);
    }

    private void countRounds() {
        if (rounds.count()) {
            deferredReplies.release(log.watermark().index(), rounds.answered());
        }
    }

    // ---- confirmation ----

    /// Raises the watermark to the last entry that enough replicas have on disk, if it is of this
    /// epoch (Raft, section 5.4.2).
    private void advanceWatermark() {
        long index = log.memberships().confirmedIndex(this::durable);
        if (index > log.watermark().index() && index >= epochStart) {
            log.confirm(index);
            reviewReadIndex();
            if (waiters.publishIfMoved()) {
                if (!hasLeft) {
                    onConfirmed();
                }
                waiters.answer();
            }
        }
    }

    private void reviewReadIndex() {
        if (isEpochConfirmed && !hasLeft) {
            standingReadIndex.review();
        }
    }

    private long durable(NodeId node, UUID storageId) {
        if (!node.equals(host.self())) {
            return replication.durable(node, storageId);
        }
        return storageId.equals(log.storageId()) || replicas.isSole() ? log.durableIndex() : -1;
    }

    @Override
    void onConfirmed() {
        long watermark = log.watermark().index();
        while (queue.firstIndex() <= watermark) {
            ExecuteTransaction request = queue.take();
            if (request != null) {
                host.onWriteConfirmed();
                request.answer(
                        AppendResult.Appended.of(
                                host.partition(),
                                promises.history(),
                                request.transaction(),
                                false));
            }
        }
        if (!isEpochConfirmed && watermark >= epochStart) {
            isEpochConfirmed = true;
            host.record(
                    new EngineEvent.EpochConfirmed(host.partition(), epoch, epochStart, inherited));
            checkConfiguredQuorum();
            configurationChanges.onEpochConfirmed();
            failback.begin(reason);
            admission.loadLocks();
        }
        configurationChanges.onConfirmed(watermark);
        restore.onConfirmed(watermark);
        deferredReplies.release(watermark, rounds.answered());
        if (countedConfiguration != log.memberships().firstIndex()) {
            countedConfiguration = log.memberships().firstIndex();
            reviewQuorumContact();
            failback.review();
        }
        reviewMembers();
        upgrade.review();
        host.touch();
    }

    /// Reports a configured quorum that differs from the one in the log, which counts.
    private void checkConfiguredQuorum() {
        Configuration logged = log.memberships().latest();
        Quorum configured = host.settings().quorumOf(logged.members().size());
        if (!configured.equals(logged.quorum())
                && replicas.adaptation().mode() == AdaptationPolicy.Mode.OFF) {
            host.record(
                    new EngineEvent.ConfigurationDiffers(
                            host.partition(), configured.toString(), logged.quorum().toString()));
        }
    }

    // ---- contact ----

    @Override
    public void onContactChanged() {
        reviewQuorumContact();
        reviewMembers();
        upgrade.review();
        failback.review();
    }

    /// Acknowledgements confirm nothing while a configuration is damaged.
    @Override
    void onRepaired() {
        advanceWatermark();
        onContactChanged();
    }

    private void reviewQuorumContact() {
        boolean isQuorum = replica.quorumContact.isQuorum();
        if (admission.setAvailable(isQuorum)) {
            host.record(new EngineEvent.QuorumChanged(host.partition(), epoch, isQuorum));
        }
        if (isQuorum || replica.quorumContact.canAdapt()) {
            claimEndsAt = Long.MAX_VALUE;
            setClaim(true);
        } else if (claims && claimEndsAt == Long.MAX_VALUE) {
            claimEndsAt = host.now() + host.timings().detectorNanos();
            host.wakeBy(claimEndsAt);
        }
    }

    private void setClaim(boolean value) {
        if (claims != value) {
            claims = value;
            host.digestChanged();
        }
    }

    @Override
    void onPlaced() {
        replication.reviewLearners();
    }

    @Override
    public void onSlowDisk() {
        failback.handOver();
    }

    // ---- time ----

    @Override
    void onSynced() {
        replication.dropRecent();
        advanceWatermark();
        host.touch();
    }

    @Override
    void onTimer(long nowNanos) {
        if (nowNanos >= claimEndsAt) {
            // The others may still hear this node although it does not hear them. As long as it
            // claims to coordinate, none of them would take over (H4).
            claimEndsAt = Long.MAX_VALUE;
            setClaim(false);
        } else if (claimEndsAt != Long.MAX_VALUE) {
            host.wakeBy(claimEndsAt);
        }
        expireWrites(nowNanos);
        deferredReplies.onTimer(nowNanos);
        if (admission.loadLocks()) {
            locks.onTimer(nowNanos);
        }
        replication.onTimer(nowNanos);
        if (!deferredReplies.isEmpty()) {
            rounds.onTimer(nowNanos);
        }
        upgrade.review();
        failback.onTimer(nowNanos);
        restore.onTimer(nowNanos);
        if (transfer.isActive()) {
            transfer.onTimer(nowNanos).forEach(admission::onExecute);
            // If it has failed, an idle partition has no other occasion to try again (N6).
            failback.review();
        }
        reviewMembers();
    }

    private void expireWrites(long nowNanos) {
        while (true) {
            ExecuteTransaction request = queue.expire(nowNanos);
            if (request == null) {
                break;
            }
            request.answer(new AppendResult.Indeterminate(host.partition(), Cause.TIMEOUT));
        }
        if (queue.earliestDeadline() != Long.MAX_VALUE) {
            host.wakeBy(queue.earliestDeadline());
        }
    }

    @Override
    public void endTurn() {
        reviewReadIndex();
        rounds.endTurn();
        countRounds();
        replication.endTurn();
        closer.endTurn();
        host.logMoved();
    }

    @Override
    void piggybackWatermark(NodeId node) {
        replication.piggybackWatermark(node);
    }

    // ---- the end ----

    @Override
    public void onStopPlanned() {
        failback.onStopPlanned();
    }

    @Override
    public void onShutdown() {
        failback.handOver();
    }

    /// {@return whether the role has ended}
    public boolean hasLeft() {
        return hasLeft;
    }

    @Override
    boolean isDrained() {
        return queue.size() == 0 && deferredReplies.isEmpty() && !transfer.isActive();
    }

    @Override
    public Collection<KeyLock> locks() {
        return locks.all();
    }

    @Override
    int pendingWrites() {
        return queue.size();
    }

    @Override
    @Nullable Progress progress(NodeId node) {
        return replication.of(node);
    }

    @Override
    Degradation degradation(NodeId node) {
        return replication.degradation(node);
    }

    @Override
    void onLeft() {
        hasLeft = true;
        standingReadIndex.withdraw();
        replication.end();
        locks.end();
    }

    @Override
    void onDeposed(@Nullable NodeId successor) {
        replica.deposedWrites.addAll(queue, epoch);
        endReplies(Cause.DEPOSED);
        configurationChanges.end("deposed");
        transfer.end(successor);
        restore.end("deposed");
        transfer.takeHeld().forEach(replica.role()::hold);
    }

    private void endReplies(Cause cause) {
        deferredReplies.end(cause, replica.coordinator(), replica.leadership.heardEpoch());
    }

    @Override
    void onHalted(Cause cause) {
        while (queue.size() > 0) {
            ExecuteTransaction request = queue.take();
            if (request != null) {
                request.answer(new AppendResult.Indeterminate(host.partition(), cause));
            }
        }
        endReplies(cause);
        configurationChanges.end("stopped");
        restore.end("stopped");
        transfer.end(null);
        for (ExecuteTransaction request : transfer.takeHeld()) {
            request.answer(new AppendResult.Stopped(host.partition(), cause.name()));
        }
    }
}
