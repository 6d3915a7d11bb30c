package io.ridgeline.engine.transaction;

import io.ridgeline.engine.context.EngineEvent;
import io.ridgeline.engine.context.ReplicaContext;
import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.ExecuteTransaction;
import io.ridgeline.engine.request.KeyLock;
import io.ridgeline.engine.request.ReadIndexRequest;
import io.ridgeline.engine.request.ReadIndexResult;
import io.ridgeline.engine.request.TransactionStep;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The partition keys that are locked at the end of a coordinator's log, and the requests that wait
/// for them.
///
/// A request waits only for a short time, and its client then repeats it: the results of a call
/// come in order, so a long wait would hold up the other keys of that client.
public final class KeyLocks {
    private static final int LOCKS_MAX = 1_000;
    private static final long PREPARED_BYTES_MAX = 16 << 20;

    private final ReplicaLog log;
    private final ReplicaContext context;
    private final Map<String, KeyLock> byKey = new LinkedHashMap<>();
    private final List<WaitingWrite> writes = new ArrayList<>();
    private final List<WaitingRead> reads = new ArrayList<>();
    private boolean isLoaded;
    private long reservedBytes;
    private long lastUnlockIndex;
    private boolean hasUnlocked;
    private long overdueCheckNanos;

    private record WaitingWrite(ExecuteTransaction request, long untilNanos) {}

    /// @param lastIndex the end of the log when the read arrived; later locks do not concern it
    private record WaitingRead(ReadIndexRequest request, long lastIndex, long untilNanos) {}

    /// Knows no locks before [#load].
    public KeyLocks(ReplicaLog log, ReplicaContext context) {
        this.log = log;
        this.context = context;
        this.overdueCheckNanos = context.now();
    }

    /// Takes over the locks of earlier epochs, unless that is done (T2).
    ///
    /// @throws StorageException of kind `DAMAGED` if they cannot be read
    public void load() {
        if (isLoaded) {
            return;
        }
        Entry last = log.storage().lastLocks().orElse(null);
        if (last != null) {
            List<Long> indexes = new ArrayList<>(LocksEntry.decode(last.payload()).earlier());
            indexes.add(last.index());
            for (long index : indexes) {
                LocksEntry.Prepare prepare = prepareAt(index);
                if (prepare != null
                        && !isCommitted(prepare.part())
                        && !byKey.containsKey(prepare.part().partitionKey())) {
                    lock(prepare, index);
                }
            }
        }
        isLoaded = true;
    }

    private boolean isCommitted(Transaction part) {
        return TransactionStep.hasEvents(part)
                && log.storage().find(part.partitionKey(), part.firstEvent().id()).isPresent();
    }

    /// {@return the prepare in an entry; null if it has none, or an operator has given it up}
    LocksEntry.@Nullable Prepare prepareAt(long index) {
        Entry entry = log.entries(index, index, 1).getFirst();
        return entry.kind() == EntryKind.LOCKS
                ? LocksEntry.decode(entry.payload()).prepare()
                : null;
    }

    /// {@return the locks, oldest first}
    public Collection<KeyLock> all() {
        return Collections.unmodifiableCollection(byKey.values());
    }

    /// {@return the lock that the attempt of a request holds on its key; null if there is none}
    @Nullable KeyLock heldBy(ExecuteTransaction request) {
        KeyLock lock = byKey.get(request.transaction().partitionKey());
        TransactionStep step = request.step();
        return lock != null && step != null && lock.attempt().equals(step.attempt()) ? lock : null;
    }

    boolean hasRoomFor(Transaction part) {
        return byKey.size() < LOCKS_MAX
                && (byKey.isEmpty() || reservedBytes + part.lengthBytes() <= PREPARED_BYTES_MAX);
    }

    void lock(LocksEntry.Prepare prepare, long index) {
        String key = prepare.part().partitionKey();
        int bytes =
                Entry.HEADER_BYTES + prepare.part().lengthBytes() + Transaction.COMMIT_TIME_BYTES;
        byKey.put(
                key,
                new KeyLock(
                        context.partition(), key, prepare.attempt(), index, bytes, context.now()));
        reserve(bytes);
        context.wakeBy(context.now() + context.timings().detectorNanos());
    }

    /// Notes that the last entry of the log has ended a lock.
    void unlock(KeyLock lock) {
        byKey.remove(lock.key());
        reserve(-lock.reservedBytes());
        lastUnlockIndex = log.lastIndex();
        hasUnlocked = true;
    }

