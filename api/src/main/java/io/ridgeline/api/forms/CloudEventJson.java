package io.ridgeline.api.forms;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/// An event in the JSON format of CloudEvents 1.0. One that was appended as a CloudEvent has its
/// attributes in its metadata; for any other, they are derived. Needs `jackson-core`.
public record CloudEventJson(
        UUID id,
        String stream,
        long version,
        long ordinal,
        String type,
        String contentType,
        ByteBuffer data,
        ByteBuffer metadata,
        Instant created) {

    /// The media type of one event.
    public static final String MEDIA_TYPE = "application/cloudevents+json";

    /// The media type of an array of events.
    public static final String BATCH_MEDIA_TYPE = "application/cloudevents-batch+json";

    private static final int ATTRIBUTES_MAX = 1_000;
    private static final List<String> REQUIRED = List.of("specversion", "id", "source", "type");
    private static final List<String> RESERVED =
            List.of("data", "data_base64", "ridgelineordinal", "ridgelineversion");

    /// {@return the event in UTF-8}
    public byte[] toBytes() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(data.remaining() + 512);
        try (JsonGenerator json = JsonText.FACTORY.createGenerator(bytes)) {
            write(json);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /// Writes the event as an object without line breaks.
    public void write(JsonGenerator json) throws IOException {
        json.writeStartObject();
        Map<String, String> stored = storedAttributes();
        if (stored.isEmpty()) {
            json.writeStringField("specversion", "1.0");
            json.writeStringField("id", id.toString());
            json.writeStringField("source", "/v1/streams/" + pathSegment(stream));
            json.writeStringField("type", type);
            json.writeStringField("subject", stream);
            json.writeStringField("time", IsoTimes.format(created));
            json.writeStringField(
                    "datacontenttype", contentType.isEmpty() ? "application/json" : contentType);
        }
        for (Map.Entry<String, String> attribute : stored.entrySet()) {
            if (!RESERVED.contains(attribute.getKey())) {
                json.writeFieldName(attribute.getKey());
                json.writeRawValue(attribute.getValue());
            }
        }
        json.writeStringField("ridgelineordinal", Long.toString(ordinal));
        // The integers of CloudEvents have 32 bits.
        json.writeStringField("ridgelineversion", Long.toString(version));
        if (data.hasRemaining()) {
            writeData(json);
        }
        json.writeEndObject();
    }

    /// {@return a text as one segment of a path, in the percent-encoding of RFC 3986}
    public static String pathSegment(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /// {@return the JSON of each attribute, as it was written; empty unless the metadata is that of
    /// a CloudEvent}
    private Map<String, String> storedAttributes() throws IOException {
        String text = JsonText.oneLine(metadata);
        if (text == null || !text.startsWith("{") || !text.contains("specversion")) {
            return Map.of();
        }
        Map<String, String> attributes = new LinkedHashMap<>();
        try (JsonParser parser = JsonText.FACTORY.createParser(text)) {
            parser.nextToken();
            while (parser.nextToken() == JsonToken.FIELD_NAME) {
                String name = parser.currentName();
                parser.nextToken();
                int from = (int) parser.currentTokenLocation().getCharOffset();
                parser.skipChildren();
                parser.finishToken();
                String value = text.substring(from, (int) parser.currentLocation().getCharOffset());
                // A writer must not be able to forge the notice of an erasure.
                boolean isForged =
                        name.equals("type") && parser.getText().equals(ReservedNames.NOTICE_TYPE);
                if (isForged
                        || attributes.put(name, value) != null
                        || attributes.size() > ATTRIBUTES_MAX
                        || !StandardCharsets.UTF_8.newEncoder().canEncode(name)) {
                    return Map.of();
                }
            }
        }
        return attributes.keySet().containsAll(REQUIRED) ? attributes : Map.of();
    }

    private void writeData(JsonGenerator json) throws IOException {
        boolean isJson = JsonText.isJsonType(contentType);
        String text = isJson ? JsonText.oneLine(data) : JsonText.utf8(data);
        if (text != null && isJson) {
            json.writeFieldName("data");
            json.writeRawValue(text);
        } else if (text != null
                && (contentType.startsWith("text/") || contentType.contains("xml"))) {
            json.writeStringField("data", text);
        } else {
            byte[] copy = new byte[data.remaining()];
            data.duplicate().get(copy);
            json.writeBinaryField("data_base64", copy);
        }
    }
}
