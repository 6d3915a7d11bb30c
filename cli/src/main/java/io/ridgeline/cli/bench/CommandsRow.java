package io.ridgeline.cli.bench;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The result of [CommandsBench] for one number of callers.
///
/// @param cached whether the states came from a cache in the client, for both stores
/// @param ridgeline the turn with the median rate
/// @param postgres the same for PostgreSQL; null if it was not measured
/// @param ratio the median of the ratios of the turns; 0 without PostgreSQL
public record CommandsRow(
        boolean cached, int callers, Turn ridgeline, @Nullable Turn postgres, double ratio) {
    /// One measurement of one store.
    ///
    /// @param eventsPerLoad the mean number of events that a command has read. Streams grow with
    ///   each command
    public record Turn(BenchResult result, double eventsPerLoad) {}

    /// {@return the values under their names in JSON}
    public Map<String, Object> fields() {
        Map<String, Object> fields = ridgeline.result.fields();
        fields.put("cached", cached);
        fields.put("callers", callers);
        fields.put("eventsPerLoad", Math.round(ridgeline.eventsPerLoad));
        if (postgres != null) {
            fields.put("postgresPerSecond", Math.round(postgres.result.perSecond() * 10) / 10.0);
            fields.put("postgresP99Micros", postgres.result.p99Micros());
            fields.put("postgresEventsPerLoad", Math.round(postgres.eventsPerLoad));
            fields.put("ratio", Math.round(ratio * 100) / 100.0);
        }
        return fields;
    }
}
