package io.ridgeline.client.typed;

import io.ridgeline.client.Query;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.Tag;
import io.ridgeline.client.Upcasters;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The records of a sealed interface, as types of events. Immutable and thread-safe.
///
/// ```java
/// EventTypes.of(CartEvent.class).ignoring("CartViewed").upcasting(upcasters)
/// ```
///
/// The type of an event is the simple name of its record, or that in [EventType]. It only ever
/// selects one of these records: no class is loaded by a name in an event.
///
/// @param <E> the sealed interface
public final class EventTypes<E> {
    private final Class<E> root;
    private final SortedMap<String, RecordType> byName;
    private final Map<Class<?>, RecordType> byRecord = new HashMap<>();
    private final Set<String> ignored;
    private final Upcasters upcasters;

    private EventTypes(
            Class<E> root,
            SortedMap<String, RecordType> byName,
            Set<String> ignored,
            Upcasters upcasters) {
        this.root = root;
        this.byName = byName;
        this.ignored = ignored;
        this.upcasters = upcasters;
        byName.values().forEach(type -> byRecord.put(type.record(), type));
    }

    /// {@return the types of the records that an interface permits, also through other sealed
    /// interfaces}
    ///
    /// @param <E> the sealed interface
    /// @throws IllegalArgumentException if it permits anything else, or two records have one type
    public static <E> EventTypes<E> of(Class<E> sealed) {
        SortedMap<String, RecordType> byName = new TreeMap<>();
        collect(sealed, byName);
        return new EventTypes<>(sealed, byName, Set.of(), Upcasters.builder().build());
    }

    private static void collect(Class<?> type, Map<String, RecordType> byName) {
        if (type.isRecord()) {
            RecordType found = RecordType.of(type);
            RecordType other = byName.put(found.name(), found);
            if (other != null && other.record() != type) {
                throw new IllegalArgumentException(
                        "%s and %s both have the type %s; give one of them another with @EventType"
                                .formatted(other.record().getName(), type.getName(), found.name()));
            }
        } else if (type.isInterface() && type.isSealed()) {
            for (Class<?> permitted : type.getPermittedSubclasses()) {
                collect(permitted, byName);
            }
        } else {
            throw new IllegalArgumentException(
                    type.getName() + " is neither a record nor a sealed interface");
        }
    }

    /// {@return a copy that passes over the events of some types} Any other unknown type is an
    /// error, since a state or a projection would be wrong without it.
    ///
    /// @throws IllegalArgumentException if a record has one of them
    public EventTypes<E> ignoring(String... types) {
        Set<String> more = new HashSet<>(ignored);
        for (String type : types) {
            if (byName.containsKey(type)) {
                throw new IllegalArgumentException(
                        "%s cannot ignore %s, which is one of its records"
                                .formatted(root.getName(), type));
            }
            more.add(type);
        }
        return new EventTypes<>(root, byName, more, upcasters);
    }

    /// {@return a copy that upcasts old events before it reads them}
    ///
    /// @throws IllegalArgumentException if the target of a type is not the
    ///   [schema][EventType#schema] of its record, so that new events would be upcast, too
    public EventTypes<E> upcasting(Upcasters steps) {
        for (RecordType type : byName.values()) {
            int target = steps.targetOf(type.name());
            if (target != 0 && target != Math.max(1, type.schema())) {
                throw new IllegalArgumentException(
                        "the upcasters convert %s to schema %d, so %s needs @EventType(schema = %d)"
                                .formatted(type.name(), target, type.record().getName(), target));
            }
        }
        return new EventTypes<>(root, byName, ignored, steps);
    }

    /// {@return the sealed interface}
    public Class<E> root() {
        return root;
    }

    /// {@return the types of all records, sorted}
    public Set<String> names() {
        return Collections.unmodifiableSet(byName.keySet());
    }

    /// {@return a query for the events of some records}
    ///
    /// @param kinds records, or sealed interfaces for all of theirs; none for all records
    @SafeVarargs
    public final Query query(Class<? extends E>... kinds) {
        Set<String> names = new HashSet<>(kinds.length == 0 ? byName.keySet() : Set.of());
        for (Class<? extends E> kind : kinds) {
            byName.values().stream()
                    .filter(type -> kind.isAssignableFrom(type.record()))
                    .forEach(type -> names.add(type.name()));
        }
        return Query.ofTypes(names.toArray(String[]::new));
    }

    /// {@return the type with which an event is stored}
    public String nameOf(E event) {
        return typeOf(event).name();
    }

    /// {@return the tags with which an event is stored}
    ///
    /// @throws EventMappingException if the value of an [EventTag] has a wrong class
    public List<Tag> tagsOf(E event) {
        return typeOf(event).tagsOf(event);
    }

    RecordType typeOf(E event) {
        RecordType type = byRecord.get(event.getClass());
        if (type == null) {
            throw new IllegalArgumentException(
                    event.getClass().getName() + " is not a record of " + root.getName());
        }
        return type;
    }

    /// {@return the record for a stored event; null if its type is ignored}
    @Nullable RecordType find(RecordedEvent event) {
        RecordType type = byName.get(event.type());
        if (type == null && !ignored.contains(event.type())) {
            throw new EventMappingException(
                    ("version %d of stream %s has the type %s, but %s has only %s. If its record was renamed, give it"
                                    + " @EventType(\"%3$s\"). Otherwise add a record, filter the event out, or pass over it with EventTypes.ignoring")
                            .formatted(
                                    event.version(),
                                    event.stream(),
                                    event.type(),
                                    root.getName(),
                                    byName.keySet()),
                    null);
        }
        return type;
    }

    Upcasters upcasters() {
        return upcasters;
    }
}
