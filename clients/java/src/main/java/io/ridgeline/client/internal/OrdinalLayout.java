package io.ridgeline.client.internal;

/// The bits of an ordinal, as `Ordinals` of the SPI defines them. Responses to appends have only
/// the last ordinal, so the client derives the rest.
public final class OrdinalLayout {
    private static final long TIME_MIN = 1L << 58;
    private static final int COUNTER_BITS = 10;
    private static final int TICK_SHIFT = 17;
    private static final int TICK_MICROS = 32;
    private static final long ORIGIN_MICROS = 1_577_836_800_000_000L;
    private static final int SEQUENCE_BITS = 36;

    private OrdinalLayout() {}

    /// {@return the ordinal of an event without a commit time}
    public static long untimed(int partition, long sequence) {
        return (long) partition << SEQUENCE_BITS | sequence;
    }

    /// {@return the commit time in an ordinal, in microseconds since 1970; 0 if it has none}
    public static long commitMicros(long ordinal) {
        return ordinal < TIME_MIN ? 0 : ORIGIN_MICROS + (ordinal >> TICK_SHIFT) * TICK_MICROS;
    }

    /// {@return the ordinal of an event of a transaction}
    ///
    /// @param last the ordinal of its last event
    /// @param count the number of its events
    /// @param place the position of the event, from 0
    public static long ofEvent(long last, int count, int place) {
        return last < TIME_MIN
                ? last - (count - 1 - place)
                : last - distance(count - 1) + distance(place);
    }

    /// A transaction continues in the next tick after each 1,024 events.
    private static long distance(int place) {
        return ((long) (place >> COUNTER_BITS) << TICK_SHIFT) + (place & ((1 << COUNTER_BITS) - 1));
    }

    /// {@return the ordinal}
    ///
    /// @throws IllegalArgumentException if it is negative
    public static long checked(long ordinal) {
        if (ordinal < 0) {
            throw new IllegalArgumentException("ordinal " + ordinal + " is below 0");
        }
        return ordinal;
    }
}
