package io.ridgeline.spi.event;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/// Compares metadata that begins with a trace context. A retry is a new span, or has none, but is
/// still the same event (M11). The context has one fixed form, so no JSON is parsed.
final class TracedMetadata {
    private static final Pattern TRACE =
            Pattern.compile("\\A\\{\"traceparent\":\"[0-9a-f-]{55}\"(?:,|(?=}))");

    private TracedMetadata() {}

    /// {@return whether at least one has a trace context, and they are equal without it}
    static boolean differOnlyInTrace(ByteBuffer one, ByteBuffer other) {
        String first = StandardCharsets.ISO_8859_1.decode(one).toString();
        String second = StandardCharsets.ISO_8859_1.decode(other).toString();
        return (TRACE.matcher(first).lookingAt() || TRACE.matcher(second).lookingAt())
                && withoutTrace(first).equals(withoutTrace(second));
    }

    /// An empty object counts as no metadata.
    private static String withoutTrace(String metadata) {
        String rest = TRACE.matcher(metadata).replaceFirst("{");
        return rest.equals("{}") ? "" : rest;
    }
}
