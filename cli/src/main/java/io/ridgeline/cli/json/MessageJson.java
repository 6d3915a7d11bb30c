package io.ridgeline.cli.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.List;

/// Formats messages of the API like all other output: unlike in protobuf's own JSON, 64-bit
/// integers are numbers.
///
/// Protobuf reads their fields by reflection, so `reflect-config.json` must list them for native
/// executables.
public final class MessageJson {
    private MessageJson() {}

    /// {@return a message as one line}
    public static String of(Message message) {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = JsonText.FACTORY.createGenerator(text)) {
            writeObject(json, message);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toString();
    }

    private static void writeObject(JsonGenerator json, Message message) throws IOException {
        json.writeStartObject();
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if (!field.hasPresence() || message.hasField(field)) {
                json.writeFieldName(field.getJsonName());
                writeValue(json, field, message.getField(field));
            }
        }
        json.writeEndObject();
    }

    private static void writeValue(JsonGenerator json, FieldDescriptor field, Object value)
            throws IOException {
        switch (value) {
            case List<?> entries when field.isMapField() -> {
                FieldDescriptor keys = field.getMessageType().findFieldByName("key");
                FieldDescriptor values = field.getMessageType().findFieldByName("value");
                json.writeStartObject();
                for (Object entry : entries) {
                    json.writeFieldName(((Message) entry).getField(keys).toString());
                    writeValue(json, values, ((Message) entry).getField(values));
                }
                json.writeEndObject();
            }
            case List<?> elements -> {
                json.writeStartArray();
                for (Object element : elements) {
                    writeValue(json, field, element);
                }
                json.writeEndArray();
            }
            case Message nested -> writeObject(json, nested);
            case Integer number when field.getType() == FieldDescriptor.Type.UINT32 ->
                    json.writeNumber(Integer.toUnsignedLong(number));
            default -> json.writeObject(value);
        }
    }
}
