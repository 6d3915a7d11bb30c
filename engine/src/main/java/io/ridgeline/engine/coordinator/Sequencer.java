package io.ridgeline.engine.coordinator;

import io.ridgeline.engine.context.EngineEvent;
import io.ridgeline.engine.context.ReplicaContext;
import io.ridgeline.engine.log.Configuration;
import io.ridgeline.engine.log.IdCheck;
import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.AppendResult.Indeterminate.Cause;
import io.ridgeline.engine.request.ExecuteTransaction;
import io.ridgeline.engine.request.MetadataStreams;
import io.ridgeline.engine.request.SnapshotStreams;
import io.ridgeline.engine.request.SystemNames;
import io.ridgeline.engine.request.TimerStreams;
import io.ridgeline.engine.retention.MetadataLimits;
import io.ridgeline.engine.settings.Limits;
import io.ridgeline.spi.event.Erasure;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.event.Trim;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.storage.StorageException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Decides on each transaction: it is a repeat, a conflict, refused, or the next entry of the log.
///
/// Decisions include entries that are not confirmed yet, so the coordinator never waits between two
/// writes. Results that depend on such entries wait in [DeferredReplies] or in the [WriteQueue].
public final class Sequencer {
    private final ReplicaLog log;
    private final ReplicaContext context;
    private final long epoch;
    private final Limits limits;
    private final IdCheck ids;
    private final ConditionCheck conditions;
    private final Predicate<ExecuteTransaction> waitsForLock;
    private final WriteQueue queue;
    private final DeferredReplies deferredReplies;
    private final Rounds rounds;
    private final Replication replication;
    private final QuorumContact quorumContact;
    private long[] versions = new long[4];

    /// @param waitsForLock takes a write whose key is locked, and tells whether it did
    /// @param queue takes the writes that are ordered
    public Sequencer(
            ReplicaLog log,
            ReplicaContext context,
            Predicate<ExecuteTransaction> waitsForLock,
            WriteQueue queue,
            DeferredReplies deferredReplies,
            Rounds rounds,
            Replication replication,
            QuorumContact quorumContact) {
        this.log = log;
        this.context = context;
        this.epoch = log.promises().epoch();
        this.limits = context.limits();
        this.ids = new IdCheck(log);
        this.conditions = new ConditionCheck(log, context);
        this.waitsForLock = waitsForLock;
        this.queue = queue;
        this.deferredReplies = deferredReplies;
        this.rounds = rounds;
        this.replication = replication;
        this.quorumContact = quorumContact;
    }

    /// Decides by event ids first, then by locks, then by conditions, then by limits.
    ///
    /// @param available whether a write quorum is in contact
    /// @throws StorageException kind `DAMAGED` if the log cannot be read where it matters; the
    ///   transaction was not ordered
    public void decide(ExecuteTransaction request, boolean available) {
        Transaction transaction = request.transaction();
        if (refuseBySize(request, transaction.lengthBytes())
                || decideByIds(request, transaction)
                || waitsForLock.test(request)
                || decideByConditions(request)
                || refuseByLimits(request, transaction, available)) {
            return;
        }
        StreamKey outdated = snapshotsOutdatedBy(transaction);
        if (outdated == null || trimAll(outdated, request)) {
            order(request, transaction);
        }
    }

    /// {@return the stream of snapshots that a transaction replaces, or whose events it deletes}
    private @Nullable StreamKey snapshotsOutdatedBy(Transaction transaction) {
        if (SnapshotStreams.isIn(transaction)) {
            return transaction.streams().getFirst();
        } else if (!transaction.isTrim() || Erasure.isIn(transaction)) {
            return null;
        }
        Trim trim = Trim.of(transaction);
        return SystemNames.isReserved(trim.stream().stream())
                        || firstVersionAfter(trim) == log.ancestry().firstVersion(trim.stream())
                ? null
                : SnapshotStreams.of(trim.stream());
    }

