package io.ridgeline.spi.event;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Compares metadata that begins with a trace context. A retry is a new span, or has none, but is
/// still the same event (M11). The context has a fixed form, so no JSON is parsed.
final class TracedMetadata {
    private static final String PARENT = "\\A\\{\"traceparent\":\"[0-9a-f-]{55}\"";
    private static final String STATE = ",\"tracestate\":\"(?:[^\"\\\\]++|\\\\.)*+\"";
    private static final String END = "(?:,|(?=}))";

    /// A `tracestate` after the parent belongs to the context, or else is the writer's own member.
    private static final List<Pattern> TRACES =
            List.of(Pattern.compile(PARENT + END), Pattern.compile(PARENT + STATE + END));

    private TracedMetadata() {}

    /// {@return whether at least one has a trace context, and they are equal without it}
    static boolean differOnlyInTrace(ByteBuffer one, ByteBuffer other) {
        String first = StandardCharsets.ISO_8859_1.decode(one).toString();
        String second = StandardCharsets.ISO_8859_1.decode(other).toString();
        List<String> firstRests = withoutTrace(first);
        List<String> secondRests = withoutTrace(second);
        return !Collections.disjoint(firstRests, secondRests)
                || firstRests.contains(normalized(second))
                || secondRests.contains(normalized(first));
    }

    /// {@return the rest of the metadata, for each way to read its trace context}
    private static List<String> withoutTrace(String metadata) {
        return TRACES.stream()
                .map(trace -> trace.matcher(metadata))
                .filter(Matcher::lookingAt)
                .map(trace -> normalized("{" + metadata.substring(trace.end())))
                .toList();
    }

    /// An empty object counts as no metadata.
    private static String normalized(String metadata) {
        return metadata.equals("{}") ? "" : metadata;
    }
}
