package io.ridgeline.engine.replica;

import io.ridgeline.engine.command.AdminCommand;
import io.ridgeline.engine.command.CommandResult;
import io.ridgeline.engine.command.CommandResult.Refused.Kind;
import io.ridgeline.engine.context.EngineEvent;
import io.ridgeline.engine.context.FailureDetector;
import io.ridgeline.engine.coordinator.FailbackDelay;
import io.ridgeline.engine.coordinator.Progress;
import io.ridgeline.engine.coordinator.QuorumContact;
import io.ridgeline.engine.log.Configuration;
import io.ridgeline.engine.log.Member;
import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.engine.message.FromCoordinator;
import io.ridgeline.engine.message.FromCoordinator.RemovalConsent;
import io.ridgeline.engine.message.NodeMessage.DigestEntry;
import io.ridgeline.engine.message.NodeMessage.Phase;
import io.ridgeline.engine.message.PartitionMessage;
import io.ridgeline.engine.message.Sync;
import io.ridgeline.engine.message.Sync.PartitionSyncRequest;
import io.ridgeline.engine.message.Sync.PartitionSyncResponse;
import io.ridgeline.engine.message.SyncPurpose;
import io.ridgeline.engine.message.Takeover;
import io.ridgeline.engine.message.Takeover.PollAnswer;
import io.ridgeline.engine.message.Takeover.PollHandover;
import io.ridgeline.engine.message.Takeover.PollRequest;
import io.ridgeline.engine.message.Takeover.TakeoverPromise;
import io.ridgeline.engine.message.Takeover.TakeoverRefusal;
import io.ridgeline.engine.message.Takeover.TakeoverRequest;
import io.ridgeline.engine.message.ToCoordinator;
import io.ridgeline.engine.message.ToCoordinator.RemovalRequest;
import io.ridgeline.engine.message.ToCoordinator.Superseded;
import io.ridgeline.engine.request.AppendCondition;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.AppendResult.Indeterminate.Cause;
import io.ridgeline.engine.request.ExecuteTransaction;
import io.ridgeline.engine.request.KeyLock;
import io.ridgeline.engine.request.QueryCondition;
import io.ridgeline.engine.request.ReadIndexRequest;
import io.ridgeline.engine.request.ReadIndexRequest.Level;
import io.ridgeline.engine.request.ReadIndexResult;
import io.ridgeline.engine.state.PartitionStatus;
import io.ridgeline.engine.state.PartitionStatus.ReplicaStatus;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.engine.state.Placement;
import io.ridgeline.engine.state.Role;
import io.ridgeline.spi.Incarnation;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.Condition;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.storage.PartitionLog;
import io.ridgeline.spi.transport.Lane;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// One partition's replica on this node: its log, and its current role.
///
/// It checks the history, sender and epoch of every message, and passes the message on to the role.
/// It also promises epochs to candidates, whatever its role is. Not thread-safe: one thread at a
/// time runs the shard.
///
/// Invariants: the promised epoch never falls; the watermark never falls, and entries at or below
/// it are never dropped; each epoch has at most one coordinator.
public final class PartitionReplica {
    /// More than recoveries add up to; a larger step is a bug or an attack.
    private static final int HISTORY_STEP_MAX = 2_000_000_000;

    final ReplicaHost host;
    final FailureDetector detector;
    final ReplicaLog log;
    final Leadership leadership;
    final DeposedWrites deposedWrites;
    final QuorumContact quorumContact;
    final FailbackDelay failbackDelay;

    private final WaitingReads waitingReads;
    private final PageServer pageServer;
    private final Recovery recovery;
    private RoleState role;

    /// The highest history that another replica has mentioned.
    private int heardHistory;

    /// The index of the watermark up to which requests are answered.
    private long answeredIndex;

    /// Opens the replica; [#start] makes it act.
    ///
    /// @param placement the nodes that should hold the partition
    public PartitionReplica(
            ReplicaHost host, FailureDetector detector, Placement placement, PartitionLog storage) {
        this.host = host;
        this.detector = detector;
        this.log = new ReplicaLog(host, placement, storage);
        this.leadership = new Leadership(log, host, detector);
        this.deposedWrites = new DeposedWrites(log, host);
        this.waitingReads = new WaitingReads(log, host);
        this.quorumContact = new QuorumContact(log, host, detector, node -> role().progress(node));
        this.recovery = new Recovery(this);
        this.pageServer = new PageServer(log, host);
        this.failbackDelay = new FailbackDelay(host.timings().transferHoldNanos());
        this.answeredIndex = log.watermark().index();
        this.role = new Stopped(this, "not started");
    }

