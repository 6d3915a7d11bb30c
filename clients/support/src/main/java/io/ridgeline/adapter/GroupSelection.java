package io.ridgeline.adapter;

import io.ridgeline.adapter.group.ConsumerGroup;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The attributes of a [ConsumerGroup] that can have placeholders.
record GroupSelection(String name, List<String> streamPrefixes, List<String> types, String key) {
    static GroupSelection of(ConsumerGroup group) {
        return new GroupSelection(
                group.name(), List.of(group.streamPrefixes()), List.of(group.types()), group.key());
    }

    /// @throws IllegalArgumentException if an attribute cannot be resolved
    GroupSelection resolve(GroupMethod.Expressions expressions) {
        return new GroupSelection(
                values("name", name, false, expressions).get(0),
                list("streamPrefixes", streamPrefixes, expressions),
                list("types", types, expressions),
                values("key", key, false, expressions).get(0));
    }

    private static List<String> list(
            String attribute, List<String> texts, GroupMethod.Expressions expressions) {
        return texts.stream()
                .flatMap(text -> values(attribute, text, true, expressions).stream())
                .toList();
    }

    private static List<String> values(
            String attribute, String text, boolean isList, GroupMethod.Expressions expressions) {
        try {
            Object result = expressions.evaluate(text);
            if (text.equals(result)) {
                return List.of(text);
            }
            List<String> values = elements(result, isList).map(GroupSelection::text).toList();
            // An empty filter selects all events, and a group keeps its filter for good.
            if (values.isEmpty() || values.contains("")) {
                throw new IllegalArgumentException("the result is empty, or has an empty element");
            }
            if (!isList && values.size() > 1) {
                throw new IllegalArgumentException("the result is " + values + ", expected one");
            }
            return values;
        } catch (RuntimeException e) {
            throw new IllegalArgumentException(
                    "cannot resolve %s \"%s\": %s".formatted(attribute, text, e.getMessage()), e);
        }
    }

    private static Stream<?> elements(@Nullable Object result, boolean isList) {
        if (result instanceof Collection<?> collection) {
            return collection.stream();
        } else if (result instanceof Object[] array) {
            return Arrays.stream(array);
        } else if (isList && result instanceof String text) {
            return Arrays.stream(text.split(",", -1)).map(String::strip);
        }
        return Stream.ofNullable(result);
    }

    private static String text(@Nullable Object element) {
        return element == null ? "" : element.toString();
    }
}
