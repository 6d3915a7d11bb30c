package io.ridgeline.client.typed;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Recognizes Kotlin's classes, without its libraries.
final class KotlinClasses {
    private KotlinClasses() {}

    /// {@return whether a class is a final one of Kotlin, such as a data class or an object}
    static boolean isFinalClass(Class<?> type) {
        return Modifier.isFinal(type.getModifiers())
                && !type.isEnum()
                && Arrays.stream(type.getAnnotations())
                        .anyMatch(it -> it.annotationType().getName().equals("kotlin.Metadata"));
    }

    /// {@return the instance of an `object`; null for any other class}
    static @Nullable Object singletonOf(Class<?> type) {
        if (!isFinalClass(type)) {
            return null;
        }
        for (Field field : type.getDeclaredFields()) {
            if (field.getName().equals("INSTANCE")
                    && field.getType() == type
                    && Modifier.isStatic(field.getModifiers())) {
                try {
                    field.setAccessible(true);
                    return field.get(null);
                } catch (IllegalAccessException e) {
                    throw new IllegalArgumentException("cannot read " + field, e);
                }
            }
        }
        return null;
    }
}
