package io.ridgeline.storage.file.segment;

import io.ridgeline.spi.Incarnation;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.HardState;
import io.ridgeline.spi.storage.StorageException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.function.Function;
import java.util.zip.CRC32C;

/// The records of a batch: encoded entries, and control records, which have the same header with a
/// kind of 128 or higher. A reader can skip records that it does not know.
public final class Records {
    /// The length of a record's header.
    public static final int HEADER_BYTES = Entry.HEADER_BYTES;

    /// The first kind of control records.
    public static final int CONTROL = 128;

    /// Sets the hard state of a partition.
    public static final int HARD_STATE = 128;

    /// Removes the entries of a partition after the index in the header.
    public static final int TRUNCATE = 129;

    /// Removes the log of a partition, and gives the replica another storage id.
    public static final int FORMAT = 130;

    /// Fills space.
    public static final int PADDING = 131;

    private static final int CHECKSUM = 4;
    private static final int PARTITION = 8;
    private static final int INDEX = 12;
    private static final int EPOCH = 20;
    private static final int KIND = 28;

    private Records() {}

    /// {@return the length of the record at an offset, header included; −1 if it does not end
    /// before `end`}
    public static int length(ByteBuffer body, int offset, int end) {
        if (end - offset < HEADER_BYTES) {
            return -1;
        }
        int payload = body.getInt(offset);
        return payload < 0 || payload > end - offset - HEADER_BYTES ? -1 : HEADER_BYTES + payload;
    }

    /// {@return whether a record has the right checksum}
    public static boolean isIntact(ByteBuffer body, int offset, int length) {
        return checksum(body, offset, length) == body.getInt(offset + CHECKSUM);
    }

    private static int checksum(ByteBuffer body, int offset, int length) {
        CRC32C crc = new CRC32C();
        crc.update(body.slice(offset + PARTITION, length - PARTITION));
        return (int) crc.getValue();
    }

    /// {@return whether the header of a damaged record names this entry; only a hint}
    public static boolean mayBeEntry(
            ByteBuffer body, int offset, PartitionId partition, long index) {
        return body.limit() - offset >= HEADER_BYTES
                && body.getInt(offset + PARTITION) == partition.value()
                && body.getLong(offset + INDEX) == index;
    }

    /// {@return the partition of the record at an offset}
    public static PartitionId partition(ByteBuffer body, int offset) {
        return new PartitionId(body.getInt(offset + PARTITION));
    }

    /// {@return the index of the record at an offset}
    public static long index(ByteBuffer body, int offset) {
        return body.getLong(offset + INDEX);
    }

    /// {@return the epoch of the record at an offset}
    public static long epoch(ByteBuffer body, int offset) {
        return body.getLong(offset + EPOCH);
    }

    /// {@return the kind of the record at an offset}
    public static int kind(ByteBuffer body, int offset) {
        return body.get(offset + KIND) & 0xFF;
    }

    /// {@return whether the record at an offset is a control record other than padding}
    public static boolean isControl(ByteBuffer body, int offset) {
        int kind = kind(body, offset);
        return kind >= CONTROL && kind != PADDING;
    }

    private static ByteBuffer control(int kind, PartitionId partition, long index, int payload) {
        ByteBuffer record = ByteBuffer.allocate(HEADER_BYTES + payload);
        record.putInt(0, payload);
        record.putInt(PARTITION, partition.value());
        record.putLong(INDEX, index);
        record.put(KIND, (byte) kind);
        record.put(KIND + 1, (byte) 1);
        record.position(HEADER_BYTES);
        return record;
    }

    private static ByteBuffer sealed(ByteBuffer record) {
        record.putInt(CHECKSUM, checksum(record, 0, record.limit()));
        return record.rewind();
    }

    /// {@return a record that sets the hard state of a partition}
    public static ByteBuffer hardState(PartitionId partition, HardState state) {
        byte[] node = state.promisedTo().node().name().getBytes(StandardCharsets.UTF_8);
        ByteBuffer record = control(HARD_STATE, partition, 0, hardStateBytes(node));
        putHardState(record, state, node);
        return sealed(record);
    }

    /// {@return a record that removes the entries after an index}
    public static ByteBuffer truncate(PartitionId partition, long lastIndex) {
        return sealed(control(TRUNCATE, partition, lastIndex, 0));
    }

    /// {@return a record that formats a log}
    public static ByteBuffer format(PartitionId partition, Format format) {
        ByteBuffer record = control(FORMAT, partition, 0, 2 * Long.BYTES + Integer.BYTES);
        record.putLong(format.storageId.getMostSignificantBits());
        record.putLong(format.storageId.getLeastSignificantBits());
        record.putInt(format.logId);
        return sealed(record);
    }

    /// {@return a record that fills space}
    ///
    /// @param bytes the length of the record, at least [#HEADER_BYTES]
    public static ByteBuffer padding(int bytes) {
        return sealed(control(PADDING, new PartitionId(0), 0, bytes - HEADER_BYTES));
    }

    /// The ids of a formatted log.
    ///
    /// @param storageId the new storage id of the replica
    /// @param logId the id of the log in the bucket's indexes, which is never used again
    public record Format(UUID storageId, int logId) {}

    /// {@return the payload of a [#FORMAT] record}
    ///
    /// @throws StorageException of kind `DAMAGED` if it is malformed
    public static Format format(ByteBuffer body, int offset) {
        return decode(
                body, offset, in -> new Format(new UUID(in.getLong(), in.getLong()), in.getInt()));
    }

    /// {@return the payload of a [#HARD_STATE] record}
    ///
    /// @throws StorageException of kind `DAMAGED` if it is malformed
    public static HardState hardState(ByteBuffer body, int offset) {
        return decode(body, offset, Records::readHardState);
    }

    private static <T> T decode(ByteBuffer body, int offset, Function<ByteBuffer, T> decoder) {
        try {
            return decoder.apply(body.slice(offset + HEADER_BYTES, body.getInt(offset)));
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            throw new StorageException(
                    StorageException.Kind.DAMAGED,
                    "a control record of partition %d in a segment is malformed, although its checksum is right"
                            .formatted(body.getInt(offset + PARTITION)),
                    e);
        }
    }

    static int hardStateBytes(byte[] node) {
        return 2 * Long.BYTES + Integer.BYTES + 1 + node.length;
    }

    static void putHardState(ByteBuffer to, HardState state, byte[] node) {
        to.putLong(state.promisedEpoch());
        to.putLong(state.promisedTo().startedAt());
        to.putInt(state.history());
        to.put((byte) node.length);
        to.put(node);
    }

    static HardState readHardState(ByteBuffer from) {
        long epoch = from.getLong();
        long startedAt = from.getLong();
        int history = from.getInt();
        byte[] node = new byte[Byte.toUnsignedInt(from.get())];
        from.get(node);
        return new HardState(
                epoch,
                new Incarnation(new NodeId(new String(node, StandardCharsets.UTF_8)), startedAt),
                history);
    }
}
