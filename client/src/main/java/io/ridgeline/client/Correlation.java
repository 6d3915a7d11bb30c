package io.ridgeline.client;

import io.ridgeline.client.internal.MetadataFields;
import io.ridgeline.client.internal.Traces;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/// Records in the metadata of events why they happened. Typed events get this by themselves, and
/// all others with [RidgelineClient.Builder#correlate] or [#addTo].
///
/// | member | value |
/// | --- | --- |
/// | `traceparent` | the thread's W3C trace context in OpenTelemetry, or else that of the cause |
/// | `$causationId` | the id of the cause |
/// | `$correlationId` | that of the cause, or else the id of the cause |
///
/// The *cause* is the event that the thread is handling for a subscription or a group. A handler of
/// batches, or one that passes its work to another thread, names it with [#causedBy].
///
/// An append that differs from an earlier one only in its trace context is a repeat of it.
public final class Correlation {
    private static final String TRACEPARENT = "traceparent";
    private static final String CAUSATION_ID = "$causationId";
    private static final String CORRELATION_ID = "$correlationId";

    private Correlation() {}

    /// The time during which an event is the cause.
    public interface Scope extends AutoCloseable {
        /// Restores the previous cause and trace context. Call it on the thread that began the
        /// scope.
        @Override
        void close();
    }

    /// Makes an event the cause on this thread, and continues its trace in OpenTelemetry.
    ///
    /// @return to close after the work
    public static Scope causedBy(RecordedEvent event) {
        CurrentCause current = CurrentCause.ofThread();
        RecordedEvent outer = current.event;
        Runnable leaveTrace = Traces.enter(traceparent(event).orElse(""));
        current.event = event;
        return () -> {
            current.event = outer;
            leaveTrace.run();
        };
    }

    /// {@return the event with the cause and the trace context of this thread} Members that its
    /// metadata already has stay as they are, and so does metadata that is not a JSON object.
    public static EventData addTo(EventData event) {
        RecordedEvent cause = CurrentCause.ofThread().event;
        String trace = Traces.current();
        if (cause == null && trace.isEmpty()) {
            return event;
        }
        Map<String, String> own =
                MetadataFields.read(ByteBuffer.wrap(event.metadataShared())).orElse(null);
        if (own == null) {
            return event;
        }
        Map<String, String> ofCause = cause == null ? Map.of() : members(cause);
        if (trace.isEmpty()) {
            trace = traceparent(ofCause).orElse("");
        }
        // Nodes overlook the trace context of a repeat only if it comes first.
        Map<String, String> added = new LinkedHashMap<>();
        if (!trace.isEmpty()) {
            added.put(TRACEPARENT, trace);
        }
        if (cause != null) {
            added.put(CAUSATION_ID, cause.id().toString());
            added.put(CORRELATION_ID, correlationId(cause, ofCause));
        }
        added.keySet().removeAll(own.keySet());
        if (added.isEmpty()) {
            return event;
        }
        String rest =
                own.isEmpty() ? "" : new String(event.metadataShared(), StandardCharsets.UTF_8);
        return event.withMetadata(MetadataFields.prepend(added, rest))
                .inTrace(added.getOrDefault(TRACEPARENT, ""));
    }

    /// {@return the id of the event that has caused an event; empty if it names none}
    public static Optional<String> causationId(RecordedEvent event) {
        return member(members(event), CAUSATION_ID);
    }

    /// {@return the id that an event shares with all its causes and effects} An event that names
    /// none begins a chain, and the result is its own id.
    public static String correlationId(RecordedEvent event) {
        return correlationId(event, members(event));
    }

    private static String correlationId(RecordedEvent event, Map<String, String> members) {
        return member(members, CORRELATION_ID).orElseGet(() -> event.id().toString());
    }

    /// {@return the W3C trace context in which an event was appended; empty if it has no valid one}
    public static Optional<String> traceparent(RecordedEvent event) {
        return traceparent(members(event));
    }

    private static Optional<String> traceparent(Map<String, String> members) {
        return member(members, TRACEPARENT).filter(Traces::isValid);
    }

    private static Map<String, String> members(RecordedEvent event) {
        return MetadataFields.read(event.metadata()).orElse(Map.of());
    }

    private static Optional<String> member(Map<String, String> members, String name) {
        return Optional.ofNullable(members.get(name)).filter(value -> !value.isEmpty());
    }
}
