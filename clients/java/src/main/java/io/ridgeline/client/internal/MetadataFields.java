package io.ridgeline.client.internal;

import com.google.gson.JsonObject;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// Reads and extends metadata that is a JSON object.
public final class MetadataFields {
    private MetadataFields() {}

    /// {@return the members of the object; empty if the metadata is something else} No metadata
    /// counts as an object without members. Values other than strings and numbers become empty
    /// strings.
    public static Optional<Map<String, String>> read(ByteBuffer metadata) {
        Map<String, String> fields = new HashMap<>();
        if (!metadata.hasRemaining()) {
            return Optional.of(fields);
        }
        try {
            String text = StandardCharsets.UTF_8.newDecoder().decode(metadata).toString();
            JsonReader reader = new JsonReader(new StringReader(text));
            reader.beginObject();
            while (reader.hasNext()) {
                String name = reader.nextName();
                if (reader.peek() == JsonToken.STRING || reader.peek() == JsonToken.NUMBER) {
                    fields.put(name, reader.nextString());
                } else {
                    reader.skipValue();
                    fields.put(name, "");
                }
            }
            reader.endObject();
            return reader.peek() == JsonToken.END_DOCUMENT ? Optional.of(fields) : Optional.empty();
        } catch (IOException | IllegalStateException e) {
            return Optional.empty();
        }
    }

    /// {@return an object that begins with some members, and goes on with the unchanged text of
    /// another one}
    ///
    /// @param first at least one
    /// @param object one that has members; empty for none
    public static String prepend(Map<String, String> first, String object) {
        JsonObject members = new JsonObject();
        first.forEach(members::addProperty);
        String text = members.toString();
        return object.isEmpty()
                ? text
                : text.substring(0, text.length() - 1)
                        + ","
                        + object.substring(object.indexOf('{') + 1);
    }
}
