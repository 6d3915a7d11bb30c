package io.ridgeline.storage.file.packed;

import io.airlift.compress.MalformedInputException;
import io.airlift.compress.zstd.ZstdCompressor;
import io.airlift.compress.zstd.ZstdDecompressor;
import io.airlift.compress.zstd.ZstdInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import org.jspecify.annotations.Nullable;

/// Compresses blocks. A stored block is one frame and its [Seal]. No block depends on another one
/// or on a dictionary. Thread-safe.
///
/// Several entries form a [DeltaFrame], since a lookup also decompresses those before the one that
/// it needs. Small ones share a [checksum][EntryChecksums]. Anything that is only read as a whole
/// gets a zstd frame, which is smaller and slower.
final class BlockCodec {
    /// A decompressor has a buffer of 128 KiB, and virtual threads are too many to get one each.
    private static final BlockingQueue<ZstdDecompressor> IDLE = new ArrayBlockingQueue<>(16);

    /// Up to this size, the content of a frame is allocated as the frame declares it.
    static final int TRUSTED_BYTES_MAX = 16 << 20;

    /// A block of zstd takes at least 4 bytes for at most 128 KiB (RFC 8878, section 3.1.1.2). The
    /// library also expands larger ones.
    private static final long RATIO_MAX = (128 << 10) / 4;

    private BlockCodec() {}

    /// {@return the stored form of a block}
    ///
    /// @throws CompressionException if the result does not decompress to intact entries
    static ByteBuffer encode(long key, List<PackedRecord> records) throws CompressionException {
        if (records.size() == 1) {
            return encodeWhole(key, PackedRecord.join(records));
        }
        ByteBuffer content = EntryChecksums.combine(records);
        ByteBuffer stored =
                content.limit() > DeltaFrame.CONTENT_BYTES_MAX
                        ? zstdFrame(key, content)
                        : deltaFrame(key, content);
        return verified(
                stored,
                records.stream().allMatch(EntryChecksums::isIntact)
                        && records.equals(entries(key, stored)));
    }

    private static ByteBuffer deltaFrame(long key, ByteBuffer content) {
        ByteBuffer frame =
                ByteBuffer.allocate(DeltaEncoder.frameBytesMax(content.limit()) + Seal.BYTES);
        DeltaEncoder.encode(content, frame);
        return Seal.close(frame, key);
    }

    /// {@return the stored form of bytes that are read as a whole}
    ///
    /// @param content a whole buffer on the heap
    /// @throws CompressionException if the result does not decompress to the content
    static ByteBuffer encodeWhole(long key, ByteBuffer content) throws CompressionException {
        ByteBuffer stored = zstdFrame(key, content);
        return verified(stored, content.equals(decode(key, stored)));
    }

    private static ByteBuffer zstdFrame(long key, ByteBuffer content) {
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
        return Seal.close(ByteBuffer.wrap(bytes).position(length), key);
    }

    private static ByteBuffer verified(ByteBuffer stored, boolean isReadable)
            throws CompressionException {
        // All replicas would repeat a defect of the compressor, and the original is deleted.
        if (!isReadable) {
            throw new CompressionException();
        }
        return stored;
    }

    /// {@return the entries of a block; null if it is damaged}
    static @Nullable List<PackedRecord> entries(long key, ByteBuffer stored) {
        ByteBuffer content = decode(key, stored);
        try {
            return content == null ? null : EntryChecksums.restore(content);
        } catch (IndexOutOfBoundsException | BufferUnderflowException _) {
            // The length of an entry was decompressed wrongly.
            return null;
        }
    }

    /// {@return a copy of one entry of a block; null if it is missing, or the block is damaged} The
    /// entries after it are only decompressed if it shares their checksum. `Entry.decode` checks an
    /// entry that has its own.
    static @Nullable PackedRecord entry(long key, ByteBuffer stored, int offset) {
        if (!Seal.isIntact(stored, key)) {
            return null;
        }
        try {
            DeltaFrame frame = DeltaFrame.open(stored.array(), stored.arrayOffset());
            return frame == null ? findInWhole(decodeZstd(stored), offset) : find(frame, offset);
        } catch (IndexOutOfBoundsException | BufferUnderflowException _) {
            // The length of an entry was decompressed wrongly.
            return null;
        }
    }

    private static @Nullable PackedRecord find(DeltaFrame frame, int offset) {
        ByteBuffer content = frame.content();
        int previous = 0;
        while (content.remaining() > Integer.BYTES) {
            PackedRecord entry = PackedRecord.next(content, previous, frame::decodeTo);
            if (!EntryChecksums.hasOwn(entry)) {
                frame.decodeTo(Integer.MAX_VALUE);
                return findInWhole(frame.content(), offset);
            } else if (entry.offset() >= offset) {
                return entry.offset() == offset ? entry.copy() : null;
            }
            previous = entry.offset();
        }
        return null;
    }

    private static @Nullable PackedRecord findInWhole(@Nullable ByteBuffer content, int offset) {
        List<PackedRecord> entries = content == null ? null : EntryChecksums.restore(content);
        return entries == null
                ? null
                : entries.stream()
                        .filter(each -> each.offset() == offset)
                        .findAny()
                        .map(PackedRecord::copy)
                        .orElse(null);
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
        byte[] frame = stored.array();
        int offset = stored.arrayOffset();
        int length = stored.limit() - Seal.BYTES;
        try {
            long size = ZstdDecompressor.getDecompressedSize(frame, offset, length);
            if (size < 0 || size > Math.min(Integer.MAX_VALUE, length * RATIO_MAX)) {
                return null;
            } else if (size > TRUSTED_BYTES_MAX) {
                // The stream takes memory only for the bytes that the frame really has.
                try (InputStream in =
                        new ZstdInputStream(new ByteArrayInputStream(frame, offset, length))) {
                    byte[] content = in.readNBytes((int) size);
                    return content.length == size && in.read() < 0
                            ? ByteBuffer.wrap(content)
                            : null;
                }
            }
            ZstdDecompressor idle = IDLE.poll();
            ZstdDecompressor zstd = idle == null ? new ZstdDecompressor() : idle;
            byte[] content = new byte[(int) size];
            int count = zstd.decompress(frame, offset, length, content, 0, content.length);
            IDLE.offer(zstd);
            return ByteBuffer.wrap(content, 0, count);
        } catch (IOException
                | MalformedInputException
                | IllegalArgumentException
                | IllegalStateException
                | IndexOutOfBoundsException _) {
            // The library throws all of these for malformed frames.
            return null;
        }
    }
}
