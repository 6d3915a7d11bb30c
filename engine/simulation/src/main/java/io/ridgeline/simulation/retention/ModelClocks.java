package io.ridgeline.simulation.retention;

import io.ridgeline.engine.retention.RetentionClock;
import io.ridgeline.simulation.time.SeededRandom;
import java.util.List;

/// The wall clocks of a cluster, and the [RetentionClock] of the node that enforces. A single
/// node's clock, or one of three, goes wrong.
final class ModelClocks {
    static final long DAY_MICROS = 86_400_000_000L;

    private final SeededRandom random;
    private final int nodes;
    private RetentionClock clock = new RetentionClock(null);
    private long now = 20_000 * DAY_MICROS;
    private long error;
    private long confirmed;

    ModelClocks(SeededRandom random) {
        this.random = random;
        nodes = random.pick(List.of(1, 3));
        read();
    }

    /// {@return the real time}
    long now() {
        return now;
    }

    /// {@return the commit time of an append} In a cluster, the median of the clocks counts.
    long commitMicros() {
        return now + (nodes == 1 ? error : 0);
    }

    void pass(long micros) {
        now += micros;
    }

    /// Puts the clock ahead while the node runs, or while it is down.
    void jump() {
        error += random.between(2, 100) * DAY_MICROS;
        if (random.nextBoolean()) {
            clock = new RetentionClock(clock.state());
        }
        read();
    }

    /// Corrects the clock, and confirms it.
    void correct() {
        error = 0;
        read();
        confirmed = now;
    }

    RetentionClock.Reading read() {
        return clock.read(
                nodes == 1 ? List.of(now + error) : List.of(now + error, now, now),
                nodes,
                now,
                confirmed);
    }
}
