package io.ridgeline.client.projection;

import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.typed.EventMappingException;
import io.ridgeline.client.typed.TypedClient;
import io.ridgeline.client.typed.TypedEvents;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/// Passes each event to the handlers for its record. Immutable.
final class EventRouter implements Definition.Handler {
    /// Applies an event to the tables.
    ///
    /// @param <T> the form in which the handler takes the event
    interface Step<T> {
        void on(T event, RecordedEvent recorded, Tables sql) throws Exception;
    }

    /// A handler with the record, or the sealed interface, that it takes.
    record Route<E>(Class<E> type, Step<? super E> handler) {
        void offer(Object event, RecordedEvent recorded, Tables sql) throws Exception {
            if (type.isInstance(event)) {
                handler.on(type.cast(event), recorded, sql);
            }
        }
    }

    private final List<Route<?>> routes;
    private final List<Step<RecordedEvent>> untyped;
    private final List<Step<Erased>> erasures;
    private final Map<Class<?>, TypedEvents<?>> families = new LinkedHashMap<>();
    private final Map<String, TypedEvents<?>> byType = new HashMap<>();

    /// @throws IllegalArgumentException if two different records have the same type
    EventRouter(
            Supplier<TypedClient> typed,
            List<Route<?>> routes,
            List<Step<RecordedEvent>> untyped,
            List<Step<Erased>> erasures) {
        this.routes = List.copyOf(routes);
        this.untyped = List.copyOf(untyped);
        this.erasures = List.copyOf(erasures);
        for (Route<?> route : routes) {
            TypedEvents<?> family = typed.get().familyOf(route.type());
            families.putIfAbsent(family.types().root(), family);
        }
        for (TypedEvents<?> family : families.values()) {
            for (String type : family.types().names()) {
                TypedEvents<?> other = byType.putIfAbsent(type, family);
                if (other != null
                        && !other.types().recordOf(type).equals(family.types().recordOf(type))) {
                    throw new IllegalArgumentException(
                            "%s and %s both have an event of the type %s; give one of them another with @EventType"
                                    .formatted(
                                            other.types().root().getName(),
                                            family.types().root().getName(),
                                            type));
                }
            }
        }
    }

    @Override
    public void apply(List<RecordedEvent> events, Tables sql) throws Exception {
        for (RecordedEvent recorded : events) {
            if (recorded.isErasureNotice()) {
                for (Step<Erased> handler : erasures) {
                    handler.on(new Erased(recorded), recorded, sql);
                }
                continue;
            }
            Optional<?> event = decode(recorded);
            if (event.isPresent()) {
                for (Route<?> route : routes) {
                    route.offer(event.get(), recorded, sql);
                }
            }
            for (Step<RecordedEvent> handler : untyped) {
                handler.on(recorded, recorded, sql);
            }
        }
    }

    /// An unknown type is an error, unless a family ignores it, or a handler takes any event.
    private Optional<?> decode(RecordedEvent recorded) {
        TypedEvents<?> known = families.isEmpty() ? null : byType.get(recorded.type());
        if (known != null || !untyped.isEmpty()) {
            return known == null ? Optional.empty() : known.decode(recorded);
        }
        EventMappingException unknown = null;
        for (TypedEvents<?> family : families.values()) {
            try {
                return family.decode(recorded);
            } catch (EventMappingException e) {
                unknown = e;
            }
        }
        throw Objects.requireNonNull(unknown);
    }
}
