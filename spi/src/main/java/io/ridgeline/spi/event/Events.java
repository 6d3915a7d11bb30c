package io.ridgeline.spi.event;

import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import io.ridgeline.spi.codec.MalformedDataException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// A cursor over the events of a transaction, which creates no object for each event. It starts
/// before the first event, and the methods return the properties of the event to which [#next] has
/// moved. Not thread-safe.
public final class Events {
    /// The usual size of a purged event.
    static final int PURGED_BYTES_GUESS = 48;

    private static final int DIGEST_BYTES = 16;

    /// Precedes the digest of a purged event: no tags, no metadata, no data, and extension 1.
    private static final byte[] PURGED = {0, 0, 0, 1};

    /// The content of an erased event: no tags, no metadata, no data, and extension 2.
    private static final byte[] ERASED = {0, 0, 0, 2};

    private final Transaction transaction;
    private final byte[] bytes;

    /// The number of events so far, by the position of their stream.
    private final int[] seen;

    private final int typeCount;
    private final int contentTypeCount;
    private int place = -1;

    /// The offset of each event; null unless the cursor goes backward.
    private int @Nullable [] eventStarts;

    /// The position of the next field, while an event is decoded.
    private int at;

    private int end;

    private int idOffset;
    private int streamPlace;
    private int typePlace;
    private int contentTypePlace;
    private long createdDelta;
    private int schemaId;
    private int contentOffset;
    private int tagsOffset;
    private int tagCount;
    private int metadataOffset;
    private int metadataLength;
    private int dataOffset;
    private int dataLength;
    private long versionInStream;

    Events(Transaction transaction) {
        this.transaction = transaction;
        this.bytes = transaction.bytes();
        this.seen = new int[transaction.streams().size()];
        this.typeCount = transaction.types().size();
        this.contentTypeCount = transaction.contentTypes().size();
        this.end = transaction.eventsOffset();
    }

    /// Moves to the next event.
    ///
    /// @return whether there is one
    public boolean next() {
        if (place + 1 >= transaction.eventCount()) {
            return false;
        }
        place++;
        at = end;
        end = transaction.endOffset();
        int bodyLength = length();
        end = at + bodyLength;
        idOffset = at;
        at += 2 * Long.BYTES;
        streamPlace = place(seen.length);
        typePlace = place(typeCount);
        contentTypePlace = place(contentTypeCount);
        long zigzag = varint();
        createdDelta = zigzag >>> 1 ^ -(zigzag & 1);
        schemaId = (int) varint();
        contentOffset = at;
        tagCount = length();
        tagsOffset = at;
        for (long i = 0; i < 2L * tagCount; i++) {
            int length = length();
            at += length;
        }
        metadataLength = length();
        metadataOffset = at;
        at += metadataLength;
        dataLength = length();
        dataOffset = at;
        versionInStream = seen[streamPlace]++;
        return true;
    }

    /// Moves to the previous event. The first call on a new cursor moves to the last event, so a
    /// loop visits all of them backward. A cursor goes in one direction only.
    ///
    /// @return whether there is one
    public boolean previous() {
        int[] starts = eventStarts;
        if (starts == null) {
            starts = new int[transaction.eventCount()];
            for (int i = 0; i < starts.length; i++) {
                starts[i] = end;
                next();
            }
            eventStarts = starts;
            place = starts.length;
        }
        if (place == 0) {
            return false;
        }
        end = starts[place - 1];
        place -= 2;
        next();
        // Going backward, the count is that of the events before this one.
        seen[streamPlace] -= 2;
        versionInStream = seen[streamPlace];
        return true;
    }

    // Every read passes here twice for each event, so the fields are decoded without a ByteReader.

    private long varint() {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE && at < end; shift += 7) {
            byte next = bytes[at++];
            value |= (next & 0x7FL) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw new MalformedDataException("number cut off, or longer than 64 bits");
    }

    /// {@return the next number, which does not exceed the bytes after it}
    private int length() {
        long value = varint();
        return atMost(value, end - at);
    }

    /// {@return the next number, which is a position in a list}
    private int place(int size) {
        return atMost(varint(), size - 1);
    }

