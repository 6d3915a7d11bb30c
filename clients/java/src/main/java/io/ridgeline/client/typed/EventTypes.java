package io.ridgeline.client.typed;

import io.ridgeline.client.Query;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.Tag;
import io.ridgeline.client.Upcasters;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Maps the records of a sealed interface to the types of stored events. Immutable and thread-safe.
///
/// ```java
/// EventTypes.of(CartEvent.class).ignoring("CartViewed").upcasting(upcasters)
/// ```
///
/// The type of an event is the simple name of its record, or the name in its [EventType]
/// annotation. It only ever selects one of these records: no class is loaded by a name in an event.
///
/// @param <E> the sealed interface
public final class EventTypes<E> {
    private final Class<E> root;
    private final SortedMap<String, RecordType> byName;
    private final Map<Class<?>, RecordType> byRecord = new HashMap<>();
    private final Set<String> ignored;

    /// By type. Those without upcasters are missing.
    private final Map<String, Upcasters> upcasters;

    private EventTypes(
            Class<E> root,
            SortedMap<String, RecordType> byName,
            Set<String> ignored,
            Map<String, Upcasters> upcasters) {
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
    /// @throws IllegalArgumentException if the interface permits anything but records and sealed
    ///   interfaces, or if two records have the same type
    public static <E> EventTypes<E> of(Class<E> sealed) {
        SortedMap<String, RecordType> byName = new TreeMap<>();
        collect(sealed, byName);
        return new EventTypes<>(sealed, byName, Set.of(), Map.of());
    }

    /// {@return whether a class can be passed to [#of], or be one of the event classes that it
    /// finds} It is true for records, abstract sealed types, and the final classes and objects of
    /// Kotlin.
    public static boolean isEventClass(Class<?> type) {
        return RecordType.accepts(type) || Shape.isChoice(type);
    }

    /// {@return whether a class is a sealed interface, or a record of one}
    public static boolean hasFamily(Class<?> type) {
        return isEventClass(type) && !sealedAbove(type).isEmpty();
    }

    /// {@return the sealed interface through which a handler of one record, or of a part of a
    /// sealed hierarchy, decodes events} It is the nearest enclosing interface whose types the
    /// application has declared, or else the farthest one that [#of] accepts.
    ///
    /// @throws IllegalArgumentException if there is no such interface
    public static Class<?> familyOf(Class<?> event, Predicate<Class<?>> isDeclared) {
        List<Class<?>> candidates = sealedAbove(event);
        if (candidates.isEmpty()) {
            throw new IllegalArgumentException(
                    event.getName() + " is neither a sealed interface nor a record of one");
        }
        return candidates.stream()
                .filter(isDeclared)
                .findFirst()
                .or(() ->
                        candidates.stream().filter(EventTypes::isValid).reduce((near, far) -> far))
                .orElseGet(() -> of(candidates.get(0)).root());
    }

    private static boolean isValid(Class<?> sealed) {
        try {
            of(sealed);
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /// {@return a type if it is sealed, and the sealed types above it, nearest first}
    private static List<Class<?>> sealedAbove(Class<?> type) {
        List<Class<?>> all = new ArrayList<>(List.of(type));
        for (int i = 0; i < all.size(); i++) {
            Arrays.stream(all.get(i).getInterfaces()).filter(Class::isSealed).forEach(all::add);
            Class<?> parent = all.get(i).getSuperclass();
            if (parent != null && parent.isSealed()) {
                all.add(parent);
            }
        }
        return all.stream().filter(Class::isSealed).toList();
    }

    private static void collect(Class<?> type, Map<String, RecordType> byName) {
        if (RecordType.accepts(type)) {
            RecordType found = RecordType.of(type);
            RecordType other = byName.put(found.name(), found);
            if (other != null && other.record() != type) {
                throw new IllegalArgumentException(
                        "%s and %s both have the type %s; give one of them another with @EventType"
                                .formatted(other.record().getName(), type.getName(), found.name()));
            }
        } else if (Shape.isChoice(type)) {
            if (type.getPermittedSubclasses().length == 0) {
                throw new IllegalArgumentException(
                        type.getName()
                                + " has no records; in a native executable, give it allPermittedSubclasses in a reflect-config.json");
            }
            for (Class<?> permitted : type.getPermittedSubclasses()) {
                collect(permitted, byName);
            }
        } else {
            throw new IllegalArgumentException(
                    type.getName()
                            + " is neither a record nor a sealed interface; in Kotlin, use data classes and objects, and a jvmTarget of 17 or later");
        }
    }

    /// {@return a copy that skips the events of the given types when it decodes} Any other unknown
    /// type is an error, since a state or a projection would be wrong without it. That also holds
    /// for an event that has the tags of a decision's query, but none of its types.
    ///
    /// @throws IllegalArgumentException if a record has one of these types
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

    /// {@return a copy that upcasts old events with the given upcasters before it decodes them}
    /// They replace any earlier upcasters; by default, there are none.
    ///
    /// @throws IllegalArgumentException if the target of a type is not the
    ///   [schema][EventType#schema] of its record, so that new events would be upcast, too
    public EventTypes<E> upcasting(Upcasters steps) {
        Map<String, Upcasters> byType = new HashMap<>();
        for (RecordType type : byName.values()) {
            int target = steps.targetOf(type.name());
            if (target != 0 && target != Math.max(1, type.schema())) {
                throw new IllegalArgumentException(
                        "the upcasters convert %s to schema %d, so %s needs @EventType(schema = %d)"
                                .formatted(type.name(), target, type.record().getName(), target));
            } else if (target != 0) {
                byType.put(type.name(), steps);
            }
        }
        return new EventTypes<>(root, byName, ignored, byType);
    }

    /// {@return a copy with the upcasters that others have for its records, and with the types that
    /// the interfaces above it ignore} The nearest interface decides how a record is upcast.
    ///
    /// @throws IllegalArgumentException if two unrelated interfaces upcast a record differently
    EventTypes<E> inheriting(Collection<EventTypes<?>> declared) {
        Set<String> allIgnored = new HashSet<>(ignored);
        declared.stream()
                .filter(other -> other.root.isAssignableFrom(root))
                .forEach(other -> allIgnored.addAll(other.ignored));
        Map<String, Upcasters> byType = new HashMap<>();
        for (RecordType type : byName.values()) {
            List<EventTypes<?>> sources =
                    declared.stream()
                            .filter(other ->
                                    other.byRecord.containsKey(type.record())
                                            && other.upcasters.containsKey(type.name()))
                            .toList();
            for (EventTypes<?> source : sources) {
                if (sources.stream()
                        .anyMatch(other ->
                                other != source && source.root.isAssignableFrom(other.root))) {
                    continue;
                }
                Upcasters steps = Objects.requireNonNull(source.upcasters.get(type.name()));
                if (!steps.equals(byType.computeIfAbsent(type.name(), name -> steps))) {
                    throw new IllegalArgumentException(
                            "several EventTypes have upcasters for %s; give them the same Upcasters, or declare the EventTypes of %s"
                                    .formatted(type.record().getName(), root.getName()));
                }
            }
        }
        return new EventTypes<>(root, byName, allIgnored, byType);
    }

    /// {@return the sealed interface whose records are the events}
    public Class<E> root() {
        return root;
    }

    /// {@return the event types of all records, sorted}
    public Set<String> names() {
        return Collections.unmodifiableSet(byName.keySet());
    }

    /// {@return the record class for an event type; empty if there is none}
    public Optional<Class<?>> recordOf(String type) {
        return Optional.ofNullable(byName.get(type)).map(RecordType::record);
    }

    /// {@return a query for the events of the given records}
    ///
    /// @param kinds record classes, or sealed interfaces that stand for all their records; none for
    ///   all records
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

    /// {@return the record of a type; null if there is none}
    @Nullable RecordType named(String type) {
        return byName.get(type);
    }

    Set<String> ignored() {
        return ignored;
    }

    boolean ignores(String type) {
        return ignored.contains(type);
    }

    /// {@return the upcasters of a type; null if it has none}
    @Nullable Upcasters upcastersOf(String type) {
        return upcasters.get(type);
    }
}
