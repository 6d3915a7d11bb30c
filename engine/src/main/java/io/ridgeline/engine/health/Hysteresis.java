package io.ridgeline.engine.health;

/// Turns flickering symptoms into a diagnosis that seldom changes (U4, U5).
final class Hysteresis {
    private static final long SECOND = 1_000_000_000;

    /// Longer than it takes the figures of the peers to show that they are affected, too.
    private static final long ONSET_NANOS = 2 * SECOND;

    private static final long HOLD_NANOS = 10 * SECOND;
    private static final long HOLD_NANOS_MAX = 64 * HOLD_NANOS;

    /// Symptoms that end this soon may have been caused by the work that the node gave away.
    private static final long BRIEF_NANOS = 10 * SECOND;

    /// The time without a diagnosis after which earlier ones are forgotten.
    private static final long MEMORY_NANOS = 3_600 * SECOND;

    private Diagnosis diagnosis = Diagnosis.WELL;
    private long holdNanos = HOLD_NANOS;

    /// The time with symptoms minus that without. Lost packets come and go.
    private long onsetNanos;

    private long updatedAt;
    private long symptomAt;
    private long changedAt;

    Hysteresis(long nowNanos) {
        updatedAt = nowNanos;
        changedAt = nowNanos;
    }

    Diagnosis update(Diagnosis symptom, long nowNanos) {
        long elapsed = nowNanos - updatedAt;
        updatedAt = nowNanos;
        onsetNanos =
                Math.clamp(onsetNanos + (symptom.isWell() ? -elapsed : elapsed), 0, ONSET_NANOS);
        if (symptom.isWell()) {
            if (!diagnosis.isWell()) {
                recoverIfDue(nowNanos);
            }
        } else if (!diagnosis.isWell()) {
            diagnosis = symptom;
            symptomAt = nowNanos;
        } else if (onsetNanos == ONSET_NANOS) {
            holdNanos = nowNanos - changedAt > MEMORY_NANOS ? HOLD_NANOS : holdNanos;
            diagnosis = symptom;
            symptomAt = nowNanos;
            changedAt = nowNanos;
        }
        return diagnosis;
    }

    private void recoverIfDue(long nowNanos) {
        boolean wasBrief = symptomAt - changedAt < BRIEF_NANOS;
        if (nowNanos - symptomAt >= (wasBrief ? holdNanos : HOLD_NANOS)) {
            holdNanos = wasBrief ? Math.min(4 * holdNanos, HOLD_NANOS_MAX) : HOLD_NANOS;
            diagnosis = Diagnosis.WELL;
            changedAt = nowNanos;
        }
    }
}
