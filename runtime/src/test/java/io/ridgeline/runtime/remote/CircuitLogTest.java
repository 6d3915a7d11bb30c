package io.ridgeline.runtime.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.spi.NodeId;
import org.junit.jupiter.api.Test;

class CircuitLogTest {
    private static final long SECOND = 1_000_000_000;

    private final CircuitLog log = new CircuitLog(new NodeId("n2"));

    @Test
    void oneLineStandsForTheEqualChangesOfTenSeconds() {
        assertThat(log.isNews(true, 0)).isTrue();
        assertThat(log.isNews(true, 9 * SECOND)).isFalse();
        assertThat(log.isNews(true, 10 * SECOND)).isTrue();
    }

    @Test
    void anotherKindOfChangeIsLoggedAtOnce() {
        assertThat(log.isNews(true, 0)).isTrue();
        assertThat(log.isNews(false, 1)).isTrue();
        assertThat(log.isNews(false, 2)).isFalse();
        assertThat(log.isNews(true, 3)).isTrue();
    }
}
