package io.ridgeline.spi.event;

import io.ridgeline.spi.PartitionId;

/// The arithmetic of ordinals: the positive 64-bit numbers that give all events of a cluster one
/// order. The *commit time* of a transaction is the ordinal of its first event.
///
/// An ordinal is a reading of a hybrid logical clock (Kulkarni and others, 2014):
///
/// ```
/// 46 bits  ticks of 32 µs since 2020, which last until 2091
///  7 bits  number of the coordinator's node, so that no two nodes assign the same ordinal
/// 10 bits  counter
/// ```
///
/// The events of a transaction have consecutive ordinals. Only a transaction of more than 1,024
/// events continues in the next ticks of its node, so that events of other partitions can be
/// between its parts.
///
/// An event from before log version 6 has no commit time. Its ordinal is `partition << 36 |
/// sequence`, which is below [#TIME_MIN].
public final class Ordinals {
    /// The lowest commit time, in March 2022. A clock that is further behind counts from here.
    public static final long TIME_MIN = 1L << 58;

    /// The number of nodes that ordinals can tell apart.
    public static final int NODES_MAX = 128;

    private static final int COUNTER_BITS = 10;
    private static final int COUNTERS = 1 << COUNTER_BITS;
    private static final int TICK_SHIFT = 17;
    private static final long TICK = 1L << TICK_SHIFT;
    private static final int TICK_MICROS = 32;
    private static final long ORIGIN_MICROS = 1_577_836_800_000_000L;
    private static final long MICROS_MAX =
            ORIGIN_MICROS + (Long.MAX_VALUE >> TICK_SHIFT) * TICK_MICROS;
    private static final int SEQUENCE_BITS = 36;

    private Ordinals() {}

    /// {@return the ordinal of an event, with or without a commit time}
    ///
    /// @param place the position of the event in its transaction, from 0
    public static long of(PartitionId partition, Transaction transaction, int place) {
        long commitTime = transaction.commitTime();
        return commitTime == 0
                ? untimed(partition, transaction.firstSequence() + place)
                : ofEvent(commitTime, place);
    }

    /// {@return the ordinal of an event without a commit time}
    public static long untimed(PartitionId partition, long sequence) {
        return (long) partition.value() << SEQUENCE_BITS | sequence;
    }

    /// {@return the ordinal of an event of a transaction with a commit time}
    ///
    /// @param place the position of the event in its transaction, from 0
    public static long ofEvent(long commitTime, int place) {
        return commitTime
                + ((long) (place >> COUNTER_BITS) << TICK_SHIFT)
                + (place & (COUNTERS - 1));
    }

    /// {@return whether an ordinal is a reading of the clock}
    public static boolean isTimed(long ordinal) {
        return ordinal >= TIME_MIN;
    }

    /// {@return the lowest commit time above an ordinal that a node may give a transaction}
    ///
    /// @param node the number of the node, below [#NODES_MAX]
    /// @param events the number of events of the transaction
    public static long next(long ordinal, int node, int events) {
        long first = (ordinal & -TICK) | (long) node << COUNTER_BITS;
        if (ordinal < first) {
            return first;
        }
        return ordinal + events < first + COUNTERS ? ordinal + 1 : first + TICK;
    }

    /// {@return the lowest ordinal at a time, which is rounded down to a tick} Times outside the
    /// range of ordinals count as its ends.
    ///
    /// @param micros microseconds since 1970
    public static long atMicros(long micros) {
        long ticks = (Math.clamp(micros, ORIGIN_MICROS, MICROS_MAX) - ORIGIN_MICROS) / TICK_MICROS;
        return Math.max(TIME_MIN, ticks << TICK_SHIFT);
    }

    /// {@return the highest ordinal at a time}
    ///
    /// @param micros microseconds since 1970
    public static long lastAtMicros(long micros) {
        return atMicros(micros) + (TICK - 1);
    }

    /// {@return the time of an ordinal, in microseconds since 1970} Only for a [timed][#isTimed]
    /// one.
    public static long toMicros(long ordinal) {
        return ORIGIN_MICROS + (ordinal >> TICK_SHIFT) * TICK_MICROS;
    }

    /// {@return the difference between two ordinals that are a duration apart}
    public static long spanOf(long micros) {
        return (micros / TICK_MICROS) << TICK_SHIFT;
    }
}
