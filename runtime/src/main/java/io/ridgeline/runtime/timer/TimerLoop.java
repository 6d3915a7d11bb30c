package io.ridgeline.runtime.timer;

import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.retention.RetentionClock;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.engine.state.Role;
import io.ridgeline.engine.timer.TimerGate;
import io.ridgeline.engine.timer.TimerScheduler;
import io.ridgeline.runtime.append.InternalAppend;
import io.ridgeline.runtime.call.UnaryResponses;
import io.ridgeline.runtime.context.AgreedTime;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.memory.MemoryShare;
import io.ridgeline.runtime.read.ReadService;
import io.ridgeline.runtime.read.ReadSnapshot;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.shard.PartitionTable;
import io.ridgeline.runtime.thread.TimerThread;
import io.ridgeline.spi.storage.StorageException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/// Runs the engine's [TimerScheduler] for each partition with timers that this node coordinates.
/// Its public methods are thread-safe, and do not block.
public final class TimerLoop {
    private static final Logger LOG = Logger.getLogger(TimerLoop.class);
    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final Duration WATCH_INTERVAL = Duration.ofSeconds(1);
    private static final long STATUS_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// The number of timers that one round fires, in all partitions.
    private static final int WRITES_PER_ROUND = 256;

    /// Timers stop firing while their unanswered writes have this part of the memory for appends.
    private static final int APPEND_MEMORY_DIVISOR = 4;

    /// In a backlog, the loop rests this many times as long as a round and its writes have taken.
    private static final int REST_FACTOR = 2;

    private static final long RESULT_WAIT_MILLIS = 20;

    /// The share of the heap for the timers that are due soon, and the size of one.
    private static final int HEAP_SHARE = 32;

    private static final int QUEUED_BYTES = 152;
    private static final int QUEUED_MIN = 4;

    /// The state of this node's timers.
    ///
    /// @param overdueSeconds the lateness of the earliest timer that has not fired
    /// @param held the number of due timers that wait for an operator
    /// @param loaded the number of timers in memory
    /// @param doubts the reasons why timers wait for an operator
    /// @param obstacle the reason why timers cannot fire at the moment; null if none is known
    public record Status(
            double overdueSeconds,
            long held,
            long loaded,
            List<String> doubts,
            @Nullable Obstacle obstacle) {}

    /// A failure that has lasted since some time.
    public record Obstacle(String cause, long sinceNanos) {}

    /// One epoch of a partition.
    private static final class Term {
        final CoordinatedLogs logs;
        final List<Partition> lineage;
        final List<Integer> histories;
        boolean isSearched;
        boolean hasTimers;
        @Nullable TimerScheduler scheduler;

        Term(CoordinatedLogs logs) {
            this.logs = logs;
            lineage = logs.owner().withAncestors();
            histories = readHistories();
        }

        private List<Integer> readHistories() {
            return lineage.stream().map(log -> log.published().history()).toList();
        }

        int loaded() {
            return scheduler == null ? 0 : scheduler.loaded();
        }

        boolean continuesIn(PartitionView state) {
            PartitionView begin = logs.begin();
            return isCoordinated(state)
                    && state.epoch() == begin.epoch()
                    && readHistories().equals(histories)
                    && Objects.equals(state.origin(), begin.origin());
        }
    }

    private final NodeContext context;
    private final ReadService reads;
    private final Resumptions resumptions;
    private final AgreedTime time;
    private final MemoryShare appendMemory;
    private final AtomicLong writingBytes = new AtomicLong();
    private final TimerThread thread;
    private final Queue<Runnable> results = new ConcurrentLinkedQueue<>();
    private final LongAdder fired = new LongAdder();
    private volatile Resumption resumption = Resumption.NONE;
    private volatile Status status = new Status(0, 0, 0, List.of(), null);

    // Used only by the thread of the loop.
    private final Map<Partition, Term> terms = new LinkedHashMap<>();
    private @Nullable Obstacle obstacle;
    private long statusAtNanos = System.nanoTime();
    private int rounds;

    /// The limit for the queue of the scheduler whose turn it is.
    private int queuedMax;

    TimerLoop(
            NodeContext context,
            ReadService reads,
            Resumptions resumptions,
            AgreedTime time,
            MemoryShare appendMemory) {
        this.context = context;
        this.reads = reads;
        this.resumptions = resumptions;
        this.time = time;
        this.appendMemory = appendMemory;
        thread = context.threads().timer("timers");
    }

