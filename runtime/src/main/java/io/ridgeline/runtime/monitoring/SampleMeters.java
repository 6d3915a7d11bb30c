package io.ridgeline.runtime.monitoring;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.ridgeline.api.v1.DiskDetails;
import io.ridgeline.api.v1.NodeDetails;
import io.ridgeline.api.v1.PartitionDetails;
import io.ridgeline.api.v1.PeerDetails;
import io.ridgeline.api.v1.ReplicaLag;
import io.ridgeline.runtime.subscribe.SubscriberProgress.Lag;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The meters that show the samples of the [NodeMonitor]. One thread updates them.
final class SampleMeters {
    /// Limits the number of time series. Partitions that lag are reported first.
    private static final int PARTITIONS_MAX = 64;

    private final MeterRegistry registry;
    private final Counter events;
    private final Counter caughtUp;
    private final Map<String, MultiGauge> gauges = new HashMap<>();
    private final Map<String, Map<Tags, Double>> values = new ConcurrentHashMap<>();

    SampleMeters(MeterRegistry registry) {
        this.registry = registry;
        events =
                Counter.builder("ridgeline.events")
                        .description("Events that this node has confirmed as the coordinator")
                        .register(registry);
        caughtUp =
                Counter.builder("ridgeline.catch.up.entries")
                        .description(
                                "Entries that lagging replicas of this coordinator have made up for")
                        .register(registry);
    }

    double events() {
        return events.count();
    }

    void count(PartitionMonitor.Growth growth) {
        events.increment((double) growth.events());
        caughtUp.increment((double) growth.caughtUpEntries());
    }

    void update(NodeDetails sample, Map<String, Lag> subscribers) {
        Map<Tags, NodeDetails> whole = Map.of(Tags.empty(), sample);
        set(
                "sample.timestamp.seconds",
                "Time of the sample that the gauges show",
                whole,
                it -> it.getTimeMillis() / 1e3);
        set(
                "unconfirmed.age.seconds",
                "Age of the oldest unconfirmed entry",
                whole,
                it ->
                        it.getPartitionsList().stream()
                                .mapToDouble(PartitionDetails::getUnconfirmedSeconds)
                                .max()
                                .orElse(0));
        set(
                "health.findings",
                "Problems that this node reports",
                labelled("code", Stream.of(HealthCode.values()), HealthCode::name),
                code ->
                        (double)
                                sample.getFindingsList().stream()
                                        .filter(each -> each.getCode().equals(code.name()))
                                        .count());
        set(
                "clock.offset.seconds",
                "Time by which the clock of a peer is ahead",
                labelled("peer", sample.getPeersList().stream(), PeerDetails::getNode),
                PeerDetails::getClockOffsetSeconds);

        Map<Tags, DiskDetails> disk =
                sample.getDisk().getTotalBytes() == 0
                        ? Map.of()
                        : Map.of(Tags.empty(), sample.getDisk());
        set(
                "disk.size.bytes",
                "Size of the file system with the events",
                disk,
                it -> (double) it.getTotalBytes());
        set(
                "disk.free.bytes",
                "Free part of that file system",
                disk,
                it -> (double) it.getFreeBytes());

        Map<Tags, PartitionDetails> partitions =
                labelled(
                        "partition",
                        sample.getPartitionsList().stream()
                                .filter(each -> each.getReplicasCount() > 0)
                                .sorted(
                                        Comparator.comparingDouble(worst(ReplicaLag::getSeconds))
                                                .reversed())
                                .limit(PARTITIONS_MAX),
                        each -> Integer.toUnsignedString(each.getPartition()));
        set(
                "replication.lag.entries",
                "Entries that the slowest replica lacks",
                partitions,
                worst(lag -> (double) lag.getEntries()));
        set(
                "replication.lag.bytes",
                "Estimated size of the entries that the slowest replica lacks",
                partitions,
                worst(lag -> (double) lag.getBytes()));
        set(
                "replication.lag.seconds",
                "Age of the oldest entry that a replica lacks",
                partitions,
                worst(ReplicaLag::getSeconds));

        Map<Tags, Lag> lags = new HashMap<>();
        subscribers.forEach((name, lag) -> lags.put(Tags.of("subscriber", name), lag));
        set(
                "subscriber.lag.events",
                "Events that wait for a subscriber",
                lags,
                lag -> (double) lag.events());
        set(
                "subscriber.lag.seconds",
                "Age of the oldest event that waits for a subscriber",
                lags,
                Lag::seconds);
        set(
                "subscriber.stalled.seconds",
                "Time for which a subscriber has been stalled",
                lags,
                Lag::stalledSeconds);
    }

    private static ToDoubleFunction<PartitionDetails> worst(ToDoubleFunction<ReplicaLag> lag) {
        return partition -> partition.getReplicasList().stream().mapToDouble(lag).max().orElse(0);
    }

    private static <T> Map<Tags, T> labelled(
            String label, Stream<T> rows, Function<T, String> value) {
        return rows.collect(Collectors.toMap(row -> Tags.of(label, value.apply(row)), row -> row));
    }

    /// Replaces all series of a gauge.
    private <T> void set(
            String name, String description, Map<Tags, T> rows, ToDoubleFunction<T> value) {
        Map<Tags, Double> next = new HashMap<>();
        rows.forEach((tags, row) -> next.put(tags, value.applyAsDouble(row)));
        Map<Tags, Double> old = values.put(name, next);
        if (old == null || !old.keySet().equals(next.keySet())) {
            List<MultiGauge.Row<?>> series = new ArrayList<>();
            next.keySet()
                    .forEach(tags ->
                            series.add(
                                    MultiGauge.Row.of(
                                            tags,
                                            () ->
                                                    values.getOrDefault(name, Map.of())
                                                            .getOrDefault(tags, 0.0))));
            gauges.computeIfAbsent(
                            name,
                            _ ->
                                    MultiGauge.builder("ridgeline." + name)
                                            .description(description)
                                            .register(registry))
                    .register(series);
        }
    }
}