    /// Trims the events that a stream has left. This precedes the request in the log, so no replica
    /// has the request without it.
    ///
    /// @return false if the request was refused
    private boolean trimAll(StreamKey stream, ExecuteTransaction request) {
        long next = log.ancestry().lastVersion(stream) + 1;
        if (next == 0 || next == log.ancestry().firstVersion(stream)) {
            return true;
        }
        // No other trim of the stream in this log has this result, so the id is new.
        UUID id =
                UUID.nameUUIDFromBytes(
                        (context.partition() + "/" + next + "/" + stream.stream())
                                .getBytes(StandardCharsets.UTF_8));
        Transaction trim =
                new Trim(stream, next - 1, 0)
                        .toTransaction(id, request.transaction().firstEvent().createdMicros());
        trim.assign(log.nextSequence(), new long[] {log.ancestry().nextVersion(trim, 0)});
        Trim.assign(trim, next);
        LogPosition position = new LogPosition(log.lastIndex() + 1, epoch);
        Entry entry = Entry.of(context.partition(), position, log.times().assign(trim));
        try {
            log.append(entry);
        } catch (StorageException e) {
            if (refuseByStorage(request, e, entry.lengthBytes())) {
                return false;
            }
            throw e;
        }
        replication.add(entry);
        context.touch();
        return true;
    }

    public boolean refuseBySize(ExecuteTransaction request, int bytes) {
        boolean isTooLarge = bytes > limits.transactionBytesMax();
        if (isTooLarge) {
            request.answer(tooLarge(bytes));
        }
        return isTooLarge;
    }

    private AppendResult tooLarge(int bytes) {
        return new AppendResult.TooLarge(context.partition(), bytes, limits.transactionBytesMax());
    }

    /// {@return whether the event ids decide}
    public boolean decideByIds(ExecuteTransaction request, Transaction transaction) {
        switch (ids.check(transaction)) {
            case IdCheck.Outcome.New _ -> {
                return false;
            }
            case IdCheck.Outcome.Repeat(AppendResult.Appended result, long index) -> {
                context.record(
                        new EngineEvent.DuplicateAnswered(
                                context.partition(), result.firstSequence()));
                answerWhenConfirmed(request, result, index);
            }
            case IdCheck.Outcome.Conflict(AppendResult.EventIdConflict result) ->
                    conflict(request, result);
        }
        return true;
    }

    public void answerWhenConfirmed(ExecuteTransaction request, AppendResult result, long index) {
        if (index <= log.watermark().index()) {
            request.answer(result);
        } else if (deferredReplies.isFull()) {
            // The entry may be confirmed at any moment.
            request.answer(new AppendResult.Indeterminate(context.partition(), Cause.TIMEOUT));
        } else {
            deferredReplies.add(request, result, index, 0);
        }
    }

    /// {@return whether a condition does not hold}
    public boolean decideByConditions(ExecuteTransaction request) {
        AppendResult result = conditions.check(request);
        if (result instanceof AppendResult.Overloaded) {
            request.answer(result);
        } else if (result != null) {
            conflict(request, result);
        }
        return result != null;
    }

    /// {@return the first version that remains after a trim} It is never beyond the end of a stream
    /// that goes on (X1), and never falls (X2).
    private long firstVersionAfter(Trim trim) {
        if (trim.isTombstone()) {
            return Trim.DELETED;
        }
        StreamKey stream = trim.stream();
        long deletable = log.ancestry().lastVersion(stream) - trim.keepLast();
        long requested = Math.min(trim.lastVersion(), deletable) + 1;
        return Math.max(requested, log.ancestry().firstVersion(stream));
    }

    /// Answers with a conflict, which is a linearizable read: the events that it refers to must be
    /// confirmed, and a round must show that they are the latest (H2).
    public void conflict(ExecuteTransaction request, AppendResult result) {
        if (deferredReplies.isFull()) {
            request.refuseOverloaded("waiting appends", context.timings());
            return;
        }
        long dependsOn = log.lastIndex();
        long round = rounds.join();
        deferredReplies.add(request, result, dependsOn, round);
        context.touch();
    }

    /// {@return whether the request was refused}
    ///
    /// @param available whether a write quorum is in contact
    public boolean refuseUnless(boolean available, ExecuteTransaction request) {
        if (!available) {
            request.answer(
                    new AppendResult.QuorumUnavailable(
                            context.partition(),
                            quorumContact.needed(),
                            quorumContact.reachable()));
        }
        return !available;
    }

