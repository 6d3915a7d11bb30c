package io.ridgeline.http.read;

import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.ByteString;
import io.ridgeline.admin.json.EventJson;
import io.ridgeline.admin.json.JsonText;
import io.ridgeline.http.exchange.JsonValue;
import io.ridgeline.http.exchange.MediaTypes;
import io.ridgeline.http.exchange.PercentEncoding;
import io.ridgeline.http.exchange.Problem;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/// Writes an event in the JSON format of CloudEvents 1.0. One that was appended as a CloudEvent has
/// its attributes in its metadata; for any other, they are derived.
final class CloudEventJson {
    private static final List<String> REQUIRED = List.of("specversion", "id", "source", "type");
    private static final List<String> RESERVED =
            List.of("data", "data_base64", "ridgelineordinal", "ridgelineversion");

    private CloudEventJson() {}

    static void write(EventJson event, JsonGenerator json) throws IOException {
        json.writeStartObject();
        Map<String, JsonValue> stored = storedAttributes(event);
        if (stored.isEmpty()) {
            json.writeStringField("specversion", "1.0");
            json.writeStringField("id", event.id().toString());
            json.writeStringField(
                    "source", "/v1/streams/" + PercentEncoding.encode(event.stream()));
            json.writeStringField("type", event.type());
            json.writeStringField("subject", event.stream());
            json.writeStringField("time", event.created().toString());
            json.writeStringField(
                    "datacontenttype",
                    event.contentType().isEmpty() ? MediaTypes.JSON : event.contentType());
        }
        for (Map.Entry<String, JsonValue> attribute : stored.entrySet()) {
            if (!RESERVED.contains(attribute.getKey())) {
                json.writeFieldName(attribute.getKey());
                json.writeRawValue(attribute.getValue().json());
            }
        }
        json.writeStringField("ridgelineordinal", Long.toString(event.ordinal()));
        // The integers of CloudEvents have 32 bits.
        json.writeStringField("ridgelineversion", Long.toString(event.version()));
        if (event.data().hasRemaining()) {
            writeData(event, json);
        }
        json.writeEndObject();
    }

    private static Map<String, JsonValue> storedAttributes(EventJson event) {
        String metadata = JsonText.oneLine(event.metadata());
        if (metadata == null || !metadata.contains("specversion")) {
            return Map.of();
        }
        try {
            Map<String, JsonValue> attributes = JsonValue.parse("metadata", metadata).entries();
            return attributes.keySet().containsAll(REQUIRED) ? attributes : Map.of();
        } catch (Problem _) {
            // Metadata can be anything.
            return Map.of();
        }
    }

    private static void writeData(EventJson event, JsonGenerator json) throws IOException {
        boolean isJson = JsonText.isJsonType(event.contentType());
        String text = isJson ? JsonText.oneLine(event.data()) : JsonText.utf8(event.data());
        if (text != null && isJson) {
            json.writeFieldName("data");
            json.writeRawValue(text);
        } else if (text != null
                && (event.contentType().startsWith("text/")
                        || event.contentType().contains("xml"))) {
            json.writeStringField("data", text);
        } else {
            json.writeBinaryField(
                    "data_base64", ByteString.copyFrom(event.data().duplicate()).toByteArray());
        }
    }
}
