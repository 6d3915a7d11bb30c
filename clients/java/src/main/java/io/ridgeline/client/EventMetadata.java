package io.ridgeline.client;

import io.ridgeline.client.internal.MetadataFields;
import io.ridgeline.client.internal.Traces;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The metadata of an unsent event or timer: its own, merged with the members that the client adds.
/// Immutable.
final class EventMetadata {
    static final EventMetadata NONE = new EventMetadata(new byte[0], AddedMetadata.NONE);

    private final byte[] own;
    private final AddedMetadata added;
    private final byte[] merged;
    private final Map<String, String> trace;
    private final List<Tag> tags;

    /// @throws IllegalArgumentException if required fields do not fit into the own metadata
    EventMetadata(byte[] own, AddedMetadata added) {
        this.own = own;
        this.added = added;
        Map<String, String> ownMembers =
                added.equals(AddedMetadata.NONE)
                        ? null
                        : MetadataFields.read(ByteBuffer.wrap(own)).orElse(null);
        if (ownMembers == null) {
            if (added.isRequired()) {
                throw new IllegalArgumentException(
                        "the metadata of the event is not a JSON object, so it cannot take the fields "
                                + added.fields().keySet());
            }
            merged = own;
            trace = Map.of();
            tags = List.of();
            return;
        }
        trace = ownMembers.containsKey(Traces.TRACEPARENT) ? Map.of() : added.trace();
        // Nodes overlook the trace context of a repeat only if it comes first.
        Map<String, String> members = new LinkedHashMap<>(trace);
        members.putAll(added.cause());
        members.putAll(added.fields());
        members.keySet().removeAll(ownMembers.keySet());
        String rest = ownMembers.isEmpty() ? "" : new String(own, StandardCharsets.UTF_8);
        merged =
                members.isEmpty()
                        ? own
                        : MetadataFields.prepend(members, rest).getBytes(StandardCharsets.UTF_8);
        members.putAll(ownMembers);
        tags =
                added.propagated().stream()
                        .map(name ->
                                new Tag(
                                        AddedMetadata.TAG_PREFIX + name,
                                        members.getOrDefault(name, "")))
                        .filter(tag -> !tag.value().isEmpty())
                        .toList();
    }

    EventMetadata withOwn(byte[] bytes) {
        return new EventMetadata(bytes, added);
    }

    EventMetadata withAdded(AddedMetadata members) {
        return members.equals(added) ? this : new EventMetadata(own, members);
    }

    AddedMetadata added() {
        return added;
    }

    /// {@return the bytes to store, which the caller must not change}
    byte[] bytes() {
        return merged;
    }

    /// {@return a member of the trace context that the client has added; empty for none}
    String trace(String name) {
        return trace.getOrDefault(name, "");
    }

    /// {@return some tags, and those of the propagated fields}
    TagSet addTagsTo(TagSet others) {
        TagSet all = others;
        for (Tag tag : tags) {
            all = all.with(tag.key(), tag.value());
        }
        return all;
    }
}
