package io.ridgeline.client.process;

import io.ridgeline.client.Correlation;
import io.ridgeline.client.Delivery;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.typed.TypedEvents;
import java.util.Optional;
import java.util.function.Supplier;

/// Passes the events that decisions have returned to the handlers of a process.
record Handlers<E>(
        ProcessDefinition<?, E> process,
        TypedEvents<E> events,
        Release release,
        Supplier<OtherReleases> others) {
    void handle(RecordedEvent recorded, Delivery delivery) throws Exception {
        if (!Instance.isDecided(recorded)) {
            return;
        }
        String type = recorded.type();
        if (!release.events().contains(type)) {
            others.get().leaveIfKnown(recorded);
        } else if (!release.handled().contains(type)) {
            others.get().leaveIfRunning(recorded, it -> it.handled().contains(type));
        }
        Optional<E> event = events.decode(recorded);
        if (event.isEmpty()) {
            return;
        }
        String key = new ProcessStreams(process.name()).keyOf(recorded.stream());
        Correlation.Scope scope = Correlation.causedBy(recorded);
        try {
            for (ProcessHandler.WithDelivery<E> handler : process.handlers()) {
                handler.onEvent(event.get(), key, recorded, delivery);
            }
        } finally {
            scope.close();
        }
    }
}
