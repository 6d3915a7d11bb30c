package io.ridgeline.runtime.trace;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A trace context, as the two headers of W3C Trace Context. They are not validated.
///
/// @param parent `traceparent`; empty if there is no trace
/// @param state `tracestate`; may be empty
public record TraceHeaders(String parent, String state) {
    /// The name of the header for the parent span.
    public static final String PARENT = "traceparent";

    /// The name of the header for the values of vendors.
    public static final String STATE = "tracestate";

    /// No trace.
    public static final TraceHeaders NONE = new TraceHeaders("", "");

    private static final int PARENT_LENGTH_MAX = 128;

    /// The length that the specification asks to pass on at least.
    private static final int STATE_LENGTH_MAX = 512;

    /// {@return the context in the headers of a request, without those that are too long}
    public static TraceHeaders of(@Nullable String parent, @Nullable String state) {
        if (parent == null || parent.isEmpty() || parent.length() > PARENT_LENGTH_MAX) {
            return NONE;
        }
        String given = Objects.requireNonNullElse(state, "");
        return new TraceHeaders(parent, given.length() > STATE_LENGTH_MAX ? "" : given);
    }

    /// {@return whether there is no trace}
    public boolean isEmpty() {
        return parent.isEmpty();
    }
}