    /// Starts as a follower, even if the last incarnation of this node was the coordinator (C6).
    public void start() {
        log.repair().start();
        log.savePromiseOfLastEntry();
        log.enterForkedHistory();
        if (log.condition() instanceof Condition.Blank
                && log.lastIndex() == 0
                && log.promised() > 0) {
            // An empty log with a promise would claim to be a founding member.
            log.format();
        }
        if (log.isEmptyChild()) {
            log.saveStorageId();
        }
        String unknownVersion = log.unknownVersion();
        become(unknownVersion.isEmpty() ? new Follower(this) : new Stopped(this, unknownVersion));
    }

    // ---- messages ----

    /// A message of another replica of the partition.
    public void onMessage(Incarnation sender, PartitionMessage message) {
        int history = message.header().history();
        if (log.isFarAbove(message.epoch()) || history - log.history() > HISTORY_STEP_MAX) {
            recordRefused(
                    sender.node(),
                    message,
                    "epoch %d or history %d far above %d and %d"
                            .formatted(message.epoch(), history, log.promised(), log.history()));
            return;
        }
        if (history != log.history() && !joinHistory(history)) {
            onOtherHistory(sender, message, history);
            return;
        }
        switch (message) {
            case RemovalConsent consent -> onRemovalConsent(consent);
            case FromCoordinator command -> {
                if (tryFollow(sender, command)) {
                    role.onCoordinatorMessage(sender, command);
                }
            }
            case ToCoordinator answer -> {
                yieldTo(answer.epoch());
                // No coordinator tells a former member its epoch.
                if (answer.epoch() == log.promised() || answer instanceof RemovalRequest) {
                    role.onReplicaMessage(sender, answer);
                }
            }
            case Takeover takeover -> onTakeoverMessage(sender, takeover);
            case Sync sync -> onSyncMessage(sender, sync);
        }
        String unknownVersion = log.unknownVersion();
        if (!unknownVersion.isEmpty()) {
            halt(unknownVersion, Cause.PARTITION_STOPPED);
        }
        answerConfirmed();
    }

    private void onTakeoverMessage(Incarnation sender, Takeover message) {
        switch (message) {
            case PollRequest request -> {
                yieldTo(request.epoch());
                if (answersPolls()) {
                    // Changes nothing here (H6).
                    boolean claimsToLead = role.phase() != Phase.NONE;
                    host.send(
                            sender.node(),
                            Lane.CONTROL,
                            leadership.pollAnswer(request.nonce(), claimsToLead));
                }
            }
            case PollAnswer answer -> {
                yieldTo(answer.epoch());
                recovery.onPollAnswer(sender, answer);
                role.onPollAnswer(sender, answer);
            }
            case PollHandover turn -> {
                yieldTo(turn.epoch());
                role.onPollHandover();
            }
            case TakeoverRequest request -> onTakeoverRequest(sender, request);
            case TakeoverPromise promise -> {
                yieldTo(promise.epoch());
                if (promise.epoch() == log.promised()) {
                    role.onPromise(sender, promise);
                }
            }
            case TakeoverRefusal refusal -> {
                yieldTo(refusal.epoch());
                role.onTakeoverRefusal(sender, refusal);
            }
        }
    }

    /// An end entry may name the storage id in the answer of a child, so it must be durable (E2).
    boolean answersPolls() {
        return !isStopped() && (log.isEpochDurable() || !log.isEmptyChild());
    }

    private void onSyncMessage(Incarnation sender, Sync message) {
        switch (message) {
            case PartitionSyncRequest request -> {
                if (request.purpose() != SyncPurpose.LEARN) {
                    yieldTo(request.epoch());
                }
                host.queuePage(sender, request);
            }
            case PartitionSyncResponse page -> {
                switch (page.purpose()) {
                    case REPAIR -> {
                        if (log.repair().onPage(page)) {
                            role.onRepaired();
                        }
                    }
                    case LEARN -> role.onLearnerPage(sender, page);
                    case FOLLOW, ADOPT -> {
                        yieldTo(page.epoch());
                        if (page.epoch() == log.promised()) {
                            role.onPage(sender, page);
                        }
                    }
                }
            }
        }
    }

