package io.ridgeline.client.typed;

import io.ridgeline.api.forms.ReservedNames;
import io.ridgeline.client.EventIterator;
import io.ridgeline.client.Query;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.Tag;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Refuses a query that would overlook the events of a lost record, or take those of a namesake.
/// One belongs to each [TypedClient]. Thread-safe.
///
/// A query by types never gets an event of an unknown type, so decoding cannot notice one. This
/// class therefore reads the events with the same tags once, whatever their types.
final class QueryCheck {
    private static final int SCOPES_MAX = 10_000;

    /// The events of a key that have some tags, as one interface sees them.
    private record Scope(Class<?> root, Set<String> ignored, String key, Set<Tag> tags) {}

    private final RidgelineClient client;
    private final Collection<EventTypes<?>> declared;

    /// The interfaces that the application has declared or used.
    private final Map<Class<?>, EventTypes<?>> known = new ConcurrentHashMap<>();

    /// The scopes that were read, least recently used first. Each has the streams with events of an
    /// undeclared interface, and one of their types.
    private final Map<Scope, Map<String, String>> checked =
            Collections.synchronizedMap(
                    new LinkedHashMap<>(16, 0.75f, true) {
                        @Override
                        protected boolean removeEldestEntry(
                                Map.Entry<Scope, Map<String, String>> eldest) {
                            return size() > SCOPES_MAX;
                        }
                    });

    QueryCheck(RidgelineClient client, Collection<EventTypes<?>> declared) {
        this.client = client;
        this.declared = declared;
        declared.forEach(this::add);
    }

    void add(EventTypes<?> types) {
        known.putIfAbsent(types.root(), types);
    }

    /// Blocks if the tags of an item are new.
    ///
    /// @param stream the stream that the command appends to; empty for a load
    /// @throws EventMappingException if the state could be wrong
    void require(EventTypes<?> types, String key, Query query, String stream) {
        for (Query.Item item : query.items()) {
            requireNoNamesake(types, item);
            if (item.types().isEmpty()) {
                continue;
            }
            Scope scope = new Scope(types.root(), types.ignored(), key, item.tags());
            Map<String, String> foreign = checked.get(scope);
            if (foreign == null) {
                foreign = read(types, scope);
                checked.put(scope, foreign);
            }
            // As for an aggregate, the interface must know the types in its own stream.
            String type = foreign.get(stream);
            if (type != null) {
                throw lost(scope, stream, type);
            }
        }
    }

    private Map<String, String> read(EventTypes<?> types, Scope scope) {
        Map<String, String> foreign = new HashMap<>();
        Map<String, Boolean> isLeftOut = new HashMap<>();
        Query anyType = new Query(List.of(new Query.Item(Set.of(), scope.tags())));
        try (EventIterator events =
                client.read(Source.key(scope.key())).matching(anyType).linearizable().iterator()) {
            while (events.hasNext()) {
                RecordedEvent event = events.next();
                String type = event.type();
                if (isLeftOut.computeIfAbsent(type, unused -> isAccountedFor(types, type))) {
                    continue;
                } else if (known.values().stream().allMatch(other -> other.named(type) == null)) {
                    throw lost(scope, event.stream(), type);
                }
                foreign.putIfAbsent(event.stream(), type);
            }
        }
        return Map.copyOf(foreign);
    }

    private boolean isAccountedFor(EventTypes<?> types, String type) {
        return type.startsWith(ReservedNames.PREFIX)
                || types.named(type) != null
                || types.ignores(type)
                || declared.stream().anyMatch(other -> other.named(type) != null)
                || (EventTypes.hasFamily(types.root())
                        && EventTypes.of(EventTypes.familyOf(types.root(), unused -> false))
                                        .named(type)
                                != null);
    }

    private static EventMappingException lost(Scope scope, String stream, String type) {
        return new EventMappingException(
                ("the query would overlook the events of the type %s in stream %s, for which %s has no record. If its record was renamed, give it @EventType(\"%1$s\")."
                                + " If decisions do not need these events, use EventTypes.ignoring(\"%1$s\"), or declare the EventTypes of their own interface to the TypedClient")
                        .formatted(type, stream, scope.root().getName()),
                null);
    }

    /// Streams keep the namesakes of two interfaces apart, but a query does so only by their tags.
    private void requireNoNamesake(EventTypes<?> types, Query.Item item) {
        for (String name : item.types().isEmpty() ? types.names() : item.types()) {
            RecordType own = types.named(name);
            for (EventTypes<?> each : known.values()) {
                RecordType other = each.named(name);
                if (own != null
                        && other != null
                        && other.record() != own.record()
                        && other.canHave(item.tags())) {
                    throw new EventMappingException(
                            "%s and %s both have the type %s, and the query would match both. Give one of them another type with @EventType, or query for a tag that only one has. If they never share a partition key, give each a TypedClient of its own"
                                    .formatted(
                                            own.record().getName(), other.record().getName(), name),
                            null);
                }
            }
        }
    }
}
