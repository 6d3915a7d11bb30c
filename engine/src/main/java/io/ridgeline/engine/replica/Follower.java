package io.ridgeline.engine.replica;

import io.ridgeline.engine.context.EngineEvent;
import io.ridgeline.engine.log.EpochStart.Reason;
import io.ridgeline.engine.log.PartitionWriteBuffer;
import io.ridgeline.engine.log.ReplicaLog.Applied;
import io.ridgeline.engine.message.FromCoordinator;
import io.ridgeline.engine.message.FromCoordinator.ConfirmTransaction;
import io.ridgeline.engine.message.FromCoordinator.HorizonRequest;
import io.ridgeline.engine.message.FromCoordinator.MemoryLost;
import io.ridgeline.engine.message.FromCoordinator.RemovalConsent;
import io.ridgeline.engine.message.FromCoordinator.ReplicateWrite;
import io.ridgeline.engine.message.FromCoordinator.RoundRequest;
import io.ridgeline.engine.message.FromCoordinator.TransferConsent;
import io.ridgeline.engine.message.NodeMessage.DigestEntry;
import io.ridgeline.engine.message.Sync.PartitionSyncResponse;
import io.ridgeline.engine.message.SyncPurpose;
import io.ridgeline.engine.message.Takeover.PollAnswer;
import io.ridgeline.engine.message.Takeover.TakeoverPromise;
import io.ridgeline.engine.message.ToCoordinator.ReplicateRefusal;
import io.ridgeline.engine.message.ToCoordinator.ReplicateWriteAck;
import io.ridgeline.engine.message.ToCoordinator.RoundAnswer;
import io.ridgeline.engine.request.ExecuteTransaction;
import io.ridgeline.engine.state.Role;
import io.ridgeline.spi.Incarnation;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.transport.Lane;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/// A replica that copies the coordinator's log and promises epochs.
///
/// Invariants:
/// - An acknowledgement names the highest index that is both durable here and matched: shown to be
///   equal to the log of this epoch's coordinator.
/// - Buffered writes are not acknowledged.
/// - A promise is answered once it and all entries before it are durable.
///
/// The role ends when the replica becomes a candidate or stops.
public final class Follower extends RoleState {
    private final PartitionWriteBuffer buffer;
    private final CatchUp catchUp;
    private final TakeoverTimer takeoverTimer;
    private final LearnerCatchUp learnerCatchUp;
    private final RemovalTimer removalTimer;
    private final HorizonGrants horizonGrants;

    /// Writes that wait for the new coordinator after a transfer.
    private final Queue<ExecuteTransaction> held = new ArrayDeque<>();

    private boolean isVoter;
    private long matched;
    private long matchedEpoch;
    private @Nullable NodeId ackTo;

    /// Whether a sync has succeeded since the last acknowledgement.
    private boolean synced;

    /// Whether the last acknowledgement reported damage.
    private boolean reportedDamage;

    /// The candidate that waits for the answer to its request for a promise.
    private @Nullable Incarnation candidate;

    Follower(PartitionReplica replica) {
        this(replica, 0);
    }

    /// @param failedTakeovers the number of failed takeovers since there was a leader
    Follower(PartitionReplica replica, int failedTakeovers) {
        super(replica);
        buffer = new PartitionWriteBuffer(host.limits(), host.budgets().bufferedBytes());
        catchUp = new CatchUp(log, host, SyncPurpose.FOLLOW);
        takeoverTimer =
                new TakeoverTimer(
                        log,
                        host,
                        replica.detector,
                        replica.leadership,
                        failedTakeovers,
                        (failures, copies) ->
                                Candidate.start(replica, Reason.TAKEOVER, failures, copies));
        learnerCatchUp = new LearnerCatchUp(log, host, replica.detector, replica.leadership);
        removalTimer = new RemovalTimer(log, host);
        horizonGrants = new HorizonGrants(promises, host);
    }

    @Override
    Role role() {
        return Role.FOLLOWING;
    }

    @Override
    void begin() {
        isVoter = replicas.isVoter();
        matchedEpoch = promises.epoch();
        review();
    }

