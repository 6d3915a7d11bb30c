package io.ridgeline.runtime.monitoring;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.ridgeline.api.v1.GroupStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;

/// The meters of the consumer groups that this node leads. One thread updates them, with one write
/// for each group; values are computed only for a scrape.
final class GroupMeters {
    /// Continues the numbers of `GroupState`.
    private static final int PAUSED_AUTOMATICALLY = 5;

    private final MeterRegistry registry;
    private final GroupChecks checks;
    private final Map<String, Series> byName = new HashMap<>();

    GroupMeters(MeterRegistry registry, GroupChecks checks) {
        this.registry = registry;
        this.checks = checks;
    }

    /// Shows these groups, and removes the series of all others.
    void update(List<GroupStatus> groups) {
        Set<String> gone = new HashSet<>(byName.keySet());
        for (GroupStatus group : groups) {
            gone.remove(group.getName());
            byName.computeIfAbsent(group.getName(), _ -> register(group)).status = group;
        }
        gone.forEach(name ->
                Objects.requireNonNull(byName.remove(name)).meters.forEach(registry::remove));
    }

    private Series register(GroupStatus group) {
        Series series = new Series(group);
        series.gauge(
                "lag.events",
                "Events that wait for a group; NaN while that is not known",
                it -> it.getLagKnown() ? (double) it.getLagEvents() : Double.NaN);
        series.gauge(
                "lag.seconds",
                "Age of the oldest event that waits for a group; NaN while that is not known",
                it -> it.getLagKnown() ? it.getLagMillis() / 1e3 : Double.NaN);
        series.gauge(
                "stalled.seconds",
                "Time for which a group has been stalled",
                it -> checks.isStalled(it) ? it.getStalledMillis() / 1e3 : 0);
        series.gauge("members", "Members of a group", GroupStatus::getMemberCount);
        series.gauge(
                "parked.streams",
                "Streams of a group that wait for an operator",
                GroupStatus::getParkedStreams);
        series.gauge(
                "state",
                "State of a group: 1 running, 2 without members, 3 paused, 4 stopped, 5 paused automatically",
                it ->
                        GroupChecks.isPausedAutomatically(it)
                                ? PAUSED_AUTOMATICALLY
                                : it.getStateValue());
        series.counter(
                "handled.events",
                "Events that a group has handled under this leader",
                GroupStatus::getHandledEvents);
        series.counter(
                "failures",
                "Failed attempts of a group under this leader",
                GroupStatus::getFailedAttempts);
        return series;
    }

    /// The meters of one group.
    private final class Series {
        final List<Meter> meters = new ArrayList<>();
        volatile GroupStatus status;

        Series(GroupStatus status) {
            this.status = status;
        }

        void gauge(String name, String description, ToDoubleFunction<GroupStatus> value) {
            meters.add(
                    Gauge.builder(
                                    "ridgeline.group." + name,
                                    this,
                                    it -> value.applyAsDouble(it.status))
                            .description(description)
                            .tag("group", status.getName())
                            .register(registry));
        }

        void counter(String name, String description, ToLongFunction<GroupStatus> value) {
            meters.add(
                    FunctionCounter.builder(
                                    "ridgeline.group." + name,
                                    this,
                                    it -> (double) value.applyAsLong(it.status))
                            .description(description)
                            .tag("group", status.getName())
                            .register(registry));
        }
    }
}
