package io.ridgeline.storage.file.index;

import io.ridgeline.spi.codec.ByteWriter;
import io.ridgeline.spi.codec.Varints;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/// Packs the names of the streams that a transaction begins into one array, which a [LogTail] keeps
/// until they are in a [NameTable].
///
/// The array has the partition key, and then each stream. A text is its length as a varint and its
/// UTF-8. A stream that is named like the key has the length 0.
final class NewStreams {
    private static final byte[] SAME_AS_KEY = {};

    private NewStreams() {}

    /// {@return the packed names; null if no stream begins}
    static byte @Nullable [] pack(Transaction transaction) {
        @Nullable List<byte[]> texts = null;
        for (int i = 0; i < transaction.streams().size(); i++) {
            if (transaction.firstVersion(i) == 0 && !transaction.isTrim()) {
                StreamKey stream = transaction.streams().get(i);
                if (texts == null) {
                    texts = new ArrayList<>();
                    texts.add(NameRow.utf8(stream.partitionKey()));
                }
                boolean isKey = stream.stream().equals(stream.partitionKey());
                texts.add(isKey ? SAME_AS_KEY : NameRow.utf8(stream.stream()));
            }
        }
        return texts == null ? null : join(texts);
    }

    private static byte[] join(List<byte[]> texts) {
        int length = 0;
        for (byte[] text : texts) {
            length += ByteWriter.varintBytes(text.length) + text.length;
        }
        ByteBuffer out = ByteBuffer.allocate(length);
        for (byte[] text : texts) {
            Varints.put(out, text.length);
            out.put(text);
        }
        return out.array();
    }

    /// Visits the streams of an entry.
    static void forEach(byte[] packed, int logId, long index, Consumer<NameRow> visitor) {
        forEachWithOffset(packed, logId, index, (row, _) -> visitor.accept(row));
    }

    /// Visits the streams of an entry, with the offset at which [#rowAt] finds each.
    static void forEachWithOffset(
            byte[] packed, int logId, long index, ObjIntConsumer<NameRow> visitor) {
        ByteBuffer in = ByteBuffer.wrap(packed);
        byte[] key = text(in);
        while (in.hasRemaining()) {
            int offset = in.position();
            visitor.accept(row(in, key, logId, index), offset);
        }
    }

    /// {@return one stream of an entry}
    static NameRow rowAt(byte[] packed, int offset, int logId, long index) {
        ByteBuffer in = ByteBuffer.wrap(packed);
        byte[] key = text(in);
        return row(in.position(offset), key, logId, index);
    }

    private static NameRow row(ByteBuffer in, byte[] key, int logId, long index) {
        byte[] stream = text(in);
        return new NameRow(logId, stream.length == 0 ? key : stream, key, index);
    }

    /// {@return false if none of an entry's streams is wanted} Copies nothing, since a listing asks
    /// this about every new stream in memory.
    static boolean anyMatch(byte[] packed, NameSearch search) {
        ByteBuffer in = ByteBuffer.wrap(packed);
        int keyLength = (int) Varints.get(in);
        int keyAt = in.position();
        in.position(keyAt + keyLength);
        while (in.hasRemaining()) {
            int length = (int) Varints.get(in);
            int at = in.position();
            if (length == 0
                    ? search.mayWant(packed, keyAt, keyLength)
                    : search.mayWant(packed, at, length)) {
                return true;
            }
            in.position(at + length);
        }
        return false;
    }

    private static byte[] text(ByteBuffer in) {
        int length = (int) Varints.get(in);
        byte[] text = length == 0 ? SAME_AS_KEY : new byte[length];
        in.get(text);
        return text;
    }
}
