package io.ridgeline.adapter;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import io.ridgeline.client.EventData;
import io.ridgeline.client.RecordedEvent;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Converts the parts of events that the frameworks have in common.
public final class Events {
    private static final Pattern CANONICAL_UUID =
            Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");
    private static final Gson JSON =
            new GsonBuilder().serializeNulls().disableHtmlEscaping().create();

    private Events() {}

    /// {@return an event with the output of a serializer} The content type is a guess for tools
    /// such as the console; adapters do not rely on it.
    public static EventData serialized(String type, byte[] data) {
        String contentType =
                switch (data.length == 0 ? 0 : data[0]) {
                    case '{' -> "";
                    case '<' -> "application/xml";
                    default -> "application/octet-stream";
                };
        return EventData.of(type, contentType, data);
    }

    /// {@return a copy whose id follows from a framework's identifier}
    ///
    /// @param tag the key of the tag that keeps an identifier other than a UUID
    public static EventData withIdentifier(EventData event, String identifier, String tag) {
        return CANONICAL_UUID.matcher(identifier).matches()
                ? event.withId(UUID.fromString(identifier))
                : event.withId(UUID.nameUUIDFromBytes(identifier.getBytes(UTF_8)))
                        .withTag(tag, identifier);
    }

    /// {@return the identifier that was passed to [#withIdentifier]}
    public static String identifier(RecordedEvent event, String tag) {
        return tag(event, tag).orElseGet(() -> event.id().toString());
    }

    /// {@return the first value of a tag}
    public static Optional<String> tag(RecordedEvent event, String key) {
        return event.tagValues(key).stream().findFirst();
    }

    /// {@return a copy of the remaining bytes}
    public static byte[] bytes(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.duplicate().get(bytes);
        return bytes;
    }

    /// {@return a JSON object with sorted keys, so that a repeated event has the same bytes}
    public static String json(Map<String, String> metadata) {
        return JSON.toJson(new TreeMap<>(metadata));
    }

    /// {@return the members of the JSON object in the metadata} Nested values remain JSON.
    public static Map<String, @Nullable String> metadata(RecordedEvent event) {
        Map<String, @Nullable String> members = new HashMap<>();
        if (event.metadata().hasRemaining()) {
            JsonParser.parseString(event.metadataText())
                    .getAsJsonObject()
                    .entrySet()
                    .forEach(member -> members.put(member.getKey(), text(member.getValue())));
        }
        return members;
    }

    private static @Nullable String text(JsonElement value) {
        if (value.isJsonNull()) {
            return null;
        }
        return value.isJsonPrimitive() ? value.getAsString() : value.toString();
    }
}
