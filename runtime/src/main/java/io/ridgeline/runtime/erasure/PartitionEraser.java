package io.ridgeline.runtime.erasure;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.runtime.append.AppendRefusals;
import io.ridgeline.runtime.append.InternalAppend;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.read.ReadService;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Erasure;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Entry;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/// Appends the erasures of one call to one partition, and their notices. For one thread; its
/// methods block, and throw [RefusedException].
final class PartitionEraser {
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /// The number of notices that are under way at a time.
    private static final int NOTICES_MAX = 100;

    private final NodeContext context;
    private final ReadService reads;
    private final LastNoticeCache lastNotices;
    private final Runnable onEffect;
    private LogView log;

    /// The number of the next erasure; -1 until it is read.
    private long number = -1;

    /// @param onEffect is called when a write has taken effect, or may have
    PartitionEraser(
            NodeContext context,
            ReadService reads,
            LastNoticeCache lastNotices,
            LogView log,
            Runnable onEffect) {
        this.context = context;
        this.reads = reads;
        this.lastNotices = lastNotices;
        this.log = log;
        this.onEffect = onEffect;
    }

    /// Erases some events of the log, given their ids by sequence.
    void erase(SortedMap<Long, UUID> events) {
        if (events.isEmpty()) {
            return;
        } else if (number < 0) {
            catchUp();
        }
        announce(append(0, events));
    }

    /// Erases the prepared copies of all transactions over several keys, if there are any.
    void erasePreparedCopies() {
        catchUp();
        Transaction _ = append(log.confirmed().lastIndex(), new TreeMap<>());
    }

    /// Appends the notices that an interrupted call has left out. Only those of the last erasure
    /// can be missing, because every call does this first (Z6).
    ///
    /// @return whether the log lacked any
    boolean catchUp() {
        Optional<Transaction> last = log.lastErasure().map(Entry::transaction);
        number = last.map(record -> record.nextVersion(0)).orElse(0L);
        return last.isPresent() && announce(last.get());
    }

    /// {@return the record with the selected events, once it is confirmed or not needed}
    private Transaction append(long lastLocksIndex, SortedMap<Long, UUID> selected) {
        long deadline = System.nanoTime() + PATIENCE_NANOS;
        while (true) {
            Transaction record =
                    new Erasure(log.history(), number, lastLocksIndex, selected)
                            .toTransaction(UUID.randomUUID(), context.wallClock().micros());
            AppendResult result = execute(log::partition, record);
            if (result instanceof AppendResult.Appended) {
                onEffect.run();
                number++;
                return record;
            } else if (result instanceof AppendResult.Released) {
                return record;
            }
            // Another call has come first, or the partition was recovered.
            int history = log.history();
            log = LogView.take(reads, log.partition());
            if (log.history() != history || System.nanoTime() - deadline > 0) {
                throw RefusedException.of(
                        ErrorCode.NOT_READY,
                        "partition "
                                + log.partition().id()
                                + " was recovered, or is busy with other erasures; try again");
            }
            catchUp();
        }
    }

    /// The last notice follows all others, so it tells whether they exist.
    ///
    /// @return whether the log lacked any
    private boolean announce(Transaction record) {
        PartitionId partition = log.partition().id();
        if (lastNotices.get(partition, record).filter(this::exists).isPresent()) {
            return false;
        }
        List<Transaction> notices = Notices.of(record, log);
        if (notices.isEmpty() || exists(lastNotices.put(partition, record, notices.getLast()))) {
            return false;
        }
        for (int from = 0; from < notices.size() - 1; from += NOTICES_MAX) {
            List<Transaction> batch =
                    notices.subList(from, Math.min(from + NOTICES_MAX, notices.size() - 1));
            List<CompletableFuture<AppendResult>> results =
                    batch.stream()
                            .map(notice ->
                                    InternalAppend.submit(
                                            ownerOf(notice), notice.copy(), List.of()))
                            .toList();
            for (int i = 0; i < batch.size(); i++) {
                if (!(results.get(i).join() instanceof AppendResult.Appended)) {
                    appendNotice(batch.get(i));
                }
            }
        }
        appendNotice(notices.getLast());
        return true;
    }

    private boolean exists(LastNoticeCache.Notice notice) {
        return log.confirmed().event(notice.partitionKey(), notice.id()).isPresent();
    }

    private void appendNotice(Transaction notice) {
        AppendResult _ = execute(() -> ownerOf(notice), notice);
    }

    private Partition ownerOf(Transaction notice) {
        return context.partitions().ofKey(notice.partitionKey());
    }

    /// Repeats a write while it fails, for a few seconds.
    ///
    /// @return `Appended`; for an erasure also `Released` or `PositionInvalid`
    private AppendResult execute(Supplier<Partition> partition, Transaction transaction) {
        long deadline = System.nanoTime() + PATIENCE_NANOS;
        while (true) {
            AppendResult result =
                    InternalAppend.submit(partition.get(), transaction.copy(), List.of()).join();
            if (result instanceof AppendResult.Appended
                    || result instanceof AppendResult.Released
                    || result instanceof AppendResult.PositionInvalid) {
                return result;
            } else if (result instanceof AppendResult.Indeterminate) {
                onEffect.run();
            }
            if (System.nanoTime() - deadline > 0
                    || context.isStopping()
                    || result instanceof AppendResult.StorageFull) {
                throw new RefusedException(AppendRefusals.of(result, context.addresses()));
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }
}
