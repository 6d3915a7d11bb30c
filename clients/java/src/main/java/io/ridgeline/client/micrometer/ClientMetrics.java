package io.ridgeline.client.micrometer;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.ridgeline.client.ClientHooks;
import io.ridgeline.client.ClientObserver;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.projection.ProjectionStatus;
import io.ridgeline.client.projection.ReadModel;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Publishes the metrics of a client to Micrometer. The starter for Spring Boot and the extension
/// for Quarkus bind them automatically.
///
/// ```java
/// new ClientMetrics(client).bindTo(registry);
/// ```
///
/// | name after `ridgeline.client.` | kind | tags |
/// | --- | --- | --- |
/// | `appends`, `reads` | timer | `outcome`: `OK`, or an [ErrorCode] |
/// | `appends.events`, `reads.events` | counter | `outcome` |
/// | `appends.pending` | gauge | |
/// | `batches` | timer of the handlers | `kind`: `group` or `subscription`; `name`; `outcome`: `OK` or `FAILED` |
/// | `batches.events` | counter | `kind`, `name`, `outcome` |
/// | `delay` | timer, from the commit of a batch's last event until it is handled | `kind`, `name` |
/// | `projections` | gauge, the number of projections in a state | `state`: a [ProjectionStatus.State] |
public final class ClientMetrics implements MeterBinder {
    private static final String PREFIX = "ridgeline.client.";

    private final RidgelineClient client;

    /// Creates the metrics of a client. They are recorded once they are bound to a registry.
    ///
    /// @param client the client to measure
    public ClientMetrics(RidgelineClient client) {
        this.client = client;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        Gauge.builder(
                        PREFIX + "appends.pending",
                        client,
                        each -> ClientHooks.of(each).appendsInFlight())
                .description("Appends that are queued or unanswered")
                .register(registry);
        for (ProjectionStatus.State state : ProjectionStatus.State.values()) {
            Gauge.builder(PREFIX + "projections", client, measured -> projections(measured, state))
                    .description("Projections of this instance")
                    .tag("state", state.name())
                    .register(registry);
        }
        client.observe(new Recorder(registry));
    }

    private static double projections(RidgelineClient client, ProjectionStatus.State state) {
        return (double)
                ReadModel.startedBy(client).stream()
                        .filter(model -> model.status().state() == state)
                        .count();
    }

    /// The duration of one kind of operation, and the number of its events.
    private record Meters(Timer time, Counter events) {
        static Meters of(MeterRegistry registry, String name, Tags tags) {
            return new Meters(
                    registry.timer(PREFIX + name, tags),
                    registry.counter(PREFIX + name + ".events", tags));
        }

        void record(long count, long nanos) {
            time.record(nanos, TimeUnit.NANOSECONDS);
            events.increment((double) count);
        }
    }

    private static final class Recorder implements ClientObserver {
        private final MeterRegistry registry;

        /// By outcome. A lookup in the registry would cost more than the rest of a call.
        private final Map<String, Meters> appends = new ConcurrentHashMap<>();

        private final Map<String, Meters> reads = new ConcurrentHashMap<>();

        Recorder(MeterRegistry registry) {
            this.registry = registry;
        }

        @Override
        public void onAppend(int events, long nanos, @Nullable ErrorCode failure) {
            ofCalls(appends, "appends", failure).record(events, nanos);
        }

        @Override
        public void onRead(long events, long nanos, @Nullable ErrorCode failure) {
            ofCalls(reads, "reads", failure).record(events, nanos);
        }

        private Meters ofCalls(
                Map<String, Meters> known, String name, @Nullable ErrorCode failure) {
            return known.computeIfAbsent(
                    failure == null ? "OK" : failure.name(),
                    outcome -> Meters.of(registry, name, Tags.of("outcome", outcome)));
        }

        @Override
        public void onSubscriptionBatch(
                String name, List<RecordedEvent> handled, long nanos, boolean hasFailed) {
            onBatch(Tags.of("kind", "subscription", "name", name), handled, nanos, hasFailed);
        }

        @Override
        public void onGroupBatch(
                String group, List<RecordedEvent> handled, long nanos, boolean hasFailed) {
            onBatch(Tags.of("kind", "group", "name", group), handled, nanos, hasFailed);
        }

        private void onBatch(
                Tags handler, List<RecordedEvent> handled, long nanos, boolean hasFailed) {
            Meters.of(registry, "batches", handler.and("outcome", hasFailed ? "FAILED" : "OK"))
                    .record(handled.size(), nanos);
            if (!handled.isEmpty()) {
                handled.get(handled.size() - 1)
                        .commitTime()
                        .map(committed -> Duration.between(committed, Instant.now()))
                        // The clocks of node and application differ.
                        .map(delay -> delay.isNegative() ? Duration.ZERO : delay)
                        .ifPresent(
                                delay -> registry.timer(PREFIX + "delay", handler).record(delay));
            }
        }
    }
}
