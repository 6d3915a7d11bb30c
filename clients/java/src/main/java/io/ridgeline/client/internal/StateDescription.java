package io.ridgeline.client.internal;

import com.google.protobuf.MessageLite;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Date;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.Spliterator;
import org.jspecify.annotations.Nullable;

/// Everything that a decision can observe in a state, as text: all fields, the classes of the
/// values, and the order of each collection that defines one. `equals` overlooks much of that. The
/// text is the same in every JVM, and does not depend on any encoding.
public final class StateDescription {
    /// Keeps the recursion within the stack.
    private static final int DEPTH_MAX = 200;

    /// One value.
    ///
    /// @param path its place, without the keys of maps
    /// @param order that of a set or a map which defines one
    private record Line(String path, String text, @Nullable Order order) {
        Line(String path, String text) {
            this(path, text, null);
        }
    }

    /// @param places for each element in the sorted description, its place in the iteration
    /// @param comparator null for the natural order, and if it is not sorted
    private record Order(List<Integer> places, boolean isSorted, @Nullable Object comparator) {}

    private final List<Line> lines = new ArrayList<>();

    /// The objects that are being described, with their depth. A child may refer to its parent.
    private final Map<Object, Integer> open;

    private StateDescription(Map<Object, Integer> open) {
        this.open = open;
    }

    public static StateDescription of(@Nullable Object state) {
        StateDescription description = new StateDescription(new IdentityHashMap<>());
        description.add("state", state);
        return description;
    }

    /// {@return a digest of the whole description}
    public String digest() {
        StringBuilder text = new StringBuilder(text());
        for (Line line : lines) {
            if (line.order != null) {
                text.append(line.order.places).append(line.order.isSorted);
            }
        }
        return Digests.of(text.toString());
    }

    /// {@return the place of the first thing that a copy has lost, if any} It may have an order
    /// where the original has none.
    Optional<String> lossIn(StateDescription copy) {
        for (int i = 0; i < Math.min(lines.size(), copy.lines.size()); i++) {
            Line line = lines.get(i);
            Line copied = copy.lines.get(i);
            if (!line.text.equals(copied.text)
                    || (line.order != null && !line.order.equals(copied.order))) {
                return Optional.of(line.path);
            }
        }
        return lines.size() == copy.lines.size() ? Optional.empty() : Optional.of("state");
    }

    /// Checks that a state survives its encoding. Anything that the encoding drops would silently
    /// change later results.
    ///
    /// @param copy the result of encoding and decoding the state
    /// @return the description of the copy
    /// @throws IllegalStateException if the copy differs
    public static <S> StateDescription requireSame(S state, S copy) {
        StateDescription copied = of(copy);
        Optional<String> loss = of(state).lossIn(copied);
        if (loss.isPresent()) {
            throw new IllegalStateException(
                    "%s has another value, class or order in its decoded copy; declare it with a type that the encoding keeps, such as LinkedHashSet for an ordered set"
                            .formatted(loss.get()));
        } else if (!copy.equals(state)) {
            throw new IllegalStateException(
                    "the state does not equal its decoded copy; make it a record of values that its encoding keeps");
        }
        return copied;
    }

    private String text() {
        StringBuilder text = new StringBuilder();
        lines.forEach(line -> text.append(line.text.length()).append(':').append(line.text));
        return text.toString();
    }

    private void add(String path, @Nullable Object value) {
        if (value == null) {
            lines.add(new Line(path, "null"));
        } else if (value instanceof String || value instanceof Integer || value instanceof Long) {
            lines.add(new Line(path, value.getClass().getName() + " " + value));
        } else if (open.containsKey(value)) {
            lines.add(new Line(path, "parent " + open.get(value)));
        } else if (open.size() == DEPTH_MAX) {
            throw new IllegalStateException(
                    "the state has more than "
                            + DEPTH_MAX
                            + " levels of objects; keep long chains in a java.util.List");
        } else {
            open.put(value, open.size());
            addObject(path, value);
            open.remove(value);
        }
    }

    private void addObject(String path, Object value) {
        if (value instanceof Map<?, ?> map) {
            addSet(path, "map", map.entrySet(), map.keySet(), map instanceof EnumMap);
        } else if (value instanceof Set<?> set) {
            addSet(path, "set", set, set, set instanceof EnumSet);
        } else if (value instanceof Collection<?> sequence) {
            String kind = value instanceof List ? "list" : value.getClass().getName();
            Order order =
                    value instanceof PriorityQueue<?> queue
                            ? new Order(List.of(), true, queue.comparator())
                            : null;
            lines.add(new Line(path, kind + " " + sequence.size(), order));
            String place = path + "[]";
            sequence.forEach(element -> add(place, element));
        } else if (value instanceof Map.Entry<?, ?> entry) {
            add(path, entry.getKey());
            add(path, entry.getValue());
        } else if (value instanceof Optional<?> optional) {
            lines.add(new Line(path, "optional"));
            add(path, optional.orElse(null));
        } else if (value instanceof byte[] bytes) {
            lines.add(new Line(path, "bytes " + HexFormat.of().formatHex(bytes)));
        } else if (value.getClass().isArray()) {
            lines.add(new Line(path, value.getClass().getName() + " " + Array.getLength(value)));
            for (int i = 0; i < Array.getLength(value); i++) {
                add(path + "[]", Array.get(value, i));
            }
        } else {
            addFields(path, value);
        }
    }

    @SuppressWarnings("JavaUtilDate") // Applications have them.
    private void addFields(String path, Object value) {
        Class<?> type = value.getClass();
        if (value instanceof Enum<?> constant) {
            lines.add(
                    new Line(path, constant.getDeclaringClass().getName() + " " + constant.name()));
        } else if (value instanceof Date date) {
            // Its text has the zone of the JVM, and no milliseconds.
            lines.add(new Line(path, type.getName() + " " + date.getTime()));
        } else if (ValueFields.isOfJdk(type) || value instanceof MessageLite) {
            lines.add(new Line(path, type.getName() + " " + value));
        } else {
            lines.add(new Line(path, type.getName()));
            if (!type.isRecord()) {
                // Fills a cached hash code, which only one of two equal objects might have.
                int unused = value.hashCode();
            }
            for (Field field : ValueFields.of(type)) {
                lines.add(new Line(path, field.getName()));
                add(path + "." + field.getName(), ValueFields.valueOf(field, value));
            }
        }
    }

    /// Describes the elements in the order of their texts, and their own order apart from that.
    private void addSet(
            String path, String kind, Set<?> elements, Set<?> keys, boolean isByOrdinal) {
        record Element(int place, String text, List<Line> lines) {}
        List<Element> sorted = new ArrayList<>();
        String place = path + "[]";
        for (Object element : elements) {
            StateDescription part = new StateDescription(open);
            part.add(place, element);
            sorted.add(new Element(sorted.size(), part.text(), part.lines));
        }
        sorted.sort(Comparator.comparing(Element::text));
        List<Integer> places = sorted.stream().map(Element::place).toList();
        // An unmodifiable view hides the class of a sorted collection, but not its spliterator.
        Spliterator<?> traits = keys.spliterator();
        Order order = null;
        if (traits.hasCharacteristics(Spliterator.SORTED)) {
            order = new Order(places, true, traits.getComparator());
        } else if (places.size() > 1
                && (isByOrdinal || traits.hasCharacteristics(Spliterator.ORDERED))) {
            order = new Order(places, false, null);
        }
        lines.add(new Line(path, kind + " " + places.size(), order));
        sorted.forEach(element -> lines.addAll(element.lines));
    }
}
