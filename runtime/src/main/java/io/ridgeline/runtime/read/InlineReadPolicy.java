package io.ridgeline.runtime.read;

/// Decides whether the thread that receives short reads answers them itself (decision 41). That
/// saves two thread switches while the events are in memory. Reads that wait for the disk belong on
/// the pool, where they overlap and delay no connection.
///
/// The operating system does not say cheaply which pages it has cached, so the policy goes by the
/// duration of recent reads. Thread-safe; updates that race may be lost, which only delays a
/// decision.
final class InlineReadPolicy {
    /// The largest result takes less when it comes from memory.
    private static final long SLOW_NANOS = 1_000_000;

    /// The number of fast reads that make up for a slow one. A few reads are always slow, since
    /// their thread is preempted or a garbage collection runs.
    private static final int SLOW_COST = 16;

    private static final int DEBT_MAX = 8 * SLOW_COST;

    private volatile int debt;

    /// {@return whether most of the recent reads were fast}
    boolean admits() {
        return debt < DEBT_MAX / 2;
    }

    /// Notes the duration of a read, on whichever thread it ran.
    void onRead(long nanos) {
        int before = debt;
        if (nanos > SLOW_NANOS) {
            debt = Math.min(before + SLOW_COST, DEBT_MAX);
        } else if (before > 0) {
            debt = before - 1;
        }
    }
}
