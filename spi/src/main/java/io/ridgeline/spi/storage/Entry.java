package io.ridgeline.spi.storage;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.codec.MalformedDataException;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.Transaction;
import java.nio.ByteBuffer;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// An entry of a partition's log. It is encoded once, and the same bytes are stored and sent.
///
/// Layout, big-endian:
///
/// ```
///  0 u32 length of the payload
///  4 u32 CRC32C of everything after this field, payload included
///  8 u32 partition
/// 12 u64 index, from 1
/// 20 u64 epoch
/// 28 u8  kind
/// 29 u8  version of the layout: 1; 2 if events were purged; 3 if anything was erased
/// 30 u16 in version 3 the length of the padding, otherwise 0
/// 32     payload
///    u32 only in version 2: the original checksum, which counts as payload for the length
///        only in version 3: zeros as padding, which count likewise
/// ```
///
/// Entries are immutable, and any thread may read them: do not change the bytes of a buffer after
/// an entry was created from it. Entries of a partition with the same index and epoch are equal,
/// except for what each replica has [purged][#purge] or [erased][ErasedEntries].
public final class Entry {
    /// The length of the header, in bytes.
    public static final int HEADER_BYTES = 32;

    /// The version of the payload's layout.
    public static final int VERSION = 1;

    private static final int PURGED_VERSION = 2;
    private static final int ERASED_VERSION = 3;

    private static final int CHECKSUM = 4;
    private static final int PARTITION = 8;
    private static final int INDEX = 12;
    private static final int EPOCH = 20;
    private static final int KIND = 28;
    private static final int VERSION_OFFSET = 29;
    private static final int PADDING = 30;

    private final ByteBuffer encoded;
    private final long index;
    private final long epoch;
    private final EntryKind kind;
    private @Nullable Transaction transaction;

    private Entry(ByteBuffer encoded, @Nullable Transaction transaction) {
        this.encoded = encoded;
        this.index = encoded.getLong(INDEX);
        this.epoch = encoded.getLong(EPOCH);
        this.kind = EntryKind.of(encoded.get(KIND) & 0xFF);
        this.transaction = transaction;
    }

    /// Creates an entry from a transaction, whose sequences and versions must be assigned. The
    /// entry may share the bytes of the transaction, so create only one entry from each
    /// transaction.
    public static Entry of(PartitionId partition, LogPosition position, Transaction transaction) {
        ByteBuffer room = transaction.withHeadroom();
        if (room == null) {
            room = ByteBuffer.allocate(HEADER_BYTES + transaction.lengthBytes());
            room.put(HEADER_BYTES, transaction.payload(), 0, transaction.lengthBytes());
        }
        seal(
                room,
                partition,
                position,
                transaction.isTrim() ? EntryKind.TRIM : EntryKind.TRANSACTION,
                VERSION);
        return new Entry(room, transaction);
    }

    /// Creates an entry with a copy of a payload.
    public static Entry of(
            PartitionId partition, LogPosition position, EntryKind kind, ByteBuffer payload) {
        ByteBuffer room = ByteBuffer.allocate(HEADER_BYTES + payload.remaining());
        room.put(HEADER_BYTES, payload, payload.position(), payload.remaining());
        seal(room, partition, position, kind, VERSION);
        return new Entry(room, null);
    }

    /// Frees the space of trimmed events: replaces their tags, metadata and data by a digest. The
    /// result stands for this entry everywhere, also in catch-up and repair.
    ///
    /// @param isTrimmed selects events; it may accept only those that a confirmed trim has
    ///   [freed][io.ridgeline.spi.event.Trim#freedEnd]
    /// @return a shorter entry; this one if no space can be freed
    public Entry purge(Predicate<Events> isTrimmed) {
        if (kind != EntryKind.TRANSACTION) {
            return this;
        }
        ByteBuffer payload = transaction().purgedPayload(isTrimmed);
        if (isErased()) {
            return payload.remaining() < payload().remaining() ? erased(payload, 0) : this;
        }
        int length = HEADER_BYTES + payload.remaining() + Integer.BYTES;
        if (length >= lengthBytes()) {
            return this;
        }
        ByteBuffer room = ByteBuffer.allocate(length);
        room.put(HEADER_BYTES, payload, payload.position(), payload.remaining());
        room.putInt(length - Integer.BYTES, originalChecksum());
        seal(room, partition(), position(), kind, PURGED_VERSION);
        return new Entry(room, null);
    }

    /// {@return this entry with another payload, and without its original checksum}
    Entry erased(ByteBuffer payload, int paddingBytes) {
        ByteBuffer room = ByteBuffer.allocate(HEADER_BYTES + payload.remaining() + paddingBytes);
        room.put(HEADER_BYTES, payload, payload.position(), payload.remaining());
        room.putChar(PADDING, (char) paddingBytes);
        seal(room, partition(), position(), kind, ERASED_VERSION);
        return new Entry(room, null);
    }

    /// {@return this erased entry, filled up with zeros} For a storage that replaces entries in
    /// place.
    ///
    /// @param lengthBytes at most 65,535 more than the length without padding
    /// @throws IllegalArgumentException if the entry is not erased, or the length is out of range
    public Entry paddedTo(int lengthBytes) {
        int padding = lengthBytes - HEADER_BYTES - payload().remaining();
        if (!isErased() || padding < 0 || padding > Character.MAX_VALUE) {
            throw new IllegalArgumentException(
                    "cannot pad " + this + " to " + lengthBytes + " bytes");
        }
        return erased(payload(), padding);
    }

