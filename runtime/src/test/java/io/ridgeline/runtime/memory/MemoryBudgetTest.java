package io.ridgeline.runtime.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
class MemoryBudgetTest {
    private static long limits(MemoryBudget budget, MemoryUse.Kind kind) {
        return Arrays.stream(MemoryUse.values())
                .filter(use -> use.kind() == kind && use != MemoryUse.SUBSCRIPTIONS)
                .mapToLong(use -> budget.share(use).limitBytes())
                .sum();
    }

    @ParameterizedTest
    @ValueSource(longs = {64, 128, 256, 1_024, 16_384})
    void allSharesTogetherFitInMemory(long megabytes) {
        long bytes = megabytes << 20;
        MemoryBudget budget = new MemoryBudget(bytes, bytes);

        assertThat(limits(budget, MemoryUse.Kind.HEAP)).isPositive().isLessThan(bytes * 6 / 10);
        assertThat(limits(budget, MemoryUse.Kind.DIRECT)).isPositive().isLessThan(bytes * 7 / 10);
        // Subscriptions live long and leave no garbage, so they need less room for the collector.
        assertThat(
                        limits(budget, MemoryUse.Kind.HEAP)
                                + budget.share(MemoryUse.SUBSCRIPTIONS).limitBytes())
                .isLessThan(bytes * 9 / 10);
    }

    @Test
    void onlyASingleRequestMayExceedAShare() {
        MemoryShare share = new MemoryShare(100);

        assertThat(share.tryTake(60)).isTrue();
        assertThat(share.tryTake(41)).isFalse();
        assertThat(share.tryTake(40)).isTrue();
        assertThat(share.usedBytes()).isEqualTo(100);
        share.release(100);

        assertThat(share.tryTake(1_000)).as("nobody else is there").isTrue();
        assertThat(share.tryTake(1)).isFalse();
    }
}
