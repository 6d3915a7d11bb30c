package io.ridgeline.client.typed;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIgnoreType;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.ridgeline.client.internal.Libraries;
import io.ridgeline.client.internal.ValueFields;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/// Reads the annotations that Jackson 2 and 3 share. An application may have neither.
final class JacksonAnnotations {
    private static final boolean IS_PRESENT =
            Libraries.has("com.fasterxml.jackson.annotation.JsonIgnore");

    private JacksonAnnotations() {}

    /// {@return whether a class names a property as an alias, or as one to ignore}
    static boolean isKnown(Class<?> owner, String property) {
        return IS_PRESENT && (Loaded.ignores(owner, property) || Loaded.hasAlias(owner, property));
    }

    /// {@return the aliases of the field that a property stands for}
    static List<String> aliasesOf(Class<?> owner, String property) {
        return IS_PRESENT ? Loaded.aliasesOf(owner, property) : List.of();
    }

    /// {@return whether the application has said that a field is not to be stored}
    static boolean isIgnored(Field field) {
        return IS_PRESENT && Loaded.isIgnored(field);
    }

    /// {@return whether a field names properties of its value that are not to be stored}
    static boolean ignoresParts(Field field) {
        return IS_PRESENT && Loaded.selectsProperties(field);
    }

    /// {@return whether a field says that a field of its value is not to be stored}
    static boolean ignoresPart(Field field, Field part) {
        return IS_PRESENT && Loaded.ignores(field, part.getName());
    }

    /// Loaded only if the annotations are there.
    private static final class Loaded {
        static boolean selectsProperties(Field field) {
            return field.isAnnotationPresent(JsonIgnoreProperties.class)
                    || field.isAnnotationPresent(JsonIncludeProperties.class);
        }

        static boolean ignores(AnnotatedElement owner, String property) {
            JsonIncludeProperties included = owner.getAnnotation(JsonIncludeProperties.class);
            JsonIgnoreProperties ignored = owner.getAnnotation(JsonIgnoreProperties.class);
            return (ignored != null && List.of(ignored.value()).contains(property))
                    || (included != null && !List.of(included.value()).contains(property));
        }

        static List<String> aliasesOf(Class<?> owner, String property) {
            return ValueFields.of(owner).stream()
                    .filter(field -> isSameName(field.getName(), property))
                    .flatMap(field -> Arrays.stream(field.getAnnotationsByType(JsonAlias.class)))
                    .flatMap(alias -> Arrays.stream(alias.value()))
                    .toList();
        }

        static boolean hasAlias(Class<?> owner, String property) {
            // Kotlin annotates the parameter of the constructor.
            return Stream.<AnnotatedElement>concat(
                            ValueFields.of(owner).stream(),
                            Arrays.stream(owner.getDeclaredConstructors())
                                    .flatMap(each -> Arrays.stream(each.getParameters())))
                    .map(element -> element.getAnnotation(JsonAlias.class))
                    .anyMatch(alias -> alias != null && List.of(alias.value()).contains(property));
        }

        static boolean isIgnored(Field field) {
            Class<?> owner = field.getDeclaringClass();
            JsonProperty property = field.getAnnotation(JsonProperty.class);
            return field.isAnnotationPresent(JsonIgnore.class)
                    || field.getType().isAnnotationPresent(JsonIgnoreType.class)
                    || (property != null
                            && (property.access() == JsonProperty.Access.WRITE_ONLY
                                    || property.access() == JsonProperty.Access.READ_ONLY))
                    || ignores(owner, field.getName())
                    || Arrays.stream(owner.getDeclaredMethods())
                            .filter(method -> method.isAnnotationPresent(JsonIgnore.class))
                            .anyMatch(method ->
                                    Stream.of("", "get", "is")
                                            .anyMatch(prefix ->
                                                    method.getName()
                                                            .equalsIgnoreCase(
                                                                    prefix + field.getName())));
        }
    }

    /// {@return whether two names differ at most in case and separators}
    static boolean isSameName(String one, String other) {
        return withoutSeparators(one).equalsIgnoreCase(withoutSeparators(other));
    }

    private static String withoutSeparators(String name) {
        return name.replace("_", "").replace("-", "").replace(".", "");
    }
}