    private void review() {
        takeoverTimer.review();
        learnerCatchUp.review();
        removalTimer.review();
    }

    // ---- the coordinator ----

    @Override
    void onCoordinatorMessage(Incarnation sender, FromCoordinator message) {
        if (message.epoch() != matchedEpoch) {
            startEpoch(message.epoch());
        }
        review();
        switch (message) {
            case ReplicateWrite write -> {
                releaseHeld(sender.node());
                onWrite(sender, write);
                applyBuffered(sender);
            }
            case ConfirmTransaction(_, LogPosition watermark) -> onWatermark(watermark);
            case RoundRequest(_, long round) ->
                    host.send(
                            sender.node(), Lane.CONTROL, new RoundAnswer(promises.header(), round));
            case HorizonRequest request -> horizonGrants.onRequest(sender.node(), request);
            case TransferConsent(_, boolean placed) -> onConsent(placed);
            case MemoryLost(_, long acknowledged) -> onMemoryLost(sender, acknowledged);
            case RemovalConsent _ -> throw log.violation("not a message for a role: " + message);
        }
        checkVote();
    }

    private void startEpoch(long epoch) {
        matched = 0;
        matchedEpoch = epoch;
        candidate = null;
        ackTo = null;
        catchUp.end();
        if (!buffer.isEmpty()) {
            recordDropped(buffer.clear(), "epoch rose");
        }
    }

    /// After a higher epoch was promised, or learned with confirmed entries, nothing of a lower one
    /// may be acknowledged or copied (C3).
    private void leaveLowerEpoch() {
        if (matchedEpoch != promises.epoch()) {
            startEpoch(promises.epoch());
        }
    }

    private void recordDropped(int writes, String reason) {
        if (writes > 0) {
            host.record(new EngineEvent.BufferDropped(host.partition(), writes, reason));
        }
    }

    private void onWrite(Incarnation sender, ReplicateWrite write) {
        switch (apply(sender, write.previous(), write.entries(), write.epoch())) {
            case HELD -> {
                matched = Math.max(matched, end(write.previous(), write.entries()));
                candidate = null;
                ack(sender.node());
                log.retakeWatermark();
            }
            case GAP -> {
                if (!write.entries().isEmpty()) {
                    keepForLater(write);
                }
                catchUp.begin(sender.node());
            }
            case CONFLICT -> {
                if (write.entries().isEmpty()) {
                    // The coordinator has only told where its log ends. This replica may lack far
                    // more than a refusal could bring back.
                    catchUp.begin(sender.node());
                } else {
                    refuseWrite(sender, write);
                }
            }
            case FULL -> {
                // The coordinator sends it again. Buffering it would not make room.
            }
        }
        onWatermark(write.watermark());
    }

    /// The coordinator has confirmed its log up to a position. While this replica catches up, its
    /// log does not reach that far, but everything that matches the coordinator's log is confirmed.
    private void onWatermark(LogPosition watermark) {
        log.takeWatermark(watermark);
        if (matched < watermark.index()) {
            log.takeWatermark(log.positionAt(matched));
        }
    }

    /// Applies entries of the coordinator. If the disk becomes full, those that fit are
    /// acknowledged, and the coordinator sends the others again.
    private Applied apply(
            Incarnation sender, LogPosition previous, List<Entry> entries, long epoch) {
        try {
            return log.replicate(previous, entries, epoch);
        } catch (StorageException e) {
            if (e.kind() != StorageException.Kind.FULL) {
                throw e;
            }
            matched = Math.max(matched, Math.min(log.lastIndex(), end(previous, entries)));
            ack(sender.node());
            return Applied.FULL;
        }
    }

    private static long end(LogPosition previous, List<Entry> entries) {
        return previous.index() + entries.size();
    }

    private void keepForLater(ReplicateWrite write) {
        if (buffer.add(write, host.now())) {
            host.record(new EngineEvent.WriteBuffered(host.partition(), write.previous().index()));
            host.wakeBy(host.now() + host.timings().bufferAgeNanos());
        } else {
            recordDropped(1, "full");
        }
    }

