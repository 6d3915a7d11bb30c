package io.ridgeline.kurrentdb.write;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// The properties that clients of KurrentDB add to the metadata of an event when they trace an
/// append. A retry has other values.
final class TraceContext {
    private static final Set<String> PROPERTIES =
            Set.of("$traceId", "$spanId", "$traceparent", "$tracestate");
    private static final JsonFactory JSON = new JsonFactory();

    private TraceContext() {}

    /// {@return whether metadata may have a trace context}
    static boolean mayBeIn(ByteString metadata) {
        return PROPERTIES.stream().anyMatch(metadata.toStringUtf8()::contains);
    }

    /// {@return whether two JSON objects are equal apart from their trace contexts}
    static boolean isOnlyDifference(ByteString one, ByteString other) {
        Optional<List<String>> tokens = otherTokens(one);
        return tokens.isPresent() && tokens.equals(otherTokens(other));
    }

    private static Optional<List<String>> otherTokens(ByteString metadata) {
        List<String> tokens = new ArrayList<>();
        try (JsonParser parser = JSON.createParser(metadata.newInput())) {
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                if (token == JsonToken.FIELD_NAME
                        && parser.getParsingContext().getNestingDepth() == 1
                        && PROPERTIES.contains(parser.currentName())) {
                    parser.nextToken();
                    parser.skipChildren();
                } else {
                    tokens.add(token + " " + parser.getText());
                }
            }
            return Optional.of(tokens);
        } catch (IOException _) {
            return Optional.empty();
        }
    }
}
