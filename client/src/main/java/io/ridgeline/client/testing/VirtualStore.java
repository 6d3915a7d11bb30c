package io.ridgeline.client.testing;

import io.ridgeline.client.typed.Changes;
import io.ridgeline.client.typed.EventTypes;
import io.ridgeline.client.typed.JsonMapping;
import io.ridgeline.client.typed.TypedClient;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Converts the events of a fixture as an append and a read do, with their checks.
///
/// @param given null for the default mapping
record VirtualStore(@Nullable JsonMapping given) {
    static final VirtualStore DEFAULT = new VirtualStore(null);

    private static volatile @Nullable JsonMapping defaultMapping;

    /// The default needs Jackson, so it is created only when it is used.
    JsonMapping json() {
        JsonMapping json = given == null ? defaultMapping : given;
        if (json == null) {
            json = TypedClient.defaultMapping();
            defaultMapping = json;
        }
        return json;
    }

    /// {@return an event as readers would get it}
    <E> E readBack(E event) {
        return typesOf(event).readBack(Changes.of(event), json()).get(0);
    }

    /// {@return the events of a decision as readers would get them} It checks the timers, too.
    <E> List<E> readBackAll(Changes<E> changes) {
        changes.timers()
                .forEach(timer ->
                        timer.event()
                                .ifPresent(event ->
                                        this.<E>typesOf(event)
                                                .readBack(Changes.<E>ofTimer(timer), json())));
        return changes.events().stream().<E>map(this::readBack).toList();
    }

    @SuppressWarnings("unchecked") // The types get only this event.
    private <E> EventTypes<E> typesOf(E event) {
        return EventTypes.of((Class<E>) event.getClass());
    }
}
