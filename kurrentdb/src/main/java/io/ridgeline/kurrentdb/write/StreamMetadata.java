package io.ridgeline.kurrentdb.write;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.google.protobuf.ByteString;
import io.grpc.Deadline;
import io.ridgeline.api.v1.GetBoundsResponse;
import io.ridgeline.api.v1.NewEvent;
import io.ridgeline.api.v1.Trim;
import io.ridgeline.kurrentdb.call.LocalStore;
import io.ridgeline.kurrentdb.call.Retries;
import io.ridgeline.kurrentdb.event.ExpectedRevision;
import io.ridgeline.kurrentdb.event.StreamName;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.refusal.RefusedException;
import java.io.IOException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Writes the metadata of a stream. The store keeps it without interpreting it, so this class
/// refuses the settings that would have no effect, and turns `$tb` into a trim.
final class StreamMetadata {
    private static final JsonFactory JSON = new JsonFactory();

    private StreamMetadata() {}

    /// Checks the metadata, appends it, and applies `$tb`. A repeat completes the last step.
    ///
    /// @param deadline of the client; null for none
    /// @param append appends the events of the write
    static WriteResult write(
            LocalStore store,
            Write write,
            @Nullable Deadline deadline,
            Supplier<WriteResult> append) {
        long truncateBefore = 0;
        for (NewEvent event : write.events()) {
            truncateBefore = truncateBefore(event.getData());
        }
        StreamName stream = new StreamName(write.stream().partitionKey());
        if (truncateBefore == 0
                || !needsTrim(stream, store.bounds(stream, deadline), truncateBefore)) {
            return append.get();
        }
        CallAccess.current().requireTrimmer();
        WriteResult result = append.get();
        if (result instanceof WriteResult.Written) {
            try {
                new Writer(store, deadline)
                        .trim(
                                stream,
                                ExpectedRevision.ANY,
                                Trim.newBuilder().setUpToVersion(truncateBefore - 1));
            } catch (RefusedException e) {
                throw Retries.unknownOutcome(e);
            }
        }
        return result;
    }

    private static boolean needsTrim(
            StreamName stream, GetBoundsResponse bounds, long truncateBefore) {
        if (truncateBefore > bounds.getNextVersion()) {
            throw RefusedException.invalid(
                    "$tb",
                    "is %d, but the next revision of stream \"%s\" is %d; Ridgeline truncates only events that exist, so append them first, or delete the stream"
                            .formatted(truncateBefore, stream.name(), bounds.getNextVersion()));
        }
        return truncateBefore > bounds.getFirstVersion();
    }

    /// {@return the first revision that the metadata keeps; 0 if it does not say}
    ///
    /// @throws RefusedException if it is not a JSON object, or has a setting that Ridgeline lacks
    static long truncateBefore(ByteString metadata) {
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
                    case "$maxAge", "$maxCount" ->
                            throw RefusedException.invalid(
                                    key,
                                    "Ridgeline does not expire events by itself; set $tb, or run 'ridgeline trim' regularly");
                    default -> json.skipChildren();
                }
            }
            if (json.nextToken() != null) {
                throw notAnObject(": more follows it");
            }
            return truncateBefore;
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

    private static RefusedException notAnObject(String detail) {
        return RefusedException.invalid(
                "data", "the metadata of a stream must be a JSON object" + detail);
    }
}
