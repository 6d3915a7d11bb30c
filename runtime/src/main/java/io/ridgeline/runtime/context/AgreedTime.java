package io.ridgeline.runtime.context;

import io.ridgeline.engine.retention.RetentionClock;
import io.ridgeline.runtime.cluster.PeerMessageType;
import io.ridgeline.runtime.time.RunningTime;
import io.ridgeline.runtime.time.SharedClock;
import io.ridgeline.spi.storage.EventStorage;
import io.ridgeline.spi.storage.StorageException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.function.Supplier;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/// A [RetentionClock] of this node, which outlasts restarts in a value of the storage: its state as
/// three u64. Thread-safe; all methods may block.
public final class AgreedTime {
    private static final Logger LOG = Logger.getLogger(AgreedTime.class);

    private final String name;
    private final SharedClock clocks;
    private final boolean trustsJumps;
    private final ClockWitnesses witnesses;
    private final Supplier<EventStorage> storage;
    private final RunningTime running = RunningTime.ofThisMachine();
    private @Nullable RetentionClock clock;
    private RetentionClock.@Nullable State saved;

    /// @param name that of the value in the storage
    /// @param type that of the messages with which nodes compare this clock
    public AgreedTime(
            String name,
            PeerMessageType type,
            NodeContext context,
            Supplier<EventStorage> storage) {
        this.name = name;
        trustsJumps = context.wallClock().isTrusted();
        clocks = context.time().clock();
        witnesses = new ClockWitnesses(context, type);
        this.storage = storage;
    }

    /// {@return the time of a majority}
    ///
    /// @param confirmedMicros the time that an operator has last confirmed; 0 if that is not known
    public synchronized RetentionClock.Reading read(long confirmedMicros) {
        if (clocks.nodes() == 0) {
            return RetentionClock.Reading.UNKNOWN;
        }
        if (clock == null) {
            saved =
                    storage.get()
                            .read(name)
                            .map(value ->
                                    new RetentionClock.State(
                                            value.getLong(), value.getLong(), value.getLong()))
                            .orElse(null);
            clock = new RetentionClock(saved);
        }
        long witnessed = witnesses.confirmedMicros(clocks.nodes());
        RetentionClock.Reading reading =
                clock.read(
                        clocks.walls(),
                        clocks.nodes(),
                        running.micros(),
                        trustsJumps
                                ? clocks.ownWallMicros()
                                : Math.max(confirmedMicros, witnessed));
        RetentionClock.State state = clock.state();
        if (state != null) {
            witnesses.onState(state);
        }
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
                            name,
                            ByteBuffer.allocate(3 * Long.BYTES)
                                    .putLong(state.wall())
                                    .putLong(state.lead())
                                    .putLong(state.jumpedTo())
                                    .flip());
            saved = state;
        } catch (StorageException e) {
            // The work must go on, since a full disk is the usual reason. The next reading tries
            // again.
            LOG.debug("cannot save " + name, e);
        }
    }

    /// {@return the jump in a reading with a lead, for operators}
    public static String jumpOf(RetentionClock.Reading reading) {
        Duration lead = Duration.of(reading.lead(), ChronoUnit.MICROS);
        return "the clock has jumped ahead by %dd %dh %dmin, or the node was stopped for that long"
                .formatted(lead.toDays(), lead.toHoursPart(), lead.toMinutesPart());
    }
}
