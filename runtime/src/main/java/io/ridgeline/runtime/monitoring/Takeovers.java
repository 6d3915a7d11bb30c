package io.ridgeline.runtime.monitoring;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.ridgeline.api.v1.TakeoverDetails;
import io.ridgeline.engine.context.EngineEvent;
import io.ridgeline.engine.log.EpochStart;
import io.ridgeline.runtime.time.WallClock;
import io.ridgeline.spi.PartitionId;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// Times the takeovers of this node, and remembers the last one of each partition. Thread-safe.
final class Takeovers {
    private final WallClock clock;
    private final Map<Cause, Timer> timers = new EnumMap<>(Cause.class);
    private final Map<PartitionId, Attempt> attempts = new ConcurrentHashMap<>();
    private final Map<PartitionId, TakeoverDetails> last = new ConcurrentHashMap<>();
    private final Set<PartitionId> everCoordinated = ConcurrentHashMap.newKeySet();

    private enum Cause {
        START,
        FAILURE,
        OPERATOR,
        HANDOVER;

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private record Attempt(Cause cause, long startedAt) {}

    Takeovers(MeterRegistry registry, WallClock clock) {
        this.clock = clock;
        for (Cause cause : Cause.values()) {
            timers.put(
                    cause,
                    Timer.builder("ridgeline.takeover")
                            .description(
                                    "Time from the request for promises until the new epoch is confirmed")
                            .tag("cause", cause.label())
                            .serviceLevelObjectives(LatencyHistogram.bounds())
                            .register(registry));
        }
    }

    /// Notes that a partition has had a coordinator, so that a later takeover is not a part of the
    /// start.
    void onCoordinated(PartitionId partition) {
        everCoordinated.add(partition);
    }

    void onEvent(EngineEvent event) {
        if (event instanceof EngineEvent.TakeoverStarted(PartitionId partition, _, String reason)) {
            Cause cause =
                    switch (EpochStart.Reason.valueOf(reason)) {
                        case TAKEOVER ->
                                everCoordinated.contains(partition) ? Cause.FAILURE : Cause.START;
                        case PLACED -> Cause.OPERATOR;
                        case PREFERRED -> Cause.HANDOVER;
                    };
            attempts.put(partition, new Attempt(cause, System.nanoTime()));
        } else if (event instanceof EngineEvent.EpochConfirmed(PartitionId partition, _, _, _)
                && attempts.remove(partition) instanceof Attempt(Cause cause, long startedAt)) {
            long nanos = System.nanoTime() - startedAt;
            Objects.requireNonNull(timers.get(cause)).record(nanos, TimeUnit.NANOSECONDS);
            last.put(
                    partition,
                    TakeoverDetails.newBuilder()
                            .setTimeMillis(clock.millis())
                            .setCause(cause.label())
                            .setSeconds(nanos / 1e9)
                            .build());
        }
    }

    Optional<TakeoverDetails> last(PartitionId partition) {
        return Optional.ofNullable(last.get(partition));
    }
}
