package io.ridgeline.kurrentdb.persistent;

import com.google.protobuf.ByteString;
import java.util.LinkedHashMap;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.function.LongSupplier;

/// Reserves each id for one event, until the consumer has answered every delivery of it. A consumer
/// names an event only by its id, which events under other partition keys may have, too. Not
/// thread-safe.
final class OpenIds {
    /// A consumer need not answer a delivery that has timed out, so the oldest ones are forgotten.
    /// This is many times the size of its buffer.
    private static final int RESERVATIONS_MAX = 10_000;

    private static final class Reservation {
        final long ordinal;
        int unanswered;

        /// The time since which only late answers are expected; empty while the event is open.
        OptionalLong closedAtNanos = OptionalLong.empty();

        Reservation(long ordinal) {
            this.ordinal = ordinal;
        }
    }

    private final SequencedMap<ByteString, Reservation> reservations = new LinkedHashMap<>();
    private final long graceNanos;
    private final LongSupplier clock;

    /// @param graceNanos the time for which a late answer is expected
    /// @param clock like [System#nanoTime]
    OpenIds(long graceNanos, LongSupplier clock) {
        this.graceNanos = graceNanos;
        this.clock = clock;
    }

    /// Counts a delivery, unless the id is reserved for another event.
    ///
    /// @return whether the event may be sent
    boolean reserve(ByteString id, long ordinal) {
        Reservation reservation = reservations.get(id);
        if (reservation == null || reservation.ordinal != ordinal) {
            if (!isFree(id)) {
                return false;
            }
            reservation = new Reservation(ordinal);
        }
        reservation.unanswered++;
        reservation.closedAtNanos = OptionalLong.empty();
        reservations.putLast(id, reservation);
        if (reservations.size() > RESERVATIONS_MAX) {
            reservations.entrySet().stream()
                    .filter(each -> each.getValue().closedAtNanos.isPresent())
                    .findFirst()
                    .ifPresent(oldest -> reservations.remove(oldest.getKey()));
        }
        return true;
    }

    /// {@return whether any event with an id may be sent}
    boolean isFree(ByteString id) {
        Reservation reservation = reservations.get(id);
        return reservation == null
                || (reservation.closedAtNanos.isPresent()
                        && clock.getAsLong() - reservation.closedAtNanos.getAsLong() >= graceNanos);
    }

    /// Counts an answer.
    ///
    /// @return the ordinal of its event; empty if no answer with this id is expected
    OptionalLong onAnswered(ByteString id) {
        Reservation reservation = reservations.get(id);
        if (reservation == null) {
            return OptionalLong.empty();
        }
        onClosed(id);
        if (--reservation.unanswered == 0) {
            reservations.remove(id);
        }
        return OptionalLong.of(reservation.ordinal);
    }

    /// Notes that the event with an id is not waited for any more, as after a timeout.
    void onClosed(ByteString id) {
        Reservation reservation = reservations.get(id);
        if (reservation != null) {
            reservation.closedAtNanos = OptionalLong.of(clock.getAsLong());
        }
    }
}
