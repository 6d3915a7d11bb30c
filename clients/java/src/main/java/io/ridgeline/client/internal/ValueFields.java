package io.ridgeline.client.internal;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the fields of an application's values, which may be records, Kotlin's data classes or
/// other classes.
public final class ValueFields {
    private static final ClassValue<List<Field>> OF_CLASS =
            new ClassValue<>() {
                @Override
                protected List<Field> computeValue(Class<?> type) {
                    return find(type);
                }
            };

    private ValueFields() {}

    /// {@return the instance fields of a class and its superclasses, sorted by name} The list is
    /// empty for a class of the JDK, and for one whose module does not open it.
    public static List<Field> of(Class<?> type) {
        return OF_CLASS.get(type);
    }

    private static List<Field> find(Class<?> type) {
        List<Field> fields = new ArrayList<>();
        for (Class<?> each = type; each != null && !isOfJdk(each); each = each.getSuperclass()) {
            for (Field field : each.getDeclaredFields()) {
                if (Modifier.isStatic(field.getModifiers()) || field.isSynthetic()) {
                    continue;
                } else if (!field.trySetAccessible()) {
                    return List.of();
                }
                fields.add(field);
            }
        }
        fields.sort(Comparator.comparing(Field::getName));
        return List.copyOf(fields);
    }

    /// {@return whether a class belongs to the JDK}
    public static boolean isOfJdk(Class<?> type) {
        String name = type.getName();
        return type.isPrimitive()
                || name.startsWith("java.")
                || name.startsWith("javax.")
                || name.startsWith("jdk.")
                || name.startsWith("sun.");
    }

    /// {@return the value of a field that [#of] has returned}
    public static @Nullable Object valueOf(Field field, Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("cannot read " + field, e);
        }
    }
}
