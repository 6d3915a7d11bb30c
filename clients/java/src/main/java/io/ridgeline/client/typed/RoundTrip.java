package io.ridgeline.client.typed;

import com.google.gson.JsonElement;
import io.ridgeline.client.internal.ValueFields;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Calendar;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Compares an event with the copy that its JSON gives back, and finds lost data. The kind of a
/// collection or of a number does not count.
final class RoundTrip {
    /// The objects that are being compared, since a child may refer to its parent.
    private final Set<Object> open = Collections.newSetFromMap(new IdentityHashMap<>());

    private final Predicate<Field> isIgnored;

    private RoundTrip(Predicate<Field> isIgnored) {
        this.isIgnored = isIgnored;
    }

    /// {@return the first difference; empty if there is none} It names no values, since it may end
    /// up in a log.
    static Optional<String> lossOf(Object event, RecordReading copy) {
        return Optional.ofNullable(new RoundTrip(copy::isIgnored).compare(event, copy.value()))
                .map(loss -> loss.startsWith(".") ? loss.substring(1) : "it" + loss);
    }

    /// {@return the path of the first difference, and its description; null for none}
    private @Nullable String compare(@Nullable Object value, @Nullable Object copy) {
        if (value instanceof String text && text.equals(copy)) {
            // Most values are texts, which would have to pass all the tests below.
            return null;
        } else if (value == null) {
            return copy == null || isEmpty(copy) ? null : " is null, but comes back with a value";
        } else if (copy == null) {
            return isEmpty(value) ? null : " comes back as null";
        } else if (value instanceof Number number && copy instanceof Number other) {
            return isSameNumber(number, other) ? null : " comes back as another number";
        } else if (value instanceof byte[] bytes && copy instanceof byte[] other) {
            return Arrays.equals(bytes, other) ? null : " comes back with other bytes";
        } else if (value instanceof Map<?, ?> map && copy instanceof Map<?, ?> other) {
            return compareMaps(map, other);
        } else if (isSequence(value) && isSequence(copy)) {
            boolean isOrdered = !(value instanceof Set) && !(copy instanceof Set);
            return compareElements(elementsOf(value), elementsOf(copy), isOrdered);
        } else if (value instanceof Optional<?> one && copy instanceof Optional<?> other) {
            return compare(one.orElse(null), other.orElse(null));
        } else if (value instanceof AtomicReference<?> one
                && copy instanceof AtomicReference<?> other) {
            return compare(one.get(), other.get());
        } else if (value instanceof Map.Entry<?, ?> one && copy instanceof Map.Entry<?, ?> other) {
            String loss = compare(one.getKey(), other.getKey());
            return loss == null ? compare(one.getValue(), other.getValue()) : loss;
        } else if (isJsonTree(value) && isJsonTree(copy)) {
            return compare(plain(treeOf(value)), plain(treeOf(copy)));
        }
        return compareObjects(value, copy);
    }

    private @Nullable String compareObjects(Object value, Object copy) {
        Class<?> type = value.getClass();
        List<Field> fields = ValueFields.of(type);
        if (ValueFields.isOfJdk(type) && isSameValue(value, copy)) {
            return null;
        } else if (type != copy.getClass()) {
            return " is a %s, but comes back as a %s"
                    .formatted(type.getName(), copy.getClass().getName());
        } else if (ValueFields.isOfJdk(type) || value instanceof Enum<?>) {
            return value.equals(copy) ? null : " comes back with another value";
        } else if ((!type.isRecord() && value.equals(copy)) || !open.add(value)) {
            // The classes of libraries have caches among their fields.
            return null;
        }
        try {
            for (Field field : fields) {
                Object component = ValueFields.valueOf(field, value);
                Object copied = ValueFields.valueOf(field, copy);
                String loss = compare(component, copied);
                if (loss != null
                        && component != null
                        && copied != null
                        && JacksonAnnotations.ignoresParts(field)) {
                    loss =
                            new RoundTrip(
                                            isIgnored.or(part ->
                                                    JacksonAnnotations.ignoresPart(field, part)))
                                    .compare(component, copied);
                }
                if (loss != null && !isLeftOut(field)) {
                    return "." + field.getName() + loss;
                }
            }
            return null;
        } finally {
            open.remove(value);
        }
    }

    private boolean isLeftOut(Field field) {
        return Modifier.isTransient(field.getModifiers())
                // Kotlin's "by lazy".
                || field.getName().endsWith("$delegate")
                || isIgnored.test(field);
    }

    private static boolean isSameValue(Object value, Object copy) {
        // These have no useful equals. That of a URL even asks the DNS.
        if (value instanceof CharSequence
                || value instanceof URL
                || value instanceof Pattern
                || value instanceof AtomicBoolean) {
            return value.toString().equals(copy.toString())
                    && (value instanceof CharSequence
                            ? copy instanceof CharSequence
                            : value.getClass() == copy.getClass());
        } else if (value instanceof Calendar time && copy instanceof Calendar other) {
            return time.getTimeInMillis() == other.getTimeInMillis();
        } else if (value instanceof ZonedDateTime time && copy instanceof ZonedDateTime other) {
            // UTC and Z are the same zone.
            return time.isEqual(other)
                    && time.getZone().normalized().equals(other.getZone().normalized());
        } else if (value instanceof Throwable) {
            return value.toString().equals(copy.toString());
        }
        // A Date equals the Timestamp that it came from, but not the other way round.
        return value.equals(copy) || copy.equals(value);
    }

