package io.ridgeline.client;

import static io.ridgeline.api.v1.NewEvent.CONTENT_TYPE_FIELD_NUMBER;
import static io.ridgeline.api.v1.NewEvent.CREATED_MICROS_FIELD_NUMBER;
import static io.ridgeline.api.v1.NewEvent.DATA_FIELD_NUMBER;
import static io.ridgeline.api.v1.NewEvent.ID_FIELD_NUMBER;
import static io.ridgeline.api.v1.NewEvent.METADATA_FIELD_NUMBER;
import static io.ridgeline.api.v1.NewEvent.SCHEMA_ID_FIELD_NUMBER;
import static io.ridgeline.api.v1.NewEvent.STREAM_FIELD_NUMBER;
import static io.ridgeline.api.v1.NewEvent.TAGS_FIELD_NUMBER;
import static io.ridgeline.api.v1.NewEvent.TYPE_FIELD_NUMBER;
import static io.ridgeline.api.v1.Tag.KEY_FIELD_NUMBER;
import static io.ridgeline.api.v1.Tag.VALUE_FIELD_NUMBER;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import io.ridgeline.client.internal.Utf8;
import java.io.IOException;

/// Encodes events as `ridgeline.v1.NewEvent`. Generated classes would copy the data twice.
final class NewEventCodec {
    private static final int ID_BYTES = 16;

    private NewEventCodec() {}

    /// {@return the size of a field with bytes, which is left out if it is empty}
    static int fieldSize(int field, byte[] value) {
        return value.length == 0 ? 0 : CodedOutputStream.computeByteArraySize(field, value);
    }

    /// Writes a field with bytes, unless it is empty.
    static void writeField(CodedOutputStream out, int field, byte[] value) throws IOException {
        if (value.length > 0) {
            out.writeByteArray(field, value);
        }
    }

    /// {@return the size of a field with a nested message}
    static int messageSize(int field, int size) {
        return CodedOutputStream.computeTagSize(field)
                + CodedOutputStream.computeUInt32SizeNoTag(size)
                + size;
    }

    /// Writes the header of a nested message, whose fields follow.
    static void startMessage(CodedOutputStream out, int field, int size) throws IOException {
        out.writeTag(field, WireFormat.WIRETYPE_LENGTH_DELIMITED);
        out.writeUInt32NoTag(size);
    }

    static int size(EventData event, byte[] stream) {
        int size =
                messageSize(ID_FIELD_NUMBER, ID_BYTES)
                        + fieldSize(STREAM_FIELD_NUMBER, stream)
                        + fieldSize(TYPE_FIELD_NUMBER, event.typeBytes())
                        + fieldSize(CONTENT_TYPE_FIELD_NUMBER, event.contentTypeBytes())
                        + fieldSize(DATA_FIELD_NUMBER, event.dataShared())
                        + fieldSize(METADATA_FIELD_NUMBER, event.metadataShared());
        for (Tag tag : event.tags()) {
            size +=
                    messageSize(
                            TAGS_FIELD_NUMBER,
                            tagSize(Utf8.encode(tag.key()), Utf8.encode(tag.value())));
        }
        Long createdMicros = event.createdMicros();
        if (createdMicros != null) {
            size += CodedOutputStream.computeUInt64Size(CREATED_MICROS_FIELD_NUMBER, createdMicros);
        }
        if (event.schemaId() != 0) {
            size += CodedOutputStream.computeUInt32Size(SCHEMA_ID_FIELD_NUMBER, event.schemaId());
        }
        return size;
    }

    private static int tagSize(byte[] key, byte[] value) {
        return fieldSize(KEY_FIELD_NUMBER, key) + fieldSize(VALUE_FIELD_NUMBER, value);
    }

    static void write(CodedOutputStream out, EventData event, byte[] stream) throws IOException {
        startMessage(out, ID_FIELD_NUMBER, ID_BYTES);
        // Ids are big-endian, unlike protobuf's fixed numbers.
        out.writeFixed64NoTag(Long.reverseBytes(event.id().getMostSignificantBits()));
        out.writeFixed64NoTag(Long.reverseBytes(event.id().getLeastSignificantBits()));
        writeField(out, STREAM_FIELD_NUMBER, stream);
        writeField(out, TYPE_FIELD_NUMBER, event.typeBytes());
        writeField(out, CONTENT_TYPE_FIELD_NUMBER, event.contentTypeBytes());
        writeField(out, DATA_FIELD_NUMBER, event.dataShared());
        writeField(out, METADATA_FIELD_NUMBER, event.metadataShared());
        for (Tag tag : event.tags()) {
            byte[] key = Utf8.encode(tag.key());
            byte[] value = Utf8.encode(tag.value());
            startMessage(out, TAGS_FIELD_NUMBER, tagSize(key, value));
            writeField(out, KEY_FIELD_NUMBER, key);
            writeField(out, VALUE_FIELD_NUMBER, value);
        }
        Long createdMicros = event.createdMicros();
        if (createdMicros != null) {
            // Zero is written, too: it means 1970, while a missing field means the server's time.
            out.writeUInt64(CREATED_MICROS_FIELD_NUMBER, createdMicros);
        }
        if (event.schemaId() != 0) {
            out.writeUInt32(SCHEMA_ID_FIELD_NUMBER, event.schemaId());
        }
    }
}