    /// Deletes this replica, even if it has stopped. The coordinator of a later epoch may count on
    /// it again, but only after it has accepted that epoch.
    private void onRemovalConsent(RemovalConsent consent) {
        if (consent.removed().equals(log.storageId())
                && consent.epoch() >= log.promised()
                && !isFenced()) {
            host.remove();
        }
    }

    /// {@return whether this replica has joined a higher history, because it has nothing to lose}
    private boolean joinHistory(int history) {
        if (role.role() != Role.FOLLOWING || !log.joinHistory(history)) {
            return false;
        }
        host.publish();
        return true;
    }

    /// After a recovery of an ancestor, an empty child joins its history, and an older log is
    /// fenced (E13).
    void onAncestorRecovered(int history) {
        if (history > highestHistory()) {
            if (!joinHistory(history)) {
                fence(history);
            }
            host.digestChanged();
        }
    }

    /// A last-resort recovery went on without this replica (F3).
    private void fence(int history) {
        heardHistory = Math.max(heardHistory, history);
        if (!isStopped() && log.lastIndex() > 0) {
            host.record(new EngineEvent.Fenced(host.partition()));
            stop(new Fenced(this), Cause.PARTITION_STOPPED);
            recovery.onHalted("the partition was recovered on another node; repeat the dry run");
        }
    }

    private void onOtherHistory(Incarnation sender, PartitionMessage message, int history) {
        recordRefused(sender.node(), message, "history " + history + ", ours is " + log.history());
        if (history > log.history()) {
            fence(history);
        } else if (!(message instanceof Superseded)) {
            host.send(sender.node(), Lane.CONTROL, new Superseded(log.header(), message.epoch()));
        }
    }

    /// Follows the sender of a message that only a coordinator sends, unless it is not the
    /// coordinator of the promised epoch or a later one.
    ///
    /// @return whether this replica now follows the sender
    private boolean tryFollow(Incarnation sender, FromCoordinator message) {
        long epoch = message.epoch();
        if (epoch < log.promised()) {
            // Without an answer, the clients of a deposed coordinator would wait for their
            // timeouts.
            host.send(sender.node(), Lane.CONTROL, new Superseded(log.header(), epoch));
            return false;
        }
        if (isStopped()) {
            return false;
        }
        if (epoch > log.promised()) {
            // Followed even if the epoch was promised to another candidate (H3).
            depose(epoch, null);
            if (log.promised() >= epoch) {
                // The only member takes over again at once.
                host.send(sender.node(), Lane.CONTROL, new Superseded(log.header(), epoch));
                return false;
            }
            log.raise(epoch, sender);
        } else if (epoch == log.promised()) {
            Incarnation known = leadership.coordinatorOf(epoch);
            if (known != null && !known.equals(sender)) {
                recordRefused(sender.node(), message, "epoch " + epoch + " is of " + known);
                return false;
            }
            if (role.role() == Role.TAKING_OVER) {
                // Another candidate has won the epoch that this one wanted.
                depose(epoch, null);
            }
        }
        leadership.follow(sender, epoch);
        leadership.infer(sender.node(), epoch, Phase.COORDINATING);
        return true;
    }

    /// Promises an epoch above the promised one, even if the candidate's log is worse, or repeats
    /// the same promise (C1).
    private void onTakeoverRequest(Incarnation sender, TakeoverRequest request) {
        if (isStopped()) {
            return;
        }
        long epoch = request.epoch();
        boolean repeated =
                epoch == log.promised() && log.isPromiseSaved() && log.promisedTo().equals(sender);
        if (epoch <= log.promised() && !repeated) {
            refuseTakeover(sender, epoch, false);
            return;
        }
        boolean mayPromise =
                request.first() ? log.mayBegin() : request.members().contains(log.storageId());
        if (!log.isVoter() && !mayPromise) {
            recordRefused(sender.node(), request, "blank: may not promise");
            refuseTakeover(sender, epoch, true);
            return;
        }
        if (!repeated) {
            depose(epoch, sender.node());
            if (log.promised() >= epoch) {
                // The only member takes over again at once.
                refuseTakeover(sender, epoch, false);
                return;
            }
            log.promise(epoch, sender);
            host.record(new EngineEvent.Promised(host.partition(), epoch, sender.node()));
        }
        leadership.infer(sender.node(), epoch, Phase.TAKING_OVER);
        role.onPromised(sender);
        host.publish();
    }

