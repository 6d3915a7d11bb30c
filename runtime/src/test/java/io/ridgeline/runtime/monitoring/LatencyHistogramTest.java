package io.ridgeline.runtime.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Timer;
import io.micrometer.prometheus.PrometheusMeterRegistry;
import io.ridgeline.api.v1.Latency;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

@SuppressWarnings("deprecation") // the registry that the Quarkus extension provides
class LatencyHistogramTest {
    @Test
    void recentValuesExcludeOlderOnes() {
        LatencyHistogram histogram =
                new LatencyHistogram(
                        "sync", Timer.builder("sync"), new PrometheusMeterRegistry(_ -> null));
        histogram.record(3_000_000_000L);
        IntStream.range(0, LatencyHistogram.RECENT_INTERVALS).forEach(_ -> histogram.sample());
        IntStream.range(0, 100).forEach(i -> histogram.record(i < 98 ? 1_500_000 : 150_000_000));

        Latency latency = histogram.sample();
        assertThat(latency.getCount()).isEqualTo(101);
        assertThat(latency.getMeanSeconds()).isBetween(0.00446, 0.00448);
        assertThat(latency.getP50Seconds()).isBetween(0.0015, 0.0016);
        assertThat(latency.getP99Seconds()).isBetween(0.149, 0.151);
    }
}
