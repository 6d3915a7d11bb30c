package io.ridgeline.engine.log;

import io.ridgeline.engine.context.EngineEvent;
import io.ridgeline.engine.context.ReplicaContext;
import io.ridgeline.engine.message.Sync.PartitionSyncRequest;
import io.ridgeline.engine.message.Sync.PartitionSyncResponse;
import io.ridgeline.engine.message.SyncPurpose;
import io.ridgeline.engine.request.AppendResult.Indeterminate.Cause;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.storage.Condition;
import io.ridgeline.spi.storage.Condition.IndexRange;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.transport.Lane;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/// Restores damaged entries from the confirmed entries of any other replica; no coordinator is
/// needed (H14).
///
/// Until all of the log can be read, the replica votes, but is no candidate and serves none of the
/// damaged entries.
public final class Repair {
    private static final int SEARCH_BYTES = 1 << 20;
    private static final long SEARCH_PAUSE_NANOS = 5_000_000;

    private final ReplicaLog log;
    private final ReplicaContext context;

    /// The indexes of entries that cannot be read.
    private final TreeSet<Long> damaged = new TreeSet<>();

    /// The next index to be checked; the largest number while no search is under way.
    private long searchAt = Long.MAX_VALUE;

    private long requestedIndex;

    /// Counts requests without an answer, so that each goes to another replica.
    private int turn;

    private long retryAt = Long.MAX_VALUE;
    private long retryNanos;

    Repair(ReplicaLog log, ReplicaContext context) {
        this.log = log;
        this.context = context;
    }

    /// Begins with the damage that storage found when it opened the log.
    public void start() {
        switch (log.condition()) {
            case Condition.Clean _ -> {}
            case Condition.Blank(String reason) ->
                    context.record(new EngineEvent.BecameBlank(context.partition(), reason));
            case Condition.GaveUp(long events, String reason) ->
                    context.record(
                            new EngineEvent.GaveUp(
                                    context.partition(), log.promises().history(), events, reason));
            case Condition.Damaged(List<IndexRange> ranges) -> {
                for (IndexRange range : ranges) {
                    for (long i = range.firstIndex(); i <= range.lastIndex(); i++) {
                        damaged.add(i);
                    }
                    context.record(
                            new EngineEvent.Damaged(
                                    context.partition(), range.firstIndex(), range.lastIndex()));
                }
                if (!hasEventsAfter(damaged.getLast())) {
                    log.markSequenceUnsure();
                }
                request();
            }
        }
        if (log.replicas().isConfigurationDamaged() || log.erasures().awaitRepair()) {
            search();
        }
        log.destroyErased();
    }

    /// {@return whether all of the log can be read, as far as is known}
    public boolean isWhole() {
        return damaged.isEmpty();
    }

    /// {@return the number of entries that cannot be read}
    public long damagedEntries() {
        return damaged.size();
    }

    /// A read from an index on found damage there, or somewhat later.
    public void onDamage(long firstIndex, StorageException failure) {
        long index = firstUnreadable(firstIndex, log.lastIndex());
        // Known damage is being repaired. Another request would restart the retry timer, and the
        // next replica would never be asked.
        if (index > 0 && add(index, String.valueOf(failure.getMessage()))) {
            request();
        }
    }

    /// Repairs confirmed entries that a reader outside the engine could not read.
    ///
    /// @return false if no other replica could provide them. They are ignored then, so that the
    ///   rest of the log stays readable
    public boolean onDamageReported(List<IndexRange> ranges) {
        if (log.replicas().isSole()) {
            return false;
        }
        boolean isNew = false;
        for (IndexRange range : ranges) {
            long last = Math.min(range.lastIndex(), log.watermark().index());
            for (long index = range.firstIndex(); index <= last; index++) {
                // The report may be older than a repair.
                if (!damaged.contains(index) && firstUnreadable(index, index) > 0) {
                    isNew |= add(index, "reported by a reader");
                }
            }
        }
        if (isNew) {
            request();
        }
        return true;
    }

    /// Searches the log for damage, piece by piece, after a read through an index failed.
    public void search() {
        if (searchAt == Long.MAX_VALUE) {
            searchAt = 1;
            // A timer may repeat the failed read. Without a pause, the two would alternate within
            // one turn, and the repair would never be received.
            context.wakeBy(context.now() + SEARCH_PAUSE_NANOS);
        }
    }