    /// Begins the work in the background.
    public void start() {
        thread.schedule(Duration.ZERO, this::run);
        context.threads().timer("timers-watch").repeat(Duration.ZERO, WATCH_INTERVAL, this::watch);
    }

    /// {@return the state, which is about a second old}
    public Status status() {
        return status;
    }

    /// {@return the number of timers that this node has fired}
    public long fired() {
        return fired.sum();
    }

    /// Every node follows the time, since any may take over after a jump. Only a node with a doubt
    /// reads the register, so timers do not depend on its partition.
    private void watch() {
        try {
            Status last = status;
            if (time.read(resumption.stamp().acceptedMicros()).lead() > 0
                    || last.held > 0
                    || !last.doubts.isEmpty()) {
                resumption = resumptions.read(new ReadSnapshot(reads));
            }
        } catch (RefusedException | StorageException e) {
            LOG.debug("cannot tell whether timers were resumed", e);
        }
    }

    private void run() {
        Duration pause = PAUSE;
        try {
            if (context.hasPartitions() && !context.isStopping()) {
                long startedAt = System.nanoTime();
                if (round(context.partitions())) {
                    long rest = REST_FACTOR * (System.nanoTime() - startedAt);
                    pause = Duration.ofNanos(Math.min(rest, PAUSE.toNanos()));
                }
            }
        } catch (RuntimeException e) {
            LOG.error("internal error while firing timers", e);
            pause = WATCH_INTERVAL;
        } finally {
            thread.schedule(pause, this::run);
        }
    }

    /// {@return whether work is left that is due}
    private boolean round(PartitionTable table) {
        takeResults();
        Obstacle before = obstacle;
        obstacle = null;
        List<Term> active = activeTerms(table, before);
        RetentionClock.Reading now =
                active.isEmpty() ? RetentionClock.Reading.UNKNOWN : readTime(before);
        boolean hasMore =
                !now.equals(RetentionClock.Reading.UNKNOWN) && step(table, active, now, before);
        if (System.nanoTime() - statusAtNanos >= STATUS_NANOS) {
            publishStatus(table, active, now);
        }
        return hasMore;
    }

    private RetentionClock.Reading readTime(@Nullable Obstacle before) {
        try {
            RetentionClock.Reading now = time.read(resumption.stamp().acceptedMicros());
            if (now.equals(RetentionClock.Reading.UNKNOWN)) {
                meet("no majority of the nodes agrees on the time", before);
            }
            return now;
        } catch (RefusedException | StorageException e) {
            meet(causeOf(e, before), before);
            return RetentionClock.Reading.UNKNOWN;
        }
    }

    private List<Term> activeTerms(PartitionTable table, @Nullable Obstacle before) {
        terms.entrySet().removeIf(each -> !each.getValue().continuesIn(each.getKey().published()));
        List<Term> active = new ArrayList<>();
        for (Partition partition : table.all()) {
            PartitionView state = partition.published();
            if (!isCoordinated(state)) {
                continue;
            }
            Term term =
                    terms.computeIfAbsent(
                            partition, _ -> new Term(new CoordinatedLogs(table, partition, state)));
            try {
                if (!term.isSearched) {
                    term.hasTimers = term.logs.haveTimers();
                    term.isSearched = true;
                }
                if (term.hasTimers || partition.lastTimerSequence() >= 0) {
                    active.add(term);
                }
            } catch (RuntimeException e) {
                meet(causeOf(e, before), before);
            }
        }
        return active;
    }

    /// The start of the epoch must be confirmed, or the log could have timers beyond its watermark
    /// that this node has not ordered.
    private static boolean isCoordinated(PartitionView state) {
        return state.role() == Role.COORDINATING
                && state.readable()
                && state.watermark().epoch() == state.epoch()
                && state.end() == null
                && !state.isRestoring();
    }

