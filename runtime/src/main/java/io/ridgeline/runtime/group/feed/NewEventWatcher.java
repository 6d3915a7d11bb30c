package io.ridgeline.runtime.group.feed;

import io.ridgeline.engine.request.SnapshotStreams;
import io.ridgeline.engine.request.SystemNames;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.engine.state.SkippedEvents;
import io.ridgeline.runtime.access.NoticeStreams;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.read.ReadService;
import io.ridgeline.runtime.read.log.ConfirmedLog;
import io.ridgeline.runtime.read.log.RemovalCounter;
import io.ridgeline.runtime.read.position.LocalPartitions;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.thread.TimerThread;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Erasure;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.event.Trim;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Looks at each new event once, and wakes only the groups that it belongs to. So groups without
/// events cost an append nothing. It also counts the [removals][RemovalCounter] among them.
/// Thread-safe.
public final class NewEventWatcher {
    /// After a scan of more transactions, a pause lets the next ones gather.
    private static final int LIGHT_TRANSACTIONS_MAX = 2;

    /// The pause after a scan, if one has lately woken somebody, and if none has.
    private static final Duration BUSY_PAUSE = Duration.ofMillis(1);

    private static final Duration QUIET_PAUSE = Duration.ofMillis(20);

    /// Finds new partitions, and keeps up the interest in those of other nodes.
    private static final Duration FULL_SCAN_PAUSE = Duration.ofSeconds(1);

    /// With more new events than this, the groups search the indexes themselves.
    private static final long SCANNED_EVENTS_MAX = 100_000;

    private static final int PAGE_BYTES = 256 << 10;

    private final ReadService reads;
    private final TimerThread timer;
    private final Set<Watch> watches = ConcurrentHashMap.newKeySet();
    private final Set<PartitionId> changed = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private final AtomicBoolean isIndexOutdated = new AtomicBoolean();
    private final RemovalCounter removals;
    private volatile long clientEventAtNanos = System.nanoTime() - TimeUnit.DAYS.toNanos(1);

    private volatile long skipsWantedUntilNanos = System.nanoTime();

    /// Also has the partitions of other nodes.
    private final Map<PartitionId, SkippedEvents> skipped = new ConcurrentHashMap<>();

    // Used only by the timer's thread.
    private final Map<PartitionId, Place> scanned = new HashMap<>();

    /// The last sequences of parents, whose erasures follow their visible end.
    private final Map<PartitionId, Long> afterEnds = new HashMap<>();

    private final Set<Watch> due = new HashSet<>();
    private SelectionIndex<Watch> index = new SelectionIndex<>(List.of(), watch -> watch.selection);
    private long wokeAtNanos;
    private int scannedTransactions;
    private boolean hasClientEvents;

    private record Place(Phase phase, long sequence) {}

    /// A change of these can free events that a reader has not been able to read.
    private record Phase(boolean isReadable, int history, boolean hasBegun, boolean hasEnded) {}

    /// The interest in the events of a group.
    public final class Watch implements AutoCloseable {
        private final GroupSelection selection;
        private final Runnable wake;

        private Watch(GroupSelection selection, Runnable wake) {
            this.selection = selection;
            this.wake = wake;
        }

        @Override
        public void close() {
            watches.remove(this);
            isIndexOutdated.set(true);
        }
    }

    public NewEventWatcher(NodeContext context, ReadService reads) {
        this.reads = reads;
        removals = reads.removals();
        timer = context.threads().timer("group-events");
        timer.repeat(FULL_SCAN_PAUSE, FULL_SCAN_PAUSE, this::scanAll);
    }

    /// Adds a partition, before its shard serves it.
    public void addPartition(Partition partition) {
        partition.addListener(this::onPublished);
    }

    /// Calls back for events that are confirmed from now on, and sometimes without one. The caller
    /// must look once by itself afterwards.
    ///
    /// @param wake must not block
    public Watch watch(GroupSelection selection, Runnable wake) {
        Watch watch = new Watch(selection, wake);
        watches.add(watch);
        isIndexOutdated.set(true);
        if (watches.size() == 1) {
            timer.schedule(Duration.ZERO, this::scanAll);
        }
        return watch;
    }

    /// {@return whether a client has appended any event since a time, as far as it was watching}
    public boolean hasClientEventsSince(long nanos) {
        return clientEventAtNanos - nanos > 0;
    }

    /// {@return the counter that it keeps up to date}
    public RemovalCounter removals() {
        return removals;
    }

    /// {@return the number of skipped events in all partitions} It learns of those in other nodes'
    /// partitions within a second, as long as somebody keeps asking. Does not block.
    public long skippedEvents() {
        skipsWantedUntilNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        long count = 0;
        for (Partition partition : reads.scope().partitions().table().all()) {
            count +=
                    Math.max(
                            partition.published().skipped().all().size(),
                            skipped.getOrDefault(partition.id(), SkippedEvents.NONE).all().size());
        }
        return count;
    }

