package io.ridgeline.engine.replica;

import io.ridgeline.engine.command.AdminCommand;
import io.ridgeline.engine.command.CommandResult;
import io.ridgeline.engine.command.CommandResult.Refused.Kind;
import io.ridgeline.engine.context.EngineEvent;
import io.ridgeline.engine.coordinator.ConfigurationChanges;
import io.ridgeline.engine.coordinator.DeferredReplies;
import io.ridgeline.engine.coordinator.EndEntryProposer;
import io.ridgeline.engine.coordinator.Failback;
import io.ridgeline.engine.coordinator.KeyLocks;
import io.ridgeline.engine.coordinator.LogVersionUpgrade;
import io.ridgeline.engine.coordinator.MemberChanges;
import io.ridgeline.engine.coordinator.Participant;
import io.ridgeline.engine.coordinator.Progress;
import io.ridgeline.engine.coordinator.QuorumAdaptation;
import io.ridgeline.engine.coordinator.Replication;
import io.ridgeline.engine.coordinator.Restore;
import io.ridgeline.engine.coordinator.Rounds;
import io.ridgeline.engine.coordinator.Sequencer;
import io.ridgeline.engine.coordinator.Suspensions;
import io.ridgeline.engine.coordinator.Transfer;
import io.ridgeline.engine.coordinator.WriteQueue;
import io.ridgeline.engine.log.Configuration;
import io.ridgeline.engine.log.EpochStart;
import io.ridgeline.engine.log.EpochStart.Reason;
import io.ridgeline.engine.message.Header;
import io.ridgeline.engine.message.NodeMessage.Phase;
import io.ridgeline.engine.message.ToCoordinator;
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
import io.ridgeline.engine.request.ReadIndexResult;
import io.ridgeline.engine.request.TransactionStep;
import io.ridgeline.engine.settings.AdaptationPolicy;
import io.ridgeline.engine.state.PartitionStatus.Degradation;
import io.ridgeline.engine.state.Role;
import io.ridgeline.spi.Incarnation;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.quorum.Quorum;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.spi.storage.StorageException;
import java.util.Collection;
import java.util.UUID;
import java.util.stream.Stream;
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
final class Coordinator extends RoleState {
    private final long epoch;
    private final Reason reason;
    private final @Nullable Configuration first;
    private final WriteQueue queue = new WriteQueue();
    private final DeferredReplies deferredReplies;
    private final Replication replication;
    private final Rounds rounds;
    private final Sequencer sequencer;
    private final KeyLocks locks;
    private final Participant participant;
    private final ConfigurationChanges configurationChanges;
    private final QuorumAdaptation adaptation;
    private final MemberChanges memberChanges;
    private final Suspensions suspensions;
    private final LogVersionUpgrade upgrade;
    private final Restore restore;
    private final Transfer transfer;
    private final Failback failback;
    final EndEntryProposer endProposer;

    /// The index of the first entry of this epoch.
    private long epochStart;

    /// The number of entries of earlier epochs that were not known to be confirmed.
    private long inherited;

    private boolean isEpochConfirmed;

    /// Whether a write quorum is in contact.
    private boolean available = true;

    /// Whether heartbeats claim that this replica coordinates.
    private boolean claims = true;

    private long claimEndsAt = Long.MAX_VALUE;

    /// The index of the confirmed configuration by which the members in contact were counted.
    private long countedConfiguration;

    /// @param reason the reason for the takeover
    /// @param first the first configuration of an empty log; null otherwise
    Coordinator(PartitionReplica replica, Reason reason, @Nullable Configuration first) {
        super(replica);
        this.epoch = log.promised();
        this.reason = reason;
        this.first = first;
        this.deferredReplies = new DeferredReplies(log, host);
        this.replication = new Replication(log, host, replica.detector, host.recentBytes());
        this.rounds = new Rounds(log, host, replication);
        this.locks = new KeyLocks(log, host);
        this.sequencer =
                new Sequencer(
                        log,
                        host,
                        locks,
                        queue,
                        deferredReplies,
                        rounds,
                        replication,
                        replica.quorumContact);
        this.participant = new Participant(log, host, sequencer, locks);
        this.configurationChanges = new ConfigurationChanges(log, host, sequencer);
        this.upgrade = new LogVersionUpgrade(log, host, replica.detector, configurationChanges);
        this.restore = new Restore(log, host, replication, configurationChanges);
        this.transfer = new Transfer(log, host);
        this.failback =
                new Failback(
                        log, host, replica.detector, replication, transfer, replica.failbackDelay);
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
        this.endProposer =
                new EndEntryProposer(log, host, replica.detector, configurationChanges, locks);
        this.suspensions = new Suspensions(log, host, replication, configurationChanges, failback);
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
                sequencer.append(EntryKind.CONFIGURATION, first.encode());
            }
            EpochStart start = new EpochStart(host.settings().self(), reason);
            epochStart = sequencer.append(EntryKind.EPOCH_START, start.encode());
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

