package io.ridgeline.admin.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.ridgeline.api.forms.JsonText;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The fields of a JSON object, in their order. Values other than null, numbers, booleans, lists,
/// maps, messages and further objects become strings.
public final class JsonFields {
    private final Map<String, @Nullable Object> fields = new LinkedHashMap<>();

    /// Writes fields whose names or raw values depend on their content.
    interface Fragment {
        void write(JsonGenerator json) throws IOException;
    }

    /// {@return the entries of a map, in its order}
    public static JsonFields of(Map<?, ?> map) {
        return new JsonFields().putAll(map);
    }

    /// {@return the fields of a message of the API} Unlike protobuf's own JSON, this keeps default
    /// values, and 64-bit integers are numbers.
    ///
    /// Protobuf reads the fields by reflection, so the CLI's `reflect-config.json` must list the
    /// message for native executables.
    public static JsonFields of(Message message) {
        JsonFields json = new JsonFields();
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if (!field.hasPresence() || message.hasField(field)) {
                json.put(field.getJsonName(), value(field, message.getField(field)));
            }
        }
        return json;
    }

    private static Object value(FieldDescriptor field, Object value) {
        if (value instanceof List<?> entries && field.isMapField()) {
            FieldDescriptor keys = field.getMessageType().findFieldByName("key");
            FieldDescriptor values = field.getMessageType().findFieldByName("value");
            JsonFields map = new JsonFields();
            for (Object entry : entries) {
                map.put(
                        ((Message) entry).getField(keys).toString(),
                        value(values, ((Message) entry).getField(values)));
            }
            return map;
        } else if (value instanceof List<?> elements) {
            return elements.stream().map(each -> value(field, each)).toList();
        } else if (value instanceof Integer number
                && field.getType() == FieldDescriptor.Type.UINT32) {
            return Integer.toUnsignedLong(number);
        }
        return value;
    }

    /// {@return an error, in the form that all commands print}
    public static JsonFields error(String code, String message, Map<String, ?> details) {
        return new JsonFields().put("error", code).put("message", message).put("details", details);
    }

    /// {@return an object that begins with the number of a partition, which is unsigned}
    public static JsonFields partition(int number) {
        return new JsonFields().put("partition", Integer.toUnsignedLong(number));
    }

    /// Adds a field.
    public JsonFields put(String name, @Nullable Object value) {
        fields.put(name, value);
        return this;
    }

    /// Adds a list with a value for each element.
    public <T> JsonFields put(String name, Collection<T> elements, Function<T, ?> mapping) {
        return put(name, elements.stream().map(mapping).toList());
    }

    /// Adds a text, or null if it is empty.
    public JsonFields putOrNull(String name, String text) {
        return put(name, text.isEmpty() ? null : text);
    }

    /// Adds a list, unless it is empty.
    public JsonFields putIfAny(String name, List<?> list) {
        return list.isEmpty() ? this : put(name, list);
    }

    /// Adds the entries of a map, in its order.
    public JsonFields putAll(Map<?, ?> map) {
        map.forEach((name, value) -> put(name.toString(), value));
        return this;
    }

    /// {@return the object as one line, without its end}
    @Override
    public String toString() {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = JsonText.FACTORY.createGenerator(text)) {
            write(json);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toString();
    }

    void write(JsonGenerator json) throws IOException {
        json.writeStartObject();
        for (Map.Entry<String, @Nullable Object> field : fields.entrySet()) {
            if (field.getValue() instanceof Fragment fragment) {
                fragment.write(json);
            } else {
                json.writeFieldName(field.getKey());
                write(json, field.getValue());
            }
        }
        json.writeEndObject();
    }

    private static void write(JsonGenerator json, @Nullable Object value) throws IOException {
        if (value == null) {
            json.writeNull();
        } else if (value instanceof Number || value instanceof Boolean) {
            json.writeObject(value);
        } else if (value instanceof JsonFields object) {
            object.write(json);
        } else if (value instanceof EventJson event) {
            event.write(json);
        } else if (value instanceof Map<?, ?> map) {
            of(map).write(json);
        } else if (value instanceof Message message) {
            of(message).write(json);
        } else if (value instanceof List<?> list) {
            json.writeStartArray();
            for (Object each : list) {
                write(json, each);
            }
            json.writeEndArray();
        } else {
            json.writeString(value.toString());
        }
    }
}
