package io.ridgeline.runtime.wire;

import static io.ridgeline.api.v1.RecordedEvent.AFTER_GAP_FIELD_NUMBER;
import static io.ridgeline.api.v1.RecordedEvent.COMMIT_MICROS_FIELD_NUMBER;
import static io.ridgeline.api.v1.RecordedEvent.CONTENT_TYPE_FIELD_NUMBER;
import static io.ridgeline.api.v1.RecordedEvent.CREATED_MICROS_FIELD_NUMBER;
import static io.ridgeline.api.v1.RecordedEvent.DATA_FIELD_NUMBER;
import static io.ridgeline.api.v1.RecordedEvent.HISTORY_FIELD_NUMBER;
import static io.ridgeline.api.v1.RecordedEvent.ID_FIELD_NUMBER;
import static io.ridgeline.api.v1.RecordedEvent.METADATA_FIELD_NUMBER;
import static io.ridgeline.api.v1.RecordedEvent.ORDINAL_FIELD_NUMBER;
import static io.ridgeline.api.v1.RecordedEvent.PARTITION_FIELD_NUMBER;
import static io.ridgeline.api.v1.RecordedEvent.PARTITION_KEY_FIELD_NUMBER;
import static io.ridgeline.api.v1.RecordedEvent.SCHEMA_ID_FIELD_NUMBER;
import static io.ridgeline.api.v1.RecordedEvent.SEQUENCE_FIELD_NUMBER;
import static io.ridgeline.api.v1.RecordedEvent.STREAM_FIELD_NUMBER;
import static io.ridgeline.api.v1.RecordedEvent.TAGS_FIELD_NUMBER;
import static io.ridgeline.api.v1.RecordedEvent.TYPE_FIELD_NUMBER;
import static io.ridgeline.api.v1.RecordedEvent.VERSION_FIELD_NUMBER;
import static io.ridgeline.api.v1.Tag.KEY_FIELD_NUMBER;
import static io.ridgeline.api.v1.Tag.VALUE_FIELD_NUMBER;

import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.Tag;

/// Writes `RecordedEvent` messages directly from stored transactions.
public final class RecordedEventWriter {
    /// The size of an event without data, metadata and tags.
    private static final int FIXED_BYTES_GUESS = 91;

    private RecordedEventWriter() {}

    /// Writes an event as a nested message.
    ///
    /// @param field the number of the field in the enclosing message
    public static void write(ProtoOutput out, int field, StoredEvent stored) {
        Events event = stored.content();
        int guess = FIXED_BYTES_GUESS + event.dataLength() + event.metadataLength();
        int begun = out.begin(field, guess);
        out.sizedHeader(ID_FIELD_NUMBER, 2 * Long.BYTES);
        event.copyId(out.array(), out.position());
        out.advance(2 * Long.BYTES);
        String stream = event.stream();
        out.text(STREAM_FIELD_NUMBER, stream);
        out.number(VERSION_FIELD_NUMBER, event.version());
        out.unsigned(PARTITION_FIELD_NUMBER, stored.partition().value());
        out.number(SEQUENCE_FIELD_NUMBER, event.sequence());
        out.text(TYPE_FIELD_NUMBER, event.type());
        out.text(CONTENT_TYPE_FIELD_NUMBER, event.contentType());
        writeData(out, DATA_FIELD_NUMBER, event);
        writeMetadata(out, METADATA_FIELD_NUMBER, event);
        if (event.tagCount() > 0) {
            for (Tag tag : event.tags()) {
                writeTag(out, tag);
            }
        }
        out.number(CREATED_MICROS_FIELD_NUMBER, event.createdMicros());
        out.unsigned(SCHEMA_ID_FIELD_NUMBER, event.schemaId());
        String key = stored.transaction().partitionKey();
        if (!key.equals(stream)) {
            out.text(PARTITION_KEY_FIELD_NUMBER, key);
        }
        out.unsigned(HISTORY_FIELD_NUMBER, stored.history());
        out.flag(AFTER_GAP_FIELD_NUMBER, stored.isAfterGap());
        out.highNumber(ORDINAL_FIELD_NUMBER, stored.ordinal());
        out.highNumber(COMMIT_MICROS_FIELD_NUMBER, stored.commitMicros());
        out.end(begun, guess);
    }

    /// Copies the data of an event into a field.
    public static void writeData(ProtoOutput out, int field, Events event) {
        int length = event.dataLength();
        if (length > 0) {
            out.sizedHeader(field, length);
            event.copyData(out.array(), out.position());
            out.advance(length);
        }
    }

    /// Copies the metadata of an event into a field.
    public static void writeMetadata(ProtoOutput out, int field, Events event) {
        int length = event.metadataLength();
        if (length > 0) {
            out.sizedHeader(field, length);
            event.copyMetadata(out.array(), out.position());
            out.advance(length);
        }
    }

    private static void writeTag(ProtoOutput out, Tag tag) {
        int guess = tag.key().length() + tag.value().length() + 4;
        int begun = out.begin(TAGS_FIELD_NUMBER, guess);
        out.text(KEY_FIELD_NUMBER, tag.key());
        out.text(VALUE_FIELD_NUMBER, tag.value());
        out.end(begun, guess);
    }
}
