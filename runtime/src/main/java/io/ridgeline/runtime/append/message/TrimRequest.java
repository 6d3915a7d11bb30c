package io.ridgeline.runtime.append.message;

import static io.ridgeline.api.v1.Trim.ID_FIELD_NUMBER;
import static io.ridgeline.api.v1.Trim.KEEP_LAST_FIELD_NUMBER;
import static io.ridgeline.api.v1.Trim.STREAM_FIELD_NUMBER;
import static io.ridgeline.api.v1.Trim.UP_TO_VERSION_FIELD_NUMBER;

import io.ridgeline.api.wire.ProtoReader;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.wire.NameParser;
import io.ridgeline.runtime.wire.Uuids;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.event.Trim;
import java.util.UUID;

/// A `Trim` message. Its partition key may follow later in the request.
record TrimRequest(UUID id, String stream, long lastVersion, long keepLast) {
    /// Parses the message in the current field.
    static TrimRequest parse(ProtoReader in, NameParser names) {
        UUID id = null;
        String stream = "";
        int extent = 0;
        long number = 0;
        int outer = in.enter();
        for (int field = in.field(); field != 0; field = in.field()) {
            switch (field) {
                case ID_FIELD_NUMBER -> id = Uuids.parse("trim.id", in.bytes());
                case STREAM_FIELD_NUMBER -> stream = names.name("trim.stream");
                case UP_TO_VERSION_FIELD_NUMBER, KEEP_LAST_FIELD_NUMBER -> {
                    extent = field;
                    number = in.number();
                }
                // It might protect some events.
                default -> throw invalid("this server does not know field " + field);
            }
        }
        in.leave(outer);
        if (id == null || stream.isEmpty() || extent == 0) {
            throw invalid("needs an id, a stream, and up_to_version or keep_last");
        }
        if (number < 0) {
            throw invalid("has a number that is negative or above 2^63");
        }
        return extent == KEEP_LAST_FIELD_NUMBER
                ? new TrimRequest(id, stream, Long.MAX_VALUE, number)
                : new TrimRequest(id, stream, number, 0);
    }

    /// @param partitionKey empty for the stream
    Transaction toTransaction(String partitionKey, long nowMicros) {
        StreamKey key = new StreamKey(partitionKey.isEmpty() ? stream : partitionKey, stream);
        return new Trim(key, lastVersion, keepLast).toTransaction(id, nowMicros);
    }

    private static RefusedException invalid(String problem) {
        return RefusedException.invalid("trim", problem);
    }
}
