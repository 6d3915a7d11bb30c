package io.ridgeline.spi.event;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.ridgeline.spi.PartitionId;
import java.util.Random;
import org.junit.jupiter.api.Test;

class OrdinalsTest {
    private static final long MICROS = 1_700_000_000_000_000L;
    private static final long TIME = Ordinals.atMicros(MICROS);

    @Test
    void theLayoutIsTicksNodeAndCounter() {
        long ticks = (MICROS - 1_577_836_800_000_000L) / 32;

        assertThat(Ordinals.ofEvent(Ordinals.next(TIME, 5, 4), 3))
                .isEqualTo(ticks << 17 | 5 << 10 | 3);
    }

    @Test
    void aTimeIsRoundedDownToATick() {
        assertThat(Ordinals.atMicros(MICROS + 31)).isEqualTo(TIME);
        assertThat(Ordinals.atMicros(MICROS + 32))
                .isEqualTo(Ordinals.lastAtMicros(MICROS) + 1)
                .isEqualTo(TIME + Ordinals.spanOf(32));
        assertThat(Ordinals.toMicros(Ordinals.lastAtMicros(MICROS))).isEqualTo(MICROS);
    }

    @Test
    void timesOutsideTheRangeCountAsItsEnds() {
        assertThat(Ordinals.atMicros(Long.MIN_VALUE)).isEqualTo(Ordinals.TIME_MIN);
        assertThat(Ordinals.atMicros(0)).isEqualTo(Ordinals.TIME_MIN);
        assertThat(Ordinals.lastAtMicros(Long.MAX_VALUE)).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void eventsWithoutATimeAreOrderedByPartitionAndBelowAllOthers() {
        long lastSequence = (1L << 36) - 1;

        assertThat(Ordinals.untimed(new PartitionId(3), lastSequence) + 1)
                .isEqualTo(Ordinals.untimed(new PartitionId(4), 0));
        assertThat(Ordinals.isTimed(Ordinals.untimed(new PartitionId((1 << 22) - 1), lastSequence)))
                .isFalse();
        assertThat(Ordinals.isTimed(Ordinals.TIME_MIN)).isTrue();
    }

    @Test
    void aTransactionThatDoesNotFitIntoItsTickBeginsTheNextOne() {
        long first = Ordinals.next(TIME, 1, 1);

        assertThat(Ordinals.next(first + 1_000, 1, 23)).isEqualTo(first + 1_001);
        assertThat(Ordinals.next(first + 1_000, 1, 24)).isEqualTo(first + Ordinals.spanOf(32));
    }

    @Test
    void aLargeTransactionContinuesInTheNextTicksOfItsNode() {
        long first = Ordinals.next(TIME, 1, 3_000);

        assertThat(Ordinals.ofEvent(first, 1_023)).isEqualTo(first + 1_023);
        assertThat(Ordinals.ofEvent(first, 1_024)).isEqualTo(first + Ordinals.spanOf(32));
        assertThat(Ordinals.ofEvent(first, 2_999)).isEqualTo(first + Ordinals.spanOf(64) + 951);
    }

    @Test
    void theOrdinalsOfANodeAscendAndBelongToNoOtherNode() {
        Random random = new Random(1);
        for (int run = 0; run < 2_000; run++) {
            int node = random.nextBoolean() ? random.nextInt(Ordinals.NODES_MAX) : 127 * (run % 2);
            int events = 1 + random.nextInt(random.nextBoolean() ? 5 : 2_500);
            long last =
                    random.nextBoolean()
                            ? TIME + random.nextInt(1 << 18)
                            : TIME + (node << 10) + random.nextInt(1_024);
            long time = Ordinals.next(last, node, events);
            for (int place = 0; place < events; place++) {
                long ordinal = Ordinals.ofEvent(time, place);
                if (ordinal <= last || (ordinal >> 10 & 127) != node) {
                    fail(
                            "node %d gives event %d of %d the ordinal %d after %d",
                            node, place, events, ordinal, last);
                }
                last = ordinal;
            }
        }
    }
}