    private static int atMost(long value, int max) {
        if (value < 0 || value > max) {
            throw tooLarge(value, max);
        }
        return (int) value;
    }

    private static MalformedDataException tooLarge(long value, int max) {
        return new MalformedDataException(
                "number " + Long.toUnsignedString(value) + " where at most " + max + " fits");
    }

    int end() {
        return end;
    }

    /// {@return the number of events so far, by the position of their stream; do not change it}
    int[] streamEventCounts() {
        return seen;
    }

    /// {@return the position of the event in its transaction, from 0}
    public int place() {
        return place;
    }

    /// {@return the sequence of the event in its partition}
    public long sequence() {
        return transaction.firstSequence() + place;
    }

    /// {@return the version of the event in its stream}
    public long version() {
        return transaction.firstVersion(streamPlace) + versionInStream;
    }

    /// {@return the high half of the id}
    public long idHigh() {
        return ByteReader.getU64(bytes, idOffset);
    }

    /// {@return the low half of the id}
    public long idLow() {
        return ByteReader.getU64(bytes, idOffset + Long.BYTES);
    }

    /// {@return the id}
    public UUID id() {
        return new UUID(idHigh(), idLow());
    }

    /// {@return the 16 bytes of the id}
    public ByteBuffer idBytes() {
        return ByteBuffer.wrap(bytes, idOffset, 2 * Long.BYTES).asReadOnlyBuffer();
    }

    /// {@return the position of the event's stream in [Transaction#streams]}
    public int streamPlace() {
        return streamPlace;
    }

    /// {@return the id of the event's stream}
    public String stream() {
        return transaction.streams().get(streamPlace).stream();
    }

    /// {@return the type of the event}
    public String type() {
        return transaction.types().get(typePlace);
    }

    /// {@return the media type of the data; empty for JSON}
    public String contentType() {
        return transaction.contentTypes().get(contentTypePlace);
    }

    /// {@return the creation time in microseconds since 1970}
    public long createdMicros() {
        return transaction.createdBase() + createdDelta;
    }

    /// {@return the id of the data's schema; 0 if there is none}
    public int schemaId() {
        return schemaId;
    }

    /// {@return the number of tags}
    public int tagCount() {
        return tagCount;
    }

    /// {@return the tags, sorted by key and value}
    public List<Tag> tags() {
        List<Tag> tags = new ArrayList<>(tagCount);
        ByteReader in = new ByteReader(bytes, tagsOffset, end);
        for (int i = 0; i < tagCount; i++) {
            String key = in.string();
            tags.add(new Tag(key, in.string()));
        }
        return tags;
    }

    /// {@return the same event with some sorted tags, for another transaction}
    public NewEvent withTags(List<Tag> tags) {
        return new NewEvent(
                id(),
                stream(),
                type(),
                contentType(),
                createdMicros(),
                schemaId,
                tags,
                metadata(),
                data());
    }

    /// {@return a read-only view of the metadata}
    public ByteBuffer metadata() {
        return ByteBuffer.wrap(bytes, metadataOffset, metadataLength).asReadOnlyBuffer();
    }

    /// {@return a read-only view of the data}
    public ByteBuffer data() {
        return ByteBuffer.wrap(bytes, dataOffset, dataLength).asReadOnlyBuffer();
    }

    /// {@return the position of the metadata in the encoded transaction}
    public int metadataPosition() {
        return metadataOffset - transaction.offset();
    }

    /// {@return the position of the data in the encoded transaction}
    public int dataPosition() {
        return dataOffset - transaction.offset();
    }

    /// {@return the length of the metadata in bytes}
    public int metadataLength() {
        return metadataLength;
    }

    /// {@return the length of the data in bytes}
    public int dataLength() {
        return dataLength;
    }

    /// Copies the 16 bytes of the id to an array, starting at position `at`.
    public void copyId(byte[] to, int at) {
        System.arraycopy(bytes, idOffset, to, at, 2 * Long.BYTES);
    }