    private boolean step(
            PartitionTable table,
            List<Term> active,
            RetentionClock.Reading now,
            @Nullable Obstacle before) {
        List<CompletableFuture<?>> writes = new ArrayList<>();
        boolean hasMore = false;
        // Each partition comes first in turn, since the round may end before the others.
        Collections.rotate(active, rounds++ % active.size());
        long loaded = active.stream().mapToLong(Term::loaded).sum();
        for (Term term : active) {
            loaded -= term.loaded();
            queuedMax = queueLimit(active.size(), loaded);
            try {
                TimerGate gate = resumption.gate(table, term.lineage, now);
                TimerScheduler scheduler = schedulerOf(term, gate);
                scheduler.step(
                        gate,
                        () -> writes.size() < WRITES_PER_ROUND && hasMemory(),
                        write -> writes.add(submit(term.logs.owner(), scheduler, write)));
                hasMore |= scheduler.hasMore();
            } catch (RuntimeException e) {
                meet(causeOf(e, before), before);
            }
            loaded += term.loaded();
        }
        if (hasMore) {
            CompletableFuture.allOf(writes.toArray(CompletableFuture[]::new))
                    .completeOnTimeout(null, RESULT_WAIT_MILLIS, TimeUnit.MILLISECONDS)
                    .join();
        }
        // Without a write, the timers that are due wait for earlier ones, or there is more to load.
        return hasMore && (!writes.isEmpty() || active.stream().noneMatch(TimerLoop::isWaiting));
    }

    private boolean hasMemory() {
        return writingBytes.get() < appendMemory.limitBytes() / APPEND_MEMORY_DIVISOR;
    }

    private static boolean isWaiting(Term term) {
        return term.scheduler != null && term.scheduler.isWaiting();
    }

    /// Half of the memory is divided equally. The other half goes to the partitions that need it.
    private static int queueLimit(int partitions, long loadedByOthers) {
        long half = Runtime.getRuntime().maxMemory() / HEAP_SHARE / QUEUED_BYTES / 2;
        return Math.clamp(
                Math.max(half / partitions, half - loadedByOthers), QUEUED_MIN, Integer.MAX_VALUE);
    }

    private TimerScheduler schedulerOf(Term term, TimerGate gate) {
        if (term.scheduler == null) {
            TimerScheduler.Limits limits =
                    new TimerScheduler.Limits(
                            () -> queuedMax,
                            WRITES_PER_ROUND,
                            64 << 10,
                            1_000,
                            TimeUnit.DAYS.toMinutes(365));
            term.scheduler = new TimerScheduler(term.logs, limits, gate);
        }
        return term.scheduler;
    }

    private CompletableFuture<?> submit(
            Partition partition, TimerScheduler scheduler, TimerScheduler.Write write) {
        long bytes = write.transaction().lengthBytes();
        Consumer<AppendResult> onResult = write.onResult();
        writingBytes.addAndGet(bytes);
        appendMemory.take(bytes);
        return InternalAppend.submit(partition, write.transaction(), write.conditions())
                .thenAccept(result -> {
                    appendMemory.release(bytes);
                    writingBytes.addAndGet(-bytes);
                    results.add(() -> {
                        long before = scheduler.fired();
                        onResult.accept(result);
                        fired.add(scheduler.fired() - before);
                    });
                });
    }

    private void takeResults() {
        for (Runnable result = results.poll(); result != null; result = results.poll()) {
            result.run();
        }
    }

    private String causeOf(RuntimeException failure, @Nullable Obstacle before) {
        if (before != null) {
            return before.cause;
        }
        Refusal refusal = UnaryResponses.refusal(failure);
        if (!context.isStopping()) {
            LOG.infof("timers will continue later: %s", refusal.message());
        }
        return "reading them fails with " + refusal.code();
    }

    private void meet(String cause, @Nullable Obstacle before) {
        obstacle = new Obstacle(cause, before == null ? System.nanoTime() : before.sinceNanos);
    }

    private void publishStatus(
            PartitionTable table, List<Term> active, RetentionClock.Reading now) {
        long earliest = Long.MAX_VALUE;
        long held = 0;
        long loaded = 0;
        SortedSet<String> doubts = new TreeSet<>();
        for (Term term : active) {
            doubts.addAll(resumption.doubts(table, term.lineage, now));
            if (term.scheduler != null) {
                earliest = Math.min(earliest, term.scheduler.earliestDue());
                held += term.scheduler.held();
                loaded += term.scheduler.loaded();
            }
        }
        statusAtNanos = System.nanoTime();
        status =
                new Status(
                        Math.max(0, now.wall() - earliest) / 1e6,
                        held,
                        loaded,
                        List.copyOf(doubts),
                        obstacle);
    }
}
