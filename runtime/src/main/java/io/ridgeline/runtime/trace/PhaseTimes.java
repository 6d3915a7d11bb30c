package io.ridgeline.runtime.trace;

/// The phases that a write went through, without gaps or overlaps. All times are those of
/// [System#nanoTime].
public final class PhaseTimes {
    private static final int PHASES = WritePhase.values().length;

    private final WritePhase[] phases = new WritePhase[PHASES];
    private final long[] boundaries = new long[PHASES + 1];
    private int count;

    /// Receives a phase.
    public interface Visitor {
        /// Called for each phase, in order.
        void visit(WritePhase phase, long startedAt, long endedAt);
    }

    /// @param arrivedAt the start of the first phase
    public PhaseTimes(long arrivedAt) {
        boundaries[0] = arrivedAt;
    }

    /// Adds a phase. It is empty if it ended before the previous one.
    public PhaseTimes add(WritePhase phase, long endedAt) {
        boundaries[count + 1] = endedAt() + Math.max(0, endedAt - endedAt());
        phases[count++] = phase;
        return this;
    }

    /// Visits all phases.
    public void forEach(Visitor visitor) {
        for (int i = 0; i < count; i++) {
            visitor.visit(phases[i], boundaries[i], boundaries[i + 1]);
        }
    }

    /// {@return the sum of all phases}
    public long totalNanos() {
        return endedAt() - boundaries[0];
    }

    long endedAt() {
        return boundaries[count];
    }
}
