package io.ridgeline.spi.event;

import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import io.ridgeline.spi.codec.MalformedDataException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// One or more events that are appended atomically. They may belong to several streams, but only to
/// one partition key. A transaction is the payload of an entry of kind
/// [io.ridgeline.spi.storage.EntryKind#TRANSACTION].
///
/// This is a view of the encoded bytes, which are validated when it is created, so its methods
/// never fail later. Until [#assign] was called, only one thread may use it; afterwards, any thread
/// may read it.
///
/// Layout, version 1, big-endian. Varints are LEB128, and strings have their length as a varint
/// before their UTF-8 bytes:
///
/// ```
/// u64    sequence of the first event, which the coordinator assigns
/// u64    base of the creation times, microseconds
/// varint number of streams
///   u64    version of the stream's first event, which the coordinator assigns
///   varint number of its events
///   string stream id
/// string partition key; empty if it is equal to the id of the first stream
/// varint number of types, followed by each as a string
/// varint number of content types, followed by each as a string
/// varint number of events
///   varint length of the rest of the event
///   16 bytes id, varint stream, varint type, varint content type (positions in the lists above),
///   zigzag varint creation time minus base, varint schema id,
///   varint number of tags, followed by key and value of each as strings, sorted by key and value,
///   varint length and metadata, varint length and data,
///   remaining bytes: extensions of later versions, which are kept unchanged.
///   A purged event has no tags, metadata and data, and as its extension the byte 1 and a digest.
///   An erased event has none of them either, and as its extension the byte 2
/// u64    from log version 6 on: the commit time, which the coordinator assigns; see Ordinals
/// ```
public final class Transaction {
    private static final int FIRST_SEQUENCE = 0;
    private static final int CREATED_BASE = 8;
    private static final int STREAM_COUNT = 16;
    static final int EVENT_COUNT_MAX = 1 << 20;

    private final byte[] bytes;
    private final int offset;
    private final int length;
    private final boolean headroom;
    private final List<StreamKey> streams;
    private final int[] versionOffsets;
    private final int[] streamEventCounts;
    private final List<String> types;
    private final List<String> contentTypes;
    private final int eventCount;
    private final int eventsOffset;

    /// A copy of the trailer, which lies in another cache line than the header; 0 without one.
    private final long commitTime;

    private Transaction(byte[] bytes, int offset, int length, boolean headroom) {
        this.headroom = headroom;
        this.bytes = bytes;
        this.offset = offset;
        this.length = length;
        if (length < STREAM_COUNT + 1) {
            throw new MalformedDataException("transaction of " + length + " bytes");
        }
        ByteReader in = new ByteReader(bytes, offset, offset + length);
        in.skip(STREAM_COUNT);
        int streamCount = in.count(10);
        if (streamCount < 1) {
            throw new MalformedDataException("transaction without streams");
        }
        versionOffsets = new int[streamCount];
        streamEventCounts = new int[streamCount];
        String[] names = new String[streamCount];
        for (int i = 0; i < streamCount; i++) {
            versionOffsets[i] = in.position();
            in.skip(Long.BYTES);
            streamEventCounts[i] = in.small();
            names[i] = in.string();
        }
        String given = in.string();
        streams = streamKeys(given.isEmpty() ? names[0] : given, names);
        types = names(in);
        contentTypes = names(in);
        eventCount = in.count(1);
        eventsOffset = in.position();
        commitTime = checkEvents();
    }

    /// Creates a transaction that was just encoded, so it needs no validation.
    Transaction(TransactionEncoder encoder) {
        headroom = true;
        bytes = encoder.out.bytes();
        offset = HEADROOM_BYTES;
        length = encoder.out.position() - HEADROOM_BYTES;
        streams = encoder.streamKeys();
        versionOffsets = encoder.versionOffsets;
        streamEventCounts = encoder.streamEventCounts;
        types = Collections.unmodifiableList(encoder.types.list());
        contentTypes = encoder.contentTypes.list();
        eventCount = encoder.events.size();
        eventsOffset = encoder.eventsOffset;
        commitTime = 0;
    }

    /// Creates a transaction with the events of another one, and with a commit time after them.
    private Transaction(Transaction untimed, byte[] bytes, long commitTime) {
        this.bytes = bytes;
        headroom = true;
        offset = HEADROOM_BYTES;
        length = untimed.length + COMMIT_TIME_BYTES;
        int shift = offset - untimed.offset;
        versionOffsets =
                shift == 0
                        ? untimed.versionOffsets
                        : Arrays.stream(untimed.versionOffsets).map(at -> at + shift).toArray();
        eventsOffset = untimed.eventsOffset + shift;
        streams = untimed.streams;
        streamEventCounts = untimed.streamEventCounts;
        types = untimed.types;
        contentTypes = untimed.contentTypes;
        eventCount = untimed.eventCount;
        this.commitTime = commitTime;
    }

