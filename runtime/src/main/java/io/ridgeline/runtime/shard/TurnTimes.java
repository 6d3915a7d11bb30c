package io.ridgeline.runtime.shard;

import io.ridgeline.runtime.trace.PhaseTimes;
import io.ridgeline.runtime.trace.WritePhase;

/// The steps of one turn of a [ShardLoop], as times of [System#nanoTime]. They are set as the turn
/// ends.
public final class TurnTimes {
    long startedAt;
    long orderedAt;
    long sentAt;
    long syncedAt;

    /// Adds the phases of a write that this turn has ordered, and whose watermark has just been
    /// published.
    ///
    /// @param confirmedAt the time at which a quorum had it
    public PhaseTimes addTo(PhaseTimes times, long confirmedAt) {
        return times.add(WritePhase.ORDER, orderedAt)
                .add(WritePhase.REPLICATE, sentAt)
                .add(WritePhase.FSYNC, syncedAt)
                .add(WritePhase.QUORUM, confirmedAt)
                .add(WritePhase.CONFIRM, System.nanoTime());
    }
}
