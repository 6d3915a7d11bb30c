package io.ridgeline.runtime.subscribe;

import io.ridgeline.runtime.read.ReadTask;
import io.ridgeline.runtime.read.log.ConfirmedLog;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.StorageException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Wakes the subscriptions of a partition when new events are confirmed.
///
/// The shard's thread hands over at most one task, whatever the number of subscriptions.
/// Subscriptions to a stream are woken only by events of that stream.
final class SubscriptionNotifier implements Partition.Listener {
    private static final int PAGE_BYTES_MAX = 1 << 20;

    /// With more new entries than this, waking all subscriptions is cheaper than reading the
    /// entries to find out which streams changed.
    private static final long SCANNED_ENTRIES_MAX = 10_000;

    private final Partition partition;
    private final Executor executor;
    private final Set<ReadTask<?>> partitionCalls = ConcurrentHashMap.newKeySet();
    private final ConcurrentMap<StreamKey, Set<ReadTask<?>>> streamCalls =
            new ConcurrentHashMap<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();

    /// The last log entry whose streams were notified. Guarded by this.
    private long notifiedIndex;

    SubscriptionNotifier(Partition partition, Executor executor) {
        this.partition = partition;
        this.executor = executor;
    }

    /// Wakes a call for events that are confirmed from now on. The call must check once by itself
    /// afterwards.
    ///
    /// @param stream null for all events of the partition
    synchronized void add(@Nullable StreamKey stream, ReadTask<?> call) {
        if (stream == null) {
            partitionCalls.add(call);
            return;
        }
        if (streamCalls.isEmpty()) {
            notifiedIndex = partition.published().watermark().index();
        }
        streamCalls.compute(
                stream,
                (_, calls) -> {
                    Set<ReadTask<?>> all = calls == null ? ConcurrentHashMap.newKeySet() : calls;
                    all.add(call);
                    return all;
                });
    }

    void remove(@Nullable StreamKey stream, ReadTask<?> call) {
        if (stream == null) {
            partitionCalls.remove(call);
            return;
        }
        streamCalls.computeIfPresent(
                stream,
                (_, calls) -> {
                    calls.remove(call);
                    return calls.isEmpty() ? null : calls;
                });
    }

    @Override
    public void onPublished(Partition changed) {
        if ((!partitionCalls.isEmpty() || !streamCalls.isEmpty())
                && scheduled.compareAndSet(false, true)) {
            executor.execute(this::wakeCalls);
        }
    }

    private synchronized void wakeCalls() {
        scheduled.set(false);
        partitionCalls.forEach(ReadTask::wake);
        ConfirmedLog log = ConfirmedLog.published(partition);
        long lastIndex = log.lastIndex();
        if (streamCalls.isEmpty()) {
            return;
        }
        if (lastIndex - notifiedIndex > SCANNED_ENTRIES_MAX
                || partition.published().end() != null
                || !partition.servesReads()
                || !partition.published().readable()) {
            wakeAllStreams();
            notifiedIndex = lastIndex;
            return;
        }
        try {
            while (notifiedIndex < lastIndex) {
                List<Entry> entries = log.entries(notifiedIndex + 1, PAGE_BYTES_MAX);
                if (entries.isEmpty()) {
                    throw new IllegalStateException("no entry at " + (notifiedIndex + 1));
                }
                entries.forEach(this::wakeStreams);
                notifiedIndex = entries.getLast().index();
            }
        } catch (RefusedException | StorageException _) {
            // Each call runs into the same error, and reports it to its client.
            wakeAllStreams();
            notifiedIndex = lastIndex;
        }
    }

    private void wakeAllStreams() {
        streamCalls.values().forEach(calls -> calls.forEach(ReadTask::wake));
    }

    private void wakeStreams(Entry entry) {
        if (!entry.hasEvents()) {
            return;
        }
        for (StreamKey stream : entry.transaction().streams()) {
            Set<ReadTask<?>> calls = streamCalls.get(stream);
            if (calls != null) {
                calls.forEach(ReadTask::wake);
            }
        }
    }
}
