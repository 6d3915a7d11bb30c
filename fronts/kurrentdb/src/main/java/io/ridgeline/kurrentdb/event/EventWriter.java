package io.ridgeline.kurrentdb.event;

import io.kurrent.dbclient.proto.shared.Shared;
import io.kurrent.dbclient.proto.streams.StreamsOuterClass.ReadResp;
import io.kurrent.dbclient.proto.streams.StreamsOuterClass.ReadResp.ReadEvent;
import io.kurrent.dbclient.proto.streams.StreamsOuterClass.ReadResp.ReadEvent.RecordedEvent;
import io.ridgeline.api.forms.ReservedNames;
import io.ridgeline.engine.request.MetadataStreams;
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
        int guess = guess(stored);
        int result = out.begin(ReadResp.EVENT_FIELD_NUMBER, guess);
        writeEvent(out, stored, idAsText);
        out.presentNumber(ReadEvent.COMMIT_POSITION_FIELD_NUMBER, stored.ordinal());
        out.end(result, guess);
    }

    /// Writes the response for a link, which has the id, time and position of its event.
    ///
    /// @param stream the stream of the link
    /// @param resolves whether to add the event, unless it is deleted
    public static void writeLink(
            ProtoOutput out,
            String stream,
            long revision,
            StoredEvent stored,
            boolean resolves,
            boolean idAsText) {
        var event = stored.content();
        int guess = guess(stored);
        int result = out.begin(ReadResp.EVENT_FIELD_NUMBER, guess);
        if (resolves && !event.type().equals(ReservedNames.SKIPPED_TYPE)) {
            writeEvent(out, stored, idAsText);
        }
        int link =
                out.begin(
                        resolves ? ReadEvent.LINK_FIELD_NUMBER : ReadEvent.EVENT_FIELD_NUMBER,
                        FIXED_BYTES);
        writePlace(out, stored, stream, revision, idAsText);
        Events.forEachSystemMetadata(
                Events.LINK_TYPE,
                Events.LINK_CONTENT_TYPE,
                event.createdMicros(),
                (key, value) -> writeEntry(out, key, value));
        out.text(RecordedEvent.DATA_FIELD_NUMBER, Events.linkTo(event.stream(), event.version()));
        out.end(link, FIXED_BYTES);
        out.presentNumber(ReadEvent.COMMIT_POSITION_FIELD_NUMBER, stored.ordinal());
        out.end(result, guess);
    }

    private static int guess(StoredEvent stored) {
        return FIXED_BYTES + stored.content().dataLength() + stored.content().metadataLength();
    }

    private static void writeEvent(ProtoOutput out, StoredEvent stored, boolean idAsText) {
        var event = stored.content();
        int guess = guess(stored);
        int recorded = out.begin(ReadEvent.EVENT_FIELD_NUMBER, guess);
        writePlace(out, stored, event.stream(), event.version(), idAsText);
        Events.forEachSystemMetadata(
                event.type(),
                event.contentType(),
                event.createdMicros(),
                (key, value) -> writeEntry(out, key, value));
        RecordedEventWriter.writeMetadata(out, RecordedEvent.CUSTOM_METADATA_FIELD_NUMBER, event);
        if (event.type().equals(ReservedNames.SKIPPED_TYPE)
                && MetadataStreams.isMetadata(event.stream())) {
            // KurrentDB's clients parse even the placeholder of erased metadata as JSON.
            out.text(RecordedEvent.DATA_FIELD_NUMBER, "{}");
        } else {
            RecordedEventWriter.writeData(out, RecordedEvent.DATA_FIELD_NUMBER, event);
        }
        out.end(recorded, guess);
    }

    private static void writePlace(
            ProtoOutput out, StoredEvent stored, String stream, long revision, boolean idAsText) {
        long ordinal = stored.ordinal();
        writeId(out, stored.content().id(), idAsText);
        int identifier = out.begin(RecordedEvent.STREAM_IDENTIFIER_FIELD_NUMBER, SHORT);
        out.text(Shared.StreamIdentifier.STREAM_NAME_FIELD_NUMBER, stream);
        out.end(identifier, SHORT);
        out.number(RecordedEvent.STREAM_REVISION_FIELD_NUMBER, revision);
        out.number(RecordedEvent.PREPARE_POSITION_FIELD_NUMBER, ordinal);
        out.number(RecordedEvent.COMMIT_POSITION_FIELD_NUMBER, ordinal);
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