    private void refuseTakeover(Incarnation sender, long epoch, boolean blank) {
        host.send(sender.node(), Lane.CONTROL, new TakeoverRefusal(log.header(), epoch, blank));
    }

    private void recordRefused(NodeId from, PartitionMessage message, String reason) {
        host.record(
                new EngineEvent.MessageRefused(
                        host.partition(), from, message.getClass().getSimpleName(), reason));
    }

    /// Sends the page for a request whose turn has come.
    ///
    /// @return the number of bytes of entries in it
    public int servePage(Incarnation sender, PartitionSyncRequest request) {
        if (isStopped()) {
            return 0;
        }
        if (request.epoch() < log.promised() && !request.purpose().isOfConfirmedEntries()) {
            host.send(sender.node(), Lane.CONTROL, new Superseded(log.header(), request.epoch()));
            return 0;
        }
        PartitionSyncResponse page = pageServer.read(sender, request, isCoordinating());
        if (page == null) {
            return 0;
        }
        host.send(sender.node(), Lane.BULK, page);
        if (page.matches() && page.purpose() == SyncPurpose.FOLLOW) {
            role.onPageServed(sender.node(), page.end().index());
        }
        int bytes = 0;
        for (Entry entry : page.entries()) {
            bytes += entry.lengthBytes();
        }
        return bytes;
    }

    // ---- other nodes ----

    /// The digest of this partition in another node's heartbeat.
    ///
    /// @param knowsUs whether the node knew this incarnation when it sent the digest. Then it
    ///   repeats every change until this node has heard it; otherwise it may have withdrawn the
    ///   claim already
    public void onDigest(Incarnation sender, DigestEntry entry, boolean knowsUs) {
        int ahead = entry.history() - log.history();
        if (ahead < 0 || ahead > HISTORY_STEP_MAX || log.isFarAbove(entry.epoch())) {
            return;
        }
        if (ahead > 0 && !joinHistory(entry.history())) {
            fence(entry.history());
            // Epochs of different histories cannot be compared, and the claim counts in any case.
            leadership.onDigest(
                    sender.node(), Math.max(entry.epoch(), log.promised()), entry.phase());
            leadership.hear(entry.epoch());
            host.publish();
            return;
        }
        if (knowsUs || entry.phase() == Phase.NONE) {
            leadership.onDigest(sender.node(), entry.epoch(), entry.phase());
        } else {
            leadership.infer(sender.node(), entry.epoch(), entry.phase());
        }
        if (entry.phase() == Phase.COORDINATING) {
            yieldTo(entry.epoch());
            if (entry.epoch() == log.promised()
                    && leadership.coordinatorOf(entry.epoch()) == null) {
                leadership.follow(sender, entry.epoch());
            }
            role.onCoordinatorDigest(sender, entry);
        }
        role.onContactChanged();
        answerConfirmed();
    }

    /// Another node was restarted, which voids the claims of its last incarnation.
    public void onNewIncarnation(NodeId node) {
        leadership.forget(node);
        role.onNewContact(node);
    }

    /// There is a new connection to a node. Messages on the old one may be lost.
    public void onConnected(NodeId node) {
        role.onNewContact(node);
    }

    /// Nodes are alive or silent, or their claims are known.
    public void onContactChanged() {
        role.onContactChanged();
    }

    /// The partition should be on other nodes from now on.
    public void onPlaced(List<NodeId> nodes) {
        log.place(nodes);
        role.onPlaced();
        role.onContactChanged();
        host.publish();
    }

    /// The replica was bootstrapped, or its ancestry has become complete or incomplete.
    void onAncestryChanged() {
        role.onContactChanged();
        host.digestChanged();
        host.publish();
    }

    // ---- requests ----

