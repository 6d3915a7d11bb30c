package io.ridgeline.engine.timer;

import io.ridgeline.engine.retention.RetentionClock;
import io.ridgeline.spi.PartitionId;
import java.util.Map;

/// Decides whether a timer is due, and whether it has to wait for an operator.
///
/// @param time the time of a majority (J2)
/// @param doubtfulUpTo for each log that a restore or a loss has put in doubt, the last sequence
///   whose timer waits
/// @param resumedOrdinal the last ordinal at which an operator has resumed timers; −1 if none has
public record TimerGate(
        RetentionClock.Reading time, Map<PartitionId, Long> doubtfulUpTo, long resumedOrdinal) {
    /// {@return whether a due time has come}
    public boolean isDue(long dueMicros) {
        return dueMicros <= time.wall();
    }

    /// {@return whether a timer waits for an operator once it is due} (J5)
    public boolean holds(TimerRecord timer) {
        return timer.sequence() <= doubtfulUpTo.getOrDefault(timer.log(), -1L)
                || (timer.setting().isPaused() && timer.commitTime() > resumedOrdinal)
                || dependsOnJump(timer.setting());
    }

    /// A delay that began after the last jump passes in running time, whatever the clocks say.
    private boolean dependsOnJump(TimerSetting timer) {
        return time.lead() > 0
                && !(timer.isDelay() && timer.requestMicros() >= time.wall() - time.sinceJump());
    }

    /// {@return whether this may release a timer that an earlier gate has held}
    boolean differsFrom(TimerGate earlier) {
        return time.lead() != earlier.time.lead()
                || resumedOrdinal != earlier.resumedOrdinal
                || !doubtfulUpTo.equals(earlier.doubtfulUpTo);
    }
}
