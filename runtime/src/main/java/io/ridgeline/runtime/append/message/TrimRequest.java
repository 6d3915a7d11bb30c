package io.ridgeline.runtime.append.message;

import static io.ridgeline.api.v1.Trim.FORCE_FIELD_NUMBER;
import static io.ridgeline.api.v1.Trim.ID_FIELD_NUMBER;
import static io.ridgeline.api.v1.Trim.KEEP_LAST_FIELD_NUMBER;
import static io.ridgeline.api.v1.Trim.STREAM_FIELD_NUMBER;
import static io.ridgeline.api.v1.Trim.TOMBSTONE_FIELD_NUMBER;
import static io.ridgeline.api.v1.Trim.UP_TO_VERSION_FIELD_NUMBER;

import io.ridgeline.api.wire.ProtoReader;
import io.ridgeline.engine.request.MetadataStreams;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.wire.NameParser;
import io.ridgeline.runtime.wire.Uuids;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.event.Trim;
import java.util.UUID;

/// A `Trim` message. Its partition key may follow later in the request.
record TrimRequest(
        UUID id,
        String stream,
        long lastVersion,
        long keepLast,
        boolean isTombstone,
        boolean isForced) {
    /// Parses the message in the current field.
    static TrimRequest parse(ProtoReader in, NameParser names) {
        UUID id = null;
        String stream = "";
        int extent = 0;
        long number = 0;
        boolean isForced = false;
        int outer = in.enter();
        for (int field = in.field(); field != 0; field = in.field()) {
            switch (field) {
                case ID_FIELD_NUMBER -> id = Uuids.parse("trim.id", in.bytes());
                case STREAM_FIELD_NUMBER -> stream = names.streamName("trim.stream");
                case UP_TO_VERSION_FIELD_NUMBER, KEEP_LAST_FIELD_NUMBER -> {
                    extent = field;
                    number = in.number();
                }
                case TOMBSTONE_FIELD_NUMBER -> {
                    extent = field;
                    in.skip();
                }
                case FORCE_FIELD_NUMBER -> isForced = in.number() != 0;
                // It might protect some events.
                default -> throw invalid("this server does not know field " + field);
            }
        }
        in.leave(outer);
        if (id == null || stream.isEmpty() || extent == 0) {
            throw invalid("needs an id, a stream, and up_to_version, keep_last or tombstone");
        }
        if (number < 0) {
            throw invalid("has a number that is negative or above 2^63");
        }
        if (extent == TOMBSTONE_FIELD_NUMBER) {
            if (MetadataStreams.isMetadata(stream)) {
                throw invalid(
                        "metadata cannot have a tombstone of its own; it shares that of its stream");
            }
            return new TrimRequest(id, stream, 0, 0, true, isForced);
        }
        return extent == KEEP_LAST_FIELD_NUMBER
                ? new TrimRequest(id, stream, Long.MAX_VALUE, number, false, isForced)
                : new TrimRequest(id, stream, number, 0, false, isForced);
    }

    /// @param partitionKey empty for the stream
    Transaction toTransaction(String partitionKey, long nowMicros) {
        StreamKey key =
                new StreamKey(
                        partitionKey.isEmpty() ? MetadataStreams.subjectOf(stream) : partitionKey,
                        stream);
        Trim trim = isTombstone ? Trim.tombstone(key) : new Trim(key, lastVersion, keepLast);
        // No group gets metadata.
        Trim.Kind kind =
                MetadataStreams.isMetadata(stream)
                        ? Trim.Kind.PLAIN
                        : isForced ? Trim.Kind.FORCED : Trim.Kind.HELD;
        return trim.toTransaction(kind, id, nowMicros);
    }

    private static RefusedException invalid(String problem) {
        return RefusedException.invalid("trim", problem);
    }
}