    private void refuseWrite(Incarnation sender, ReplicateWrite write) {
        long previous = write.previous().index();
        long conflict = Math.max(log.firstOfEpochAt(previous), log.watermark().index() + 1);
        host.send(
                sender.node(),
                Lane.CONTROL,
                new ReplicateRefusal(promises.header(), previous, log.last(), conflict));
    }

    /// Applies buffered writes that the log has reached, as if they had just arrived (H15).
    private void applyBuffered(Incarnation sender) {
        while (true) {
            ReplicateWrite next = buffer.takeUpTo(log.lastIndex());
            if (next == null) {
                return;
            }
            if (next.epoch() == promises.epoch()) {
                onWrite(sender, next);
            }
        }
    }

    private void ack(NodeId to) {
        ackTo = to;
        host.touch();
    }

    @Override
    void onPage(Incarnation sender, PartitionSyncResponse page) {
        if (!catchUp.expects(sender, page) || page.epoch() != promises.epoch()) {
            return;
        }
        if (!page.matches()) {
            requireConfirmedEntry(sender, page);
            catchUp.onMismatch(page);
            return;
        }
        if (apply(sender, page.previous(), page.entries(), page.epoch()) != Applied.HELD) {
            catchUp.end();
            return;
        }
        // The page comes from the coordinator, or from a later incarnation of its node in the same
        // epoch. The latter sends only confirmed entries, which the coordinator has, too.
        matched = Math.max(matched, page.end().index());
        ack(sender.node());
        log.takeWatermark(page.confirmed());
        log.retakeWatermark();
        catchUp.onApplied(page);
        applyBuffered(sender);
        checkVote();
    }

    /// Stops this replica if the coordinator has another entry in place of a confirmed one (H20).
    private void requireConfirmedEntry(Incarnation sender, PartitionSyncResponse mismatch) {
        long index = mismatch.previous().index();
        // A write may have replaced the entry since the request.
        if (index <= log.watermark().index()
                && log.positionAt(index).equals(mismatch.previous())
                && index <= mismatch.sourceLast().index()
                && sender.equals(replica.leadership.coordinatorOf(mismatch.epoch()))) {
            throw log.violation("the coordinator lacks the confirmed entry " + mismatch.previous())
                    .asDivergence();
        }
    }

    @Override
    void onLearnerPage(Incarnation sender, PartitionSyncResponse page) {
        learnerCatchUp.onPage(sender, page);
        leaveLowerEpoch();
        checkVote();
    }

    /// The digest of the coordinator shows entries that this replica lacks (H7).
    @Override
    void onCoordinatorDigest(Incarnation sender, DigestEntry entry) {
        if (entry.epoch() != promises.epoch()
                || !sender.equals(replica.leadership.coordinatorOf(entry.epoch()))) {
            return;
        }
        if (matchedEpoch != entry.epoch()) {
            startEpoch(entry.epoch());
        }
        log.takeWatermark(entry.watermark());
        if (entry.last().index() > log.lastIndex()) {
            catchUp.begin(sender.node());
        }
        checkVote();
    }

    @Override
    void onWatermarkHeard(LogPosition watermark) {
        log.takeWatermark(watermark);
        checkVote();
    }

    @Override
    public void onCeilingSaved() {
        horizonGrants.answer();
    }

    private void onMemoryLost(Incarnation sender, long acknowledged) {
        if (log.lastIndex() >= acknowledged) {
            return;
        }
        String reason =
                "%s has seen index %d here, now the last one is %d"
                        .formatted(sender, acknowledged, log.lastIndex());
        host.record(new EngineEvent.BecameBlank(host.partition(), reason));
        log.format();
        matched = 0;
        catchUp.end();
        buffer.clear();
        host.publish();
    }

    /// Reports that a readmitted replica votes again.
    private void checkVote() {
        boolean wasVoter = isVoter;
        isVoter = replicas.isNamed();
        if (isVoter && !wasVoter) {
            host.record(new EngineEvent.BecameVoter(host.partition()));
            review();
        }
    }

    // ---- takeovers ----

    /// Leaves the log unchanged until the coordinator of the promised epoch, or of a higher one,
    /// writes to it (C3).
    @Override
    void onPromised(Incarnation to) {
        leaveLowerEpoch();
        candidate = to;
        if (!log.awaitsSync()) {
            answerCandidate(log.last());
        }
        review();
    }