    /// Appends events, or forwards the request to the coordinator.
    public void onExecute(ExecuteTransaction request) {
        role.onExecute(request);
    }

    /// Announces a request that [#onExecute] will get soon. Only a coordinator will look anything
    /// up.
    public void prefetch(ExecuteTransaction request) {
        if (host.self().equals(coordinator())) {
            log.ancestry().prefetch(request.transaction());
            for (AppendCondition condition : request.conditions()) {
                if (condition instanceof QueryCondition query) {
                    log.ancestry().prefetch(request.transaction().partitionKey(), query);
                }
            }
        }
    }

    /// Answers up to which position a read may be served.
    public void onReadIndex(ReadIndexRequest request) {
        if (request.level() instanceof Level.Session session && !isStopped()) {
            waitingReads.addSession(request, session);
        } else {
            role.onReadIndex(request);
        }
    }

    /// {@return the locked keys, if this replica coordinates}
    public Collection<KeyLock> locks() {
        return role.locks();
    }

    /// Executes an operator's command.
    public void onCommand(AdminCommand command) {
        if (command instanceof AdminCommand.Recover recover) {
            recovery.onCommand(recover);
        } else if (command instanceof AdminCommand.Rejoin rejoin) {
            rejoin.reply().accept(rejoin(rejoin));
        } else if (command instanceof AdminCommand.SyncReplica && isStopped()) {
            command.reply()
                    .accept(
                            new CommandResult.Refused(
                                    Kind.WRONG_STATE,
                                    isFenced()
                                            ? role.stopReason()
                                            : "the replica has stopped (%s); restart its node, or rebuild it"
                                                    .formatted(role.stopReason())));
        } else {
            role.onCommand(command);
        }
    }

    private CommandResult rejoin(AdminCommand.Rejoin command) {
        if (!isFenced()) {
            return new CommandResult.Refused(
                    Kind.WRONG_STATE, "the replica on this node is not fenced; see the status");
        } else if (!log.last().equals(command.expectedLast())) {
            return new CommandResult.Refused(
                    Kind.WRONG_STATE, "the log has changed since its export; export it again");
        } else if (!leadership.isLed() && !log.isGivenUp()) {
            return new CommandResult.Refused(
                    Kind.REPLICAS_UNAVAILABLE,
                    host.lineage().parentsOf(host.partition()).isEmpty()
                            ? "the recovered partition has no coordinator, so this may be its last copy; start the other replicas first"
                            : "the partition has no coordinator, so this may be its last copy; start the other replicas, let its parents rejoin, and repeat this once they have caught up");
        }
        host.remove();
        return new CommandResult.Done();
    }

    /// Forwards a write to the coordinator, or refuses it.
    void forward(ExecuteTransaction request) {
        @Nullable NodeId to = coordinator();
        if (host.isShuttingDown()) {
            request.answer(new AppendResult.Stopping(host.partition()));
        } else if (to == null
                || to.equals(host.self())
                || request.tried().contains(to)
                || request.hops() >= host.limits().hopsMax()
                || !detector.isAlive(to)) {
            refuse(request);
        } else {
            host.forward(request, to);
        }
    }

    /// Answers a linearizable read once this replica has everything that the coordinator had
    /// confirmed when it was asked, or refuses the read.
    void forward(ReadIndexRequest request) {
        @Nullable NodeId to = coordinator();
        if (to == null
                || to.equals(host.self())
                || !detector.isAlive(to)
                || request.level() instanceof Level.LinearizableElsewhere) {
            refuse(request);
            return;
        }
        long deadline =
                Math.min(request.deadlineNanos(), host.now() + host.timings().readIndexNanos());
        host.forward(
                new ReadIndexRequest(
                        host.partition(),
                        new Level.LinearizableElsewhere(request.partitionKey()),
                        deadline,
                        result -> onReadForwarded(request, result)),
                to);
    }

    private void onReadForwarded(ReadIndexRequest request, ReadIndexResult result) {
        if (!(result instanceof ReadIndexResult.Ready ready)) {
            request.answer(result);
        } else if (isStopped()) {
            role.onReadIndex(request);
        } else if (ready.history() != log.history()) {
            refuse(request);
        } else {
            waitingReads.addIndex(request, ready.watermark().index());
        }
    }