    private boolean refuseByLimits(
            ExecuteTransaction request, Transaction transaction, boolean available) {
        if (refuseUnless(available, request)) {
            return true;
        } else if (queue.size() >= limits.pendingEntriesMax()) {
            request.refuseOverloaded("unconfirmed appends", context.timings());
        } else if (bytesFree(transaction)
                < transaction.lengthBytes() + Entry.HEADER_BYTES + Transaction.COMMIT_TIME_BYTES) {
            request.answer(new AppendResult.StorageFull(context.partition()));
        } else {
            return false;
        }
        return true;
    }

    /// Deleting needs trims, notices, enforced metadata and the cluster's own records, so these may
    /// use the space that events must leave free (K7).
    private long bytesFree(Transaction transaction) {
        String stream = transaction.streams().getFirst().stream();
        return !(SystemNames.isClientStream(stream)
                                || SnapshotStreams.isIn(transaction)
                                || TimerStreams.hasOnlyChanges(transaction))
                        || (MetadataStreams.isMetadata(stream) && enforcesLimits(transaction))
                ? context.clientBytesFree()
                : appendBytesFree();
    }

    /// {@return the number of bytes that new events may take}
    ///
    /// The result is 0 if the write quorum needs a follower with a full disk. That follower would
    /// store the events in the space that it keeps for deleting (U10).
    public long appendBytesFree() {
        return quorumContact.needsFullPeers() ? 0 : context.appendBytesFree();
    }

    private static boolean enforcesLimits(Transaction metadata) {
        for (Events event = metadata.events(); event.next(); ) {
            if (event.tags().stream().anyMatch(tag -> tag.key().equals(MetadataLimits.TAG))) {
                return true;
            }
        }
        return false;
    }

    /// Assigns sequence, versions, commit time and index at once (R-WP-1), and appends.
    public void order(ExecuteTransaction request, Transaction transaction) {
        List<StreamKey> streams = transaction.streams();
        if (versions.length < streams.size()) {
            versions = new long[streams.size()];
        }
        for (int i = 0; i < streams.size(); i++) {
            versions[i] = log.ancestry().nextVersion(transaction, i);
        }
        transaction.assign(log.nextSequence(), versions);
        if (transaction.isTrim()) {
            Trim.assign(transaction, firstVersionAfter(Trim.of(transaction)));
        }
        LogPosition position = new LogPosition(log.lastIndex() + 1, epoch);
        request.setTransaction(log.times().assign(transaction));
        Entry entry = Entry.of(context.partition(), position, request.transaction());
        try {
            log.append(entry);
        } catch (StorageException e) {
            if (refuseByStorage(request, e, entry.lengthBytes())) {
                return;
            }
            // The disk may have any part of it, so its outcome is unknown.
            queue.add(request, position.index());
            throw e;
        }
        queue.add(request, position.index());
        replication.add(entry);
        if (TimerStreams.isIn(transaction) && transaction.types().contains(TimerStreams.SET)) {
            context.record(
                    new EngineEvent.TimerSet(context.partition(), transaction.lastSequence()));
        }
        context.wakeBy(request.deadlineNanos());
        context.touch();
    }

    /// {@return whether a failed append has changed nothing, so that its request was refused}
    public boolean refuseByStorage(
            ExecuteTransaction request, StorageException failure, int bytes) {
        switch (failure.kind()) {
            case FULL -> request.answer(new AppendResult.StorageFull(context.partition()));
            case TOO_LARGE -> request.answer(tooLarge(bytes));
            default -> {
                return false;
            }
        }
        return true;
    }

    /// Appends a configuration.
    ///
    /// @return its index
    public long append(Configuration configuration) {
        return append(EntryKind.CONFIGURATION, configuration.encode(context.clock()));
    }

    /// Appends an entry without events.
    ///
    /// @return its index
    public long append(EntryKind kind, ByteBuffer payload) {
        LogPosition position = new LogPosition(log.lastIndex() + 1, epoch);
        Entry entry = Entry.of(context.partition(), position, kind, payload);
        log.append(entry);
        replication.add(entry);
        if (kind != EntryKind.LOCKS) {
            replication.readMembers(position.index());
        }
        context.touch();
        return position.index();
    }
}