    private void answerCandidate(LogPosition last) {
        Incarnation to = candidate;
        candidate = null;
        if (to != null) {
            host.send(
                    to.node(),
                    Lane.CONTROL,
                    new TakeoverPromise(promises.header(), last, log.watermark(), host.ceiling()));
        }
    }

    private void onConsent(boolean placed) {
        if (replicas.isVoter() && log.isIntact() && !host.isShuttingDown()) {
            Candidate.start(replica, placed ? Reason.PLACED : Reason.PREFERRED, 0);
        }
    }

    @Override
    void onPollAnswer(Incarnation sender, PollAnswer answer) {
        log.takeWatermark(answer.watermark());
        takeoverTimer.onAnswer(sender, answer);
        checkVote();
    }

    @Override
    void onPollHandover() {
        takeoverTimer.onPollHandover();
    }

    // ---- time ----

    @Override
    void onSynced() {
        if (!log.awaitsSync()) {
            answerCandidate(log.last());
        }
        catchUp.onSynced();
        if (ackTo != null) {
            synced = true;
            host.touch();
        }
    }

    @Override
    void onTimer(long nowNanos) {
        replica.leadership.onTimer(nowNanos);
        long age = host.timings().bufferAgeNanos();
        recordDropped(buffer.expire(nowNanos, age), "too old");
        if (!buffer.isEmpty()) {
            host.wakeBy(nowNanos + age);
        }
        catchUp.onTimer(nowNanos);
        expireHeld(nowNanos);
        learnerCatchUp.onTimer(nowNanos);
        removalTimer.onTimer(nowNanos);
        takeoverTimer.onTimer(nowNanos);
    }

    @Override
    public void onContactChanged() {
        review();
    }

    /// Acknowledges the entries that are durable and matched.
    @Override
    public void endTurn() {
        boolean damaged = !log.isIntact();
        if (damaged != reportedDamage && matched > 0 && matchedEpoch == promises.epoch()) {
            Incarnation coordinator = replica.leadership.coordinatorOf(matchedEpoch);
            ackTo = coordinator == null ? ackTo : coordinator.node();
        }
        NodeId to = ackTo;
        boolean isDue = !log.awaitsSync() || (synced && promises.isDurable());
        if (to == null || !isDue) {
            return;
        }
        synced = false;
        if (!log.awaitsSync()) {
            ackTo = null;
        }
        reportedDamage = damaged;
        long durable = log.durableIndex();
        long index = Math.min(durable, matched);
        host.send(
                to,
                Lane.CONTROL,
                new ReplicateWriteAck(
                        promises.header(matchedEpoch), index, log.lastIndex(), damaged));
    }

    // ---- requests ----

    @Override
    void hold(ExecuteTransaction request) {
        held.add(request);
        host.wakeBy(request.deadlineNanos());
    }

    private void releaseHeld(NodeId coordinator) {
        if (!held.isEmpty()) {
            List<ExecuteTransaction> released = new ArrayList<>(held);
            held.clear();
            for (ExecuteTransaction request : released) {
                host.forward(request, coordinator);
            }
        }
    }

    private void expireHeld(long nowNanos) {
        held.removeIf(request -> {
            boolean expired = request.deadlineNanos() <= nowNanos;
            if (expired) {
                forwarder.refuse(request);
            }
            return expired;
        });
        held.forEach(request -> host.wakeBy(request.deadlineNanos()));
    }

    private void refuseHeld() {
        held.forEach(forwarder::refuse);
        held.clear();
    }

    @Override
    public boolean isBehind() {
        return isVoter && catchUp.activeNanos() > 2 * host.timings().detectorNanos();
    }

    /// Catches up at once, and without a rate limit.
    public void hurry() {
        catchUp.hurry();
    }

    // ---- the end ----

    @Override
    public void onShutdown() {
        refuseHeld();
    }

    @Override
    boolean isDrained() {
        return held.isEmpty();
    }

    @Override
    void onLeft() {
        buffer.clear();
        refuseHeld();
    }
}
