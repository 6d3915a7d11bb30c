package io.ridgeline.axon4;

import org.axonframework.eventhandling.EventBusSpanFactory;
import org.axonframework.eventhandling.EventMessage;
import org.axonframework.eventhandling.TrackingEventStream;
import org.axonframework.eventhandling.TrackingToken;
import org.axonframework.eventsourcing.eventstore.AbstractEventStore;
import org.axonframework.monitoring.MessageMonitor;
import org.jspecify.annotations.Nullable;

/// An event store whose processors subscribe to Ridgeline, and so get the events of other instances
/// at once. Axon's `EmbeddedEventStore` would poll for them. Thread-safe.
public final class RidgelineEventStore extends AbstractEventStore {
    private final RidgelineEventStorageEngine engine;

    /// Creates a store that reports to the metrics and traces of an application.
    public RidgelineEventStore(
            RidgelineEventStorageEngine engine,
            MessageMonitor<? super EventMessage<?>> monitor,
            EventBusSpanFactory spans) {
        super(settings(engine, monitor, spans));
        this.engine = engine;
    }

    /// Creates a store without metrics and traces.
    public RidgelineEventStore(RidgelineEventStorageEngine engine) {
        super(new AbstractEventStore.Builder() {}.storageEngine(engine));
        this.engine = engine;
    }

    private static AbstractEventStore.Builder settings(
            RidgelineEventStorageEngine engine,
            MessageMonitor<? super EventMessage<?>> monitor,
            EventBusSpanFactory spans) {
        AbstractEventStore.Builder builder = new AbstractEventStore.Builder() {};
        builder.storageEngine(engine).messageMonitor(monitor).spanFactory(spans);
        return builder;
    }

    @Override
    public TrackingEventStream openStream(@Nullable TrackingToken token) {
        return engine.subscribe(token);
    }
}
