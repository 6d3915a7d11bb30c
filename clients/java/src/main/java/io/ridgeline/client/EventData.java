package io.ridgeline.client;

import io.ridgeline.api.forms.Micros;
import io.ridgeline.client.internal.Utf8;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// An event to append. Immutable; the `with…` methods return changed copies.
///
/// An event gets its id when it is created, not when it is sent, so that an append can be repeated
/// safely.
public final class EventData {
    private static final byte[] NONE = {};

    private final UUID id;
    private final String type;
    private final byte[] typeBytes;
    private final String contentType;
    private final byte[] contentTypeBytes;
    private final byte[] data;
    private final EventMetadata metadata;
    private final TagSet tags;
    private final @Nullable Long createdMicros;
    private final int schemaId;

    private EventData(
            UUID id,
            String type,
            String contentType,
            byte[] data,
            EventMetadata metadata,
            TagSet tags,
            @Nullable Long createdMicros,
            int schemaId) {
        this.id = id;
        this.type = type;
        this.typeBytes = Utf8.encode(type);
        this.contentType = contentType;
        this.contentTypeBytes = contentType.isEmpty() ? NONE : Utf8.encode(contentType);
        this.data = data;
        this.metadata = metadata;
        this.tags = tags;
        this.createdMicros = createdMicros;
        this.schemaId = schemaId;
    }

    /// {@return an event with JSON as its data}
    ///
    /// @param type the type of the event, such as `OrderPaid`
    /// @param json the data, which is not checked
    public static EventData json(String type, String json) {
        return new EventData(
                EventIds.next(),
                type,
                "",
                Utf8.encode(json),
                EventMetadata.NONE,
                TagSet.EMPTY,
                null,
                0);
    }

    /// {@return an event with data that is not JSON}
    ///
    /// @param type the type of the event, such as `OrderPaid`
    /// @param contentType the media type of the data; empty means `application/json`
    /// @param data the data, which is copied
    public static EventData of(String type, String contentType, byte[] data) {
        return new EventData(
                EventIds.next(),
                type,
                contentType,
                data.clone(),
                EventMetadata.NONE,
                TagSet.EMPTY,
                null,
                0);
    }

    /// {@return a copy with the given event id, which must be unique within the partition key} By
    /// default, an event has a generated id.
    ///
    /// @param newId preferably a UUID of version 7, see [EventIds]
    public EventData withId(UUID newId) {
        return new EventData(
                newId, type, contentType, data, metadata, tags, createdMicros, schemaId);
    }

    /// {@return a copy whose metadata is the given text, in UTF-8} See [#withMetadata(byte[])].
    ///
    /// @param json usually JSON, not checked
    public EventData withMetadata(String json) {
        return withMetadata(Utf8.encode(json));
    }

    /// {@return a copy whose metadata is the given bytes} By default, an event has no metadata. A
    /// JSON object keeps the [cause, the trace][Correlation] and the [fields][MetadataProvider]
    /// that the client has added, unless it has members with their names.
    ///
    /// @param bytes the metadata, which is copied
    public EventData withMetadata(byte[] bytes) {
        return new EventData(
                id,
                type,
                contentType,
                data,
                metadata.withOwn(bytes.clone()),
                tags,
                createdMicros,
                schemaId);
    }

    /// {@return a copy with one more tag} An event can have several tags with the same key. Adding
    /// an existing tag changes nothing.
    ///
    /// @param key the kind of label, such as `customer`
    /// @param value the value, which subscriptions can filter by
    public EventData withTag(String key, String value) {
        return new EventData(
                id,
                type,
                contentType,
                data,
                metadata,
                tags.with(key, value),
                createdMicros,
                schemaId);
    }

    /// {@return a copy with the time at which the event happened} Without it, the server uses the
    /// time at which it receives the event.
    ///
    /// @param created truncated to microseconds
    public EventData withCreated(Instant created) {
        long micros =
                Math.addExact(
                        Math.multiplyExact(created.getEpochSecond(), 1_000_000L),
                        created.getNano() / 1_000L);
        return new EventData(id, type, contentType, data, metadata, tags, micros, schemaId);
    }

    /// {@return a copy with the id of the schema that its data follows}
    ///
    /// @param schema the id in the schema registry, as an unsigned number; 0 for none, which is the
    ///   default
    public EventData withSchemaId(int schema) {
        return new EventData(id, type, contentType, data, metadata, tags, createdMicros, schema);
    }

    EventData withAddedMetadata(AddedMetadata added) {
        EventMetadata merged = metadata.withAdded(added);
        return new EventData(id, type, contentType, data, merged, tags, createdMicros, schemaId);
    }

    /// {@return this event with further members} They replace the fields that the client has added
    /// before, but not the cause, the trace, or the event's own metadata.
    ///
    /// @throws IllegalArgumentException if fields are required, and the metadata is not a JSON
    ///   object
    EventData adding(AddedMetadata added) {
        return added.equals(AddedMetadata.NONE)
                ? this
                : withAddedMetadata(added.over(addedMetadata()));
    }

    AddedMetadata addedMetadata() {
        return metadata.added();
    }

    /// {@return a member of the trace context that the client has added; empty for none}
    String trace(String name) {
        return metadata.trace(name);
    }

    /// {@return the id of the event}
    public UUID id() {
        return id;
    }

    /// {@return the type of the event, such as `OrderPaid`}
    public String type() {
        return type;
    }

    /// {@return the media type of the data; empty means `application/json`}
    public String contentType() {
        return contentType;
    }

    /// {@return a copy of the data}
    public byte[] data() {
        return data.clone();
    }

    /// {@return a copy of the metadata}
    public byte[] metadata() {
        return metadata.bytes().clone();
    }

    /// {@return the tags, sorted by key, then by value}
    public List<Tag> tags() {
        return metadata.addTagsTo(tags).toList();
    }

    /// {@return the id of the data's schema in the registry, as an unsigned number; 0 for none}
    public int schemaId() {
        return schemaId;
    }

    /// {@return the size of type, data and metadata together, in bytes}
    public int sizeBytes() {
        return typeBytes.length + data.length + metadata.bytes().length;
    }

    byte[] typeBytes() {
        return typeBytes;
    }

    byte[] contentTypeBytes() {
        return contentTypeBytes;
    }

    byte[] dataShared() {
        return data;
    }

    byte[] metadataShared() {
        return metadata.bytes();
    }

    /// {@return the time at which the event happened; empty if the server sets it}
    public Optional<Instant> created() {
        return Optional.ofNullable(createdMicros).map(Micros::toInstant);
    }

    /// {@return the time at which the event happened; null to use the server's time}
    @Nullable Long createdMicros() {
        return createdMicros;
    }
}
