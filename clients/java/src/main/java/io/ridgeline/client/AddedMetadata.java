package io.ridgeline.client;

import io.ridgeline.api.forms.ReservedNames;
import io.ridgeline.client.internal.Traces;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// The members that the client adds to the metadata of an event or a timer.
///
/// @param trace the trace context
/// @param cause the causation id and the correlation id
/// @param fields those of the application, from a provider, a command or the cause
/// @param propagated the names of the fields that the effects of the event inherit
/// @param isRequired whether the application has asked for some of the fields, so that they must
///   not be left out
record AddedMetadata(
        Map<String, String> trace,
        Map<String, String> cause,
        Map<String, String> fields,
        Set<String> propagated,
        boolean isRequired) {
    static final AddedMetadata NONE =
            new AddedMetadata(Map.of(), Map.of(), Map.of(), Set.of(), false);

    /// Followed by the name of a propagated field. The tag marks the field for the effects of the
    /// event, and lets an erasure find all copies.
    static final String TAG_PREFIX = "metadata.";

    /// @throws IllegalArgumentException if a name is reserved, or a value is null
    static AddedMetadata of(Map<String, String> fields, Set<String> propagated) {
        fields.forEach((name, value) -> {
            requireFieldName(name);
            if (value == null) {
                throw new IllegalArgumentException("the metadata field " + name + " is null");
            }
        });
        return new AddedMetadata(
                Map.of(), Map.of(), new TreeMap<>(fields), propagated, !fields.isEmpty());
    }

    static void requireFieldName(String name) {
        if (!isFieldName(name)) {
            throw new IllegalArgumentException(
                    "the metadata field \"%s\" has a reserved name; choose one that is not blank, traceparent or tracestate, and does not begin with $"
                            .formatted(name));
        }
    }

    static boolean isFieldName(String name) {
        return !name.isBlank()
                && !name.startsWith(ReservedNames.PREFIX)
                && !name.equals(Traces.TRACEPARENT)
                && !name.equals(Traces.TRACESTATE);
    }

    /// {@return these members, and those of another set that these lack}
    AddedMetadata orElse(AddedMetadata other) {
        if (equals(NONE) || other.equals(NONE)) {
            return equals(NONE) ? other : this;
        }
        Map<String, String> allFields = new TreeMap<>(other.fields);
        allFields.putAll(fields);
        Set<String> allPropagated = new HashSet<>(other.propagated);
        allPropagated.addAll(propagated);
        return new AddedMetadata(
                trace.isEmpty() ? other.trace : trace,
                cause.isEmpty() ? other.cause : cause,
                allFields,
                allPropagated,
                isRequired || other.isRequired);
    }

    AddedMetadata withCause(Map<String, String> members) {
        return new AddedMetadata(trace, members, fields, propagated, isRequired);
    }

    /// {@return these members, added to earlier ones} The earlier cause and trace stay.
    AddedMetadata over(AddedMetadata before) {
        return new AddedMetadata(before.trace, before.cause, fields, propagated, isRequired)
                .orElse(before)
                .orElse(this);
    }
}
