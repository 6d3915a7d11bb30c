package io.ridgeline.runtime.append.message;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.ridgeline.runtime.trace.TraceHeaders;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;

/// The cause and the trace that the event of a timer names, under the names that the Java client
/// uses.
record TimerMetadata(UUID cause, String correlationId, TraceHeaders trace) {
    private static final JsonFactory JSON = new JsonFactory();
    private static final String CORRELATION_ID = "$correlationId";
    private static final Set<String> COPIED =
            Set.of(CORRELATION_ID, TraceHeaders.PARENT, TraceHeaders.STATE);
    private static final int COPIED_LENGTH_MAX = 1_024;
    private static final Pattern TRACEPARENT =
            Pattern.compile("[0-9a-f]{2}-[0-9a-f]{32}-[0-9a-f]{16}-[0-9a-f]{2}");

    /// @param ofCause the metadata of the cause, in any format
    /// @param ofRequest counts if the cause has no trace
    static TimerMetadata of(UUID cause, ByteBuffer ofCause, TraceHeaders ofRequest) {
        Map<String, String> members = copiedMembers(ofCause);
        TraceHeaders own =
                TraceHeaders.of(members.get(TraceHeaders.PARENT), members.get(TraceHeaders.STATE));
        return new TimerMetadata(
                cause,
                members.getOrDefault(CORRELATION_ID, cause.toString()),
                isValid(own) ? own : ofRequest);
    }

    private static boolean isValid(TraceHeaders trace) {
        return TRACEPARENT.matcher(trace.parent()).matches();
    }

    private static Map<String, String> copiedMembers(ByteBuffer metadata) {
        Map<String, String> members = new HashMap<>();
        String text = StandardCharsets.UTF_8.decode(metadata.duplicate()).toString();
        try (JsonParser json = JSON.createParser(text)) {
            boolean isObject = json.nextToken() == JsonToken.START_OBJECT;
            while (isObject && json.nextToken() == JsonToken.FIELD_NAME) {
                String name = json.currentName();
                if (json.nextToken() == JsonToken.VALUE_STRING
                        && COPIED.contains(name)
                        && json.getTextLength() <= COPIED_LENGTH_MAX) {
                    members.put(name, json.getText());
                }
                json.skipChildren();
            }
        } catch (IOException _) {
            // Metadata need not be JSON.
            return Map.of();
        }
        return members;
    }

    /// {@return the JSON object for the event of a timer}
    ByteBuffer toJson(String timer) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator json = JSON.createGenerator(bytes)) {
            json.writeStartObject();
            if (isValid(trace)) {
                json.writeStringField(TraceHeaders.PARENT, trace.parent());
                if (!trace.state().isEmpty()) {
                    json.writeStringField(TraceHeaders.STATE, trace.state());
                }
            }
            json.writeStringField("$causationId", cause.toString());
            json.writeStringField(CORRELATION_ID, correlationId);
            json.writeStringField("$timer", timer);
            json.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return ByteBuffer.wrap(bytes.toByteArray());
    }
}
