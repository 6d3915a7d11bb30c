package io.ridgeline.storage.file.disk;

import java.nio.ByteBuffer;

/// Recognizes preallocated space that has never been written.
public final class Zeros {
    private static final ByteBuffer BLOCK = ByteBuffer.allocate(16 << 10);

    private Zeros() {}

    /// {@return whether all bytes in a range of a buffer are zero}
    ///
    /// Compares whole blocks, because a recovery checks most of a segment before the JVM has
    /// optimized any loop.
    public static boolean isZero(ByteBuffer bytes, int from, int end) {
        for (int at = from; at < end; at += BLOCK.capacity()) {
            int length = Math.min(BLOCK.capacity(), end - at);
            if (bytes.slice(at, length).mismatch(BLOCK.slice(0, length)) >= 0) {
                return false;
            }
        }
        return true;
    }
}
