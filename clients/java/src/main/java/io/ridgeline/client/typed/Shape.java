package io.ridgeline.client.typed;

import io.ridgeline.client.internal.ValueFields;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;

/// The components of a class with their types, down to those of the JDK, such as `{count: int,
/// price: {cents: long}}`. It has no names of the application's classes, so that these can change.
final class Shape {
    private static final int VARIANTS_MAX = 10_000;

    /// The classes that are described already. Further mentions are their number.
    private final Map<Class<?>, Integer> numbers = new HashMap<>();

    private final SortedMap<String, Class<?>> enums = new TreeMap<>();
    private final String text;
    private int variants = 1;

    /// The product of the numbers of subtypes of the sealed types around the current one.
    private int choicesAbove = 1;

    Shape(Class<?> type) {
        text = describe(type, "");
    }

    String text() {
        return text;
    }

    /// {@return the enums in the class, each by the path of its first mention}
    SortedMap<String, Class<?>> enums() {
        return enums;
    }

    /// {@return the number of [Samples] in which every subtype of a sealed type occurs}
    int variants() {
        return variants;
    }

    /// {@return the concrete classes of a sealed type, sorted by their simple names}
    static List<Class<?>> subtypesOf(Class<?> sealed) {
        return Arrays.stream(sealed.getPermittedSubclasses())
                .<Class<?>>flatMap(
                        each -> isChoice(each) ? subtypesOf(each).stream() : List.of(each).stream())
                .distinct()
                .sorted(Comparator.comparing(Class::getSimpleName))
                .toList();
    }

    /// {@return whether a type is sealed and has no instances of its own}
    static boolean isChoice(Class<?> type) {
        return type.isSealed() && !type.isEnum() && Modifier.isAbstract(type.getModifiers());
    }

    private String describe(Type type, String path) {
        if (type instanceof Class<?> plain) {
            return describeClass(plain, path);
        } else if (type instanceof ParameterizedType generic) {
            StringJoiner arguments =
                    new StringJoiner(", ", describe(generic.getRawType(), path) + "<", ">");
            Type[] types = generic.getActualTypeArguments();
            for (int i = 0; i < types.length; i++) {
                arguments.add(
                        describe(types[i], path + (i < types.length - 1 ? "<" + i + ">" : "[]")));
            }
            return arguments.toString();
        } else if (type instanceof GenericArrayType array) {
            return describe(array.getGenericComponentType(), path + "[]") + "[]";
        } else if (type instanceof WildcardType wildcard) {
            return describe(wildcard.getUpperBounds()[0], path);
        }
        return "?";
    }

    private String describeClass(Class<?> type, String path) {
        if (type.isArray()) {
            return describe(type.getComponentType(), path + "[]") + "[]";
        } else if (ValueFields.isOfJdk(type) && !type.isEnum()) {
            return type.getSimpleName();
        }
        Integer number = numbers.putIfAbsent(type, numbers.size() + 1);
        if (number != null) {
            return "#" + number;
        } else if (type.isEnum()) {
            enums.put(path, type);
            return ValueFields.isOfJdk(type)
                    ? type.getSimpleName()
                    : Arrays.stream(type.getEnumConstants())
                            .map(it -> ((Enum<?>) it).name())
                            .toList()
                            .toString();
        } else if (isChoice(type)) {
            List<Class<?>> subtypes = subtypesOf(type);
            int outer = choicesAbove;
            choicesAbove = Math.min(VARIANTS_MAX, outer * subtypes.size());
            variants = Math.max(variants, choicesAbove);
            StringJoiner choices = new StringJoiner(" | ", "(", ")");
            subtypes.forEach(each ->
                    choices.add(
                            each.getSimpleName()
                                    + " "
                                    + describe(each, path + "." + each.getSimpleName())));
            choicesAbove = outer;
            return choices.toString();
        }
        StringJoiner components = new StringJoiner(", ", "{", "}");
        for (Field field : ValueFields.of(type)) {
            String name = field.getName();
            components.add(
                    name
                            + ": "
                            + describe(
                                    field.getGenericType(),
                                    path.isEmpty() ? name : path + "." + name));
        }
        return components.toString();
    }
}
