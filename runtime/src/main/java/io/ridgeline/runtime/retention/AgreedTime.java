package io.ridgeline.runtime.retention;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.engine.retention.RetentionClock;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.time.SharedClock;
import io.ridgeline.spi.storage.EventStorage;
import io.ridgeline.spi.storage.StorageException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.function.Supplier;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/// This node's [RetentionClock], which outlasts restarts in the storage's value `retention-clock`:
/// its state as three u64. Thread-safe; all methods may block.
final class AgreedTime {
    private static final Logger LOG = Logger.getLogger(AgreedTime.class);
    private static final String NAME = "retention-clock";

    private final SharedClock clocks;
    private final boolean trustsJumps;
    private final Supplier<EventStorage> storage;
    private final RunningTime running = RunningTime.ofThisMachine();
    private @Nullable RetentionClock clock;
    private RetentionClock.@Nullable State saved;

    AgreedTime(SharedClock clocks, boolean trustsJumps, Supplier<EventStorage> storage) {
        this.trustsJumps = trustsJumps;
        this.clocks = clocks;
        this.storage = storage;
    }

    /// {@return the time by which events age}
    ///
    /// @param confirmedMicros the time that an operator has last confirmed; 0 if that is not known
    synchronized RetentionClock.Reading read(long confirmedMicros) {
        if (clocks.nodes() == 0) {
            return RetentionClock.Reading.UNKNOWN;
        }
        if (clock == null) {
            saved =
                    storage.get()
                            .read(NAME)
                            .map(value ->
                                    new RetentionClock.State(
                                            value.getLong(), value.getLong(), value.getLong()))
                            .orElse(null);
            clock = new RetentionClock(saved);
        }
        RetentionClock.Reading reading =
                clock.read(
                        clocks.walls(),
                        clocks.nodes(),
                        running.micros(),
                        trustsJumps ? clocks.ownWallMicros() : confirmedMicros);
        RetentionClock.State state = clock.state();
        if (state != null
                && (saved == null
                        || saved.lead() != state.lead()
                        || Math.abs(state.wall() - saved.wall())
                                > RetentionClock.TOLERANCE_MICROS)) {
            save(state);
        }
        return reading;
    }

    private void save(RetentionClock.State state) {
        try {
            storage.get()
                    .write(
                            NAME,
                            ByteBuffer.allocate(3 * Long.BYTES)
                                    .putLong(state.wall())
                                    .putLong(state.lead())
                                    .putLong(state.jumpedTo())
                                    .flip());
            saved = state;
        } catch (StorageException e) {
            // Retention must go on, since a full disk is the usual reason. The next reading tries
            // again.
            LOG.debug("cannot save the clock of retention", e);
        }
    }

    /// {@return the doubt about a reading, for operators; empty if there is none}
    static Optional<String> doubt(RetentionClock.Reading reading) {
        Duration lead = Duration.of(reading.lead(), ChronoUnit.MICROS);
        return lead.isZero()
                ? Optional.empty()
                : Optional.of(
                        "retention ages events only by the running time, because the clock has jumped ahead by %dd %dh %dmin, or the node was stopped for that long"
                                .formatted(
                                        lead.toDays(), lead.toHoursPart(), lead.toMinutesPart()));
    }

    static RefusedException noMajority() {
        return RefusedException.of(
                ErrorCode.NOT_READY,
                "no majority of the nodes agrees on the time, so no event expires; start the missing nodes, or correct their clocks");
    }
}