    private boolean isNeeded() {
        return !watches.isEmpty()
                || removals.areWanted()
                || skipsWantedUntilNanos - System.nanoTime() > 0;
    }

    private void onUnseenEvents() {
        removals.addInAnyStream();
        due.addAll(watches);
    }

    private void onPublished(Partition partition) {
        if (isNeeded() && changed.add(partition.id()) && isScheduled.compareAndSet(false, true)) {
            timer.schedule(Duration.ZERO, this::scanChanged);
        }
    }

    private void scanChanged() {
        if (changed.isEmpty()) {
            isScheduled.set(false);
            // A partition may have changed in between.
            if (changed.isEmpty() || !isScheduled.compareAndSet(false, true)) {
                return;
            }
        }
        List<PartitionId> partitions = List.copyOf(changed);
        partitions.forEach(changed::remove);
        scannedTransactions = 0;
        try {
            scan(() -> {
                LocalPartitions all = reads.scope().partitions();
                return partitions.stream().map(all::find).filter(Objects::nonNull).toList();
            });
        } finally {
            boolean isBusy = System.nanoTime() - wokeAtNanos < TimeUnit.SECONDS.toNanos(1);
            Duration pause =
                    scannedTransactions > LIGHT_TRANSACTIONS_MAX ? BUSY_PAUSE : Duration.ZERO;
            timer.schedule(isBusy ? pause : QUIET_PAUSE, this::scanChanged);
        }
    }

    private void scanAll() {
        if (!isNeeded()) {
            scanned.clear();
        } else {
            scan(() -> reads.scope().partitions().partitions(List.of()));
        }
    }

    private void scan(Supplier<Collection<Partition>> partitions) {
        try {
            partitions.get().forEach(this::scan);
        } catch (RuntimeException _) {
            // Each reader runs into the same error, and reports it.
            scanned.clear();
            onUnseenEvents();
        }
        if (hasClientEvents) {
            hasClientEvents = false;
            clientEventAtNanos = System.nanoTime();
        }
        if (!due.isEmpty()) {
            wokeAtNanos = System.nanoTime();
            due.forEach(watch -> watch.wake.run());
            due.clear();
        }
    }

    private void scan(Partition partition) {
        PartitionView state = partition.published();
        boolean isReadable = state.readable() && partition.servesReads();
        Place end =
                new Place(
                        new Phase(
                                isReadable,
                                state.history(),
                                partition.hasBegun(),
                                state.end() != null),
                        isReadable ? state.lastVisibleSequence() : -1);
        Place before = scanned.put(partition.id(), end);
        if (state.end() != null
                && !Objects.equals(
                        afterEnds.put(partition.id(), state.lastSequence()),
                        state.lastSequence())) {
            removals.addInAnyStream();
        }
        if (!state.skipped().equals(skipped.put(partition.id(), state.skipped()))) {
            removals.addInAnyStream();
        }
        if (end.equals(before)) {
            return;
        }
        if (before == null
                || !before.phase().equals(end.phase())
                || before.sequence() > end.sequence()
                || end.sequence() - before.sequence() > SCANNED_EVENTS_MAX) {
            onUnseenEvents();
            return;
        }

        for (long next = before.sequence() + 1; next <= end.sequence(); ) {
            List<Entry> page =
                    ConfirmedLog.of(partition, state)
                            .transactions(next, Direction.FORWARD, PAGE_BYTES);
            scannedTransactions += page.size();
            page.forEach(entry -> match(entry.transaction()));
            next = page.getLast().transaction().lastSequence() + 1;
        }
    }

    private void match(Transaction transaction) {
        if (Erasure.isIn(transaction)) {
            removals.addInAnyStream();
            return;
        } else if (transaction.isTrim()) {
            StreamKey trimmed = Trim.of(transaction).stream();
            if (!SnapshotStreams.contains(trimmed.stream())) {
                removals.add(trimmed);
            }
            return;
        } else if (transaction.types().getFirst().equals(NoticeStreams.TYPE)) {

            // Too rare for the index.
            watches.stream()
                    .filter(watch -> watch.selection.matches(transaction, transaction.firstEvent()))
                    .forEach(due::add);
            return;
        } else if (transaction.types().stream().allMatch(SystemNames::isSystemEvent)) {
            return;
        }
        hasClientEvents = true;
        SelectionIndex<Watch> current = currentIndex();
        if (!current.mayHaveCandidates(transaction)) {
            return;
        }
        Events event = transaction.events();
        Consumer<Watch> check =
                watch -> {
                    if (!due.contains(watch) && watch.selection.matches(transaction, event)) {
                        due.add(watch);
                    }
                };
        while (event.next()) {
            current.forEachCandidate(transaction, event, check);
        }
    }

    /// {@return an index with all watches that may have missed the events being scanned}
    private SelectionIndex<Watch> currentIndex() {
        if (isIndexOutdated.get() && isIndexOutdated.getAndSet(false)) {
            index = new SelectionIndex<>(watches, watch -> watch.selection);
        }
        return index;
    }
}