    // ---- requests ----

    @Override
    void onExecute(ExecuteTransaction request) {
        execute(request);
        if (request.step() != null) {
            locks.resume(this::execute, this::answerAfterRound);
        }
    }

    private void execute(ExecuteTransaction request) {
        if (transfer.isActive()) {
            transfer.hold(request);
            return;
        }
        if (host.isShuttingDown()) {
            request.answer(new AppendResult.Stopping(host.partition()));
            return;
        }
        if (log.memberships().isEmpty()) {
            // Nothing could be confirmed, and the partition may have ended (E4).
            request.answer(
                    new AppendResult.Stopped(
                            host.partition(), "the configuration is being repaired"));
            return;
        }
        if (restore.isActive()) {
            request.answer(
                    new AppendResult.Stopped(
                            host.partition(),
                            "it is being restored; wait for 'ridgeline restore', or repeat it"));
            return;
        }
        if (refuseByLineage(request)) {
            return;
        }
        try {
            locks.load();
            TransactionStep step = request.step();
            if (step == null) {
                sequencer.decide(request, available);
            } else {
                participant.onStep(request, step, available);
            }
        } catch (StorageException e) {
            // The write was not ordered.
            onUnreadable(e);
            request.answer(new AppendResult.Stopped(host.partition(), "damage is being repaired"));
        }
    }

    /// {@return whether a split or merge is in the way of a write, so that it was refused}
    private boolean refuseByLineage(ExecuteTransaction request) {
        if (log.endEntry() != null
                && !AncestorTrims.isFor(host.partition(), request.transaction())) {
            // This node has not got the layout with the children yet (E4).
            request.answer(
                    new AppendResult.NotCoordinator(
                            host.partition(), null, epoch, request.tried()));
        } else if (!log.ancestry().isComplete()) {
            failback.handOver();
            request.answer(
                    new AppendResult.Stopped(
                            host.partition(), "an ancestor is being copied or repaired"));
        } else if (endProposer.isDraining() && takesFirstLock(request.step())) {
            request.answer(
                    new AppendResult.Locked(
                            host.partition(), request.transaction().partitionKey()));
        } else {
            return false;
        }
        return true;
    }

    /// An attempt that holds a lock in a draining partition may take more, or it could not finish.
    private boolean takesFirstLock(@Nullable TransactionStep step) {
        return step != null
                && step.kind() == TransactionStep.Kind.PREPARE
                && host.lineage().childrenOf(host.partition()).stream()
                        .flatMap(child -> host.lineage().parentsOf(child).stream())
                        .flatMap(parent -> Stream.ofNullable(host.replicaOf(parent)))
                        .flatMap(parent -> parent.locks().stream())
                        .noneMatch(lock -> lock.attempt().equals(step.attempt()));
    }

    /// {@return whether this coordinator orders writes at the moment, and knows the locks}
    boolean acceptsWrites() {
        return available && !transfer.isActive() && !host.isShuttingDown() && loadLocks();
    }

    void handOverTo(NodeId node) {
        failback.handOverTo(node);
    }

    /// The log cannot be read where a decision depends on it.
    private void onUnreadable(StorageException failure) {
        if (failure.kind() != StorageException.Kind.DAMAGED) {
            throw failure;
        }
        log.ancestry().searchForDamage();
        failback.handOver();
    }

    /// {@return whether the locks are known}
    private boolean loadLocks() {
        try {
            locks.load();
            return true;
        } catch (StorageException e) {
            onUnreadable(e);
            host.wakeBy(host.now() + host.timings().detectorNanos());
            return false;
        }
    }

    @Override
    void onReadIndex(ReadIndexRequest request) {
        if (!loadLocks()) {
            request.answer(new ReadIndexResult.Stopped(host.partition()));
        } else if (!locks.holdBack(request)) {
            answerAfterRound(request);
        }
    }

    /// Answers a linearizable read once a round shows that no other replica coordinates.
    private void answerAfterRound(ReadIndexRequest request) {
        if (!available) {
            request.answer(
                    new ReadIndexResult.QuorumUnavailable(
                            host.partition(),
                            replica.quorumContact.needed(),
                            replica.quorumContact.reachable()));
        } else if (deferredReplies.isFull()) {
            request.refuseOverloaded("waiting reads", host.timings());
        } else {
            long dependsOn = Math.max(epochStart, locks.lastUnlockIndex());
            deferredReplies.add(request, dependsOn, rounds.join());
            replication.confirmNow();
            host.touch();
        }
    }

