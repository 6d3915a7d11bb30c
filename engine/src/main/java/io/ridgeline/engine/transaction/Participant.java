package io.ridgeline.engine.transaction;

import io.ridgeline.engine.context.ReplicaContext;
import io.ridgeline.engine.coordinator.Sequencer;
import io.ridgeline.engine.log.Promises;
import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.ExecuteTransaction;
import io.ridgeline.engine.request.KeyLock;
import io.ridgeline.engine.request.TimerStreams;
import io.ridgeline.engine.request.TransactionAttempt;
import io.ridgeline.engine.request.TransactionStep;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.spi.storage.EventLocation;
import io.ridgeline.spi.storage.StorageException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Executes the steps of two-phase commits for the keys of one partition.
public final class Participant {
    /// More than an attempt and the indexes of all locks take in an entry.
    private static final int PREPARE_OVERHEAD_BYTES = 16 << 10;

    private final ReplicaLog log;
    private final Promises promises;
    private final ReplicaContext context;
    private final Sequencer sequencer;
    private final KeyLocks locks;
    private final AbortedAttempts aborted = new AbortedAttempts();

    /// Serves one epoch.
    public Participant(
            ReplicaLog log, ReplicaContext context, Sequencer sequencer, KeyLocks locks) {
        this.log = log;
        this.promises = log.promises();
        this.context = context;
        this.sequencer = sequencer;
        this.locks = locks;
    }

    /// Executes a step.
    ///
    /// @param available whether a write quorum is in contact
    public void onStep(ExecuteTransaction request, TransactionStep step, boolean available) {
        if (sequencer.refuseUnless(available, request)) {
            return;
        }
        switch (step.kind()) {
            case PREPARE -> prepare(request, step.attempt());
            case DECIDE -> decide(request, step.attempt());
            case ASK -> ask(request, step.attempt());
            case COMMIT -> commit(request);
            case ABORT -> release(request);
        }
    }

    private void prepare(ExecuteTransaction request, TransactionAttempt attempt) {
        Transaction part = request.transaction();
        if (locks.heldBy(request) == null) {
            if (sequencer.refuseBySize(request, part.lengthBytes() + PREPARE_OVERHEAD_BYTES)
                    || (TransactionStep.hasEvents(part) && sequencer.decideByIds(request, part))
                    || locks.holdBack(request)
                    || sequencer.decideByConditions(request)
                    || refuseByLimits(request)) {
                return;
            }
            LocksEntry.Prepare prepare = new LocksEntry.Prepare(attempt, part);
            if (!appendLocks(request, prepare)) {
                return;
            }
            locks.lock(prepare, log.lastIndex());
        }
        sequencer.answerWhenConfirmed(request, prepared(), log.lastIndex());
    }

    private AppendResult prepared() {
        return new AppendResult.Prepared(context.partition(), context.clock().latest());
    }

    /// A prepare also needs the space for its outcome (T9).
    private boolean refuseByLimits(ExecuteTransaction request) {
        Transaction part = request.transaction();
        if (!locks.hasRoomFor(part)) {
            request.refuseOverloaded("locked keys", context.timings());
        } else if (sequencer.appendBytesFree() < 2L * part.lengthBytes() + PREPARE_OVERHEAD_BYTES) {
            request.answer(new AppendResult.StorageFull(context.partition()));
        } else {
            return false;
        }
        return true;
    }

    /// Appends the commit record like any other events, if the attempt is still open (T5).
    private void decide(ExecuteTransaction request, TransactionAttempt attempt) {
        boolean isOfThisEpoch =
                attempt.history() == promises.history() && attempt.epoch() == promises.epoch();
        if (isOfThisEpoch && !aborted.contains(attempt)) {
            unlockIfAppended(request, () -> sequencer.decide(request, true));
        } else if (!sequencer.decideByIds(request, request.transaction())) {
            ask(request, attempt);
        }
    }

    /// Tells the decision, and makes it if there is none (T7).
    private void ask(ExecuteTransaction request, TransactionAttempt attempt) {
        Entry commitRecord =
                find(request)
                        .filter(entry ->
                                attempt.isCommitRecord(entry)
                                        || TimerStreams.isRepeat(
                                                request.transaction(), entry.transaction()))
                        .orElse(null);
        if (commitRecord != null) {
            answerAppended(request, commitRecord);
            return;
        }
        aborted.add(attempt);
        // Like a conflict, this holds only once the log so far is confirmed, and a round has shown
        // that no later epoch exists.
        sequencer.conflict(
                request,
                new AppendResult.Aborted(
                        context.partition(), promises.history(), promises.epoch()));
    }

    private void commit(ExecuteTransaction request) {
        KeyLock lock = locks.heldBy(request);
        if (lock == null) {
            find(request)
                    .ifPresentOrElse(
                            events -> answerAppended(request, events), () -> release(request));
            return;
        }
        Transaction part = Objects.requireNonNull(locks.prepareAt(lock.index())).part().copy();
        if (!TransactionStep.hasEvents(part)) {
            release(request);
            return;
        }
        ExecuteTransaction append =
                new ExecuteTransaction(
                        context.partition(),
                        part,
                        List.of(),
                        request.deadlineNanos(),
                        request.hops(),
                        request.tried(),
                        request::answer);
        unlockIfAppended(request, () -> sequencer.order(append, part));
    }

    /// Ends the lock of the request's own attempt, and no other (T6). If the entry is lost, the
    /// lock becomes overdue, so the answer need not wait.
    private void release(ExecuteTransaction request) {
        KeyLock lock = locks.heldBy(request);
        if (lock != null) {
            if (!appendLocks(request, null)) {
                return;
            }
            locks.unlock(lock);
        }
        request.answer(new AppendResult.Released(context.partition()));
    }

    private void unlockIfAppended(ExecuteTransaction request, Runnable append) {
        long lastIndex = log.lastIndex();
        append.run();
        KeyLock lock = locks.heldBy(request);
        if (lock != null && log.lastIndex() > lastIndex) {
            locks.unlock(lock);
        }
    }

    /// {@return the entry with the first event id of a request}
    private Optional<Entry> find(ExecuteTransaction request) {
        Transaction part = request.transaction();
        return log.ancestry()
                .find(part.partitionKey(), part.firstEvent().id())
                .map(EventLocation::entry);
    }

    private void answerAppended(ExecuteTransaction request, Entry entry) {
        sequencer.answerWhenConfirmed(
                request, log.ancestry().duplicateOf(entry), log.ancestry().confirmedWith(entry));
    }

    /// Appends the locks of all other keys, and a new one for the key of a request.
    ///
    /// @param prepare null to unlock that key
    /// @return false if the request was refused
    private boolean appendLocks(ExecuteTransaction request, LocksEntry.@Nullable Prepare prepare) {
        String key = request.transaction().partitionKey();
        List<Long> others =
                locks.all().stream()
                        .filter(lock -> !lock.key().equals(key))
                        .map(KeyLock::index)
                        .toList();
        ByteBuffer payload = new LocksEntry(others, prepare).encode();
        try {
            sequencer.append(EntryKind.LOCKS, payload);
            return true;
        } catch (StorageException e) {
            if (sequencer.refuseByStorage(request, e, payload.remaining())) {
                return false;
            }
            request.answer(
                    new AppendResult.Indeterminate(
                            context.partition(), AppendResult.Indeterminate.Cause.STORAGE_FAILED));
            throw e;
        }
    }
}
