package io.ridgeline.runtime.trace;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The work of one node for a traced write, with a child span for each phase. It is exported only
/// if it ends.
///
/// @param origin the time at which [System#nanoTime] was 0
public record WriteSpan(Tracer tracer, Span span, Instant origin) {
    private static final TextMapGetter<TraceHeaders> GETTER =
            new TextMapGetter<>() {
                @Override
                public Iterable<String> keys(TraceHeaders carrier) {
                    return List.of(TraceHeaders.PARENT, TraceHeaders.STATE);
                }

                @Override
                public @Nullable String get(@Nullable TraceHeaders carrier, String key) {
                    if (carrier == null) {
                        return null;
                    }
                    return switch (key) {
                        case TraceHeaders.PARENT -> carrier.parent();
                        case TraceHeaders.STATE -> carrier.state();
                        default -> null;
                    };
                }
            };

    /// {@return a new span; null if the parent is invalid or not sampled, or if tracing is off}
    ///
    /// @param startedAt a time of [System#nanoTime]
    public static @Nullable WriteSpan start(
            Tracer tracer, String name, TracedWrite write, long startedAt) {
        Context parent =
                W3CTraceContextPropagator.getInstance()
                        .extract(Context.root(), write.trace(), GETTER);
        if (!Span.fromContext(parent).getSpanContext().isSampled()) {
            return null;
        }
        Instant origin = Instant.now().minusNanos(System.nanoTime());
        Span span =
                tracer.spanBuilder(name)
                        .setParent(parent)
                        .setSpanKind(SpanKind.SERVER)
                        .setAttribute("ridgeline.partition", write.partition().value())
                        .setAttribute("ridgeline.event.id", write.eventId().toString())
                        .setStartTimestamp(origin.plusNanos(startedAt))
                        .startSpan();
        return span.isRecording() ? new WriteSpan(tracer, span, origin) : null;
    }

    /// {@return the context for the spans of other nodes}
    public TraceHeaders headers() {
        Map<String, String> headers = new HashMap<>();
        W3CTraceContextPropagator.getInstance()
                .inject(
                        Context.root().with(span),
                        headers,
                        (_, key, value) -> headers.put(key, value));
        return TraceHeaders.of(headers.get(TraceHeaders.PARENT), headers.get(TraceHeaders.STATE));
    }

    /// Marks the write as failed.
    public void fail(String reason) {
        span.setStatus(StatusCode.ERROR, reason);
    }

    /// Ends the span with the last phase.
    public void end(PhaseTimes times) {
        Context parent = Context.root().with(span);
        times.forEach((phase, startedAt, endedAt) ->
                tracer.spanBuilder(phase.label())
                        .setParent(parent)
                        .setStartTimestamp(origin.plusNanos(startedAt))
                        .startSpan()
                        .end(origin.plusNanos(endedAt)));
        span.end(origin.plusNanos(times.endedAt()));
    }
}
