package io.ridgeline.cli.bench;

import io.ridgeline.client.ErrorCode;
import java.util.LinkedHashMap;
import java.util.Map;

/// The result of a benchmark, as its callers see it.
///
/// @param perSecond the number of acknowledged or read events per second
/// @param p50Micros the median latency in microseconds
/// @param p99Micros the 99th percentile
/// @param p999Micros the 99.9th percentile
/// @param maxMicros the maximum
/// @param errors the number of failed calls
/// @param errorsByCode the number of failed calls for each code
/// @param lateEvents the number of events acknowledged or read only after the end of the
///   measurement
/// @param notSentEvents the number of events that were due at a fixed rate, but not sent
/// @param unit the operation whose latency was measured
public record BenchResult(
        double perSecond,
        long p50Micros,
        long p99Micros,
        long p999Micros,
        long maxMicros,
        long errors,
        Map<ErrorCode, Long> errorsByCode,
        long lateEvents,
        long notSentEvents,
        String unit) {
    /// Copies the map.
    public BenchResult {
        errorsByCode = Map.copyOf(errorsByCode);
    }

    /// {@return the main values, under their names in JSON; the map can be changed}
    public Map<String, Object> fields() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("perSecond", Math.round(perSecond * 10) / 10.0);
        fields.put("p50Micros", p50Micros);
        fields.put("p99Micros", p99Micros);
        fields.put("p999Micros", p999Micros);
        fields.put("maxMicros", maxMicros);
        fields.put("errors", errors);
        return fields;
    }

    /// {@return the values of one of several operations at a fixed rate, with its name}
    public Map<String, Object> operationFields() {
        Map<String, Object> fields = fields();
        fields.put("operation", unit);
        fields.put("late", lateEvents);
        fields.put("notSent", notSentEvents);
        return fields;
    }
}
