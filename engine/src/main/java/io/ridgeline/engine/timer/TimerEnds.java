package io.ridgeline.engine.timer;

import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import java.util.Optional;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Finds the transactions that have ended timers. It keeps the last one, since a request can end a
/// thousand timers. Not thread-safe.
public final class TimerEnds {
    private final BiFunction<StreamKey, Long, Optional<Transaction>> reader;
    private @Nullable Transaction last;

    /// @param reader returns the transaction with a version of a stream, or the next one
    public TimerEnds(BiFunction<StreamKey, Long, Optional<Transaction>> reader) {
        this.reader = reader;
    }

    /// {@return the transaction that has fired, cancelled or replaced a timer}
    public Optional<Transaction> of(TimerRecord timer) {
        Transaction known = last;
        int place = known == null ? -1 : known.streams().indexOf(timer.records());
        if (known != null && place >= 0 && known.firstVersion(place) == timer.version() + 1) {
            return Optional.of(known);
        }
        Optional<Transaction> end = reader.apply(timer.records(), timer.version() + 1);
        last = end.orElse(known);
        return end;
    }
}
