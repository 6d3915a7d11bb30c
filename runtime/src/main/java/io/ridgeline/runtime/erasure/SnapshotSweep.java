package io.ridgeline.runtime.erasure;

import io.ridgeline.engine.request.SnapshotStreams;
import io.ridgeline.runtime.access.NoticeStreams;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;

/// Erases the [snapshots of clients][SnapshotStreams] that precede a notice of their stream. A
/// snapshot is appended only if its writer knows all notices, so later ones have no erased content.
///
/// The notices are in the logs, so any node completes the work of an interrupted call. Each node
/// remembers in memory how far it has come. Thread-safe.
final class SnapshotSweep {
    private final Lock lock = new ReentrantLock();
    private final Map<PartitionId, Integer> histories = new HashMap<>();

    /// The sequence from which the notices of each partition are not swept yet.
    private final Map<PartitionId, Long> nextSequences = new HashMap<>();

    /// {@return whether it has erased any} Blocks.
    ///
    /// @param logs those of all partitions
    boolean run(List<LogView> logs, Function<LogView, PartitionEraser> erasers) {
        lock.lock();
        try {
            logs.forEach(this::forgetAfterRecovery);
            boolean hasErased = false;
            for (LogView log : logs) {
                PartitionId partition = log.partition().id();
                for (List<Entry> page = nextNotices(log);
                        !page.isEmpty();
                        page = nextNotices(log)) {
                    hasErased |= EraseCall.eraseAll(snapshotsBefore(page), logs, erasers);
                    nextSequences.put(partition, page.getLast().transaction().lastSequence() + 1);
                }
            }
            return hasErased;
        } finally {
            lock.unlock();
        }
    }

    /// A recovery may have given up erasures of snapshots, also for notices in other partitions.
    private void forgetAfterRecovery(LogView log) {
        Integer known = histories.put(log.partition().id(), log.history());
        if (known != null && known != log.history()) {
            nextSequences.clear();
        }
    }

    private List<Entry> nextNotices(LogView log) {
        long next = nextSequences.getOrDefault(log.partition().id(), 0L);
        return log.confirmed()
                .select(NoticeStreams.ALL, next, Direction.FORWARD, LogView.PAGE_BYTES);
    }

    /// @param candidates include some notices, in their order
    private static Selector snapshotsBefore(List<Entry> candidates) {
        Map<StreamKey, Long> noticeTimes = new HashMap<>();
        for (Entry entry : candidates) {
            Transaction notice = entry.transaction();
            String stream = notice.streams().getFirst().stream();
            if (NoticeStreams.contains(stream)) {
                StreamKey subject =
                        new StreamKey(notice.partitionKey(), NoticeStreams.subjectOf(stream));
                noticeTimes.put(SnapshotStreams.of(subject), notice.commitTime());
            }
        }
        Selector all = Selector.inStreams(noticeTimes.keySet(), _ -> true);
        return new Selector(
                all.keys(),
                (snapshot, _) ->
                        snapshot.commitTime()
                                < noticeTimes.getOrDefault(snapshot.streams().getFirst(), 0L),
                all.scan());
    }
}
