package io.ridgeline.runtime.time;

import io.ridgeline.engine.message.NodeMessage;
import io.ridgeline.runtime.thread.TimerThread;
import io.ridgeline.spi.PartitionId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongConsumer;

/// The ordered readers of this node that wait for closed times. They share their requests to the
/// coordinators, and are woken by the answers. Thread-safe.
public final class ClosedTimeWaiters {
    /// The time after which a request counts as lost.
    private static final Duration REPEAT_AFTER = Duration.ofMillis(100);

    /// The time for which a reader's report of stalled partitions counts.
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long ANNOUNCE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final SharedClock clock;
    private final TimerThread timer;
    private final Set<Runnable> waiting = ConcurrentHashMap.newKeySet();
    private final Map<PartitionId, Long> stalledAt = new ConcurrentHashMap<>();
    private final AtomicBoolean isWakeScheduled = new AtomicBoolean();
    private volatile long announcedAt = System.nanoTime() - ANNOUNCE_NANOS;
    private volatile LongConsumer shards = _ -> {};

    // Guarded by this.
    private long requested;
    private long requestedAt;
    private boolean isRepeatScheduled;

    ClosedTimeWaiters(SharedClock clock, TimerThread timer) {
        this.clock = clock;
        this.timer = timer;
    }

    /// Sends requests from now on.
    ///
    /// @param request asks all shards to have a time closed
    public void attach(LongConsumer request) {
        shards = request;
    }

    /// Wakes a reader whenever times were closed, and at intervals, until it is removed. Call this
    /// before looking at the closed times, so that none is missed.
    public void add(Runnable wake) {
        waiting.add(wake);
    }

    public void remove(Runnable wake) {
        waiting.remove(wake);
    }

    /// Has a time closed in all partitions, unless that was just requested. A reader repeats this
    /// each time it is woken.
    ///
    /// @param time the ordinal of an event, or a reading of the clock
    public synchronized void request(long time) {
        long now = System.nanoTime();
        if (time > requested || requested == 0 || now - requestedAt >= REPEAT_AFTER.toNanos()) {
            clock.raise(time);
            requested = clock.now();
            requestedAt = now;
            shards.accept(requested);
        }
        if (!isRepeatScheduled) {
            isRepeatScheduled = true;
            timer.schedule(REPEAT_AFTER, this::repeat);
        }
    }

    /// Asks the coordinators to tell this node of commits at once, for a subscriber that needs no
    /// closed times. Repeat it while the subscriber waits.
    public void announceSubscriber() {
        long now = System.nanoTime();
        if (now - announcedAt >= ANNOUNCE_NANOS) {
            announcedAt = now;
            shards.accept(NodeMessage.CloseRequest.NO_TIME);
        }
    }

    private void repeat() {
        synchronized (this) {
            isRepeatScheduled = false;
        }
        waiting.forEach(Runnable::run);
    }

    /// Called by a shard after a turn in which it has learned closed times.
    public void onClosed() {
        if (waiting.size() <= 2) {
            // Waking so few costs less than the switch to another thread.
            waiting.forEach(Runnable::run);
        } else if (isWakeScheduled.compareAndSet(false, true)) {
            timer.schedule(
                    Duration.ZERO,
                    () -> {
                        isWakeScheduled.set(false);
                        waiting.forEach(Runnable::run);
                    });
        }
    }

    /// Notes that a reader has waited for these partitions for seconds.
    public void onStalled(List<PartitionId> partitions) {
        long now = System.nanoTime();
        partitions.forEach(partition -> stalledAt.put(partition, now));
    }

    /// {@return the partitions that hold up ordered readers of this node, sorted}
    public List<PartitionId> stalledPartitions() {
        long now = System.nanoTime();
        stalledAt.values().removeIf(at -> now - at > REPORT_NANOS);
        return stalledAt.keySet().stream().sorted().toList();
    }
}
