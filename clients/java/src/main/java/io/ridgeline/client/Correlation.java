package io.ridgeline.client;

import io.ridgeline.client.internal.MetadataFields;
import io.ridgeline.client.internal.Traces;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/// Records the cause, the correlation id and the trace context of events in their metadata. Typed
/// events get these automatically. For other events, use [RidgelineClient.Builder#correlate] or
/// [#addTo].
///
/// | member | value |
/// | --- | --- |
/// | `traceparent` | the thread's W3C trace context in OpenTelemetry, or else that of the cause |
/// | `tracestate` | the vendor-specific state of that trace context, if it has any |
/// | `$causationId` | the id of the cause |
/// | `$correlationId` | the correlation id of the cause, or else the id of the cause |
///
/// The fields that the cause [propagates][RidgelineClient.Builder#propagate] are added, too.
///
/// The *cause* is the event that the thread is handling for a subscription or a group. A handler of
/// batches, or one that passes its work to another thread, names it with [#causedBy].
///
/// An append that differs from an earlier one only in its trace context is a repeat of it.
public final class Correlation {
    private static final String CAUSATION_ID = "$causationId";
    private static final String CORRELATION_ID = "$correlationId";

    private Correlation() {}

    /// The scope in which an event is the cause of a thread's appends. [Correlation#causedBy] opens
    /// it.
    public interface Scope extends AutoCloseable {
        /// Restores the previous cause and trace context. Call it on the thread that began the
        /// scope.
        @Override
        void close();
    }

    /// Makes an event the cause of the events that this thread appends, and continues its trace in
    /// OpenTelemetry.
    ///
    /// @return the scope, which must be closed after the work
    public static Scope causedBy(RecordedEvent event) {
        CurrentCause current = CurrentCause.ofThread();
        RecordedEvent outer = current.event;
        Map<String, String> members = members(event);
        Runnable leaveTrace =
                Traces.enter(traceparent(members).orElse(""), tracestate(members).orElse(""));
        current.event = event;
        return () -> {
            current.event = outer;
            leaveTrace.run();
        };
    }

    /// {@return an event with this thread's cause and trace context added to its metadata} Members
    /// that the metadata already has stay as they are, and so does metadata that is not a JSON
    /// object.
    public static EventData addTo(EventData event) {
        AddedMetadata current = current();
        return current.equals(AddedMetadata.NONE)
                ? event
                : event.withAddedMetadata(event.addedMetadata().orElse(current));
    }

    /// {@return this thread's trace context and cause, with the fields that the cause propagates}
    static AddedMetadata current() {
        RecordedEvent cause = CurrentCause.ofThread().event;
        String parent = Traces.current();
        if (cause == null && parent.isEmpty()) {
            return AddedMetadata.NONE;
        }
        Map<String, String> ofCause = cause == null ? Map.of() : members(cause);
        String state = Traces.currentState();
        if (parent.isEmpty()) {
            parent = traceparent(ofCause).orElse("");
            state = tracestate(ofCause).map(Traces::shortened).orElse("");
        }
        Map<String, String> trace = new LinkedHashMap<>();
        if (!parent.isEmpty()) {
            trace.put(Traces.TRACEPARENT, parent);
            if (!state.isEmpty()) {
                trace.put(Traces.TRACESTATE, state);
            }
        }
        Map<String, String> fields = cause == null ? Map.of() : propagatedFields(cause);
        return new AddedMetadata(
                trace,
                cause == null ? Map.of() : namingCause(cause.id(), ofCause),
                fields,
                fields.keySet(),
                false);
    }

    /// {@return the members that name an event as the cause}
    ///
    /// @param ofCause the members of that event's metadata
    static Map<String, String> namingCause(UUID cause, Map<String, String> ofCause) {
        Map<String, String> members = new LinkedHashMap<>();
        members.put(CAUSATION_ID, cause.toString());
        members.put(CORRELATION_ID, member(ofCause, CORRELATION_ID).orElse(cause.toString()));
        return members;
    }

    /// {@return the fields of an event that its effects inherit}
    static Map<String, String> propagatedFields(RecordedEvent event) {
        Map<String, String> fields = new TreeMap<>();
        for (Tag tag : event.tags()) {
            if (tag.key().startsWith(AddedMetadata.TAG_PREFIX)) {
                String name = tag.key().substring(AddedMetadata.TAG_PREFIX.length());
                if (AddedMetadata.isFieldName(name)
                        && tag.value().equals(members(event).get(name))) {
                    fields.put(name, tag.value());
                }
            }
        }
        return fields;
    }

    /// {@return a field of an event's metadata, such as one from a [MetadataProvider]; empty if the
    /// event has no text or number under that name}
    public static Optional<String> field(RecordedEvent event, String name) {
        return member(members(event), name);
    }

    /// {@return the id of the event that has caused an event; empty if it names none}
    public static Optional<String> causationId(RecordedEvent event) {
        return member(members(event), CAUSATION_ID);
    }

    /// {@return the correlation id, which an event shares with all its causes and effects} An event
    /// without one begins a chain, and the result is its own id.
    public static String correlationId(RecordedEvent event) {
        return member(members(event), CORRELATION_ID).orElseGet(() -> event.id().toString());
    }

    /// {@return the W3C trace context in which an event was appended; empty if it has no valid one}
    public static Optional<String> traceparent(RecordedEvent event) {
        return traceparent(members(event));
    }

    private static Optional<String> traceparent(Map<String, String> members) {
        return member(members, Traces.TRACEPARENT).filter(Traces::isValid);
    }

    /// {@return the vendor-specific W3C trace state of an event; empty if it has none, or no valid
    /// [#traceparent(RecordedEvent)]}
    public static Optional<String> tracestate(RecordedEvent event) {
        return tracestate(members(event));
    }

    private static Optional<String> tracestate(Map<String, String> members) {
        return traceparent(members).flatMap(parent -> member(members, Traces.TRACESTATE));
    }

    private static Map<String, String> members(RecordedEvent event) {
        return MetadataFields.read(event.metadata()).orElse(Map.of());
    }

    private static Optional<String> member(Map<String, String> members, String name) {
        return Optional.ofNullable(members.get(name)).filter(value -> !value.isEmpty());
    }
}
