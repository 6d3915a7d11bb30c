package io.ridgeline.engine.replica;

import io.ridgeline.engine.ProtocolViolation;
import io.ridgeline.engine.context.EngineEvent;
import io.ridgeline.engine.context.FailureDetector;
import io.ridgeline.engine.coordinator.FailbackDelay;
import io.ridgeline.engine.coordinator.QuorumContact;
import io.ridgeline.engine.log.ColdLookups;
import io.ridgeline.engine.log.Promises;
import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.engine.log.ReplicaSet;
import io.ridgeline.engine.log.RestoredCopy;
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
import io.ridgeline.engine.message.Takeover.RecoveryNotice;
import io.ridgeline.engine.message.Takeover.TakeoverPromise;
import io.ridgeline.engine.message.Takeover.TakeoverRefusal;
import io.ridgeline.engine.message.Takeover.TakeoverRequest;
import io.ridgeline.engine.message.ToCoordinator;
import io.ridgeline.engine.message.ToCoordinator.RemovalRequest;
import io.ridgeline.engine.message.ToCoordinator.Superseded;
import io.ridgeline.engine.request.AppendCondition;
import io.ridgeline.engine.request.AppendResult.Indeterminate.Cause;
import io.ridgeline.engine.request.ExecuteTransaction;
import io.ridgeline.engine.request.QueryCondition;
import io.ridgeline.engine.request.ReadIndexRequest;
import io.ridgeline.engine.request.ReadIndexRequest.Level;
import io.ridgeline.engine.state.ClosedTime;
import io.ridgeline.engine.state.Placement;
import io.ridgeline.engine.state.Role;
import io.ridgeline.spi.Incarnation;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.Condition;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.PartitionLog;
import io.ridgeline.spi.transport.Lane;
import java.util.List;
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
    private final Promises promises;
    private final ReplicaSet replicas;
    final Leadership leadership;
    final DeposedWrites deposedWrites;
    final QuorumContact quorumContact;
    final FailbackDelay failbackDelay;
    final RivalRecoveries rivals;

    final RequestForwarder forwarder;
    final WatermarkWaiters waiters;
    private final WaitingReads waitingReads;
    private final PageServer pageServer;
    private final Recovery recovery;
    private RoleState role;

    /// The highest history that another replica has mentioned.
    private int heardHistory;

    /// Opens the replica; [#start] makes it act.
    ///
    /// @param placement the nodes that should hold the partition
    public PartitionReplica(
            ReplicaHost host, FailureDetector detector, Placement placement, PartitionLog storage) {
        this.host = host;
        this.detector = detector;
        this.log = new ReplicaLog(host, placement, storage);
        this.promises = log.promises();
        this.replicas = log.replicas();
        this.leadership = new Leadership(log, host, detector);
        this.deposedWrites = new DeposedWrites(log, host);
        this.waitingReads = new WaitingReads(log, host);
        this.quorumContact = new QuorumContact(log, host, detector, node -> role().progress(node));
        this.recovery = new Recovery(this);
        this.rivals = new RivalRecoveries(log, host);
        this.pageServer = new PageServer(log, host);
        this.failbackDelay = new FailbackDelay(host.timings().transferHoldNanos());
        this.forwarder = new RequestForwarder(this, waitingReads);
        this.waiters = new WatermarkWaiters(log, host, deposedWrites, waitingReads);
        this.role = new Stopped(this, "not started");
    }

    /// Starts as a follower, even if the last incarnation of this node was the coordinator (C6).
    public void start() {
        log.repair().start();
        promises.saveLearnedEpoch();
        promises.enterForkedHistory();
        if (log.condition() instanceof Condition.Blank
                && log.lastIndex() == 0
                && promises.epoch() > 0) {
            // An empty log with a promise would claim to be a founding member.
            log.format();
        }
        if (log.ancestry().isEmptyChild()) {
            promises.saveStorageId();
        }
        String unknownVersion = replicas.unknownVersion();
        become(unknownVersion.isEmpty() ? new Follower(this) : new Stopped(this, unknownVersion));
    }

    // ---- messages ----

    /// A message of another replica of the partition.
    public void onMessage(Incarnation sender, PartitionMessage message) {
        try {
            handle(sender, message);
        } catch (ProtocolViolation e) {
            // The entries of a rival can arrive before its notice.
            if (!e.isDivergence() || !rivals.onDivergence(sender.node())) {
                throw e;
            }
            fenceForRival();
        }
    }

    private void handle(Incarnation sender, PartitionMessage message) {
        int history = message.header().history();
        joinCopyTakeover(history, message.epoch());
        if (promises.isFarAbove(message.epoch())
                || history - promises.history() > HISTORY_STEP_MAX) {
            recordRefused(
                    sender.node(),
                    message,
                    "epoch %d or history %d far above %d and %d"
                            .formatted(
                                    message.epoch(),
                                    history,
                                    promises.epoch(),
                                    promises.history()));
            return;
        }
        if (history != promises.history() && !joinHistory(history)) {
            // A page may repeat the epoch of its request, and then looks like a recovery (H22).
            if (!(message instanceof PartitionSyncResponse
                    && history == promises.history() + RestoredCopy.HISTORY_STEP)) {
                onOtherHistory(sender, message, history);
            }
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
                if (answer.epoch() == promises.epoch() || answer instanceof RemovalRequest) {
                    role.onReplicaMessage(sender, answer);
                }
            }
            case Takeover takeover -> onTakeoverMessage(sender, takeover);
            case Sync sync -> onSyncMessage(sender, sync);
        }
        String unknownVersion = replicas.unknownVersion();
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
                if (promise.epoch() == promises.epoch()) {
                    role.onPromise(sender, promise);
                }
            }
            case TakeoverRefusal refusal -> {
                yieldTo(refusal.epoch());
                role.onTakeoverRefusal(sender, refusal);
            }
            case RecoveryNotice notice -> {
                if (rivals.onNotice(sender.node(), notice)) {
                    fenceForRival();
                }
            }
        }
    }

    /// An end entry may name the storage id in the answer of a child, so it must be durable (E2).
    public boolean answersPolls() {
        return !isStopped() && (promises.isDurable() || !log.ancestry().isEmptyChild());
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
                        if (page.epoch() == promises.epoch()) {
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
                && consent.epoch() >= promises.epoch()
                && !isFenced()) {
            host.remove();
        }
    }

    /// {@return whether this replica has joined a higher history, because it has nothing to lose}
    private boolean joinHistory(int history) {
        if (role.role() != Role.FOLLOWING || !promises.joinHistory(history)) {
            return false;
        }
        host.publish();
        return true;
    }

    /// Follows a takeover by copies into its history, with the whole log (H22).
    private void joinCopyTakeover(int history, long epoch) {
        if (!isStopped() && log.lastIndex() > 0 && promises.isContinuedByCopies(history, epoch)) {
            promises.enterHistoryOfCopies(promises.epoch());
            stepDown(epoch);
        }
    }

    /// Other nodes remember a later state of this node than its data shows (H20).
    public void onOlderCopyNoticed() {
        if (!isStopped() && !replicas.isSole() && !replicas.isCopy()) {
            log.revokeVote();
            stepDown(promises.epoch());
        }
    }

    /// Becomes a new follower, so that nothing of the last role is acknowledged.
    void stepDown(long byEpoch) {
        if (role.role() == Role.FOLLOWING) {
            become(new Follower(this));
        } else {
            depose(byEpoch, null);
        }
    }

    /// After a recovery of an ancestor, an empty child joins its history, and an older log is
    /// fenced (E13).
    public void onAncestorRecovered(int history) {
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

    /// Both halves of the partition were recovered (F7).
    private void fenceForRival() {
        if (!isStopped()) {
            host.record(new EngineEvent.RivalFound(host.partition()));
            stop(new Fenced(this), Cause.PARTITION_STOPPED);
            recovery.onHalted("the partition was recovered on both sides; repeat the dry run");
        }
    }

    private void onOtherHistory(Incarnation sender, PartitionMessage message, int history) {
        recordRefused(
                sender.node(), message, "history " + history + ", ours is " + promises.history());
        if (history > promises.history()) {
            fence(history);
        } else if (!(message instanceof Superseded)) {
            host.send(
                    sender.node(),
                    Lane.CONTROL,
                    new Superseded(promises.header(), message.epoch()));
        }
    }

    /// Follows the sender of a message that only a coordinator sends, unless it is not the
    /// coordinator of the promised epoch or a later one.
    ///
    /// @return whether this replica now follows the sender
    private boolean tryFollow(Incarnation sender, FromCoordinator message) {
        long epoch = message.epoch();
        if (epoch < promises.epoch()) {
            // Without an answer, the clients of a deposed coordinator would wait for their
            // timeouts.
            host.send(sender.node(), Lane.CONTROL, new Superseded(promises.header(), epoch));
            return false;
        }
        if (isStopped()) {
            return false;
        }
        if (epoch > promises.epoch()) {
            // Followed even if the epoch was promised to another candidate (H3).
            depose(epoch, null);
            if (promises.epoch() >= epoch) {
                // The only member takes over again at once.
                host.send(sender.node(), Lane.CONTROL, new Superseded(promises.header(), epoch));
                return false;
            }
            promises.raise(epoch, sender);
        } else if (epoch == promises.epoch()) {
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
                epoch == promises.epoch()
                        && promises.isSaved()
                        && promises.promisedTo().equals(sender);
        if (epoch <= promises.epoch() && !repeated) {
            refuseTakeover(sender, epoch, false);
            return;
        }
        boolean mayPromise =
                request.first() ? replicas.mayBegin() : request.members().contains(log.storageId());
        if (!replicas.isVoter() && !mayPromise) {
            recordRefused(sender.node(), request, "blank: may not promise");
            refuseTakeover(sender, epoch, true);
            return;
        }
        if (!repeated) {
            depose(epoch, sender.node());
            if (promises.epoch() >= epoch) {
                // The only member takes over again at once.
                refuseTakeover(sender, epoch, false);
                return;
            }
            promises.promise(epoch, sender);
            host.record(new EngineEvent.Promised(host.partition(), epoch, sender.node()));
        }
        leadership.infer(sender.node(), epoch, Phase.TAKING_OVER);
        role.onPromised(sender);
        host.publish();
    }

    private void refuseTakeover(Incarnation sender, long epoch, boolean blank) {
        host.send(
                sender.node(), Lane.CONTROL, new TakeoverRefusal(promises.header(), epoch, blank));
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
        if (request.epoch() < promises.epoch() && !request.purpose().isOfConfirmedEntries()) {
            host.send(
                    sender.node(),
                    Lane.CONTROL,
                    new Superseded(promises.header(), request.epoch()));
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
        joinCopyTakeover(entry.history(), entry.epoch());
        int ahead = entry.history() - promises.history();
        if (ahead < 0 || ahead > HISTORY_STEP_MAX || promises.isFarAbove(entry.epoch())) {
            return;
        }
        if (ahead > 0 && !joinHistory(entry.history())) {
            fence(entry.history());
            // Epochs of different histories cannot be compared, and the claim counts in any case.
            leadership.onDigest(
                    sender.node(), Math.max(entry.epoch(), promises.epoch()), entry.phase());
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
            if (entry.epoch() == promises.epoch()
                    && leadership.coordinatorOf(entry.epoch()) == null) {
                leadership.follow(sender, entry.epoch());
            }
            role.onCoordinatorDigest(sender, entry);
        }
        role.onContactChanged();
        answerConfirmed();
    }

    /// A closed time names a confirmed position, so readers need not wait for the next watermark.
    public void onClosed(ClosedTime closed) {
        if (closed.history() == promises.history()) {
            role.onWatermarkHeard(closed.position());
            answerConfirmed();
        }
    }

    /// Another node was restarted, which voids the claims of its last incarnation.
    public void onNewIncarnation(NodeId node) {
        leadership.forget(node);
        role.onNewContact(node);
    }

    /// The partition should be on other nodes from now on.
    public void onPlaced(List<NodeId> nodes) {
        replicas.place(nodes);
        role.onPlaced();
        role.onContactChanged();
        host.publish();
    }

    /// The replica was bootstrapped, or its ancestry has become complete or incomplete.
    public void onAncestryChanged() {
        role.onContactChanged();
        host.digestChanged();
        host.publish();
    }

    // ---- requests ----

    /// Announces a request that [RoleState#onExecute] will get soon. Only a coordinator will look
    /// anything up.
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

    /// {@return the lookups for a request that may have to read from the disk}
    public List<Runnable> coldLookups(ExecuteTransaction request) {
        return isCoordinating() ? ColdLookups.of(log, request) : List.of();
    }

    /// {@return the lookups for received entries that may have to read from the disk}
    public List<Runnable> coldLookups(List<Entry> entries) {
        return isStopped() || entries.isEmpty() ? List.of() : ColdLookups.of(log, entries);
    }

    /// {@return whether this is a coordinator that is handing its partition over}
    public boolean isTransferring() {
        return role() instanceof Coordinator coordinator && coordinator.transfer().isActive();
    }

    /// Answers up to which position a read may be served.
    public void onReadIndex(ReadIndexRequest request) {
        if (request.level() instanceof Level.Session session && !isStopped()) {
            waitingReads.addSession(request, session);
        } else {
            role.onReadIndex(request);
        }
    }

    /// Answers the requests that wait for the watermark, if it has moved.
    private void answerConfirmed() {
        if (waiters.publishIfMoved()) {
            role.onConfirmed();
            waiters.answer();
            rivals.review();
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
        rivals.onTimer(nowNanos);
    }

    /// A reader could not read confirmed entries.
    ///
    /// @return whether other replicas are asked for them
    public boolean onDamageReported(List<Condition.IndexRange> ranges) {
        return !isStopped() && log.repair().onDamageReported(ranges);
    }

    /// Sends the watermark to a node that gets a write of another partition anyway.
    public void piggybackWatermark(NodeId node) {
        role.piggybackWatermark(node);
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
                        host.partition(), promises.epoch(), next.role(), coordinator()));
        next.begin();
        rivals.review();
        host.touch();
    }

    /// {@return the current role, which takes the inputs that need no check by the replica}
    public RoleState role() {
        return role;
    }

    /// Notes an epoch of another node, and becomes a follower if it is above the promised one.
    private void yieldTo(long epoch) {
        leadership.hear(epoch);
        if (epoch > promises.epoch()) {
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
                            host.partition(), promises.epoch(), byEpoch, deposed.pendingWrites()));
            become(new Follower(this, deposed.failedTakeovers()));
            deposed.onDeposed(successor);
        }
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

    public boolean isFenced() {
        return role instanceof Fenced;
    }

    /// {@return the highest history of this replica and those that it has heard of}
    int highestHistory() {
        return Math.max(promises.history(), heardHistory);
    }

    public boolean isStopped() {
        return role.role() == Role.STOPPED;
    }

    // ---- parts ----

    /// {@return the log}
    public ReplicaLog log() {
        return log;
    }

    /// {@return the services of the shard}
    public ReplicaHost host() {
        return host;
    }

    /// {@return the claims of other nodes to lead the partition}
    public Leadership leadership() {
        return leadership;
    }

    /// {@return the last-resort recovery}
    public Recovery recovery() {
        return recovery;
    }

    // ---- state ----

    /// {@return the partition}
    public PartitionId partition() {
        return host.partition();
    }

    /// {@return whether the log names this replica}
    public boolean isMember() {
        return isCoordinating() || replicas.isNamed();
    }

    /// {@return whether this replica coordinates}
    public boolean isCoordinating() {
        return role.role() == Role.COORDINATING;
    }

    /// {@return whether it coordinates, and many bytes are on their way to another replica}
    public boolean isSendingMuch() {
        return role() instanceof Coordinator coordinator
                && coordinator.replication().hasMuchInFlight();
    }

    /// {@return the coordinator, as far as is known}
    public @Nullable NodeId coordinator() {
        return isCoordinating() ? host.self() : leadership.coordinator();
    }

    /// {@return whether nothing is left to be answered or handed over}
    public boolean isDrained() {
        return role.isDrained() && deposedWrites.isEmpty();
    }

    /// {@return the state of this replica for heartbeats}
    public DigestEntry digest() {
        return new DigestEntry(
                host.partition(),
                promises.history(),
                promises.epoch(),
                role.phase(),
                log.last(),
                log.watermark());
    }
}