    private static List<StreamKey> streamKeys(String partitionKey, String[] names) {
        if (names.length == 1) {
            return List.of(new StreamKey(partitionKey, names[0]));
        }
        List<StreamKey> keys = new ArrayList<>(names.length);
        for (String name : names) {
            keys.add(new StreamKey(partitionKey, name));
        }
        return Collections.unmodifiableList(keys);
    }

    /// Most transactions have a single name of each kind.
    private static List<String> names(ByteReader in) {
        int count = in.count(1);
        if (count == 1) {
            return List.of(in.string());
        }
        String[] names = new String[count];
        for (int i = 0; i < count; i++) {
            names[i] = in.string();
        }
        return List.of(names);
    }

    /// {@return the commit time that follows the events; 0 if there is none}
    private long checkEvents() {
        if (eventCount < 1) {
            throw new MalformedDataException("transaction without events");
        }
        Events events = events();
        for (int i = 0; i < eventCount; i++) {
            events.next();
        }
        int[] counts = events.streamEventCounts();
        if (!Arrays.equals(counts, streamEventCounts)) {
            throw new MalformedDataException(
                    "events per stream: "
                            + Arrays.toString(counts)
                            + " instead of "
                            + Arrays.toString(streamEventCounts));
        }
        int rest = offset + length - events.end();
        if (rest != 0
                && (rest != COMMIT_TIME_BYTES
                        || !Ordinals.isTimed(ByteReader.getU64(bytes, events.end())))) {
            throw new MalformedDataException(rest + " bytes after the last event");
        }
        return rest == 0 ? 0 : ByteReader.getU64(bytes, events.end());
    }

    /// Creates a transaction from its encoded form. If the buffer has an accessible array, the
    /// bytes are not copied.
    ///
    /// @param payload the bytes from position to limit, which must not change any more
    /// @throws MalformedDataException if the bytes are malformed
    public static Transaction parse(ByteBuffer payload) {
        if (payload.hasArray()) {
            return new Transaction(
                    payload.array(),
                    payload.arrayOffset() + payload.position(),
                    payload.remaining(),
                    false);
        }
        byte[] copy = new byte[payload.remaining()];
        payload.duplicate().get(copy);
        return new Transaction(copy, 0, copy.length, false);
    }

    /// Encodes a new transaction. Its sequence and versions are 0 until [#assign] is called.
    ///
    /// @param partitionKey the partition key of all streams
    /// @param events the events in order, from 1 to 1,048,576
    /// @throws IllegalArgumentException if the number of events is out of range, or if tags are not
    ///   sorted or not unique
    public static Transaction of(String partitionKey, List<NewEvent> events) {
        return new TransactionEncoder(partitionKey, events).encode();
    }

    /// The number of free bytes before the payload of a new transaction. They have room for the
    /// header of an entry.
    public static final int HEADROOM_BYTES = 32;

    /// Sets the sequence and the versions. The coordinator calls this once, before it creates an
    /// entry.
    ///
    /// @param firstSequence the sequence of the first event
    /// @param firstVersions the version of the first event of each stream, in the order of
    ///   [#streams]
    public void assign(long firstSequence, long[] firstVersions) {
        ByteWriter.putU64(bytes, offset + FIRST_SEQUENCE, firstSequence);
        for (int i = 0; i < versionOffsets.length; i++) {
            ByteWriter.putU64(bytes, versionOffsets[i], firstVersions[i]);
        }
    }

    /// The number of bytes by which [#committedAt] lengthens a transaction.
    public static final int COMMIT_TIME_BYTES = Long.BYTES;

    /// {@return this transaction with a commit time} The two may share their bytes, so use only the
    /// result from now on. The coordinator calls this once, before it creates an entry.
    ///
    /// @throws IllegalStateException if it has one already
    /// @throws IllegalArgumentException if the time is below [Ordinals#TIME_MIN]
    public Transaction committedAt(long commitTime) {
        if (isTimed()) {
            throw new IllegalStateException("the transaction has a commit time already");
        } else if (!Ordinals.isTimed(commitTime)) {
            throw new IllegalArgumentException("commit time " + commitTime);
        }
        int end = HEADROOM_BYTES + length;
        byte[] room = bytes;
        if (!headroom || bytes.length < end + COMMIT_TIME_BYTES) {
            room = new byte[end + COMMIT_TIME_BYTES];
            System.arraycopy(bytes, offset, room, HEADROOM_BYTES, length);
        }
        ByteWriter.putU64(room, end, commitTime);
        return new Transaction(this, room, commitTime);
    }

    /// {@return the ordinal of the first event, see [Ordinals]; 0 if the transaction has no commit
    /// time}
    public long commitTime() {
        return commitTime;
    }

    private boolean isTimed() {
        return commitTime != 0;
    }