    private static void seal(
            ByteBuffer room,
            PartitionId partition,
            LogPosition position,
            EntryKind kind,
            int version) {
        room.putInt(0, room.limit() - HEADER_BYTES);
        room.putInt(PARTITION, partition.value());
        room.putLong(INDEX, position.index());
        room.putLong(EPOCH, position.epoch());
        room.put(KIND, (byte) kind.code());
        room.put(VERSION_OFFSET, (byte) version);
        if (version != ERASED_VERSION) {
            room.putShort(PADDING, (short) 0);
        }
        room.putInt(CHECKSUM, checksum(room, room.limit()));
    }

    private static int checksum(ByteBuffer bytes, int end) {
        CRC32C crc = new CRC32C();
        if (bytes.hasArray()) {
            crc.update(bytes.array(), bytes.arrayOffset() + PARTITION, end - PARTITION);
        } else {
            crc.update(bytes.slice(PARTITION, end - PARTITION));
        }
        return (int) crc.getValue();
    }

    /// Reads the entry at the position of a buffer, and moves the position after it. The entry
    /// shares the bytes of the buffer, which must not change any more.
    ///
    /// @throws MalformedDataException if the entry is incomplete, has a wrong checksum, or is of an
    ///   unknown kind or version; then the position does not change
    public static Entry decode(ByteBuffer buffer) {
        int start = buffer.position();
        int length = encodedLength(buffer);
        ByteBuffer encoded = buffer.slice(start, length);
        int found = checksum(encoded, length);
        if (found != encoded.getInt(CHECKSUM)) {
            throw new MalformedDataException(
                    "entry checksum %08x, computed %08x"
                            .formatted(encoded.getInt(CHECKSUM), found));
        }
        int version = encoded.get(VERSION_OFFSET) & 0xFF;
        if (version < VERSION || version > ERASED_VERSION) {
            throw new MalformedDataException("entry version " + version + ", known are 1 to 3");
        }
        if (version == ERASED_VERSION && encoded.getChar(PADDING) > length - HEADER_BYTES) {
            throw new MalformedDataException("erased entry with more padding than payload");
        }
        if (version == PURGED_VERSION && length < HEADER_BYTES + Integer.BYTES) {
            throw new MalformedDataException("purged entry without its original checksum");
        }
        Entry entry = new Entry(encoded, null);
        buffer.position(start + length);
        return entry;
    }

    private static int encodedLength(ByteBuffer buffer) {
        int remaining = buffer.remaining();
        if (remaining < HEADER_BYTES) {
            throw new MalformedDataException("entry header in " + remaining + " bytes");
        }
        int payload = buffer.getInt(buffer.position());
        if (payload < 0 || payload > remaining - HEADER_BYTES) {
            throw new MalformedDataException(
                    "entry payload of " + payload + " in " + remaining + " bytes");
        }
        return HEADER_BYTES + payload;
    }

    /// {@return the partition}
    public PartitionId partition() {
        return new PartitionId(encoded.getInt(PARTITION));
    }

    /// {@return the index in the partition's log, from 1}
    public long index() {
        return index;
    }

    /// {@return the epoch in which a coordinator created the entry}
    public long epoch() {
        return epoch;
    }

    /// {@return the index and epoch}
    public LogPosition position() {
        return new LogPosition(index, epoch);
    }

    /// {@return the kind}
    public EntryKind kind() {
        return kind;
    }

    /// {@return the checksum, which covers everything except itself and the length}
    public int checksum() {
        return encoded.getInt(CHECKSUM);
    }

    /// {@return the checksum that the entry had before any [#purge], which is the same on all
    /// replicas} It is 0 once the entry is erased, because it could confirm a guess of the content.
    public int originalChecksum() {
        if (isErased()) {
            return 0;
        }
        return isPurged() ? encoded.getInt(encoded.limit() - Integer.BYTES) : checksum();
    }

    /// {@return whether this is a result of [#purge]}
    public boolean isPurged() {
        return encoded.get(VERSION_OFFSET) == PURGED_VERSION;
    }

    /// {@return whether [ErasedEntries] has changed this entry} Its events may be purged, too.
    public boolean isErased() {
        return encoded.get(VERSION_OFFSET) == ERASED_VERSION;
    }

    /// {@return whether the payload is a [#transaction]}
    public boolean hasEvents() {
        return kind == EntryKind.TRANSACTION || kind == EntryKind.TRIM;
    }

    /// {@return the length of the encoded entry in bytes, header included}
    public int lengthBytes() {
        return encoded.limit();
    }

    /// {@return the encoded entry, header included; do not change it}
    public ByteBuffer encoded() {
        return encoded.duplicate();
    }

    /// {@return the payload; do not change it}
    public ByteBuffer payload() {
        int trailer = isErased() ? encoded.getChar(PADDING) : isPurged() ? Integer.BYTES : 0;
        return encoded.slice(HEADER_BYTES, encoded.limit() - HEADER_BYTES - trailer);
    }

    /// {@return the payload as a transaction, which is validated at the first call}
    ///
    /// @throws MalformedDataException if the payload is invalid
    /// @throws IllegalStateException if the entry has no events
    public Transaction transaction() {
        if (!hasEvents()) {
            throw new IllegalStateException("entry " + position() + " is " + kind);
        }
        Transaction known = transaction;
        if (known == null) {
            known = Transaction.parse(payload());
            transaction = known;
        }
        return known;
    }

    /// {@return the number of events, and so of the sequences that the entry takes}
    public int eventCount() {
        return hasEvents() ? transaction().eventCount() : 0;
    }

    @Override
    public String toString() {
        return kind + " " + partition() + "/" + position() + " (" + lengthBytes() + " bytes)";
    }
}