    /// Copies the metadata to an array, starting at position `at`.
    public void copyMetadata(byte[] to, int at) {
        System.arraycopy(bytes, metadataOffset, to, at, metadataLength);
    }

    /// Copies the data to an array, starting at position `at`.
    public void copyData(byte[] to, int at) {
        System.arraycopy(bytes, dataOffset, to, at, dataLength);
    }

    /// {@return whether the current event of another cursor has the same id, stream, type, content
    /// type, schema, tags, metadata and data}
    ///
    /// Creation time, sequence and version may differ (M11). So may a W3C `traceparent` that is the
    /// first member of the metadata, and a `tracestate` after it, unless one of the events is
    /// purged. If one of the events is erased, only their ids and streams are compared.
    public boolean sameContent(Events other) {
        if (idHigh() != other.idHigh()
                || idLow() != other.idLow()
                || !stream().equals(other.stream())) {
            return false;
        } else if (isErased() || other.isErased()) {
            return true;
        }
        return schemaId == other.schemaId
                && type().equals(other.type())
                && contentType().equals(other.contentType())
                && (isPurged() == other.isPurged()
                        ? content().equals(other.content()) || differsOnlyInTrace(other)
                        : digest().equals(other.digest()));
    }

    private boolean differsOnlyInTrace(Events other) {
        // The data and the extension follow the metadata.
        return !isPurged()
                && TracedMetadata.differOnlyInTrace(metadata(), other.metadata())
                && dataLength == other.dataLength
                && Arrays.equals(bytes, dataOffset, end, other.bytes, other.dataOffset, other.end)
                && tags().equals(other.tags());
    }

    /// {@return whether a trim has deleted the event, and its tags, metadata and data are gone}
    public boolean isPurged() {
        return end - contentOffset == PURGED.length + DIGEST_BYTES
                && Arrays.equals(
                        bytes,
                        contentOffset,
                        contentOffset + PURGED.length,
                        PURGED,
                        0,
                        PURGED.length);
    }

    /// {@return whether an [Erasure] has removed the tags, metadata and data, without a digest}
    public boolean isErased() {
        return end - contentOffset == ERASED.length
                && Arrays.equals(bytes, contentOffset, end, ERASED, 0, ERASED.length);
    }

    /// {@return whether the event has tags, metadata, data, or a digest of them}
    public boolean hasContent() {
        return end - contentOffset >= ERASED.length && !isErased();
    }

    /// {@return the number of bytes by which a purge would shorten the content of the event}
    public int purgeableBytes() {
        return Math.max(0, end - contentOffset - PURGED.length - DIGEST_BYTES);
    }

    /// {@return tags, metadata, data and extension, which are adjacent and have a single encoding}
    private ByteBuffer content() {
        return ByteBuffer.wrap(bytes, contentOffset, end - contentOffset);
    }

    /// {@return a hash of tags, metadata and data, which stays the same when the event is purged}
    public long contentHash() {
        return digest().getLong();
    }

    /// {@return the first half of the SHA-256 of the original content}
    private ByteBuffer digest() {
        if (isPurged()) {
            return ByteBuffer.wrap(bytes, end - DIGEST_BYTES, DIGEST_BYTES);
        }
        try {
            MessageDigest sha = MessageDigest.getInstance("SHA-256");
            sha.update(content());
            return ByteBuffer.wrap(sha.digest(), 0, DIGEST_BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }

    /// Encodes the event again, and purges it if that is wanted and makes it shorter.
    void write(ByteWriter out, boolean purge) {
        int start = out.beginSized();
        out.raw(ByteBuffer.wrap(bytes, idOffset, contentOffset - idOffset));
        if (purge && purgeableBytes() > 0) {
            out.raw(ByteBuffer.wrap(PURGED));
            out.raw(digest());
        } else {
            out.raw(content());
        }
        out.endSized(start);
    }

    /// Encodes the event again, without its content.
    void writeErased(ByteWriter out) {
        int start = out.beginSized();
        out.raw(ByteBuffer.wrap(bytes, idOffset, contentOffset - idOffset));
        out.raw(ByteBuffer.wrap(ERASED));
        out.endSized(start);
    }
}