    /// {@return the ordinal of the last event; 0 if the transaction has no commit time}
    public long lastTime() {
        return isTimed() ? Ordinals.ofEvent(commitTime, eventCount - 1) : 0;
    }

    /// {@return the encoded form, which must not be changed}
    public ByteBuffer payload() {
        return ByteBuffer.wrap(bytes, offset, length).slice();
    }

    /// {@return the encoded form after [#HEADROOM_BYTES] free bytes; null if the transaction was
    /// parsed}
    public @Nullable ByteBuffer withHeadroom() {
        return headroom ? ByteBuffer.wrap(bytes, 0, offset + length).slice() : null;
    }

    /// {@return the length of the encoded form in bytes}
    public int lengthBytes() {
        return length;
    }

    /// {@return the sequence of the first event}
    public long firstSequence() {
        return ByteReader.getU64(bytes, offset + FIRST_SEQUENCE);
    }

    /// {@return the sequence of the last event}
    public long lastSequence() {
        return firstSequence() + eventCount - 1;
    }

    /// {@return the number of events, at least one}
    public int eventCount() {
        return eventCount;
    }

    /// {@return the partition key of all streams}
    public String partitionKey() {
        return streams.getFirst().partitionKey();
    }

    /// {@return the streams of the events, in the order of their first events}
    public List<StreamKey> streams() {
        return streams;
    }

    /// {@return the types of the events, in the order of their first events}
    public List<String> types() {
        return types;
    }

    /// {@return the version of a stream's first event}
    ///
    /// @param place the position of the stream in [#streams]
    public long firstVersion(int place) {
        return ByteReader.getU64(bytes, versionOffsets[place]);
    }

    /// {@return the version after the last event of a stream}
    ///
    /// @param place the position of the stream in [#streams]
    public long nextVersion(int place) {
        return firstVersion(place) + eventCount(place);
    }

    /// {@return the number of a stream's events, at least one}
    ///
    /// @param place the position of the stream in [#streams]
    public int eventCount(int place) {
        return streamEventCounts[place];
    }

    /// {@return a cursor before the first event}
    public Events events() {
        return new Events(this);
    }

    /// {@return whether another transaction has the same events, see [Events#sameContent]}
    public boolean sameContent(Transaction other) {
        if (eventCount != other.eventCount || !streams.equals(other.streams)) {
            return false;
        }
        Events mine = events();
        Events theirs = other.events();
        while (mine.next() && theirs.next()) {
            if (!mine.sameContent(theirs)) {
                return false;
            }
        }
        return true;
    }

    /// {@return a cursor at the first event}
    public Events firstEvent() {
        Events first = events();
        first.next();
        return first;
    }

    /// {@return an equal transaction with bytes of its own, which can be assigned}
    public Transaction copy() {
        return new Transaction(
                Arrays.copyOfRange(bytes, offset, offset + length), 0, length, false);
    }

    /// {@return whether this is a [Trim], or an [Erasure], which has the form of one}
    public boolean isTrim() {
        return types.getFirst().equals(Trim.TYPE);
    }

    /// {@return the encoded form in which some events have a digest instead of their content}
    ///
    /// Events whose content is no longer than a digest stay as they are. With all events selected,
    /// the result is the same on every replica, whatever it has purged.
    public ByteBuffer purgedPayload(Predicate<Events> isSelected) {
        return rewritten((event, out) -> event.write(out, isSelected.test(event)));
    }

    /// {@return the encoded form in which some events are [erased][Events#isErased]}
    ///
    /// An event grows by one byte if it [has no content][Events#hasContent], and never otherwise.
    public ByteBuffer erasedPayload(Predicate<Events> isSelected) {
        return rewritten((event, out) -> {
            if (isSelected.test(event)) {
                event.writeErased(out);
            } else {
                event.write(out, false);
            }
        });
    }

    private ByteBuffer rewritten(BiConsumer<Events, ByteWriter> writer) {
        ByteWriter out =
                new ByteWriter(eventsOffset - offset + eventCount * Events.PURGED_BYTES_GUESS);
        out.raw(ByteBuffer.wrap(bytes, offset, eventsOffset - offset));
        Events events = events();
        while (events.next()) {
            writer.accept(events, out);
        }
        if (isTimed()) {
            out.u64(commitTime());
        }
        return out.finish();
    }

    byte[] bytes() {
        return bytes;
    }

    int offset() {
        return offset;
    }

    int eventsOffset() {
        return eventsOffset;
    }

    /// {@return the offset after the last event}
    int endOffset() {
        return offset + length - (isTimed() ? COMMIT_TIME_BYTES : 0);
    }

    long createdBase() {
        return ByteReader.getU64(bytes, offset + CREATED_BASE);
    }

    List<String> contentTypes() {
        return contentTypes;
    }

    static String utf8(byte[] bytes, int offset, int length) {
        return new String(bytes, offset, length, StandardCharsets.UTF_8);
    }
}
