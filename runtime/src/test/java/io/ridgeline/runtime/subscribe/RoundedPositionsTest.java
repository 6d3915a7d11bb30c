package io.ridgeline.runtime.subscribe;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RoundedPositionsTest {
    @Test
    void theValueOfANumberOfJavaScriptAndItsTextLookRounded() {
        // BigInt(Number(904537123456789061n)), and String(Number(904537123456789061n)).
        assertThat(RoundedPositions.looksRounded(904537123456789120L)).isTrue();
        assertThat(RoundedPositions.looksRounded(904537123456789100L)).isTrue();
        assertThat(RoundedPositions.looksRounded(904537123456789061L)).isFalse();
    }

    @Test
    void theStartTheEndAndSmallPositionsDoNot() {
        assertThat(RoundedPositions.looksRounded(-1)).isFalse();
        assertThat(RoundedPositions.looksRounded(1L << 40)).isFalse();
        assertThat(RoundedPositions.looksRounded(Long.MAX_VALUE)).isFalse();
    }
}