    @Override
    void onCommand(AdminCommand command) {
        if (log.memberships().isEmpty()) {
            command.reply()
                    .accept(
                            new CommandResult.Refused(
                                    Kind.CATCHING_UP, "the configuration is being repaired"));
            return;
        }
        switch (command) {
            case AdminCommand.TransferCoordinator transferCommand -> onTransfer(transferCommand);
            case AdminCommand.ChangeQuorum change -> configurationChanges.onQuorum(change);
            case AdminCommand.SkipEvent skip -> configurationChanges.onSkip(skip);
            case AdminCommand.FinishUpgrade finish -> upgrade.onCommand(finish);
            case AdminCommand.ChangeReplica change -> suspensions.onCommand(change);
            case AdminCommand.RestoreStep step ->
                    restore.onCommand(
                            step, available && !transfer.isActive() && !host.isShuttingDown());
            case AdminCommand.SyncReplica _ -> command.reply().accept(new CommandResult.Done());
            case AdminCommand.Recover _, AdminCommand.Rejoin _ ->
                    throw log.violation("not a command for a role: " + command);
        }
    }

    private void onTransfer(AdminCommand.TransferCoordinator command) {
        if (command.target().equals(host.self())) {
            command.reply().accept(new CommandResult.Done());
        } else if (log.memberships().latest().storageId(command.target()) == null) {
            command.reply()
                    .accept(
                            new CommandResult.Refused(
                                    Kind.INVALID,
                                    command.target() + " is not a replica of the partition"));
        } else if (log.memberships().latest().suspension(command.target()) != null) {
            command.reply()
                    .accept(
                            new CommandResult.Refused(
                                    Kind.WRONG_STATE,
                                    command.target()
                                            + " is out of service; choose another replica"));
        } else if (transfer.isActive()) {
            command.reply()
                    .accept(new CommandResult.Refused(Kind.BUSY, "another transfer is under way"));
        } else {
            transfer.start(command.target(), command.forced(), true, command.reply());
            transfer.onProgress(replication.of(command.target()));
        }
    }

    // ---- replicas ----

    @Override
    void onReplicaMessage(Incarnation sender, ToCoordinator message) {
        UUID storageId = message.header().storageId();
        boolean mayBeRemoved =
                message instanceof RemovalRequest
                        && isEpochConfirmed
                        && log.isDispensable(sender.node());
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
    void onNewContact(NodeId node) {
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
            replica.answerConfirmed();
        }
    }

    private long durable(NodeId node, UUID storageId) {
        if (!node.equals(host.self())) {
            return replication.durable(node, storageId);
        }
        return storageId.equals(log.storageId()) || log.isSole() ? log.durableIndex() : -1;
    }

    @Override
    void onConfirmed() {
        long watermark = log.watermark().index();
        while (queue.firstIndex() <= watermark) {
            ExecuteTransaction request = queue.take();
            if (request != null) {
                request.answer(
                        AppendResult.Appended.of(
                                host.partition(), log.history(), request.transaction(), false));
            }
        }
        if (!isEpochConfirmed && watermark >= epochStart) {
            isEpochConfirmed = true;
            host.record(
                    new EngineEvent.EpochConfirmed(host.partition(), epoch, epochStart, inherited));
            checkConfiguredQuorum();
            configurationChanges.onEpochConfirmed();
            failback.begin(reason);
            loadLocks();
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
                && log.adaptation().mode() == AdaptationPolicy.Mode.OFF) {
            host.record(
                    new EngineEvent.ConfigurationDiffers(
                            host.partition(), configured.toString(), logged.quorum().toString()));
        }
    }

    // ---- contact ----

    @Override
    void onContactChanged() {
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
        if (isQuorum != available) {
            available = isQuorum;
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
    void onSlowDisk() {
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
        if (loadLocks()) {
            locks.onTimer(nowNanos);
        }
        replication.onTimer(nowNanos);
        if (!deferredReplies.isEmpty()) {
            rounds.onTimer(nowNanos);
        }
        upgrade.review();
        failback.onTimer(nowNanos);
        transfer.onTimer(nowNanos).forEach(this::onExecute);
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
    void endTurn() {
        rounds.endTurn();
        countRounds();
        replication.endTurn();
        host.logMoved();
    }

    @Override
    void piggybackWatermark(NodeId node) {
        replication.piggybackWatermark(node);
    }

    // ---- the end ----

    @Override
    void onShutdown() {
        failback.handOver();
    }

    @Override
    boolean isDrained() {
        return queue.size() == 0 && deferredReplies.isEmpty() && !transfer.isActive();
    }

    @Override
    Collection<KeyLock> locks() {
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
