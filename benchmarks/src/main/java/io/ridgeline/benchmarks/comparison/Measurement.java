package io.ridgeline.benchmarks.comparison;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.function.ToDoubleFunction;
import org.HdrHistogram.Histogram;

/// The result of one run.
///
/// @param perSecond events per second
/// @param latency the time that an append takes; all zero if it was not measured
/// @param cpuSeconds CPU time of all nodes for 100,000 events; 0 if it was not measured
record Measurement(double perSecond, Latency latency, double cpuSeconds) {
    private static final ObjectMapper JSON = new ObjectMapper();

    /// Percentiles in microseconds.
    record Latency(double p50, double p99, double p999) {
        /// {@return the percentiles of a histogram in nanoseconds}
        static Latency of(Histogram nanos) {
            return new Latency(
                    nanos.getValueAtPercentile(50) / 1e3,
                    nanos.getValueAtPercentile(99) / 1e3,
                    nanos.getValueAtPercentile(99.9) / 1e3);
        }
    }

    Measurement(double perSecond, Latency latency) {
        this(perSecond, latency, 0);
    }

    Measurement(double perSecond, double p50Micros) {
        this(perSecond, new Latency(p50Micros, 0, 0));
    }

    /// {@return the result that a load generator has printed as JSON, like `ridgeline bench`}
    static Measurement parse(String output) throws IOException {
        JsonNode result = JSON.readTree(output);
        return new Measurement(
                result.get("perSecond").asDouble(),
                new Latency(
                        result.path("p50Micros").asDouble(),
                        result.path("p99Micros").asDouble(),
                        result.path("p999Micros").asDouble()));
    }

    /// {@return the same result with a CPU time}
    ///
    /// @param seconds the CPU time of all nodes
    /// @param events the number of events in this time
    Measurement withCpuSeconds(double seconds, double events) {
        return new Measurement(perSecond, latency, seconds / events * 100_000);
    }

    /// {@return the rate over runs of equally many events} Unlike a median, it counts slow runs in
    /// full.
    static double overallRate(List<Measurement> runs) {
        return runs.size() / runs.stream().mapToDouble(run -> 1 / run.perSecond).sum();
    }

    /// {@return the median of each number}
    static Measurement median(List<Measurement> runs) {
        return new Measurement(
                median(runs, Measurement::perSecond),
                new Latency(
                        median(runs, run -> run.latency.p50),
                        median(runs, run -> run.latency.p99),
                        median(runs, run -> run.latency.p999)),
                median(runs, Measurement::cpuSeconds));
    }

    private static double median(List<Measurement> runs, ToDoubleFunction<Measurement> number) {
        return median(runs.stream().mapToDouble(number).toArray());
    }

    static double median(double[] values) {
        double[] sorted = values.clone();
        Arrays.sort(sorted);
        int middle = sorted.length / 2;
        return sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
    }

    @Override
    public String toString() {
        return latency.p50 == 0
                ? "%,.0f/s".formatted(perSecond)
                : "%,.0f/s, p50 %,.0f µs".formatted(perSecond, latency.p50);
    }
}
