package io.ridgeline.client.typed;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.ridgeline.client.Tag;
import io.ridgeline.client.internal.ValueFields;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// One form in which the events of a type have been stored, as the file of an [EventContract] has
/// it.
///
/// @param components the [Shape] of the record
/// @param tags those of the sample, as `key=value`
/// @param values what the sample means, by the path of each component
/// @param constants the JSON of each constant, by the path of its enum and its name
record ContractEntry(
        String type,
        int schema,
        String components,
        List<String> tags,
        JsonElement sample,
        SortedMap<String, String> values,
        SortedMap<String, SortedMap<String, JsonElement>> constants) {
    private static final int DEPTH_MAX = 20;

    /// Finds a name in a [Shape], and its type if that is primitive.
    private static final Pattern COMPONENT =
            Pattern.compile("([^ {]+): ((?:boolean|char|byte|short|int|long|float|double)[,}])?");

    /// @throws EventMappingException if the sample cannot be stored
    static <E> ContractEntry of(RecordCodec<E> codec, E sample) {
        RecordType type = codec.types().typeOf(sample);
        byte[] data = codec.write(sample);
        Shape shape = new Shape(type.record());
        SortedMap<String, SortedMap<String, JsonElement>> constants = new TreeMap<>();
        shape.enums()
                .forEach((path, kind) -> {
                    // The constants of the JDK never change, and the sample has one of them.
                    for (Object constant :
                            ValueFields.isOfJdk(kind) ? new Object[0] : kind.getEnumConstants()) {
                        constants
                                .computeIfAbsent(path, unused -> new TreeMap<>())
                                .put(
                                        ((Enum<?>) constant).name(),
                                        JsonTrees.parse(codec.json().write(constant)));
                    }
                });
        return new ContractEntry(
                type.name(),
                Math.max(1, type.schema()),
                shape.text(),
                textsOf(type.tagsOf(sample)),
                JsonTrees.parse(data),
                valuesOf(new RecordReading(codec.json(), data, type).value()),
                constants);
    }

    static List<String> textsOf(List<Tag> tags) {
        return tags.stream().map(tag -> tag.key() + "=" + tag.value()).sorted().toList();
    }

    /// {@return the plain values in an event, by their paths}
    static SortedMap<String, String> valuesOf(Object event) {
        SortedMap<String, String> values = new TreeMap<>();
        for (Field field : ValueFields.of(event.getClass())) {
            collect(field.getName(), ValueFields.valueOf(field, event), 0, values);
        }
        return values;
    }

    private static void collect(
            String path, @Nullable Object value, int depth, Map<String, String> values) {
        if (value == null || depth > DEPTH_MAX) {
            return;
        } else if (value instanceof Optional<?> optional) {
            collect(path, optional.orElse(null), depth, values);
        } else if (value instanceof Map<?, ?> map) {
            map.forEach((key, each) ->
                    collect(path + "[" + textOf(key) + "]", each, depth + 1, values));
        } else if (RoundTrip.isSequence(value)) {
            List<?> elements = RoundTrip.elementsOf(value);
            values.put(path + ".size()", Integer.toString(elements.size()));
            // The order of a set may differ between runs.
            for (int i = 0;
                    i < elements.size() && (elements.size() == 1 || !(value instanceof Set));
                    i++) {
                collect(path + "[" + i + "]", elements.get(i), depth + 1, values);
            }
        } else if (value instanceof Enum<?> constant
                && !ValueFields.isOfJdk(constant.getDeclaringClass())) {
            // The constants are checked apart, since @JsonProperty lets them be renamed.
            return;
        } else if (ValueFields.isOfJdk(value.getClass()) || RoundTrip.isJsonTree(value)) {
            values.put(path, textOf(value));
        } else {
            if (isSubtype(value.getClass())) {
                // Tells the samples of subtypes apart. A renamed class only makes this key vanish.
                values.put(path + " is " + value.getClass().getSimpleName(), "true");
            }
            for (Field field : ValueFields.of(value.getClass())) {
                if (!Modifier.isTransient(field.getModifiers())) {
                    collect(
                            path + "." + field.getName(),
                            ValueFields.valueOf(field, value),
                            depth + 1,
                            values);
                }
            }
        }
    }

    private static boolean isSubtype(Class<?> type) {
        return Arrays.stream(type.getInterfaces()).anyMatch(Class::isSealed)
                || type.getSuperclass().isSealed();
    }

    @SuppressWarnings("JavaUtilDate") // Applications have them.
    private static String textOf(@Nullable Object value) {
        if (value instanceof Date date) {
            return Instant.ofEpochMilli(date.getTime()).toString();
        } else if (value instanceof Number
                && Character.isDigit(value.toString().charAt(value.toString().length() - 1))) {
            return new BigDecimal(value.toString()).stripTrailingZeros().toPlainString();
        }
        return value instanceof Enum<?> constant ? constant.name() : String.valueOf(value);
    }

    /// {@return whether two entries differ only in the values of their samples}
    boolean hasSameForm(ContractEntry other) {
        return type.equals(other.type)
                && schema == other.schema
                && components.equals(other.components)
                && tagKeys().equals(other.tagKeys())
                && constants.equals(other.constants)
                && values.keySet().equals(other.values.keySet())
                && skeletonOf(sample).equals(skeletonOf(other.sample));
    }

    private List<String> tagKeys() {
        return tags.stream().map(tag -> tag.split("=", 2)[0]).distinct().toList();
    }

    private static JsonElement skeletonOf(JsonElement json) {
        if (json instanceof JsonObject object) {
            JsonObject members = new JsonObject();
            object.asMap().forEach((name, value) -> members.add(name, skeletonOf(value)));
            return members;
        } else if (json instanceof JsonArray array) {
            JsonArray elements = new JsonArray();
            array.forEach(element -> elements.add(skeletonOf(element)));
            return elements;
        }
        return json instanceof JsonPrimitive plain ? new JsonPrimitive(plain.isString()) : json;
    }

    /// {@return copies of the sample in which each constant of each enum occurs}
    List<JsonElement> samplesOfConstants() {
        return constants.values().stream()
                .flatMap(forms ->
                        forms.values().stream()
                                .map(form -> replacing(sample, forms.values(), form)))
                .toList();
    }

    /// {@return copies of the sample in which one component is null, by its JSON pointer} It leaves
    /// out the names that a primitive has anywhere in the record.
    Map<String, JsonElement> samplesWithNull() {
        Map<String, Boolean> isNullable = new TreeMap<>();
        COMPONENT
                .matcher(components)
                .results()
                .forEach(each ->
                        isNullable.merge(
                                each.group(1), each.group(2) == null, Boolean::logicalAnd));
        isNullable.values().removeIf(it -> !it);
        Map<String, JsonElement> samples = new TreeMap<>();
        addSamplesWithNull("", sample, isNullable.keySet(), samples);
        return samples;
    }

    private void addSamplesWithNull(
            String pointer, JsonElement json, Set<String> names, Map<String, JsonElement> samples) {
        if (json instanceof JsonArray array && !array.isEmpty()) {
            addSamplesWithNull(pointer + "/0", array.get(0), names, samples);
        } else if (json instanceof JsonObject object) {
            object.asMap()
                    .forEach((key, value) -> {
                        if (names.stream()
                                .anyMatch(name -> JacksonAnnotations.isSameName(name, key))) {
                            JsonElement copy = sample.deepCopy();
                            JsonTrees.objectAt(copy, pointer).add(key, JsonNull.INSTANCE);
                            samples.put(pointer + "/" + key, copy);
                        }
                        addSamplesWithNull(pointer + "/" + key, value, names, samples);
                    });
        }
    }

    private static JsonElement replacing(
            JsonElement json, Collection<JsonElement> forms, JsonElement form) {
        if (forms.contains(json)) {
            return form;
        } else if (json instanceof JsonObject object) {
            JsonObject members = new JsonObject();
            object.asMap()
                    .forEach((name, value) -> members.add(name, replacing(value, forms, form)));
            return members;
        } else if (json instanceof JsonArray array) {
            JsonArray elements = new JsonArray();
            array.forEach(element -> elements.add(replacing(element, forms, form)));
            return elements;
        }
        return json;
    }

    JsonObject toJson() {
        JsonObject entry = new JsonObject();
        entry.addProperty("type", type);
        entry.addProperty("schema", schema);
        entry.addProperty("components", components);
        JsonArray tagTexts = new JsonArray();
        tags.forEach(tagTexts::add);
        entry.add("tags", tagTexts);
        entry.add("sample", sample);
        JsonObject valueTexts = new JsonObject();
        values.forEach(valueTexts::addProperty);
        entry.add("values", valueTexts);
        JsonObject enums = new JsonObject();
        constants.forEach((path, forms) -> {
            JsonObject each = new JsonObject();
            forms.forEach(each::add);
            enums.add(path, each);
        });
        entry.add("constants", enums);
        return entry;
    }

    /// @throws RuntimeException if a member is missing, or of another kind
    static ContractEntry fromJson(JsonObject entry) {
        List<String> tags = new ArrayList<>();
        member(entry, "tags").getAsJsonArray().forEach(tag -> tags.add(tag.getAsString()));
        SortedMap<String, String> values = new TreeMap<>();
        member(entry, "values")
                .getAsJsonObject()
                .asMap()
                .forEach((path, value) -> values.put(path, value.getAsString()));
        SortedMap<String, SortedMap<String, JsonElement>> constants = new TreeMap<>();
        member(entry, "constants")
                .getAsJsonObject()
                .asMap()
                .forEach((path, forms) ->
                        constants.put(path, new TreeMap<>(forms.getAsJsonObject().asMap())));
        return new ContractEntry(
                member(entry, "type").getAsString(),
                member(entry, "schema").getAsInt(),
                member(entry, "components").getAsString(),
                tags,
                member(entry, "sample"),
                values,
                constants);
    }

    private static JsonElement member(JsonObject entry, String name) {
        JsonElement value = entry.get(name);
        if (value == null) {
            throw new IllegalArgumentException("an entry lacks \"" + name + "\"");
        }
        return value;
    }
}
