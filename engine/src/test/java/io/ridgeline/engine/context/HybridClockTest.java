package io.ridgeline.engine.context;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.event.Ordinals;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HybridClockTest {
    private static final long START = 1_700_000_000_000_000L;
    private static final long SECOND = 1_000_000;
    private static final long YEAR = 365 * 24 * 3_600 * SECOND;
    private static final NodeId B = new NodeId("b");
    private static final NodeId C = new NodeId("c");

    private long elapsed;
    private long error;

    /// Monotonic clocks may be negative.
    private final HybridClock clock =
            new HybridClock(3, () -> (elapsed - YEAR) * 1_000, () -> START + elapsed + error);

    private long trueTime() {
        return Ordinals.atMicros(START + elapsed);
    }

    private void hear(NodeId peer, long itsError) {
        clock.onPeerWall(peer, START + elapsed + itsError);
    }

    private void jump(long micros) {
        error += micros;
        elapsed += SECOND / 100;
    }

    @Test
    void assignsConsecutiveOrdinalsAtTheWallClock() {
        long first = clock.assign(2);

        assertThat(first).isEqualTo(Ordinals.next(trueTime(), 3, 2));
        assertThat(clock.assign(1)).isEqualTo(first + 2);
    }

    @Test
    void assignsTimesAboveEverythingThatItHasSeenWhateverTheWallClocksDo() {
        Random random = new Random(1);
        long seen = 0;
        for (int step = 0; step < 20_000; step++) {
            elapsed += random.nextInt(random.nextBoolean() ? 10 : 3_000);
            switch (random.nextInt(50)) {
                case 0 -> error = random.nextLong(-YEAR, SECOND);
                case 1 -> hear(random.nextBoolean() ? B : C, random.nextLong(-SECOND, SECOND));
                case 2 -> {
                    seen = Math.max(seen, clock.now()) + random.nextInt(1 << 20);
                    clock.raise(seen);
                }
                default -> {
                    int events = 1 + random.nextInt(random.nextInt(10) == 0 ? 3_000 : 3);
                    long time = clock.assign(events);
                    assertThat(time).isGreaterThan(seen).isGreaterThanOrEqualTo(clock.wall());
                    seen = Ordinals.ofEvent(time, events - 1);
                }
            }
            assertThat(clock.latest()).isBetween(seen, clock.now());
        }
    }

    @Test
    void runsALittleSlowerWhileItIsAhead() {
        clock.raise(Ordinals.atMicros(START + 2 * SECOND));

        elapsed = 16 * SECOND;
        assertThat(clock.now()).isEqualTo(Ordinals.atMicros(START + 17 * SECOND));

        elapsed = 40 * SECOND;
        assertThat(clock.now()).isEqualTo(trueTime());
    }

    @ParameterizedTest
    @ValueSource(longs = {YEAR, -YEAR, SECOND})
    void ignoresAWallClockThatIsFarFromMostNodes(long wrongBy) {
        hear(B, 0);
        hear(C, 0);
        jump(wrongBy);

        assertThat(clock.now()).isEqualTo(trueTime());
        assertThat(clock.ownWallMicros()).isEqualTo(START + elapsed + wrongBy);
    }

    @Test
    void ignoresOneWrongPeerAndSmallDifferences() {
        hear(B, YEAR);
        hear(C, SECOND / 4);

        assertThat(clock.wall()).isEqualTo(trueTime());
    }

    @Test
    void trustsTheEarlierOfTwoClocks() {
        hear(B, 0);
        jump(YEAR);
        assertThat(clock.wall()).isEqualTo(trueTime());

        jump(-YEAR - 10 * SECOND);
        assertThat(clock.wall()).isEqualTo(trueTime() - Ordinals.spanOf(10 * SECOND));
    }

    @Test
    void forgetsPeersThatAreSilentForAnHour() {
        hear(B, -YEAR);
        elapsed += 3_601 * SECOND;

        assertThat(clock.wall()).isEqualTo(trueTime());
    }

    @Test
    void doesNotPassOnAWallClockThatItHasOnlyRead() {
        long assigned = clock.assign(1);
        jump(YEAR);

        assertThat(clock.now()).isGreaterThan(assigned + Ordinals.spanOf(YEAR));
        assertThat(clock.latest()).isBetween(assigned, trueTime());
    }
}
