package io.ridgeline.kurrentdb.write;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.ByteString;
import com.google.protobuf.Value;
import io.kurrentdb.protocol.v2.streams.AppendRecord;
import io.kurrentdb.protocol.v2.streams.SchemaFormat;
import io.kurrentdb.protocol.v2.streams.SchemaInfo;
import io.ridgeline.api.v1.NewEvent;
import io.ridgeline.kurrentdb.event.EventIds;
import io.ridgeline.kurrentdb.event.Events;
import io.ridgeline.kurrentdb.event.StreamName;
import io.ridgeline.runtime.refusal.RefusedException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/// Translates the records of version 2 of the protocol. Clients read them with version 1, and
/// expect their properties and schema as a JSON object in the custom metadata.
final class AppendRecords {
    private static final JsonFactory JSON = new JsonFactory();

    private AppendRecords() {}

    /// {@return the event to append for a record}
    ///
    /// @throws RefusedException if it is invalid, or refers to the schema registry of KurrentDB
    static NewEvent.Builder toEvent(StreamName stream, AppendRecord record) {
        SchemaInfo schema = record.getSchema();
        if (!schema.getId().isEmpty()) {
            throw RefusedException.invalid(
                    "schema.id",
                    "Ridgeline does not know the schemas of KurrentDB; leave it out, and use 'ridgeline schema register'");
        }
        Map<String, Value> properties = new HashMap<>(record.getPropertiesMap());
        properties.put("$schema.name", text(schema.getName()));
        properties.put("$schema.format", text(formatOf(schema)));
        return Events.proposed(
                        stream,
                        record.hasRecordId()
                                ? EventIds.parse(record.getRecordId())
                                : UUID.randomUUID(),
                        schema.getName(),
                        schema.getFormat() == SchemaFormat.SCHEMA_FORMAT_JSON
                                ? Events.JSON
                                : "application/octet-stream")
                .setData(record.getData())
                .setMetadata(toJson(properties));
    }

    private static String formatOf(SchemaInfo schema) {
        return switch (schema.getFormat()) {
            case SCHEMA_FORMAT_JSON -> "Json";
            case SCHEMA_FORMAT_PROTOBUF -> "Protobuf";
            case SCHEMA_FORMAT_AVRO -> "Avro";
            case SCHEMA_FORMAT_BYTES -> "Bytes";
            case SCHEMA_FORMAT_UNSPECIFIED, UNRECOGNIZED ->
                    throw RefusedException.invalid(
                            "schema.format", "is not JSON, Protobuf, Avro or bytes");
        };
    }

    private static Value text(String text) {
        return Value.newBuilder().setStringValue(text).build();
    }

    private static ByteString toJson(Map<String, Value> properties) {
        ByteString.Output bytes = ByteString.newOutput();
        try (JsonGenerator json = JSON.createGenerator(bytes)) {
            write(json, properties);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteString();
    }

    /// Sorts the keys, so that a repeat has the same bytes.
    private static void write(JsonGenerator json, Map<String, Value> fields) throws IOException {
        json.writeStartObject();
        for (Map.Entry<String, Value> field : new TreeMap<>(fields).entrySet()) {
            json.writeFieldName(field.getKey());
            write(json, field.getValue());
        }
        json.writeEndObject();
    }

    private static void write(JsonGenerator json, Value value) throws IOException {
        switch (value.getKindCase()) {
            case STRING_VALUE -> json.writeString(value.getStringValue());
            case BOOL_VALUE -> json.writeBoolean(value.getBoolValue());
            case NUMBER_VALUE -> writeNumber(json, value.getNumberValue());
            case STRUCT_VALUE -> write(json, value.getStructValue().getFieldsMap());
            case LIST_VALUE -> {
                json.writeStartArray();
                for (Value element : value.getListValue().getValuesList()) {
                    write(json, element);
                }
                json.writeEndArray();
            }
            case NULL_VALUE, KIND_NOT_SET -> json.writeNull();
        }
    }

    /// Writes whole numbers without a fraction, which readers of integers would refuse.
    private static void writeNumber(JsonGenerator json, double number) throws IOException {
        if (number == Math.rint(number) && Math.abs(number) < 0x1p53) {
            json.writeNumber((long) number);
        } else {
            json.writeNumber(number);
        }
    }
}