    private static boolean isSameNumber(Number value, Number copy) {
        if (value.equals(copy) || value.toString().equals(copy.toString())) {
            return true;
        }
        try {
            return new BigDecimal(value.toString()).compareTo(new BigDecimal(copy.toString())) == 0;
        } catch (NumberFormatException e) {
            return false;
        }
    }

    private @Nullable String compareMaps(Map<?, ?> map, Map<?, ?> copy) {
        if (map.size() != copy.size()) {
            return " comes back with %d of its %d entries".formatted(copy.size(), map.size());
        }
        // A sorted map would fail on a key of another class.
        Map<?, ?> found = new HashMap<>(copy);
        if (!found.keySet().containsAll(map.keySet())) {
            return compareElements(
                                    new ArrayList<>(map.entrySet()),
                                    new ArrayList<>(copy.entrySet()),
                                    false)
                            == null
                    ? null
                    : " comes back with other keys";
        }
        for (Map.Entry<?, ?> entry : map.entrySet()) {
            String loss = compare(entry.getValue(), found.get(entry.getKey()));
            if (loss != null) {
                return "[]" + loss;
            }
        }
        return null;
    }

    private @Nullable String compareElements(List<?> values, List<?> copies, boolean isOrdered) {
        if (values.size() != copies.size()) {
            return " comes back with %d of its %d elements".formatted(copies.size(), values.size());
        }
        if (isOrdered) {
            for (int i = 0; i < values.size(); i++) {
                String loss = compare(values.get(i), copies.get(i));
                if (loss != null) {
                    return "[" + i + "]" + loss;
                }
            }
            return null;
        }
        // Most elements have an equal copy, which spares them the search.
        Map<@Nullable Object, Integer> places = new HashMap<>();
        for (int i = 0; i < copies.size(); i++) {
            places.put(copies.get(i), i);
        }
        BitSet taken = new BitSet();
        for (Object value : values) {
            Integer equal = places.get(value);
            int first = equal == null || taken.get(equal) ? taken.nextClearBit(0) : equal;
            String loss = compare(value, copies.get(first));
            int found = loss == null ? first : searchCopy(value, copies, taken);
            if (found < 0) {
                return "[]" + loss;
            }
            taken.set(found);
        }
        return null;
    }

    private int searchCopy(@Nullable Object value, List<?> copies, BitSet taken) {
        for (int i = taken.nextClearBit(0); i < copies.size(); i = taken.nextClearBit(i + 1)) {
            if (compare(value, copies.get(i)) == null) {
                return i;
            }
        }
        return -1;
    }

    static boolean isSequence(Object value) {
        return value instanceof Collection || value.getClass().isArray();
    }

    static List<?> elementsOf(Object sequence) {
        if (sequence instanceof Collection<?> collection) {
            return new ArrayList<>(collection);
        }
        List<@Nullable Object> elements = new ArrayList<>();
        for (int i = 0; i < Array.getLength(sequence); i++) {
            elements.add(Array.get(sequence, i));
        }
        return elements;
    }

    /// A mapper can be told to leave out empty values, and to fill them in.
    private static boolean isEmpty(Object value) {
        List<Field> fields =
                value.getClass().isRecord() ? ValueFields.of(value.getClass()) : List.of();
        if (!fields.isEmpty()) {
            // A null with @JsonUnwrapped.
            return fields.stream()
                    .allMatch(field -> RecordReading.isDefault(ValueFields.valueOf(field, value)));
        }
        return RecordReading.isDefault(value)
                || value.equals("")
                || value.equals(Optional.empty())
                || value.equals(OptionalInt.empty())
                || value.equals(OptionalLong.empty())
                || value.equals(OptionalDouble.empty())
                || (value instanceof AtomicReference<?> reference && reference.get() == null)
                || (value instanceof Map<?, ?> map && map.isEmpty())
                || (isSequence(value) && elementsOf(value).isEmpty())
                || (isJsonTree(value) && treeOf(value).isJsonNull());
    }

    /// Jackson's trees distinguish an `int` from a `long`, which JSON does not.
    static boolean isJsonTree(Object value) {
        return value.getClass().getPackageName().endsWith("jackson.databind.node");
    }

    private static JsonElement treeOf(Object node) {
        return JsonTrees.parse(node.toString().getBytes(StandardCharsets.UTF_8));
    }

    private static @Nullable Object plain(JsonElement tree) {
        if (tree.isJsonObject()) {
            Map<String, @Nullable Object> members = new HashMap<>();
            tree.getAsJsonObject()
                    .asMap()
                    .forEach((name, value) -> members.put(name, plain(value)));
            return members;
        } else if (tree.isJsonArray()) {
            List<@Nullable Object> elements = new ArrayList<>();
            tree.getAsJsonArray().forEach(element -> elements.add(plain(element)));
            return elements;
        }
        return tree.isJsonPrimitive() && tree.getAsJsonPrimitive().isNumber()
                ? tree.getAsNumber()
                : tree.toString();
    }
}
