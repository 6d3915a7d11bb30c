package io.ridgeline.cli.load;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonToken;
import io.ridgeline.cli.json.JsonText;
import io.ridgeline.client.EventData;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.OffsetDateTime;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Reads the [JSON format of CloudEvents
/// 1.0](https://github.com/cloudevents/spec/blob/v1.0.2/cloudevents/formats/json-format.md).
///
/// The subject becomes the stream, or else the source. All attributes become the metadata. Data is
/// copied as it is written, whereas the SDK would round its numbers.
public final class CloudEventsSource extends JsonSource {
    /// The JSON text of each attribute.
    private final SortedMap<String, String> attributes = new TreeMap<>();

    /// The fields that are strings.
    private final Map<String, String> strings = new HashMap<>();

    private @Nullable String jsonData;
    private byte @Nullable [] binaryData;

    /// @param in events, or a batch of them
    public CloudEventsSource(InputStream in) throws IOException {
        super(in);
    }

    @Override
    void field(String name) throws IOException {
        if (parser.currentToken() == JsonToken.VALUE_NULL && !name.equals("data")) {
            return;
        }
        if (name.equals("data") || name.equals("data_base64")) {
            if (jsonData != null || binaryData != null) {
                throw wrong("the event has data twice");
            }
        }
        if (name.equals("data_base64")) {
            binaryData = base64(name);
            return;
        }
        if (parser.currentToken() == JsonToken.VALUE_STRING) {
            strings.put(name, string(name));
        }
        if (name.equals("data")) {
            jsonData = raw();
        } else if (attributes.put(unicode(name), raw()) != null) {
            throw wrong(name + " appears twice");
        }
    }

    @Override
    InputEvent event() throws IOException {
        String version = required("specversion");
        if (!version.equals("1.0")) {
            throw wrong("specversion is " + version + ", expected 1.0");
        }
        String source = required("source");
        String contentType =
                strings.getOrDefault(
                        "datacontenttype", binaryData == null ? "" : "application/octet-stream");
        // An id is unique only together with its source.
        UUID id =
                UUID.nameUUIDFromBytes(
                        (source + " " + required("id")).getBytes(StandardCharsets.UTF_8));
        EventData event =
                withTime(
                        EventData.of(
                                        required("type"),
                                        InputEvent.storedContentType(contentType),
                                        data(contentType))
                                .withId(id)
                                .withMetadata(metadata()));
        String stream = attributes.containsKey("subject") ? required("subject") : source;
        attributes.clear();
        strings.clear();
        jsonData = null;
        binaryData = null;
        return new InputEvent(line(), stream, stream, event);
    }

    private String required(String name) {
        String value = strings.getOrDefault(name, "");
        if (value.isEmpty()) {
            throw wrong("not a CloudEvent: " + name + " is missing, or is not a string");
        }
        return value;
    }

    private byte[] data(String contentType) {
        if (jsonData == null) {
            return binaryData == null ? new byte[0] : binaryData;
        }
        String mediaType = contentType.split(";", 2)[0].strip().toLowerCase(Locale.ROOT);
        boolean isJson =
                mediaType.isEmpty() || mediaType.endsWith("/json") || mediaType.endsWith("+json");
        return (isJson ? jsonData : strings.getOrDefault("data", jsonData))
                .getBytes(StandardCharsets.UTF_8);
    }

    private EventData withTime(EventData event) {
        try {
            return attributes.containsKey("time")
                    ? event.withCreated(OffsetDateTime.parse(required("time")).toInstant())
                    : event;
        } catch (DateTimeException | ArithmeticException _) {
            throw wrong("time is not like 2026-12-24T18:00:00Z: " + attributes.get("time"));
        }
    }

    private String metadata() throws IOException {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = JsonText.FACTORY.createGenerator(text)) {
            json.writeStartObject();
            for (Map.Entry<String, String> each : attributes.entrySet()) {
                json.writeFieldName(each.getKey());
                json.writeRawValue(each.getValue());
            }
            json.writeEndObject();
        }
        return text.toString();
    }
}
