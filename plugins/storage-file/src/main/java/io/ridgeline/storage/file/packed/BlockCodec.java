package io.ridgeline.storage.file.packed;

import io.airlift.compress.MalformedInputException;
import io.airlift.compress.zstd.ZstdCompressor;
import io.airlift.compress.zstd.ZstdDecompressor;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import org.jspecify.annotations.Nullable;

/// Compresses blocks. A stored block is one frame and its [Seal]. No block depends on another one
/// or on a dictionary. Thread-safe.
///
/// Several entries form a [DeltaFrame], since a lookup decompresses all of them to get one.
/// Anything that is only read as a whole gets a zstd frame, which is smaller and slower.
final class BlockCodec {
    /// A decompressor has a buffer of 128 KiB, and virtual threads are too many to get one each.
    private static final BlockingQueue<ZstdDecompressor> IDLE = new ArrayBlockingQueue<>(16);

    private BlockCodec() {}

    /// {@return the stored form of a block}
    ///
    /// @throws CompressionException if the result does not decompress to the entries
    static ByteBuffer encode(long key, List<PackedRecord> records) throws CompressionException {
        ByteBuffer content = PackedRecord.join(records);
        if (records.size() == 1 || content.limit() > DeltaFrame.CONTENT_BYTES_MAX) {
            return encodeWhole(key, content);
        }
        ByteBuffer frame =
                ByteBuffer.allocate(DeltaEncoder.frameBytesMax(content.limit()) + Seal.BYTES);
        DeltaEncoder.encode(content, frame);
        return seal(key, frame, content);
    }

    /// {@return the stored form of bytes that are read as a whole}
    ///
    /// @param content a whole buffer on the heap
    /// @throws CompressionException if the result does not decompress to the content
    static ByteBuffer encodeWhole(long key, ByteBuffer content) throws CompressionException {
        ZstdCompressor zstd = new ZstdCompressor();
        int frameBytesMax = zstd.maxCompressedLength(content.limit());
        byte[] bytes = new byte[frameBytesMax + Seal.BYTES];
        int length =
                zstd.compress(
                        content.array(),
                        content.arrayOffset(),
                        content.limit(),
                        bytes,
                        0,
                        frameBytesMax);
        return seal(key, ByteBuffer.wrap(bytes).position(length), content);
    }

    private static ByteBuffer seal(long key, ByteBuffer frame, ByteBuffer content)
            throws CompressionException {
        ByteBuffer stored = Seal.close(frame, key);
        // All replicas would repeat a defect of the compressor, and the original is deleted.
        if (!content.equals(decode(key, stored))) {
            throw new CompressionException();
        }
        return stored;
    }

    /// {@return the content of a block; null if it is damaged}
    static @Nullable ByteBuffer decode(long key, ByteBuffer stored) {
        if (!Seal.isIntact(stored, key)) {
            return null;
        }
        return stored.getInt(0) == DeltaFrame.MAGIC
                ? DeltaFrame.decode(stored.array(), stored.arrayOffset())
                : decodeZstd(stored);
    }

    private static @Nullable ByteBuffer decodeZstd(ByteBuffer stored) {
        ZstdDecompressor idle = IDLE.poll();
        ZstdDecompressor zstd = idle == null ? new ZstdDecompressor() : idle;
        try {
            int length = stored.limit() - Seal.BYTES;
            byte[] content =
                    new byte
                            [(int)
                                    ZstdDecompressor.getDecompressedSize(
                                            stored.array(), stored.arrayOffset(), length)];
            int count =
                    zstd.decompress(
                            stored.array(),
                            stored.arrayOffset(),
                            length,
                            content,
                            0,
                            content.length);
            IDLE.offer(zstd);
            return ByteBuffer.wrap(content, 0, count);
        } catch (MalformedInputException _) {
            return null;
        }
    }
}
