package io.ridgeline.spi.event;

import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import io.ridgeline.spi.codec.MalformedDataException;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/// The record that destroys the tags, metadata and data of some earlier events of its log. It names
/// the events by position and id alone, so it reveals nothing of their content.
///
/// In the log, it has the form of a [Trim] that deletes nothing, so everything that carries trims
/// carries erasures, too. All erasures of a log are in one [#STREAM], whichever keys the partition
/// has. The metadata continues after the request of the trim:
///
/// ```
/// u8     version of the layout, 1
/// varint history, varint number, varint last index
/// varint number of events; for each: varint distance from the previous sequence, 16 bytes id
/// ```
///
/// @param history the history of the partition in which the events were selected
/// @param number the number of earlier erasures in the log
/// @param lastIndex a confirmed index of the log. The prepared copies of all transactions over
///   several keys up to it are destroyed as well. In a restored log, it has no meaning
/// @param events the ids of the events by their sequences, at most [#EVENTS_MAX]
public record Erasure(int history, long number, long lastIndex, SortedMap<Long, UUID> events) {
    /// The most events in one record.
    public static final int EVENTS_MAX = 1_000;

    private static final int VERSION = 1;
    private static final String KEY = "$erasures";
    private static final Trim FORM = new Trim(new StreamKey(KEY, KEY), 0, 0);

    /// The stream with the erasures of a log. Its versions are their numbers.
    public static final StreamKey STREAM = Trim.streamOf(FORM.stream());

    /// @throws IllegalArgumentException if there are too many events
    public Erasure {
        if (events.size() > EVENTS_MAX) {
            throw new IllegalArgumentException(
                    "an erasure has at most " + EVENTS_MAX + " events, not " + events.size());
        }
        events = Collections.unmodifiableSortedMap(new TreeMap<>(events));
    }

    /// {@return whether a transaction is an erasure}
    public static boolean isIn(Transaction transaction) {
        return transaction.isTrim() && transaction.streams().getFirst().equals(STREAM);
    }

    /// {@return the erasure in a transaction}
    ///
    /// @throws MalformedDataException if the transaction is not a valid erasure
    public static Erasure of(Transaction transaction) {
        if (!isIn(transaction) || !Trim.of(transaction).equals(FORM)) {
            throw new MalformedDataException("the transaction is not an erasure");
        }
        Events event = transaction.firstEvent();
        byte[] metadata = new byte[event.metadataLength()];
        event.copyMetadata(metadata, 0);
        ByteReader in = new ByteReader(metadata, Trim.REQUEST_BYTES, metadata.length);
        int version = in.u8();
        if (version != VERSION) {
            throw new MalformedDataException(
                    "erasure version " + version + ", known is " + VERSION);
        }
        int history = in.small();
        long number = in.size();
        long lastIndex = in.size();
        int count = in.count(1 + 2 * Long.BYTES);
        if (count > EVENTS_MAX) {
            throw new MalformedDataException("erasure of " + count + " events");
        }
        SortedMap<Long, UUID> events = new TreeMap<>();
        long sequence = 0;
        for (int i = 0; i < count; i++) {
            sequence += in.size();
            events.put(sequence, in.uuid());
        }
        return new Erasure(history, number, lastIndex, events);
    }

    /// {@return a transaction with this record}
    ///
    /// @param id the idempotency key
    /// @param createdMicros the time of the request, in microseconds since 1970
    public Transaction toTransaction(UUID id, long createdMicros) {
        ByteWriter out = new ByteWriter(32 + 20 * events.size());
        out.u8(VERSION);
        out.varint(history);
        out.varint(number);
        out.varint(lastIndex);
        out.varint(events.size());
        long previous = 0;
        for (Map.Entry<Long, UUID> event : events.entrySet()) {
            out.varint(event.getKey() - previous);
            out.uuid(event.getValue());
            previous = event.getKey();
        }
        return FORM.toTransaction(Trim.Kind.PLAIN, id, createdMicros, out.finish());
    }
}
