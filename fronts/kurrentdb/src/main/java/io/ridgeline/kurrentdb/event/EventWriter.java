package io.ridgeline.kurrentdb.event;

import io.kurrent.dbclient.proto.shared.Shared;
import io.kurrent.dbclient.proto.streams.StreamsOuterClass.ReadResp;
import io.kurrent.dbclient.proto.streams.StreamsOuterClass.ReadResp.ReadEvent;
import io.kurrent.dbclient.proto.streams.StreamsOuterClass.ReadResp.ReadEvent.RecordedEvent;
import io.ridgeline.runtime.wire.ProtoOutput;
import io.ridgeline.runtime.wire.RecordedEventWriter;
import io.ridgeline.runtime.wire.StoredEvent;
import java.util.UUID;

/// Writes the `ReadResp` for an event directly from its stored transaction.
public final class EventWriter {
    /// The approximate size of an event without its data and custom metadata.
    private static final int FIXED_BYTES = 128;

    /// A guess for all messages whose length takes one byte.
    private static final int SHORT = 1;

    private static final int KEY_FIELD = 1;
    private static final int VALUE_FIELD = 2;

    private EventWriter() {}

    /// Writes the fields of the response. Both positions of the event are its ordinal.
    public static void write(ProtoOutput out, StoredEvent stored, boolean idAsText) {
        var event = stored.content();
        long ordinal = stored.ordinal();
        int guess = FIXED_BYTES + event.dataLength() + event.metadataLength();
        int result = out.begin(ReadResp.EVENT_FIELD_NUMBER, guess);
        int recorded = out.begin(ReadEvent.EVENT_FIELD_NUMBER, guess);
        writeId(out, event.id(), idAsText);
        int stream = out.begin(RecordedEvent.STREAM_IDENTIFIER_FIELD_NUMBER, SHORT);
        out.text(Shared.StreamIdentifier.STREAM_NAME_FIELD_NUMBER, event.stream());
        out.end(stream, SHORT);
        out.number(RecordedEvent.STREAM_REVISION_FIELD_NUMBER, event.version());
        out.number(RecordedEvent.PREPARE_POSITION_FIELD_NUMBER, ordinal);
        out.number(RecordedEvent.COMMIT_POSITION_FIELD_NUMBER, ordinal);
        Events.forEachSystemMetadata(
                event.type(),
                event.contentType(),
                event.createdMicros(),
                (key, value) -> writeEntry(out, key, value));
        RecordedEventWriter.writeMetadata(out, RecordedEvent.CUSTOM_METADATA_FIELD_NUMBER, event);
        RecordedEventWriter.writeData(out, RecordedEvent.DATA_FIELD_NUMBER, event);
        out.end(recorded, guess);
        out.presentNumber(ReadEvent.COMMIT_POSITION_FIELD_NUMBER, ordinal);
        out.end(result, guess);
    }

    private static void writeId(ProtoOutput out, UUID id, boolean asText) {
        int message = out.begin(RecordedEvent.ID_FIELD_NUMBER, SHORT);
        if (asText) {
            out.text(Shared.UUID.STRING_FIELD_NUMBER, id.toString());
        } else {
            int numbers = out.begin(Shared.UUID.STRUCTURED_FIELD_NUMBER, SHORT);
            out.number(
                    Shared.UUID.Structured.MOST_SIGNIFICANT_BITS_FIELD_NUMBER,
                    id.getMostSignificantBits());
            out.number(
                    Shared.UUID.Structured.LEAST_SIGNIFICANT_BITS_FIELD_NUMBER,
                    id.getLeastSignificantBits());
            out.end(numbers, SHORT);
        }
        out.end(message, SHORT);
    }

    private static void writeEntry(ProtoOutput out, String key, String value) {
        int entry = out.begin(RecordedEvent.METADATA_FIELD_NUMBER, SHORT);
        out.text(KEY_FIELD, key);
        out.text(VALUE_FIELD, value);
        out.end(entry, SHORT);
    }
}
