package io.ridgeline.storage.file.packed;

import io.airlift.compress.MalformedInputException;
import io.airlift.compress.zstd.ZstdCompressor;
import io.airlift.compress.zstd.ZstdDecompressor;
import java.nio.ByteBuffer;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import org.jspecify.annotations.Nullable;

/// Compresses blocks. A stored block is one zstd frame and its [Seal]. No block depends on another
/// one or on a dictionary. Thread-safe.
final class BlockCodec {
    /// A decompressor has a buffer of 128 KiB, and virtual threads are too many to get one each.
    private static final BlockingQueue<ZstdDecompressor> IDLE = new ArrayBlockingQueue<>(16);

    private BlockCodec() {}

    /// {@return the stored form of a block}
    ///
    /// @param content a whole buffer on the heap
    /// @throws CompressionException if the result does not decompress to the content
    static ByteBuffer encode(long key, ByteBuffer content) throws CompressionException {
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
        ByteBuffer stored = Seal.close(ByteBuffer.wrap(bytes).position(length), key);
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
