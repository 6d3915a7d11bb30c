package io.ridgeline.input;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonToken;
import io.ridgeline.api.forms.JsonText;
import io.ridgeline.client.EventData;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads the [JSON format of CloudEvents
/// 1.0](https://github.com/cloudevents/spec/blob/v1.0.2/cloudevents/formats/json-format.md).
///
/// A template of attributes names the stream. All attributes become the metadata. Data is copied as
/// it is written, whereas the SDK would round its numbers.
public final class CloudEventsSource extends JsonSource {
    /// The default template for the names of streams.
    public static final String SUBJECT = "{subject}";

    private static final Pattern ATTRIBUTE = Pattern.compile("\\{([^{}]*)}");

    /// The JSON text of each attribute.
    private final SortedMap<String, String> attributes = new TreeMap<>();

    /// The fields that are strings.
    private final Map<String, String> strings = new HashMap<>();

    private @Nullable String jsonData;
    private byte @Nullable [] binaryData;

    private final Function<String, Instant> timestamps;
    private final String streamName;
    private final RepeatedLineCounter seen = RepeatedLineCounter.withinHeap();

    /// A stream with events of several sources; empty if there is none.
    private String sharedStream = "";

    /// @param in events, or a batch of them
    /// @param streamName a template such as `{source}/{subject}`
    public CloudEventsSource(InputStream in, Timestamps timestamps, String streamName)
            throws IOException {
        this(in, InputLimits.FILE, timestamps::parse, streamName);
    }

    /// Creates a parser for a request.
    ///
    /// @param timestamps parses the times of events, or throws [DateTimeException]
    public CloudEventsSource(
            InputStream in,
            InputLimits limits,
            Function<String, Instant> timestamps,
            String streamName)
            throws IOException {
        super(in, limits);
        this.timestamps = timestamps;
        this.streamName = streamName;
    }

    /// The specification lets consumers take events with the same source and id for duplicates.
    /// Each attempt to send one may add other attributes, such as `traceparent`.
    @Override
    public boolean hasResentEvents() {
        return true;
    }

    @Override
    public List<String> warnings() {
        return sharedStream.isEmpty()
                ? List.of()
                : List.of(
                        "events of different sources share a stream, such as '%s'; to keep them apart, import into an empty cluster with --stream-name '{source}/{subject}'"
                                .formatted(sharedStream));
    }

    @Override
    void reset() {
        attributes.clear();
        strings.clear();
        jsonData = null;
        binaryData = null;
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
        requireFew(attributes.size(), "attributes");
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
        String stream = stream(source);
        if (streamName.equals(SUBJECT)
                && sharedStream.isEmpty()
                && seen.countAndAdd(stream, source) == 0
                && seen.countAndAdd(stream) > 0) {
            sharedStream = stream;
        }
        return new InputEvent(line(), stream, stream, event);
    }

    /// The subject is optional; without one, the source alone names the stream.
    private String stream(String source) {
        if (streamName.contains(SUBJECT) && !attributes.containsKey("subject")) {
            return source;
        }
        return ATTRIBUTE
                .matcher(streamName)
                .replaceAll(found -> {
                    String name = found.group(1);
                    String json = attributes.get(name);
                    if (json == null) {
                        throw wrong(
                                "--stream-name needs the attribute '%s', which the event lacks"
                                        .formatted(name));
                    }
                    return Matcher.quoteReplacement(
                            name.equals("subject")
                                    ? required(name)
                                    : strings.getOrDefault(name, json));
                });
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
        return (JsonText.isJsonType(contentType)
                        ? jsonData
                        : strings.getOrDefault("data", jsonData))
                .getBytes(StandardCharsets.UTF_8);
    }

    private EventData withTime(EventData event) {
        String json = attributes.get("time");
        try {
            return json == null
                    ? event
                    : event.withCreated(timestamps.apply(strings.getOrDefault("time", json)));
        } catch (DateTimeException e) {
            throw wrong("time: " + e.getMessage());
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
