package io.ridgeline.client.internal;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.api.trace.TraceStateBuilder;
import io.opentelemetry.context.Scope;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The trace context of the current thread, as a W3C `traceparent` and `tracestate`. It comes from
/// OpenTelemetry, if the application has that.
public final class Traces {
    /// The names of the trace context in the metadata of an event.
    public static final String TRACEPARENT = "traceparent";

    public static final String TRACESTATE = "tracestate";

    private static final Pattern VALID_PARENT =
            Pattern.compile("00-([0-9a-f]{32})-([0-9a-f]{16})-([0-9a-f]{2})");

    /// The length that the specification asks to pass on at least.
    private static final int STATE_LENGTH_MAX = 512;

    private static final boolean HAS_OPEN_TELEMETRY =
            Libraries.has("io.opentelemetry.api.trace.Span");

    private Traces() {}

    /// {@return whether a text is a trace context}
    public static boolean isValid(String traceparent) {
        return VALID_PARENT.matcher(traceparent).matches();
    }

    /// {@return the current context; empty if there is none}
    public static String current() {
        return HAS_OPEN_TELEMETRY ? OpenTelemetry.current() : "";
    }

    /// {@return the `tracestate` of the current context; empty if it has none}
    public static String currentState() {
        return HAS_OPEN_TELEMETRY ? shortened(OpenTelemetry.currentState()) : "";
    }

    /// {@return a `tracestate` without the members at its end that exceed its limit}
    public static String shortened(String tracestate) {
        return tracestate.length() <= STATE_LENGTH_MAX
                ? tracestate
                : tracestate.substring(
                        0, Math.max(0, tracestate.lastIndexOf(',', STATE_LENGTH_MAX)));
    }

    /// Makes a context the current one, unless it is invalid.
    ///
    /// @param tracestate its invalid members are left out
    /// @return restores the previous one
    public static Runnable enter(String traceparent, String tracestate) {
        Matcher parts = VALID_PARENT.matcher(traceparent);
        return HAS_OPEN_TELEMETRY && parts.matches()
                ? OpenTelemetry.enter(parts, tracestate)
                : () -> {};
    }

    /// Is loaded only if the library is there.
    private static final class OpenTelemetry {
        static String current() {
            SpanContext span = Span.current().getSpanContext();
            return span.isValid()
                    ? String.join(
                            "-",
                            "00",
                            span.getTraceId(),
                            span.getSpanId(),
                            span.getTraceFlags().asHex())
                    : "";
        }

        static String currentState() {
            StringJoiner members = new StringJoiner(",");
            Span.current()
                    .getSpanContext()
                    .getTraceState()
                    .forEach((key, value) -> members.add(key + "=" + value));
            return members.toString();
        }

        private static TraceState parseState(String tracestate) {
            TraceStateBuilder state = TraceState.builder();
            String[] members = tracestate.split(",", -1);
            // The builder puts each member in front of the others.
            for (int i = members.length - 1; i >= 0; i--) {
                String[] keyAndValue = members[i].strip().split("=", 2);
                if (keyAndValue.length == 2) {
                    state.put(keyAndValue[0], keyAndValue[1]);
                }
            }
            return state.build();
        }

        @SuppressWarnings("MustBeClosedChecker") // The result closes it.
        static Runnable enter(Matcher parts, String tracestate) {
            SpanContext parent =
                    SpanContext.createFromRemoteParent(
                            parts.group(1),
                            parts.group(2),
                            TraceFlags.fromHex(parts.group(3), 0),
                            parseState(tracestate));
            Scope scope = Span.wrap(parent).makeCurrent();
            return scope::close;
        }
    }
}
