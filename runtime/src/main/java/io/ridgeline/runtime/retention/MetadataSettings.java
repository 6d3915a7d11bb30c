package io.ridgeline.runtime.retention;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.google.protobuf.ByteString;
import io.ridgeline.engine.retention.RetentionLimits;
import io.ridgeline.runtime.refusal.RefusedException;
import java.io.IOException;
import java.nio.ByteBuffer;

/// The fields of a stream's metadata that can delete events.
///
/// @param truncateBefore the first version to keep; 0 if the metadata has no `$tb`
record MetadataSettings(long truncateBefore, RetentionLimits limits) {
    static final MetadataSettings NONE = new MetadataSettings(0, RetentionLimits.NONE);

    private static final JsonFactory JSON = new JsonFactory();

    /// {@return the settings of stored metadata} A plain append can store any object, and one that
    /// makes no sense sets no limit.
    static MetadataSettings ofStored(ByteBuffer data) {
        try {
            return parse(ByteString.copyFrom(data));
        } catch (RefusedException _) {
            return NONE;
        }
    }

    /// {@return the settings in some metadata}
    ///
    /// @throws RefusedException if it is not a JSON object, or has a setting that Ridgeline lacks
    static MetadataSettings parse(ByteString metadata) {
        long maxAgeSeconds = 0;
        long maxCount = 0;
        long truncateBefore = 0;
        try (JsonParser json = JSON.createParser(metadata.toByteArray())) {
            if (json.nextToken() != JsonToken.START_OBJECT) {
                throw notAnObject("");
            }
            for (String key = json.nextFieldName(); key != null; key = json.nextFieldName()) {
                if (json.nextToken() == JsonToken.VALUE_NULL) {
                    continue;
                }
                switch (key) {
                    case "$tb" -> truncateBefore = revision(json);
                    case "$acl" ->
                            throw RefusedException.invalid(
                                    key,
                                    "Ridgeline has no access lists in metadata; give users roles and stream prefixes with 'ridgeline user'");
                    case "$maxAge" ->
                            maxAgeSeconds = Math.min(limit(json, key), RuleSet.AGE_SECONDS_MAX);
                    case "$maxCount" -> maxCount = limit(json, key);
                    default -> json.skipChildren();
                }
            }
            if (json.nextToken() != null) {
                throw notAnObject(": more follows it");
            }
            return new MetadataSettings(
                    truncateBefore, new RetentionLimits(maxAgeSeconds, maxCount));
        } catch (IOException e) {
            throw notAnObject(
                    e instanceof JsonProcessingException json
                            ? ": " + json.getOriginalMessage()
                            : "");
        }
    }

    private static long revision(JsonParser json) throws IOException {
        if (json.currentToken() != JsonToken.VALUE_NUMBER_INT
                || json.getNumberType() == JsonParser.NumberType.BIG_INTEGER
                || json.getLongValue() < 0) {
            throw RefusedException.invalid("$tb", "is " + json.getText() + ", expected a revision");
        }
        return json.getLongValue();
    }

    private static long limit(JsonParser json, String key) throws IOException {
        if (json.currentToken() != JsonToken.VALUE_NUMBER_INT || json.getLongValue() < 1) {
            throw RefusedException.invalid(
                    key, "is " + json.getText() + ", expected a whole number from 1");
        }
        return json.getLongValue();
    }

    private static RefusedException notAnObject(String detail) {
        return RefusedException.invalid(
                "data", "the metadata of a stream must be a JSON object" + detail);
    }
}
