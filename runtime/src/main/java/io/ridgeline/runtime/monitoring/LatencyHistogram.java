package io.ridgeline.runtime.monitoring;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.distribution.HistogramSnapshot;
import io.ridgeline.api.v1.Latency;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.function.IntToDoubleFunction;
import java.util.stream.LongStream;

/// A histogram for Prometheus that also summarises its recent values. Any thread may record; one
/// takes samples.
final class LatencyHistogram {
    /// The number of sampling intervals that count as recent.
    static final int RECENT_INTERVALS = 10;

    private final String name;
    private final Timer timer;
    private final Deque<HistogramSnapshot> samples = new ArrayDeque<>();

    /// @param name its name in the admin API
    LatencyHistogram(String name, Timer.Builder builder, MeterRegistry registry) {
        this.name = name;
        timer = builder.serviceLevelObjectives(bounds()).register(registry);
    }

    /// {@return the upper bounds of the buckets: three per decade, from 10 µs to 50 s}
    static Duration[] bounds() {
        return LongStream.iterate(10_000, nanos -> nanos * 10)
                .limit(7)
                .flatMap(nanos -> LongStream.of(nanos, 2 * nanos, 5 * nanos))
                .mapToObj(Duration::ofNanos)
                .toArray(Duration[]::new);
    }

    void record(long nanos) {
        timer.record(nanos, TimeUnit.NANOSECONDS);
    }

    Latency sample() {
        if (samples.size() > RECENT_INTERVALS) {
            samples.removeFirst();
        }

        HistogramSnapshot now = timer.takeSnapshot();
        samples.addLast(now);
        HistogramSnapshot old = samples.getFirst();
        Latency.Builder latency =
                Latency.newBuilder()
                        .setName(name)
                        .setCount(now.count())
                        .setTotalSeconds(now.total(TimeUnit.SECONDS));
        long recent = now.count() - old.count();
        if (recent > 0) {
            latency.setMeanSeconds(
                            (now.total(TimeUnit.SECONDS) - old.total(TimeUnit.SECONDS)) / recent)
                    .setP50Seconds(quantile(0.5, old, now))
                    .setP99Seconds(quantile(0.99, old, now));
        }
        return latency.build();
    }

    /// Interpolates like `histogram_quantile` of Prometheus, whose buckets are cumulative.
    private static double quantile(double quantile, HistogramSnapshot old, HistogramSnapshot now) {
        // There are no buckets until Quarkus has attached the Prometheus registry.
        int buckets = Math.min(old.histogramCounts().length, now.histogramCounts().length);
        IntToDoubleFunction countUpTo =
                i ->
                        i < 0
                                ? 0
                                : now.histogramCounts()[i].count()
                                        - old.histogramCounts()[i].count();
        double rank = quantile * countUpTo.applyAsDouble(buckets - 1);
        double lower = 0;
        for (int i = 0; i < buckets; i++) {
            double upper = now.histogramCounts()[i].bucket(TimeUnit.SECONDS);
            double below = countUpTo.applyAsDouble(i - 1);
            double within = countUpTo.applyAsDouble(i) - below;
            if (within > 0 && below + within >= rank) {
                return lower + (upper - lower) * (rank - below) / within;
            }
            lower = upper;
        }
        return lower;
    }
}
