package io.ridgeline.runtime.retention;

import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.group.GroupService;
import io.ridgeline.runtime.read.ReadService;
import io.ridgeline.runtime.read.log.ConfirmedLog;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Query;
import io.ridgeline.spi.event.Trim;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.Selection;
import io.ridgeline.spi.storage.StorageException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jboss.logging.Logger;

/// Frees the events of held trims once no consumer group needs them (decision 30). Each node does
/// this for the partitions that it coordinates. Thread-safe; no method blocks.
///
/// It keeps nothing that the logs do not have. It looks at each new trim once, and passes over the
/// older ones, newest first, as long as any of them holds events.
final class TrimReleaser {
    private static final Logger LOG = Logger.getLogger(TrimReleaser.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final long ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(15);

    /// The pause after a pass is at least this many times as long as its work.
    private static final int PAUSE_FACTOR = 10;

    private static final int PAGE_BYTES = 16 << 10;

    /// A release counts, too, since it may have overtaken one that has freed more.
    private static final Selection MARKED =
            new Selection(
                    List.of(),
                    new Query(
                            Stream.of(Trim.Kind.HELD, Trim.Kind.FORCED, Trim.Kind.RELEASE)
                                    .map(kind -> new Query.Item(List.of(), List.of(kind.tag())))
                                    .toList()));

    private final NodeContext context;
    private final ReadService reads;
    private final GroupService groups;
    private final Map<PartitionId, Progress> progress = new ConcurrentHashMap<>();

    TrimReleaser(NodeContext context, ReadService reads, GroupService groups) {
        this.context = context;
        this.reads = reads;
        this.groups = groups;
    }

    void start() {
        context.threads().timer("trim-release").repeat(INTERVAL, INTERVAL, this::run);
    }

    /// {@return the groups for which trimmed events are kept}
    Stream<RetentionLoop.Wait> waits() {
        return progress.values().stream().flatMap(each -> each.waits.values().stream());
    }

    private void run() {
        if (context.isStopping() || !context.hasPartitions()) {
            return;
        }
        for (Partition partition : context.partitions().all()) {
            PartitionView state = partition.published();
            try {
                if (!context.self().equals(partition.coordinator())
                        || !state.readable()
                        || state.isRestoring()) {
                    progress.remove(partition.id());
                } else if (ConfirmedLog.of(partition, state).mayHaveTrims()) {
                    progress.compute(
                                    partition.id(),
                                    (_, known) ->
                                            known != null && known.history == state.history()
                                                    ? known
                                                    : new Progress(state))
                            .advance(ConfirmedLog.of(partition, state), state.lastSequence());
                }
            } catch (RefusedException | StorageException e) {
                LOG.debugf(e, "trimmed events of partition %s will be freed later", partition.id());
            }
        }
    }

    /// The place in the trims of one partition. Only [#waits] is read by other threads.
    private final class Progress {
        final int history;
        final Map<String, RetentionLoop.Wait> waits = new ConcurrentHashMap<>();

        /// The groups that have held events since the pass began.
        private final Set<String> holders = new HashSet<>();

        /// The sequence of the next new trim.
        private long next;

        /// The lowest sequence that the next pass must reach.
        private long oldestHeld = Long.MAX_VALUE;

        /// The present pass goes from the first of these sequences down to the second.
        private long passNext;

        private long passLast;
        private long passWorkNanos;
        private long pauseNanos;
        private long passEndedNanos = System.nanoTime();

        Progress(PartitionView state) {
            history = state.history();
            next = state.lastSequence() + 1;
            passNext = state.lastSequence();
        }

        void advance(ConfirmedLog log, long lastSequence) {
            long began = System.nanoTime();
            while (next <= lastSequence && System.nanoTime() - began < ROUND_NANOS) {
                List<Entry> page = log.select(MARKED, next, Direction.FORWARD, PAGE_BYTES);
                if (!release(log, page)) {
                    // The group is probably just about to store its checkpoint.
                    pauseNanos = PAUSE_FACTOR * passWorkNanos;
                }
                next =
                        (page.isEmpty()
                                        ? lastSequence
                                        : page.getLast().transaction().lastSequence())
                                + 1;
            }
            if (passNext < passLast && oldestHeld < next && began - passEndedNanos >= pauseNanos) {
                passNext = next - 1;
                passLast = oldestHeld;
                passWorkNanos = 0;
                oldestHeld = Long.MAX_VALUE;
                holders.clear();
            }
            if (passNext >= passLast) {
                continuePass(log);
            }
        }

        private void continuePass(ConfirmedLog log) {
            long began = System.nanoTime();
            while (passNext >= passLast && System.nanoTime() - began < ROUND_NANOS) {
                List<Entry> page = log.select(MARKED, passNext, Direction.BACKWARD, PAGE_BYTES);
                boolean _ = release(log, page);
                passNext = page.isEmpty() ? -1 : page.getLast().transaction().firstSequence() - 1;
            }
            passEndedNanos = System.nanoTime();
            passWorkNanos += passEndedNanos - began;
            if (passNext < passLast) {
                waits.keySet().retainAll(holders);
                pauseNanos =
                        Math.max(
                                PAUSE_FACTOR * passWorkNanos,
                                Math.min(PAUSE_NANOS_MAX, pauseNanos + INTERVAL.toNanos()));
            }
        }

        /// @return whether all events of these trims are freed
        private boolean release(ConfirmedLog log, List<Entry> candidates) {
            ReleaseBatch.Result result =
                    new ReleaseBatch(context, reads, groups).release(log, candidates);
            oldestHeld = Math.min(oldestHeld, result.oldestHeld());
            holders.addAll(result.holders());
            result.holders()
                    .forEach(group ->
                            waits.putIfAbsent(
                                    group, new RetentionLoop.Wait(group, System.nanoTime())));
            return result.oldestHeld() == Long.MAX_VALUE;
        }
    }
}
