package io.ridgeline.storage.file.packed;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The compressed form of several similar entries, which [DeltaEncoder] writes (decision 23).
///
/// It is a variant of LZ77 without entropy coding, so no tables have to be built to read it. Most
/// instructions copy from the *reference*: the content at the distance of the last jump, which is
/// usually the same field of an earlier entry.
///
/// ```
/// frame     u32 magic, u16 length of the content, instructions
/// literals  000nnnnn, n bytes
/// digits    001nnnnn, half bytes: copies n bytes, but replaces each of 0-9 and a-f by the next
///           half byte, the upper one first
/// jump      01nnnnnn, zigzag varint change of the distance: then copies n bytes
/// copy      1llnnnnn, l literal bytes: then copies n bytes
/// ```
///
/// The bits `n` hold the length minus 1. If all are set, a varint with the rest of the length
/// follows them. The distance is 0 at first, and a copy may overlap its result.
final class DeltaFrame {
    static final int MAGIC = 0x52_4C_44_31;
    static final int HEADER_BYTES = Integer.BYTES + Character.BYTES;
    static final int CONTENT_BYTES_MAX = Character.MAX_VALUE;

    static final int LITERALS = 0x00;
    static final int DIGITS = 0x20;
    static final int JUMP = 0x40;
    static final int COPY = 0x80;

    static final int LENGTH_BITS = 5;
    static final int LENGTH_MASK = (1 << LENGTH_BITS) - 1;
    static final int JUMP_LENGTH_MASK = JUMP - 1;
    static final int COPY_LITERALS_MAX = 3;

    private static final byte[] HEX = "0123456789abcdef".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] VALUES = new byte[1 << Byte.SIZE];

    static {
        Arrays.fill(VALUES, (byte) -1);
        for (int value = 0; value < HEX.length; value++) {
            VALUES[HEX[value]] = (byte) value;
        }
    }

    private static final VarHandle LONGS =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle INTS =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

    /// A short copy always writes this many bytes, or half of them, so the content is padded.
    private static final int STRIDE_BYTES = 4 * Long.BYTES;

    private static final int HALF_STRIDE_BYTES = STRIDE_BYTES / 2;

    private final byte[] in;
    private final byte[] content;
    private int next;
    private int distance;
    private int decodedBytes;

    private DeltaFrame(byte[] in, int next, int contentBytes) {
        this.in = in;
        this.next = next;
        content = new byte[contentBytes + STRIDE_BYTES];
    }

    /// {@return the value of a hexadecimal digit in lower case; −1 for any other byte}
    static int digitValue(byte character) {
        return VALUES[character & 0xFF];
    }

    /// {@return eight bytes, the first of them as the lowest}
    static long longAt(byte[] bytes, int offset) {
        return (long) LONGS.get(bytes, offset);
    }

    /// {@return the content of the frame at an offset; null if it is malformed} Most damage only
    /// garbles the content, so check the [Seal] first.
    ///
    /// @param in has at least four more bytes after the frame
    static @Nullable ByteBuffer decode(byte[] in, int offset) {
        try {
            DeltaFrame frame = open(in, offset);
            if (frame == null) {
                return null;
            }
            frame.decodeTo(Integer.MAX_VALUE);
            return frame.content();
        } catch (IndexOutOfBoundsException _) {
            return null;
        }
    }

    /// {@return a frame of which nothing is decoded yet; null if there is none at the offset}
    static @Nullable DeltaFrame open(byte[] in, int offset) {
        ByteBuffer header = ByteBuffer.wrap(in, offset, HEADER_BYTES);
        return header.getInt() == MAGIC
                ? new DeltaFrame(in, offset + HEADER_BYTES, header.getChar())
                : null;
    }

    /// {@return a view of the whole content, which [#decodeTo] fills}
    ByteBuffer content() {
        return ByteBuffer.wrap(content, 0, content.length - STRIDE_BYTES);
    }

    /// Decodes the content up to a length, or to its end.
    ///
    /// @throws IndexOutOfBoundsException if the frame is malformed
    void decodeTo(int contentEnd) {
        int wanted = Math.min(contentEnd, content.length - STRIDE_BYTES);
        // With fields in place of these variables, the loop is much slower.
        int at = next;
        int back = distance;
        int end = decodedBytes;
        while (end < wanted) {
            int instruction = in[at++] & 0xFF;
            int mask = (instruction & ~JUMP_LENGTH_MASK) == JUMP ? JUMP_LENGTH_MASK : LENGTH_MASK;
            int length = 1 + (instruction & mask);
            if (length > mask) {
                length += varint(at) & CONTENT_BYTES_MAX;
                at = varintEnd(at);
            }
            if (instruction >= COPY) {
                INTS.set(content, end, (int) INTS.get(in, at));
                int literals = (instruction >> LENGTH_BITS) & COPY_LITERALS_MAX;
                at += literals;
                end += literals;
                repeat(back, end, length);
            } else if (instruction >= JUMP) {
                int zigzag = varint(at);
                at = varintEnd(at);
                back += (zigzag >>> 1) ^ -(zigzag & 1);
                repeat(back, end, length);
            } else if (instruction >= DIGITS) {
                at = repeatWithDigits(at, back, end, length);
            } else {
                copyLiterals(at, end, length);
                at += length;
            }
            end += length;
        }
        next = at;
        distance = back;
        decodedBytes = end;
    }

    private int varint(int at) {
        int value = in[at];
        if (value < 0) {
            value = (value & 0x7F) | (in[at + 1] << 7);
        }
        return value < 0 ? (value & 0x3FFF) | (in[at + 2] << 14) : value;
    }

    private int varintEnd(int at) {
        if (in[at] >= 0) {
            return at + 1;
        }
        return in[at + 1] >= 0 ? at + 2 : at + 3;
    }

    private void repeat(int back, int to, int length) {
        int from = to - back;
        if (length > back || length > STRIDE_BYTES) {
            repeatExactly(from, to, length);
        } else {
            copyHalfStride(content, from, to);
            copyHalfStride(content, from + HALF_STRIDE_BYTES, to + HALF_STRIDE_BYTES);
        }
    }

    private void repeatExactly(int from, int to, int length) {
        if (from + length <= to) {
            System.arraycopy(content, from, content, to, length);
        } else {
            for (int i = 0; i < length; i++) {
                content[to + i] = content[from + i];
            }
        }
    }

    private void copyLiterals(int from, int to, int length) {
        if (length <= HALF_STRIDE_BYTES && from + HALF_STRIDE_BYTES <= in.length) {
            copyHalfStride(in, from, to);
        } else {
            System.arraycopy(in, from, content, to, length);
        }
    }

    private void copyHalfStride(byte[] source, int from, int to) {
        long first = longAt(source, from);
        long second = longAt(source, from + Long.BYTES);
        LONGS.set(content, to, first);
        LONGS.set(content, to + Long.BYTES, second);
    }

    /// {@return the offset in the input after the digits}
    private int repeatWithDigits(int digitsAt, int back, int to, int length) {
        int half = 2 * digitsAt;
        for (int at = to; at < to + length; at++) {
            byte character = content[at - back];
            if (digitValue(character) >= 0) {
                int shift = 4 * (~half & 1);
                character = HEX[(in[half >> 1] >> shift) & 0xF];
                half++;
            }
            content[at] = character;
        }
        return (half + 1) >> 1;
    }
}
