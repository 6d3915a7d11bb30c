package io.ridgeline.client.testing;

import io.ridgeline.client.typed.Changes;
import io.ridgeline.client.typed.EventTypes;
import io.ridgeline.client.typed.JsonMapping;
import io.ridgeline.client.typed.TypedClient;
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
        return Changes.readBack(Changes.of(event), typesOf(event), json()).get(0);
    }

    @SuppressWarnings("unchecked") // The types get only this event.
    private <E> EventTypes<E> typesOf(E event) {
        return EventTypes.of((Class<E>) event.getClass());
    }
}
