package io.ridgeline.client.internal;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.context.Scope;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The trace context of the current thread, as a W3C `traceparent`. It comes from OpenTelemetry, if
/// the application has that.
public final class Traces {
    private static final Pattern TRACEPARENT =
            Pattern.compile("00-([0-9a-f]{32})-([0-9a-f]{16})-([0-9a-f]{2})");

    private static final boolean HAS_OPEN_TELEMETRY =
            Libraries.has("io.opentelemetry.api.trace.Span");

    private Traces() {}

    /// {@return whether a text is a trace context}
    public static boolean isValid(String traceparent) {
        return TRACEPARENT.matcher(traceparent).matches();
    }

    /// {@return the current context; empty if there is none}
    public static String current() {
        return HAS_OPEN_TELEMETRY ? OpenTelemetry.current() : "";
    }

    /// Makes a context the current one, unless it is invalid.
    ///
    /// @return restores the previous one
    public static Runnable enter(String traceparent) {
        Matcher parts = TRACEPARENT.matcher(traceparent);
        return HAS_OPEN_TELEMETRY && parts.matches() ? OpenTelemetry.enter(parts) : () -> {};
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

        @SuppressWarnings("MustBeClosedChecker") // The result closes it.
        static Runnable enter(Matcher parts) {
            SpanContext parent =
                    SpanContext.createFromRemoteParent(
                            parts.group(1),
                            parts.group(2),
                            TraceFlags.fromHex(parts.group(3), 0),
                            TraceState.getDefault());
            Scope scope = Span.wrap(parent).makeCurrent();
            return scope::close;
        }
    }
}
