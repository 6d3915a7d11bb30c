package io.ridgeline.storage.file.packed;

import io.airlift.compress.MalformedInputException;
import io.airlift.compress.zstd.ZstdDecompressor;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.NavigableMap;
import java.util.TreeMap;

/// Finds compressed data in a file without knowing its format, so also blocks that it does not use.
public final class Frames {
    private static final int ZSTD_MAGIC = 0x28_B5_2F_FD;
    private static final int HEADER_BYTES_MAX = 18;
    private static final int CONTENT_BYTES_MAX = 17 << 20;

    private Frames() {}

    /// {@return the content of each readable frame, by its offset}
    public static NavigableMap<Integer, byte[]> in(byte[] file) {
        NavigableMap<Integer, byte[]> frames = new TreeMap<>();
        ByteBuffer bytes = ByteBuffer.wrap(file);
        ZstdDecompressor zstd = new ZstdDecompressor();
        for (int at = 0; at + HEADER_BYTES_MAX <= file.length; at++) {
            if (file[at] == DeltaFrame.MAGIC >>> 24 && bytes.getInt(at) == DeltaFrame.MAGIC) {
                ByteBuffer content = DeltaFrame.decode(file, at);
                if (content != null) {
                    byte[] copy = new byte[content.limit()];
                    content.get(copy);
                    frames.put(at, copy);
                }
            } else if (file[at] == ZSTD_MAGIC >>> 24 && bytes.getInt(at) == ZSTD_MAGIC) {
                try {
                    long size = ZstdDecompressor.getDecompressedSize(file, at, HEADER_BYTES_MAX);
                    byte[] content = new byte[Math.clamp(size, 0, CONTENT_BYTES_MAX)];
                    zstd.decompress(file, at, frameBytes(bytes, at), content, 0, content.length);
                    frames.put(at, content);
                } catch (MalformedInputException
                        | IndexOutOfBoundsException
                        | IllegalArgumentException _) {
                    // Damaged, or not a frame.
                }
            }
        }
        return frames;
    }

    /// {@return the length of a zstd frame with a checksum, a content size and no dictionary (RFC
    /// 8878)}
    private static int frameBytes(ByteBuffer file, int start) {
        int descriptor = file.get(start + 4) & 0xFF;
        boolean isSingleSegment = (descriptor & 0x20) != 0;
        int sizeBytes = descriptor >> 6 == 0 && !isSingleSegment ? 0 : 1 << (descriptor >> 6);
        int at = start + 5 + (isSingleSegment ? 0 : 1) + sizeBytes;
        int header = 0;
        while ((header & 1) == 0) {
            header = Integer.reverseBytes(file.getInt(at)) & 0xFF_FFFF;
            at += 3 + ((header >> 1 & 3) == 1 ? 1 : header >> 3);
        }
        return at + Integer.BYTES - start;
    }

    /// {@return a file, followed by the content of its frames}
    public static byte[] withContent(byte[] file) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        all.writeBytes(file);
        in(file).values().forEach(all::writeBytes);
        return all.toByteArray();
    }
}
