package io.ridgeline.runtime.group.feed;

import io.ridgeline.engine.group.dispatch.EventFeed;
import io.ridgeline.engine.group.leader.Group;
import io.ridgeline.engine.order.LogMerge;
import io.ridgeline.runtime.read.ReadService;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.spi.event.StreamKey;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// Finds and counts the events that a group has not handled (G8).
public final class LagSearch implements EventFeed.Sink {
    /// The number of events up to which a lag is exact.
    public static final int COUNTED_MAX = 1_000;

    private static final long SEARCH_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Covered covered;
    private final int countedMax;
    private final GroupFeed feed;
    private final Semaphore woken = new Semaphore(0);
    private long count;
    private long first = -1;
    private long firstMicros;
    private long last = -1;
    private long leftAtFirst;

    /// The events that wait.
    ///
    /// @param clearUpTo none of them is at or below this ordinal
    /// @param events their number; estimated unless `isComplete`
    /// @param firstMicros the time of the first one, since 1970
    /// @param last the ordinal of the last one that was found
    /// @param isComplete whether the search has reached the time at which it began
    /// @param problem the reason why the logs cannot be read; otherwise empty
    /// @param workNanos the time of the search, without its waits
    public record Lag(
            long clearUpTo,
            long events,
            long firstMicros,
            long last,
            boolean isComplete,
            String problem,
            long workNanos) {}

    private interface Covered {
        boolean test(StreamKey stream, long version, long ordinal);
    }

    /// @param countedMax the number of events after which the search ends
    public LagSearch(
            ReadService reads,
            GroupSelection selection,
            Group.Checkpoints checkpoints,
            int countedMax) {
        this(
                reads,
                selection,
                checkpoints.usesOrigin()
                        ? GroupOrigin.of(checkpoints.lowest(), checkpoints.origin())
                        : GroupOrigin.after(checkpoints.lowest()),
                List.of(),
                checkpoints::cover,
                countedMax);
    }

    private LagSearch(
            ReadService reads,
            GroupSelection selection,
            GroupOrigin origin,
            List<StreamKey> streams,
            Covered covered,
            int countedMax) {
        this.covered = covered;
        this.countedMax = countedMax;
        feed = new GroupFeed(reads, selection, origin, streams, woken::release);
    }

    /// {@return a search for the events that wait in parked streams, behind the checkpoints}
    ///
    /// @param parked the ordinal up to which each stream is handled; not empty
    public static LagSearch ofParked(
            ReadService reads,
            GroupSelection selection,
            Group.Checkpoints checkpoints,
            Map<StreamKey, Long> parked) {
        return new LagSearch(
                reads,
                selection,
                GroupOrigin.after(Collections.min(parked.values())),
                List.copyOf(parked.keySet()),
                (stream, version, ordinal) ->
                        ordinal <= parked.getOrDefault(stream, Long.MAX_VALUE)
                                || !checkpoints.cover(stream, version, ordinal),
                COUNTED_MAX);
    }

    /// Searches up to a time, and blocks for at most a few seconds.
    public Lag run(long goal) {
        long began = System.nanoTime();
        long workNanos = 0;
        String problem = "";
        try {
            while (feed.reached() < goal && count < countedMax && workNanos < SEARCH_NANOS) {
                long before = System.nanoTime();
                LogMerge.Pause pause = feed.read(this, goal);
                long now = System.nanoTime();
                workNanos += now - before;
                if (pause != LogMerge.Pause.YIELDED
                        && feed.reached() < goal
                        && (now - began > WAIT_NANOS
                                || !woken.tryAcquire(WAIT_NANOS, TimeUnit.NANOSECONDS))) {
                    problem =
                            "partitions %s do not answer; see 'ridgeline status'"
                                    .formatted(feed.awaitedPartitions());
                    break;
                }
            }
        } catch (RefusedException e) {
            problem = e.refusal().message();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        boolean isComplete = feed.reached() >= goal;
        Lag lag =
                new Lag(
                        count == 0 ? feed.reached() : first - 1,
                        isComplete ? count : estimate(),
                        firstMicros,
                        last,
                        isComplete,
                        problem,
                        workNanos);
        feed.close();
        return lag;
    }

    /// Assumes that the rest of the logs matches as often as the part that was searched.
    private long estimate() {
        long left = feed.eventsLeft();
        return count < 2
                ? count
                : count
                        + Math.round(
                                left
                                        * Math.min(
                                                1,
                                                (count - 1.0) / Math.max(1, leftAtFirst - left)));
    }

    @Override
    public boolean accept(StreamKey stream, long version, long ordinal, Supplier<byte[]> payload) {
        if (!covered.test(stream, version, ordinal)) {
            if (count++ == 0) {
                first = ordinal;
                firstMicros = feed.eventMicros();
                leftAtFirst = feed.eventsLeft();
            }
            last = ordinal;
        }
        return count < countedMax;
    }
}
