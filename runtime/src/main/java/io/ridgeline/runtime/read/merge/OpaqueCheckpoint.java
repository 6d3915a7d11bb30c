package io.ridgeline.runtime.read.merge;

import io.ridgeline.api.forms.Ids;
import io.ridgeline.api.v1.Position;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import io.ridgeline.spi.codec.MalformedDataException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.zip.CRC32C;

/// A place in the cluster order, as a text that clients store.
///
/// The text is the URL-safe Base64 of: u8 version 1; 16 bytes of cluster id; u64 ordinal plus 1;
/// the histories and then the sequences, each as a varint count and pairs of varints; u32 CRC-32C.
///
/// @param ordinal all events up to this one are behind the place; −1 for none
/// @param histories the history of each partition, where it is not 0
/// @param sequences the last event of each partition that is behind the place, too. Empty unless
///   the reader began after a `Position`, and has not passed all of its places
public record OpaqueCheckpoint(
        UUID cluster,
        long ordinal,
        SortedMap<PartitionId, Integer> histories,
        SortedMap<PartitionId, Long> sequences) {
    private static final int VERSION = 1;
    private static final int TEXT_LENGTH_MAX = 1 << 20;

    int historyOf(PartitionId partition) {
        return histories.getOrDefault(partition, 0);
    }

    /// {@return the sequences as a position}
    Position position() {
        Position.Builder position = Position.newBuilder().setClusterId(Ids.encode(cluster));
        sequences.forEach((partition, sequence) ->
                position.addPartitionsBuilder()
                        .setPartition(partition.value())
                        .setHistory(historyOf(partition))
                        .setSequence(sequence));
        return position.build();
    }

    String encode() {
        ByteWriter out = new ByteWriter(64);
        out.u8(VERSION);
        out.uuid(cluster);
        out.u64(ordinal + 1);
        write(histories, out);
        write(sequences, out);
        ByteBuffer body = out.finish();
        ByteBuffer all = ByteBuffer.allocate(body.remaining() + Integer.BYTES);
        all.put(body.duplicate()).putInt(checksum(body));
        return Base64.getUrlEncoder().withoutPadding().encodeToString(all.array());
    }

    private static void write(SortedMap<PartitionId, ? extends Number> values, ByteWriter out) {
        out.varint(values.size());
        values.forEach((partition, value) -> {
            out.varint(partition.value());
            out.varint(value.longValue());
        });
    }

    /// {@return the checkpoint of a text} White space around it is ignored.
    ///
    /// @param field the request field, for the error message
    /// @throws RefusedException if it is not one
    public static OpaqueCheckpoint decode(String field, String text) {
        try {
            return decode(text.strip());
        } catch (IllegalArgumentException | MalformedDataException _) {
            throw RefusedException.invalid(
                    field,
                    "is not a checkpoint of this release; it may have been cut off or changed");
        }
    }

    private static OpaqueCheckpoint decode(String text) {
        if (text.length() > TEXT_LENGTH_MAX) {
            throw new MalformedDataException("too long");
        }
        ByteBuffer all = ByteBuffer.wrap(Base64.getUrlDecoder().decode(text));
        int length = all.limit() - Integer.BYTES;
        if (length <= 0
                || all.get(0) != VERSION
                || all.getInt(length) != checksum(all.slice(0, length))) {
            throw new MalformedDataException("wrong version or checksum");
        }
        ByteReader in = new ByteReader(all.slice(1, length - 1));
        UUID cluster = in.uuid();
        long ordinal = in.u64() - 1;
        if (ordinal < -1) {
            throw new MalformedDataException("negative ordinal");
        }
        return new OpaqueCheckpoint(
                cluster, ordinal, read(in, ByteReader::small), read(in, ByteReader::size));
    }

    private static <T> SortedMap<PartitionId, T> read(
            ByteReader in, Function<ByteReader, T> value) {
        SortedMap<PartitionId, T> values = new TreeMap<>();
        for (int left = in.count(2); left > 0; left--) {
            values.put(new PartitionId(in.small()), value.apply(in));
        }
        return values;
    }

    private static int checksum(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.duplicate());
        return (int) crc.getValue();
    }
}