    private void continueSearch() {
        long last = log.lastIndex();
        long bytes = 0;
        while (searchAt <= last && bytes < SEARCH_BYTES) {
            try {
                for (Entry entry : log.entries(searchAt, last, SEARCH_BYTES)) {
                    bytes += entry.lengthBytes();
                    searchAt = entry.index() + 1;
                }
            } catch (StorageException e) {
                long index = firstUnreadable(searchAt, last);
                if (index < 0) {
                    break;
                }
                add(index, String.valueOf(e.getMessage()));
                searchAt = index + 1;
            }
        }
        if (searchAt > last) {
            searchAt = Long.MAX_VALUE;
            // Another request would restart the retry timer, as in onDamage.
            if (retryAt == Long.MAX_VALUE) {
                request();
            }
        } else {
            context.wakeBy(context.now() + SEARCH_PAUSE_NANOS);
        }
    }

    /// {@return whether the damage is new and can be repaired}
    private boolean add(long index, String found) {
        if (damaged.contains(index)) {
            return false;
        }
        context.record(new EngineEvent.Damaged(context.partition(), index, index));
        if (index > log.watermark().index()) {
            // Perhaps no other replica has it, and this one may have acknowledged it.
            context.halt(
                    "damage at index " + index + " above the watermark: " + found,
                    Cause.STORAGE_FAILED);
            return false;
        }
        damaged.add(index);
        context.publish();
        return true;
    }

    private long firstUnreadable(long firstIndex, long lastIndex) {
        for (long index = firstIndex; index <= lastIndex; index++) {
            try {
                log.entries(index, index, 1);
            } catch (StorageException e) {
                return index;
            }
        }
        return -1;
    }

    /// Asks another replica for the first range of damaged entries.
    private void request() {
        if (damaged.isEmpty()) {
            retryAt = Long.MAX_VALUE;
            return;
        }
        if (requestedIndex != damaged.getFirst()) {
            requestedIndex = damaged.getFirst();
            retryNanos = context.timings().resendNanos();
        }
        List<NodeId> others = new ArrayList<>();
        for (NodeId member : log.replicas().nodes()) {
            if (!member.equals(context.self())) {
                others.add(member);
            }
        }
        if (others.isEmpty()) {
            return;
        }
        long last = requestedIndex;
        while (damaged.contains(last + 1)) {
            last++;
        }
        context.send(
                others.get(Math.floorMod(turn, others.size())),
                Lane.CONTROL,
                new PartitionSyncRequest(
                        log.promises().header(),
                        SyncPurpose.REPAIR,
                        log.positionAt(requestedIndex - 1),
                        last));
        retryAt = context.now() + retryNanos;
        retryNanos = Math.min(2 * retryNanos, context.timings().resendMaxNanos());
        context.wakeBy(retryAt);
    }

    /// Restores the damaged entries that a page holds.
    ///
    /// @return whether there were any
    public boolean onPage(PartitionSyncResponse page) {
        boolean repaired = false;
        for (Entry entry : page.entries()) {
            // Storage decides whether the entry fits: a damaged place may have lost its epoch.
            if (damaged.contains(entry.index())
                    && entry.index() <= page.sourceLast().index()
                    && restore(entry)) {
                damaged.remove(entry.index());
                context.record(new EngineEvent.Repaired(context.partition(), entry.index()));
                repaired = true;
            }
        }
        if (repaired) {
            if (damaged.isEmpty()) {
                log.countEvents();
                log.destroyErased();
            }
            context.publish();
            request();
        }
        return repaired;
    }

    /// Continues a search, and asks the next replica if the last one did not answer.
    public void onTimer(long nowNanos) {
        if (searchAt != Long.MAX_VALUE) {
            continueSearch();
        }
        if (nowNanos >= retryAt) {
            turn++;
            request();
        } else if (retryAt != Long.MAX_VALUE) {
            context.wakeBy(retryAt);
        }
    }

    /// {@return whether the entry was damaged and can be read again}
    private boolean restore(Entry entry) {
        try {
            return log.restore(entry);
        } catch (StorageException e) {
            if (e.kind() != StorageException.Kind.FULL) {
                throw e;
            }
            // The entry is requested again, until there is space.
            return false;
        }
    }

    /// {@return whether a readable entry after an index has an event} Only then is the number of
    /// events in damaged entries before it known.
    private boolean hasEventsAfter(long index) {
        try {
            for (long at = index + 1; at <= log.lastIndex(); ) {
                for (Entry entry : log.entries(at, log.lastIndex(), SEARCH_BYTES)) {
                    if (entry.eventCount() > 0) {
                        return true;
                    }
                    at = entry.index() + 1;
                }
            }
        } catch (StorageException e) {
            if (e.kind() != StorageException.Kind.DAMAGED) {
                throw e;
            }
            search();
        }
        return false;
    }
}