    /// Refuses a write that this replica cannot order.
    void refuse(ExecuteTransaction request) {
        NodeId coordinator = coordinator();
        request.answer(
                isCutOff(coordinator)
                        ? new AppendResult.QuorumUnavailable(
                                host.partition(), quorumContact.needed(), quorumContact.reachable())
                        : new AppendResult.NotCoordinator(
                                host.partition(), coordinator, log.promised(), request.tried()));
    }

    /// Refuses a read that only the coordinator can answer.
    void refuse(ReadIndexRequest request) {
        NodeId coordinator = coordinator();
        request.answer(
                isCutOff(coordinator)
                        ? new ReadIndexResult.QuorumUnavailable(
                                host.partition(), quorumContact.needed(), quorumContact.reachable())
                        : new ReadIndexResult.NotCoordinator(
                                host.partition(), coordinator, log.promised()));
    }

    /// Whether this replica is on the smaller side of a network partition: it hears no coordinator,
    /// and no replica on this side can become one (R-CO-6).
    private boolean isCutOff(@Nullable NodeId coordinator) {
        return (coordinator == null || !detector.isAlive(coordinator)) && !quorumContact.isQuorum();
    }

    /// Answers the requests that wait for the watermark, if it has moved.
    void answerConfirmed() {
        if (log.watermark().index() != answeredIndex) {
            answeredIndex = log.watermark().index();
            host.publish();
            role.onConfirmed();
            deposedWrites.onConfirmed();
            waitingReads.onConfirmed();
        }
    }

    // ---- time ----

    /// A sync has succeeded.
    ///
    /// @param whole whether nothing was written to the bucket since it began
    public void onSynced(boolean whole) {
        if (!isStopped()) {
            log.onSynced(whole);
            role.onSynced();
        } else {
            recovery.onSynced(whole);
        }
    }

    /// The time of [ReplicaHost#wakeBy] has come.
    public void onTimer(long nowNanos) {
        deposedWrites.onTimer(nowNanos);
        waitingReads.onTimer(nowNanos, coordinator());
        log.repair().onTimer(nowNanos);
        role.onTimer(nowNanos);
        recovery.onTimer(nowNanos);
    }

    /// A reader could not read confirmed entries.
    ///
    /// @return whether other replicas are asked for them
    public boolean onDamageReported(List<Condition.IndexRange> ranges) {
        return !isStopped() && log.repair().onDamageReported(ranges);
    }

    /// Sends the messages that were gathered in this turn.
    public void endTurn() {
        role.endTurn();
    }

    /// Sends the watermark to a node that gets a write of another partition anyway.
    public void piggybackWatermark(NodeId node) {
        role.piggybackWatermark(node);
    }

    /// The last sync was slow, so a coordinator hands the partition over (H13).
    public void onSlowDisk() {
        role.onSlowDisk();
    }

    // ---- roles ----

    /// Takes another role.
    void become(RoleState next) {
        RoleState left = role;
        role = next;
        left.onLeft();
        host.digestChanged();
        host.publish();
        host.record(
                new EngineEvent.RoleChanged(
                        host.partition(), log.promised(), next.role(), coordinator()));
        next.begin();
        host.touch();
    }

    RoleState role() {
        return role;
    }

    /// Notes an epoch of another node, and becomes a follower if it is above the promised one.
    private void yieldTo(long epoch) {
        leadership.hear(epoch);
        if (epoch > log.promised()) {
            depose(epoch, null);
        }
    }

    /// Ends the role of a coordinator or candidate because of another epoch.
    ///
    /// @param successor the node to which that epoch was promised, if it was
    private void depose(long byEpoch, @Nullable NodeId successor) {
        leadership.hear(byEpoch);
        if (role.role() == Role.COORDINATING || role.role() == Role.TAKING_OVER) {
            RoleState deposed = role;
            host.record(
                    new EngineEvent.Deposed(
                            host.partition(), log.promised(), byEpoch, deposed.pendingWrites()));
            become(new Follower(this, deposed.failedTakeovers()));
            deposed.onDeposed(successor);
        }
    }

    /// The node is shutting down: hands the partition over.
    public void onShutdown() {
        role.onShutdown();
    }

