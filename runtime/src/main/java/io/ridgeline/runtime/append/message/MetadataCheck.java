package io.ridgeline.runtime.append.message;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.ridgeline.engine.request.MetadataStreams;
import io.ridgeline.runtime.refusal.RefusedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/// Checks the events that set the metadata of a stream.
final class MetadataCheck {
    private static final JsonFactory JSON = new JsonFactory();

    private MetadataCheck() {}

    /// @param isJson whether the content type is that of JSON
    /// @throws RefusedException unless the event has the stream, the type and the data of metadata
    static void require(String stream, String type, boolean isJson, ByteBuffer data) {
        if (!MetadataStreams.isMetadata(stream)) {
            throw RefusedException.invalid(
                    "events.type",
                    "\"%s\" begins with $, and is reserved for the metadata of a stream; append it to \"$$%s\""
                            .formatted(type, stream));
        } else if (!type.equals(MetadataStreams.TYPE)) {
            throw RefusedException.invalid(
                    "events.stream",
                    "\"%s\" begins with $$, and is reserved for metadata; use the type %s, or choose another name"
                            .formatted(stream, MetadataStreams.TYPE));
        } else if (!isJson || !isObject(data)) {
            throw RefusedException.invalid(
                    "events.data", "the metadata of a stream must be a JSON object");
        }
    }

    private static boolean isObject(ByteBuffer data) {
        try (JsonParser parser =
                JSON.createParser(
                        StandardCharsets.UTF_8.newDecoder().decode(data.duplicate()).toString())) {
            return parser.nextToken() == JsonToken.START_OBJECT
                    && parser.skipChildren().nextToken() == null;
        } catch (IOException _) {
            return false;
        }
    }
}
