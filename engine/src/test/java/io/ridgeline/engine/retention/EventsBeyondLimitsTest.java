package io.ridgeline.engine.retention;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.spi.event.StreamKey;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class EventsBeyondLimitsTest {
    private static final long SECOND = 1_000_000;
    private static final RetentionLimits LAST_TWO = new RetentionLimits(0, 2);
    private static final MetadataLimits ENFORCED = new MetadataLimits(LAST_TWO, LAST_TWO);

    private static RetentionLimits limits(MetadataLimits metadata, Rule... rules) {
        return EventsBeyondLimits.of(
                        new StreamKey("cart-1", "cart-1"),
                        List.of(metadata).iterator(),
                        new Rules(List.of(rules)))
                .limits();
    }

    private static Rule rule(String prefix, boolean isWholeName, long maxCount) {
        return new Rule(1, prefix, isWholeName, new RetentionLimits(0, maxCount), false, false);
    }

    @Test
    void onlyEnforcedLimitsHide() {
        assertThat(limits(ENFORCED)).isEqualTo(LAST_TWO);
        assertThat(limits(new MetadataLimits(LAST_TWO, null))).isEqualTo(RetentionLimits.NONE);
        assertThat(
                        limits(
                                new MetadataLimits(LAST_TWO, RetentionLimits.NONE),
                                rule("cart-", false, 1)))
                .isEqualTo(RetentionLimits.NONE);
    }

    @Test
    void aRuleThatOverridesTheMetadataCanOnlyShowMore() {
        assertThat(limits(ENFORCED, rule("cart-", false, 5))).isEqualTo(LAST_TWO);
        assertThat(limits(ENFORCED, rule("cart-", false, 0))).isEqualTo(RetentionLimits.NONE);
        assertThat(limits(ENFORCED, rule("cart-1", true, 5))).isEqualTo(new RetentionLimits(0, 5));
        assertThat(limits(ENFORCED, rule("cart-1", true, 1))).isEqualTo(LAST_TWO);
    }

    @Test
    void theFirstShownEventIsTheOldestOneWithinBothLimits() {
        int next = 9;
        RetentionClock.Reading now = new RetentionClock.Reading(10 * SECOND, 0, 0);
        for (int first = 0; first <= next; first++) {
            for (int age = 0; age <= 12; age++) {
                for (int count = 0; count <= 12; count++) {
                    RetentionLimits limits = new RetentionLimits(age, count);
                    long expected =
                            LongStream.range(first, next)
                                    .filter(version ->
                                            limits.maxCount() == 0
                                                    || next - version <= limits.maxCount())
                                    .filter(version ->
                                            !now.isExpired(
                                                    version * SECOND, limits.maxAgeSeconds()))
                                    .findFirst()
                                    .orElse(next);

                    assertThat(
                                    new EventsBeyondLimits(limits)
                                            .firstShown(
                                                    first, next, now, version -> version * SECOND))
                            .as("%s from %d", limits, first)
                            .isEqualTo(expected);
                }
            }
        }
    }
}
