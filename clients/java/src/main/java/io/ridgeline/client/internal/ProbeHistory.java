package io.ridgeline.client.internal;

import java.util.concurrent.TimeUnit;

/// The recent probes of one node by the [NodeSurvey]. Time is counted in ticks of a tenth of a
/// second, so a pause of this process is a single late answer.
final class ProbeHistory {
    private static final int TICKS_PER_SECOND = 10;
    private static final int WATCH_TICKS = 3 * TICKS_PER_SECOND;
    private static final int WITNESS_AFTER_TICKS = 2 * TICKS_PER_SECOND;
    private static final int RECOVERY_TICKS = 10 * TICKS_PER_SECOND;
    private static final int LAST_FIVE_SECONDS = 0b11111;

    /// TCP waits 200 ms before it repeats a lost packet, and a probe runs into the first half.
    private static final long LATE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /// With more traffic, a probe may be late because it queues behind that.
    private static final long BYTES_PER_SECOND_MAX = 1 << 20;

    private int ticks;
    private int watchTicks;
    private int watchedForTicks;
    private int pauseTicks;
    private int doubtTicks;
    private long recentBytes;

    /// Bit n is set if an answer was late n seconds ago.
    private int lateSeconds;

    private long shortestNanos = Long.MAX_VALUE;
    private long sentAtNanos;
    private boolean isProbing;
    private Answer last = Answer.NONE;

    private enum Answer {
        NONE,
        WELL,
        SICK
    }

    /// Has the node probed for the next seconds.
    void watch() {
        watchTicks = WATCH_TICKS;
    }

    /// @param bytes the traffic with the node since the last tick
    void tick(long bytes, long nowNanos) {
        recentBytes += bytes - recentBytes / TICKS_PER_SECOND;
        if (++ticks == TICKS_PER_SECOND) {
            ticks = 0;
            lateSeconds = (lateSeconds << 1) & LAST_FIVE_SECONDS;
        }
        if (isProbing) {
            noteTrip(nowNanos - sentAtNanos);
        }
        watchTicks = Math.max(0, watchTicks - 1);
        pauseTicks = Math.max(0, pauseTicks - 1);
        watchedForTicks = watchTicks == 0 ? 0 : Math.min(watchedForTicks + 1, WITNESS_AFTER_TICKS);
        last = watchTicks == 0 ? Answer.NONE : last;
        boolean isLate = last == Answer.NONE || Integer.bitCount(lateSeconds) > 1;
        doubtTicks = isLate && doubtTicks > 0 ? RECOVERY_TICKS : Math.max(0, doubtTicks - 1);
    }

    /// {@return whether a probe is due} If so, it counts as sent.
    boolean beginProbe(long nowNanos) {
        if (isProbing || watchTicks == 0 || pauseTicks > 0) {
            return false;
        }
        isProbing = true;
        sentAtNanos = nowNanos;
        return true;
    }

    void onAnswer(boolean isSick, long nowNanos) {
        shortestNanos = Math.min(shortestNanos, nowNanos - sentAtNanos);
        noteTrip(nowNanos - sentAtNanos);
        end(isSick ? Answer.SICK : Answer.WELL);
    }

    void onFailure() {
        end(Answer.NONE);
    }

    private void end(Answer answer) {
        isProbing = false;
        last = answer;
        pauseTicks = answer == Answer.WELL ? 0 : TICKS_PER_SECOND;
    }

    /// The distance to the node does not count, once it is known.
    private void noteTrip(long nanos) {
        long distance = shortestNanos == Long.MAX_VALUE ? LATE_NANOS : shortestNanos;
        if (nanos - distance >= LATE_NANOS && recentBytes <= BYTES_PER_SECOND_MAX) {
            lateSeconds |= 1;
            watch();
        }
    }

    boolean saysSick() {
        return last == Answer.SICK;
    }

    boolean isWell() {
        return last == Answer.WELL;
    }

    /// {@return whether other nodes should be probed for comparison}
    boolean isSuspicious() {
        return saysSick() || (lateSeconds != 0 && watchTicks > 0);
    }

    boolean isOftenLate() {
        return Integer.bitCount(lateSeconds) >= 3;
    }

    /// {@return whether the node has been probed for a while, and was late once at most}
    boolean isPunctual() {
        return isWell()
                && watchedForTicks == WITNESS_AFTER_TICKS
                && Integer.bitCount(lateSeconds) <= 1;
    }

    /// Has the node prove itself for a while. One that says it is sick does so before it says that
    /// it is well.
    void doubt() {
        doubtTicks = RECOVERY_TICKS;
    }

    boolean hasRecovered() {
        return doubtTicks == 0 && isPunctual();
    }
}
