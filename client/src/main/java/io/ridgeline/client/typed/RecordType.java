package io.ridgeline.client.typed;

import io.ridgeline.api.forms.ReservedNames;
import io.ridgeline.client.Tag;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The record of one type of events, with what its annotations say.
///
/// @param schema 0 for none
record RecordType(Class<?> record, String name, int schema, List<RecordComponent> tagged) {
    /// @throws IllegalArgumentException if an annotation is invalid
    static RecordType of(Class<?> record) {
        EventType given = record.getAnnotation(EventType.class);
        String name =
                given == null || given.value().isEmpty() ? record.getSimpleName() : given.value();
        int schema = given == null ? 0 : given.schema();
        if (name.isBlank() || name.startsWith(ReservedNames.PREFIX)) {
            throw new IllegalArgumentException(
                    "%s has the type \"%s\"; a type must not be blank, or begin with $"
                            .formatted(record.getName(), name));
        } else if (schema < 0) {
            throw new IllegalArgumentException(
                    "%s has schema %d, expected 1 or more".formatted(record.getName(), schema));
        }
        return new RecordType(
                record,
                name,
                schema,
                Arrays.stream(record.getRecordComponents())
                        .filter(component -> component.isAnnotationPresent(EventTag.class))
                        .toList());
    }

    List<Tag> tagsOf(Object event) {
        List<Tag> tags = new ArrayList<>();
        for (RecordComponent component : tagged) {
            add(component, valueOf(component, event), tags);
        }
        return tags;
    }

    private void add(RecordComponent component, @Nullable Object value, List<Tag> tags) {
        String key = component.getAnnotation(EventTag.class).value();
        if (value == null) {
            return;
        } else if (value instanceof Collection<?> values) {
            values.forEach(each -> add(component, each, tags));
        } else if (value instanceof Enum<?> constant) {
            tags.add(new Tag(key, constant.name()));
        } else if (value instanceof Record && value.getClass().getRecordComponents().length == 1) {
            add(component, valueOf(value.getClass().getRecordComponents()[0], value), tags);
        } else if (value instanceof String
                || value instanceof UUID
                || value instanceof Boolean
                || value instanceof Integer
                || value instanceof Long) {
            tags.add(new Tag(key, value.toString()));
        } else {
            // The text of other objects can change with their code, and queries would miss events.
            throw new EventMappingException(
                    "the tag %s of %s is a %s, expected a string, an int, a long, a boolean, a UUID, an enum, or a record or collection of these"
                            .formatted(key, record.getName(), value.getClass().getName()),
                    null);
        }
    }

    private static @Nullable Object valueOf(RecordComponent component, Object record) {
        Method accessor = component.getAccessor();
        try {
            accessor.setAccessible(true);
            return accessor.invoke(record);
        } catch (ReflectiveOperationException e) {
            throw new EventMappingException("cannot call " + accessor, e);
        }
    }
}
