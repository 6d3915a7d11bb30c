package io.ridgeline.kurrentdb.write;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.google.protobuf.ByteString;
import io.grpc.Deadline;
import io.ridgeline.api.v1.GetBoundsResponse;
import io.ridgeline.api.v1.Trim;
import io.ridgeline.kurrentdb.call.LocalStore;
import io.ridgeline.kurrentdb.call.Retries;
import io.ridgeline.kurrentdb.event.ExpectedRevision;
import io.ridgeline.kurrentdb.event.StreamName;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.refusal.RefusedException;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Writes the metadata of a stream. The store keeps it without interpreting it, so this class
/// refuses the settings that would have no effect, turns `$tb` into a trim, and `$maxAge` and
/// `$maxCount` into a rule of retention.
final class StreamMetadata {
    private static final JsonFactory JSON = new JsonFactory();

    /// The limit of retention.
    private static final long AGE_SECONDS_MAX = TimeUnit.DAYS.toSeconds(36_500);

    /// The settings that have an effect; each is 0 if the metadata lacks it.
    ///
    /// @param truncateBefore the first revision to keep
    record Settings(long truncateBefore, long maxAgeSeconds, long maxCount) {}

    private StreamMetadata() {}

    /// Checks the metadata, appends it, and applies its settings. A repeat completes the last
    /// steps.
    ///
    /// @param deadline of the client; null for none
    /// @param append appends the events of the write
    static WriteResult write(
            LocalStore store,
            Write write,
            @Nullable Deadline deadline,
            Supplier<WriteResult> append) {
        Settings settings =
                write.events().stream().map(event -> settings(event.getData())).toList().getLast();
        StreamName stream = new StreamName(write.stream().partitionKey());
        boolean trims =
                settings.truncateBefore() > 0
                        && needsTrim(
                                stream, store.bounds(stream, deadline), settings.truncateBefore());
        Runnable changeRule = StreamRetention.plan(store, stream, settings, deadline);
        if (trims || changeRule != null) {
            CallAccess.current().requireTrimmer();
        }
        WriteResult result = append.get();
        try {
            if (trims && result instanceof WriteResult.Written) {
                new Writer(store, deadline)
                        .trim(
                                stream,
                                ExpectedRevision.ANY,
                                Trim.newBuilder().setUpToVersion(settings.truncateBefore() - 1));
            }
            // A late repeat must not undo the limits of newer metadata.
            if (changeRule != null
                    && result instanceof WriteResult.Written written
                    && written.revisions().getLast()
                            == store.bounds(write.stream(), deadline).getNextVersion() - 1) {
                changeRule.run();
            }
        } catch (RefusedException e) {
            throw Retries.unknownOutcome(e);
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

    /// {@return the settings in some metadata}
    ///
    /// @throws RefusedException if it is not a JSON object, or has a setting that Ridgeline lacks
    static Settings settings(ByteString metadata) {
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
                    case "$maxAge" -> maxAgeSeconds = Math.min(limit(json, key), AGE_SECONDS_MAX);
                    case "$maxCount" -> maxCount = limit(json, key);
                    default -> json.skipChildren();
                }
            }
            if (json.nextToken() != null) {
                throw notAnObject(": more follows it");
            }
            return new Settings(truncateBefore, maxAgeSeconds, maxCount);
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