    /// Stops the partition until the process is restarted, or for good.
    ///
    /// @param cause what writers are told whose outcome is not known
    public void halt(String reason, Cause cause) {
        recovery.onHalted(reason);
        if (!(role instanceof Stopped)) {
            stop(new Stopped(this, reason), cause);
        }
    }

    /// Answers all waiting requests, and takes a role that does not act.
    void stop(RoleState stopped, Cause cause) {
        role.onHalted(cause);
        deposedWrites.onHalted(cause);
        waitingReads.onHalted();
        become(stopped);
    }

    boolean isFenced() {
        return role instanceof Fenced;
    }

    /// {@return the highest history of this replica and those that it has heard of}
    int highestHistory() {
        return Math.max(log.history(), heardHistory);
    }

    boolean isStopped() {
        return role.role() == Role.STOPPED;
    }

    // ---- state ----

    /// {@return the partition}
    public PartitionId partition() {
        return host.partition();
    }

    /// {@return whether the log names this replica}
    public boolean isMember() {
        return isCoordinating() || log.isNamed();
    }

    /// {@return whether this replica coordinates}
    public boolean isCoordinating() {
        return role.role() == Role.COORDINATING;
    }

    /// {@return the coordinator, as far as is known}
    @Nullable NodeId coordinator() {
        return isCoordinating() ? host.self() : leadership.coordinator();
    }

    /// {@return all nodes that may hold the partition, this one included}
    public Iterable<NodeId> members() {
        return log.members();
    }

    /// {@return whether nothing is left to be answered or handed over}
    public boolean isDrained() {
        return role.isDrained() && deposedWrites.isEmpty();
    }

    /// {@return the state of this replica for heartbeats}
    public DigestEntry digest() {
        return new DigestEntry(
                host.partition(),
                log.history(),
                log.promised(),
                role.phase(),
                log.last(),
                log.watermark());
    }

    /// {@return the state of this replica for readers}
    public PartitionView published() {
        LogPosition watermark = log.watermark();
        long lastSequence = log.confirmedSequence();
        if (log.isSequenceUnsure()) {
            watermark = LogPosition.NONE;
            lastSequence = -1;
        }
        return new PartitionView(
                coordinator(),
                leadership.epoch(),
                log.history(),
                watermark,
                lastSequence,
                role.role(),
                log.isReadable() && log.isInService() && heardHistory <= log.history(),
                log.skipped(),
                log.forks(),
                log.quorumInUse(),
                log.origin(),
                log.confirmedEnd());
    }

    /// {@return the state of this replica for operators}
    public PartitionStatus status() {

        int logVersion = 0;
        SortedMap<NodeId, ReplicaStatus> replicas = new TreeMap<>();
        if (log.memberships().isEmpty() || isCoordinating()) {
            for (NodeId node : log.placement().nodes()) {
                replicas.put(node, status(node, false, Member.NO_STORAGE));
            }
        }
        if (!log.memberships().isEmpty()) {
            Configuration configuration = log.memberships().latest();

            logVersion = configuration.logVersion();
            for (Member member : configuration.members()) {
                replicas.put(member.node(), status(member.node(), true, member.storageId()));
            }
        }
        return new PartitionStatus(
                host.partition(),
                role.role(),
                log.promised(),
                log.history(),
                coordinator(),
                log.isPermanentVoter(),
                log.storageId(),
                log.last(),
                log.durableIndex(),
                log.watermark(),
                log.confirmedSequence(),
                log.nextSequence(),
                log.quorumInUse(),
                logVersion,
                role.pendingWrites(),
                log.repair().damagedEntries(),
                List.copyOf(replicas.values()),
                role.stopReason(),
                log.forks(),
                isFenced(),
                log.isEmptyChild() && !host.hasBegun(host.partition()),
                log.confirmedEnd());
    }

    private ReplicaStatus status(NodeId node, boolean member, UUID storageId) {
        boolean self = node.equals(host.self());
        boolean alive = self || detector.isAlive(node);
        long durable = -1;
        long lag = -1;

        if (isCoordinating()) {
            Progress progress = role.progress(node);
            durable = self ? log.durableIndex() : progress == null ? 0 : progress.acked();
            lag = log.lastIndex() - durable;
        }
        return new ReplicaStatus(
                node, member, storageId, alive, durable, lag, role.degradation(node));
    }
}
