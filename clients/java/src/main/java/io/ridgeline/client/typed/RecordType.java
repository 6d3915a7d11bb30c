package io.ridgeline.client.typed;

import io.ridgeline.api.forms.ReservedNames;
import io.ridgeline.client.Tag;
import io.ridgeline.client.internal.ValueFields;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The record of one type of events, with what its annotations say.
///
/// @param record a record, or a final class of Kotlin
/// @param schema 0 for none
/// @param readsUpTo the highest schema that the record knows; at least 1
/// @param singleton the instance of a Kotlin `object`
record RecordType(
        Class<?> record,
        String name,
        int schema,
        int readsUpTo,
        List<TagSource> tagged,
        @Nullable Object singleton) {
    /// A component with an [EventTag].
    record TagSource(String key, String component, Function<Object, @Nullable Object> value) {}

    /// {@return whether a class can stand for a type of events}
    static boolean accepts(Class<?> type) {
        return type.isRecord() || KotlinClasses.isFinalClass(type);
    }

    /// @throws IllegalArgumentException if an annotation is invalid
    static RecordType of(Class<?> record) {
        EventType given = record.getAnnotation(EventType.class);
        String name =
                given == null || given.value().isEmpty() ? record.getSimpleName() : given.value();
        int schema = given == null ? 0 : given.schema();
        ReadsUpTo newest = record.getAnnotation(ReadsUpTo.class);
        int readsUpTo = newest == null ? Math.max(1, schema) : newest.value();
        if (name.isBlank() || name.startsWith(ReservedNames.PREFIX)) {
            throw new IllegalArgumentException(
                    "%s has the type \"%s\"; a type must not be blank, or begin with $"
                            .formatted(record.getName(), name));
        } else if (schema < 0) {
            throw new IllegalArgumentException(
                    "%s has schema %d, expected 1 or more".formatted(record.getName(), schema));
        } else if (readsUpTo < Math.max(1, schema)) {
            throw new IllegalArgumentException(
                    "%s has @ReadsUpTo(%d), expected at least its schema %d"
                            .formatted(record.getName(), readsUpTo, Math.max(1, schema)));
        }
        return new RecordType(
                record,
                name,
                schema,
                readsUpTo,
                tagSourcesOf(record),
                KotlinClasses.singletonOf(record));
    }

    /// Java annotates the component of a record, and Kotlin the field.
    private static List<TagSource> tagSourcesOf(Class<?> record) {
        List<TagSource> sources = new ArrayList<>();
        if (record.isRecord()) {
            for (RecordComponent component : record.getRecordComponents()) {
                EventTag tag = component.getAnnotation(EventTag.class);
                if (tag != null) {
                    sources.add(
                            new TagSource(
                                    tag.value(),
                                    component.getName(),
                                    event -> valueOf(component, event)));
                }
            }
        }
        if (sources.isEmpty()) {
            for (Field field : ValueFields.of(record)) {
                EventTag tag = field.getAnnotation(EventTag.class);
                if (tag != null) {
                    sources.add(
                            new TagSource(
                                    tag.value(),
                                    field.getName(),
                                    event -> ValueFields.valueOf(field, event)));
                }
            }
        }
        return sources;
    }

    /// {@return whether the record has a component for the key of each tag}
    boolean canHave(Collection<Tag> tags) {
        return tags.stream()
                .allMatch(tag -> tagged.stream().anyMatch(it -> it.key().equals(tag.key())));
    }

    List<Tag> tagsOf(Object event) {
        List<Tag> tags = new ArrayList<>();
        for (TagSource source : tagged) {
            add(source.key(), source.value().apply(event), tags);
        }
        return tags;
    }

    private void add(String key, @Nullable Object value, List<Tag> tags) {
        if (value == null) {
            return;
        } else if (value instanceof Collection<?> values) {
            values.forEach(each -> add(key, each, tags));
        } else if (value instanceof Enum<?> constant) {
            tags.add(new Tag(key, constant.name()));
        } else if (value instanceof Record && value.getClass().getRecordComponents().length == 1) {
            add(key, valueOf(value.getClass().getRecordComponents()[0], value), tags);
        } else if (value instanceof String
                || value instanceof UUID
                || value instanceof Boolean
                || value instanceof Integer
                || value instanceof Long) {
            tags.add(new Tag(key, value.toString()));
        } else if (KotlinClasses.isFinalClass(value.getClass())
                && ValueFields.of(value.getClass()).size() == 1) {
            add(key, ValueFields.valueOf(ValueFields.of(value.getClass()).get(0), value), tags);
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