    private void reserve(long bytes) {
        reservedBytes += bytes;
        context.reserveDisk(bytes);
    }

    /// {@return the index that a linearizable read must include, so that it sees the outcomes so
    /// far} (T10)
    public long lastUnlockIndex() {
        return lastUnlockIndex;
    }

    /// {@return whether no read has to wait: no key is locked, and all outcomes are confirmed}
    public boolean areSettled() {
        return isLoaded && byKey.isEmpty() && lastUnlockIndex <= log.watermark().index();
    }

    /// Lets a write wait if another attempt has locked its key (T4).
    ///
    /// @return whether it waits or was refused
    public boolean holdBack(ExecuteTransaction request) {
        if (byKey.isEmpty() || !isBlocked(request)) {
            return false;
        }
        if (writes.size() >= context.limits().waitingMax()) {
            refuse(request);
        } else {
            writes.add(new WaitingWrite(request, waitUntil(request.deadlineNanos())));
        }
        return true;
    }

    private boolean isBlocked(ExecuteTransaction request) {
        return byKey.containsKey(request.transaction().partitionKey()) && heldBy(request) == null;
    }

    /// Lets a linearizable read wait if its key is locked (T10).
    ///
    /// @return whether it waits or was refused
    public boolean holdBack(ReadIndexRequest request) {
        if (byKey.isEmpty() || !isBlocked(request, log.lastIndex())) {
            return false;
        }
        if (reads.size() >= context.limits().waitingMax()) {
            refuse(request);
        } else {
            reads.add(
                    new WaitingRead(request, log.lastIndex(), waitUntil(request.deadlineNanos())));
        }
        return true;
    }

    private boolean isBlocked(ReadIndexRequest request, long lastIndex) {
        String key = request.partitionKey();
        if (key == null || byKey.isEmpty()) {
            return false;
        }
        KeyLock oldest = key.isEmpty() ? byKey.values().iterator().next() : byKey.get(key);
        return oldest != null && oldest.index() <= lastIndex;
    }

    private long waitUntil(long deadlineNanos) {
        long until =
                Math.min(deadlineNanos, context.now() + context.timings().readIndexNanos() / 2);
        context.wakeBy(until);
        return until;
    }

    /// Passes on the requests whose key has been unlocked, in the order of their arrival.
    public void resume(Consumer<ExecuteTransaction> onWrite, Consumer<ReadIndexRequest> onRead) {
        while (hasUnlocked) {
            hasUnlocked = false;
            take(
                    reads,
                    read -> !isBlocked(read.request, read.lastIndex),
                    read -> onRead.accept(read.request));
            take(
                    writes,
                    write -> !isBlocked(write.request),
                    write -> onWrite.accept(write.request));
        }
    }

    /// Each action may lock a key again, so the next request is tested only afterwards.
    private static <T> void take(List<T> waiting, Predicate<T> isDue, Consumer<T> action) {
        for (int i = 0; i < waiting.size(); ) {
            if (isDue.test(waiting.get(i))) {
                action.accept(waiting.remove(i));
            } else {
                i++;
            }
        }
    }

    /// Refuses the requests that have waited long enough, and reports overdue locks.
    public void onTimer(long nowNanos) {
        take(writes, write -> write.untilNanos <= nowNanos, write -> refuse(write.request));
        take(reads, read -> read.untilNanos <= nowNanos, read -> refuse(read.request));
        writes.forEach(write -> context.wakeBy(write.untilNanos));
        reads.forEach(read -> context.wakeBy(read.untilNanos));
        if (byKey.isEmpty()) {
            return;
        }
        long patienceNanos = context.timings().detectorNanos();
        if (nowNanos >= overdueCheckNanos) {
            overdueCheckNanos = nowNanos + patienceNanos / 2;
            for (KeyLock lock : byKey.values()) {
                if (nowNanos - lock.sinceNanos() >= patienceNanos) {
                    context.record(new EngineEvent.LockOverdue(context.partition(), lock));
                }
            }
        }
        context.wakeBy(overdueCheckNanos);
    }

    /// The epoch has ended. The locks stay in the log for the next coordinator.
    public void end() {
        take(writes, _ -> true, write -> refuse(write.request));
        take(reads, _ -> true, read -> refuse(read.request));
        reserve(-reservedBytes);
    }

    private void refuse(ExecuteTransaction request) {
        request.answer(
                new AppendResult.Locked(context.partition(), request.transaction().partitionKey()));
    }

    private void refuse(ReadIndexRequest request) {
        request.answer(new ReadIndexResult.Locked(context.partition()));
    }
}
