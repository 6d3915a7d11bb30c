package io.ridgeline.engine.timer;

import io.ridgeline.engine.request.DueTime;
import io.ridgeline.engine.request.TimerStreams;
import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import io.ridgeline.spi.codec.MalformedDataException;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Tag;
import io.ridgeline.spi.event.Transaction;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/// The content of a record that sets a timer. Times are in microseconds since 1970.
///
/// The record has the schema id and the tags of the timer's event, and the tags of [TimerIndex].
/// Its data is: u8 format 1, string type. Its metadata is a [DueTime], and the metadata of the
/// event.
///
/// @param type that of its event, like the tags, the schema id and the metadata
/// @param requestMicros the time at which a node has received the request
/// @param isDelay whether the due time was computed from that time
/// @param isPaused whether it waits until an operator resumes timers
public record TimerSetting(
        String type,
        List<Tag> tags,
        int schemaId,
        ByteBuffer metadata,
        long dueMicros,
        long requestMicros,
        boolean isDelay,
        boolean isPaused) {
    private static final int FORMAT = 1;

    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0).asReadOnlyBuffer();
    private static final ByteBuffer EMPTY_OBJECT =
            ByteBuffer.wrap("{}".getBytes(StandardCharsets.UTF_8)).asReadOnlyBuffer();

    /// {@return the content of a record of the type [TimerStreams#SET] that is not erased}
    ///
    /// @throws MalformedDataException if it has another format
    public static TimerSetting of(Events record) {
        ByteReader data = new ByteReader(record.data());
        int format = data.u8();
        if (format != FORMAT) {
            throw new MalformedDataException("a timer has the unknown format " + format);
        }
        ByteReader in = new ByteReader(record.metadata());
        DueTime time = DueTime.decode(in);
        return new TimerSetting(
                data.string(),
                TimerStreams.writersTags(record),
                record.schemaId(),
                in.rest(),
                time.dueMicros(),
                time.requestMicros(),
                time.isDelay(),
                time.isPaused());
    }

    /// {@return the same with other metadata for the event}
    public TimerSetting withMetadata(ByteBuffer other) {
        return new TimerSetting(
                type, tags, schemaId, other, dueMicros, requestMicros, isDelay, isPaused);
    }

    /// {@return the record that sets a timer of a stream}
    public NewEvent toRecord(UUID id, String stream, String name) {
        ByteWriter data = new ByteWriter(type.length() + 4);
        data.u8(FORMAT);
        data.string(type);
        ByteWriter out = new ByteWriter(metadata.remaining() + 24);
        new DueTime(dueMicros, requestMicros, isDelay, isPaused).encode(out);
        out.raw(metadata.duplicate());
        return new NewEvent(
                id,
                TimerStreams.of(new StreamKey(stream, stream), name).stream(),
                TimerStreams.SET,
                "",
                requestMicros,
                schemaId,
                Stream.concat(tags.stream(), TimerIndex.tagsOf(stream, dueMicros).stream())
                        .sorted()
                        .toList(),
                out.finish(),
                data.finish());
    }

    /// {@return the record with which a writer cancels a timer of a stream}
    public static NewEvent cancellation(UUID id, String stream, String name, long nowMicros) {
        String records = TimerStreams.of(new StreamKey(stream, stream), name).stream();
        return emptyRecord(id, records, TimerStreams.CANCELLED, nowMicros);
    }

    static NewEvent emptyRecord(UUID id, String records, String type, long nowMicros) {
        return new NewEvent(id, records, type, "", nowMicros, 0, List.of(), NOTHING, NOTHING);
    }

    /// {@return a new transaction in which each timer that it sets is replaced by its event, with
    /// the id of the timer} A transaction without timers is returned as it is.
    public static Transaction withFutureEvents(Transaction transaction) {
        if (!TimerStreams.isIn(transaction)) {
            return transaction;
        }
        List<NewEvent> events = new ArrayList<>();
        for (Events event = transaction.events(); event.next(); ) {
            events.add(
                    event.type().equals(TimerStreams.SET)
                            ? of(event)
                                    .toEvent(
                                            event.id(),
                                            TimerStreams.subjectOf(event.stream()),
                                            event.createdMicros())
                            : event.withTags(event.tags()));
        }
        return Transaction.of(transaction.partitionKey(), events);
    }

    /// {@return the event that the timer appends}
    public NewEvent toEvent(UUID id, String stream, long nowMicros) {
        return new NewEvent(
                id, stream, type, "", nowMicros, schemaId, tags, metadata, EMPTY_OBJECT);
    }
}
