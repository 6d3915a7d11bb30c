package io.ridgeline.engine.replica;

import io.ridgeline.engine.context.ReplicaContext;
import io.ridgeline.engine.coordinator.DeferredReplies;
import io.ridgeline.engine.coordinator.Failback;
import io.ridgeline.engine.coordinator.QuorumContact;
import io.ridgeline.engine.coordinator.Replication;
import io.ridgeline.engine.coordinator.Restore;
import io.ridgeline.engine.coordinator.Rounds;
import io.ridgeline.engine.coordinator.Sequencer;
import io.ridgeline.engine.coordinator.Transfer;
import io.ridgeline.engine.lineage.AncestorTrim;
import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.ExecuteTransaction;
import io.ridgeline.engine.request.ReadIndexRequest;
import io.ridgeline.engine.request.ReadIndexResult;
import io.ridgeline.engine.request.TransactionAttempt;
import io.ridgeline.engine.request.TransactionStep;
import io.ridgeline.engine.transaction.KeyLocks;
import io.ridgeline.engine.transaction.Participant;
import io.ridgeline.spi.event.Erasure;
import io.ridgeline.spi.storage.StorageException;
import java.util.function.Predicate;

/// Decides whether a coordinator takes a request at all. It holds or refuses the request, or passes
/// it to the [Sequencer], the [Participant] or a round.
public final class Admission {
    private final ReplicaLog log;
    private final ReplicaContext host;
    private final QuorumContact quorumContact;
    private final Transfer transfer;
    private final Restore restore;
    private final Failback failback;
    private final KeyLocks locks;
    private final Sequencer sequencer;
    private final Participant participant;
    private final ErasureCheck erasureCheck;
    private final DeferredReplies deferredReplies;
    private final Rounds rounds;
    private final Replication replication;

    /// Whether a write quorum is in contact.
    private boolean available = true;

    /// The index of the first entry of the epoch.
    private long epochStart;

    private Predicate<TransactionAttempt> mayLock = _ -> true;

    Admission(
            ReplicaLog log,
            ReplicaContext host,
            QuorumContact quorumContact,
            Transfer transfer,
            Restore restore,
            Failback failback,
            KeyLocks locks,
            Sequencer sequencer,
            DeferredReplies deferredReplies,
            Rounds rounds,
            Replication replication) {
        this.log = log;
        this.host = host;
        this.quorumContact = quorumContact;
        this.transfer = transfer;
        this.restore = restore;
        this.failback = failback;
        this.locks = locks;
        this.sequencer = sequencer;
        this.participant = new Participant(log, host, sequencer, locks);
        this.erasureCheck = new ErasureCheck(log, sequencer, locks);
        this.deferredReplies = deferredReplies;
        this.rounds = rounds;
        this.replication = replication;
    }

    /// Makes reads wait for the first entry of the epoch.
    void onEpochStarted(long index) {
        epochStart = index;
    }

    /// {@return whether this is a change}
    ///
    /// @param isQuorum whether a write quorum is in contact
    boolean setAvailable(boolean isQuorum) {
        boolean isChange = isQuorum != available;
        available = isQuorum;
        return isChange;
    }

    /// Lets only some attempts lock keys, so that a partition can drain before its end.
    public void limitLocks(Predicate<TransactionAttempt> allowed) {
        mayLock = allowed;
    }

    /// {@return whether the coordinator may append at the moment}
    public boolean isOpen() {
        return available && !transfer.isActive() && !host.isShuttingDown();
    }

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
        if (log.replicas().isOutdated()) {
            refuseUntilRaised(request);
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
            log.times().load();
            if (Erasure.isIn(request.transaction()) && erasureCheck.decides(request)) {
                return;
            }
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

    private void refuseUntilRaised(ExecuteTransaction request) {
        String reason = "its log version is being raised";
        if (log.replicas().awaitsConsent()) {
            // This node has joined without data. Another one may be able to use the log.
            failback.handOver();
            reason =
                    "its log is from before release 0.5.0; run 'ridgeline upgrade finish' with that release on all nodes, or set ridgeline.upgrade.convert-old-data=true";
        }
        request.answer(new AppendResult.Stopped(host.partition(), reason));
    }

    /// {@return whether a split or merge is in the way of a write, so that it was refused}
    private boolean refuseByLineage(ExecuteTransaction request) {
        TransactionStep step = request.step();
        if (log.endEntry() != null
                && !AncestorTrim.isFor(host.partition(), request.transaction())) {
            // This node has not got the layout with the children yet (E4).
            request.answer(
                    new AppendResult.NotCoordinator(
                            host.partition(), null, log.promises().epoch(), request.tried()));
        } else if (!log.ancestry().isComplete()) {
            failback.handOver();
            request.answer(
                    new AppendResult.Stopped(
                            host.partition(), "an ancestor is being copied or repaired"));
        } else if (step != null
                && step.kind() == TransactionStep.Kind.PREPARE
                && !mayLock.test(step.attempt())) {
            request.answer(
                    new AppendResult.Locked(
                            host.partition(), request.transaction().partitionKey()));
        } else {
            return false;
        }
        return true;
    }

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
                            host.partition(), quorumContact.needed(), quorumContact.reachable()));
        } else if (deferredReplies.isFull()) {
            request.refuseOverloaded("waiting reads", host.timings());
        } else {
            long dependsOn = Math.max(epochStart, locks.lastUnlockIndex());
            if (!rounds.areWitnessedBy(request.witness())) {
                deferredReplies.add(request, dependsOn, rounds.join());
            } else if (dependsOn > log.watermark().index()) {
                deferredReplies.add(request, dependsOn, 0);
            } else {
                request.answer(log.readIndex());
            }
            replication.confirmNow();
            host.touch();
        }
    }

    /// {@return whether this coordinator orders writes at the moment, and knows the locks}
    public boolean acceptsWrites() {
        return isOpen() && loadLocks();
    }

    /// {@return whether the locks are known}
    boolean loadLocks() {
        try {
            locks.load();
            return true;
        } catch (StorageException e) {
            onUnreadable(e);
            host.wakeBy(host.now() + host.timings().detectorNanos());
            return false;
        }
    }

    /// The log cannot be read where a decision depends on it.
    private void onUnreadable(StorageException failure) {
        if (failure.kind() != StorageException.Kind.DAMAGED) {
            throw failure;
        }
        log.ancestry().searchForDamage();
        failback.handOver();
    }
}
