package io.ridgeline.it.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;

/// The resources of a node and the latency of commands over time, which must level off.
///
/// The second quarter of the samples is compared with the last one; the first is the warm-up. Each
/// quarter counts with its lowest value. A leak raises even that, while a backup, a full cache or a
/// busy machine raises only some samples.
final class Levels {
    /// With fewer samples, caches are still filling in the second quarter.
    static final int SAMPLES_MIN = 16;

    private static final List<Limit> LIMITS =
            List.of(
                    new Limit("heap in MiB", Sample::heapMebibytes, 1.25),
                    new Limit("resident memory in MiB", Sample::residentMebibytes, 1.2),
                    new Limit("threads", Sample::threads, 1.15),
                    new Limit("open files", Sample::files, 1.25),
                    new Limit("median latency in ms", Sample::medianMillis, 2));

    private final List<Sample> samples = new ArrayList<>();

    /// The state of a node after a calm period, and the latency of commands in that period.
    record Sample(
            double heapMebibytes,
            double residentMebibytes,
            int threads,
            int files,
            double medianMillis,
            double p99Millis) {
        @Override
        public String toString() {
            return "heap %.1f MiB, resident %.0f MiB, %d threads, %d files, p50 %.1f ms, p99 %.1f ms"
                    .formatted(
                            heapMebibytes,
                            residentMebibytes,
                            threads,
                            files,
                            medianMillis,
                            p99Millis);
        }
    }

    private record Limit(String name, ToDoubleFunction<Sample> value, double growthMax) {}

    void add(Sample sample) {
        samples.add(sample);
    }

    /// Requires that nothing has grown beyond its limit.
    ///
    /// @return a line for each measure, or one that says that the run was too short to tell
    List<String> check() {
        if (samples.size() < SAMPLES_MIN) {
            return List.of(
                    "growth is not checked: that needs %d samples, and there are %d"
                            .formatted(SAMPLES_MIN, samples.size()));
        }
        List<String> lines = new ArrayList<>();
        List<String> grown = new ArrayList<>();
        for (Limit limit : LIMITS) {
            double early = lowest(1, limit);
            double late = lowest(3, limit);
            lines.add("%s: %.1f, then %.1f".formatted(limit.name(), early, late));
            if (late > early * limit.growthMax()) {
                grown.add(lines.getLast());
            }
        }
        assertThat(grown).as("growth from the second quarter to the last, of %s", lines).isEmpty();
        return lines;
    }

    private double lowest(int quarter, Limit limit) {
        return samples
                .subList(quarter * samples.size() / 4, (quarter + 1) * samples.size() / 4)
                .stream()
                .mapToDouble(limit.value())
                .min()
                .orElseThrow();
    }
}
