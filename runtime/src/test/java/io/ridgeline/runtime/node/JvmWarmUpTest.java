package io.ridgeline.runtime.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class JvmWarmUpTest {
    private static final long MILLI = 1_000_000;

    private long compiledMillis = 5_000;
    private final JvmWarmUp warmUp = new JvmWarmUp(() -> compiledMillis);

    @BeforeEach
    void beginLoad() {
        assertThat(warmUp.isWarm(0)).isFalse();
    }

    @Test
    void aQuietMomentIsNotEnough() {
        assertThat(warmUp.isWarm(999 * MILLI)).isFalse();
        assertThat(warmUp.isWarm(1_000 * MILLI)).isTrue();
    }

    @Test
    void isColdWhileTheCompilersWorkForAQuarterOfTheTime() {
        compiledMillis += 900;
        assertThat(warmUp.isWarm(1_000 * MILLI)).isFalse();
        compiledMillis += 500;
        assertThat(warmUp.isWarm(3_000 * MILLI)).isFalse();
        compiledMillis += 249;
        assertThat(warmUp.isWarm(4_000 * MILLI)).isTrue();
    }

    @Test
    void theTimeBeforeTheLoadDoesNotCount() {
        assertThat(new JvmWarmUp(() -> 0).isWarm(5_000 * MILLI)).isFalse();
    }

    @Test
    void staysWarm() {
        assertThat(warmUp.isWarm(1_000 * MILLI)).isTrue();
        compiledMillis += 1_000;
        assertThat(warmUp.isWarm(2_000 * MILLI)).isTrue();
    }
}
