package io.ridgeline.spi.codec;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/// Reads the values that a [ByteWriter] has written.
///
/// It never reads past the end, and allocates no more than the remaining bytes justify. All methods
/// throw a [MalformedDataException] if the bytes do not hold the value. Not thread-safe.
public final class ByteReader {
    private static final VarHandle LONGS =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle INTS =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

    private final byte[] bytes;
    private final int end;
    private int at;

    /// Reads a part of an array.
    ///
    /// @param from the first position
    /// @param end the position after the last one
    public ByteReader(byte[] bytes, int from, int end) {
        if (from > end || end > bytes.length || from < 0) {
            throw new MalformedDataException("needs bytes up to " + end + " of " + bytes.length);
        }
        this.bytes = bytes;
        this.at = from;
        this.end = end;
    }

    /// Reads a buffer from its position to its limit. The position does not change.
    public ByteReader(ByteBuffer buffer) {
        if (buffer.hasArray()) {
            bytes = buffer.array();
            at = buffer.arrayOffset() + buffer.position();
        } else {
            bytes = new byte[buffer.remaining()];
            buffer.get(buffer.position(), bytes);
        }
        end = at + buffer.remaining();
    }

    /// {@return the 8 bytes at a position of an array as a number}
    public static long getU64(byte[] bytes, int at) {
        return (long) LONGS.get(bytes, at);
    }

    /// {@return the position in the array}
    public int position() {
        return at;
    }

    /// {@return the number of bytes that are left}
    public int remaining() {
        return end - at;
    }

    /// Skips bytes.
    public void skip(int count) {
        if (count < 0 || count > end - at) {
            throw new MalformedDataException("needs " + count + " bytes, has " + (end - at));
        }
        at += count;
    }

    /// {@return the next byte, from 0 to 255}
    public int u8() {
        skip(1);
        return bytes[at - 1] & 0xFF;
    }

    /// {@return the next 4 bytes}
    public int u32() {
        skip(Integer.BYTES);
        return (int) INTS.get(bytes, at - Integer.BYTES);
    }

    /// {@return the next 8 bytes}
    public long u64() {
        skip(Long.BYTES);
        return getU64(bytes, at - Long.BYTES);
    }

    /// {@return the next varint, as an unsigned number}
    public long varint() {
        long value = 0;
        for (int shift = 0; shift < 64; shift += 7) {
            if (at >= end) {
                throw new MalformedDataException("number cut off");
            }
            byte b = bytes[at++];
            value |= (b & 0x7FL) << shift;
            if (b >= 0) {
                return value;
            }
        }
        throw new MalformedDataException("number longer than 64 bits");
    }

    /// {@return the next varint, as a signed number}
    public long zigzag() {
        long value = varint();
        return value >>> 1 ^ -(value & 1);
    }

    /// {@return the next varint, from 0 to [Long#MAX_VALUE]}
    public long size() {
        long value = varint();
        if (value < 0) {
            throw new MalformedDataException("number " + Long.toUnsignedString(value));
        }
        return value;
    }

    /// {@return the next varint, from 0 to [Integer#MAX_VALUE]}
    public int small() {
        return atMost(varint(), Integer.MAX_VALUE);
    }

    /// {@return the next varint, which is the number of elements that follow}
    ///
    /// @param bytesEach the smallest size of an element, at least 1
    public int count(int bytesEach) {
        long value = varint();
        return atMost(value, (end - at) / bytesEach);
    }

    /// {@return the next varint, which is the position of an element in a list}
    ///
    /// @param size the size of the list
    public int place(int size) {
        return atMost(varint(), size - 1);
    }

    private static int atMost(long value, int max) {
        if (value < 0 || value > max) {
            throw new MalformedDataException(
                    "number " + Long.toUnsignedString(value) + " where at most " + max + " fits");
        }
        return (int) value;
    }

    /// {@return whether the next byte is 1, not 0}
    public boolean flag() {
        int value = u8();
        if (value > 1) {
            throw new MalformedDataException("flag " + value);
        }
        return value == 1;
    }

    /// {@return the next 16 bytes as an id}
    public UUID uuid() {
        return new UUID(u64(), u64());
    }

    /// {@return the next string}
    public String string() {
        int length = count(1);
        at += length;
        return length == 0 ? "" : new String(bytes, at - length, length, StandardCharsets.UTF_8);
    }

    /// {@return the next list of strings}
    public List<String> strings() {
        int count = count(1);
        List<String> values = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            values.add(string());
        }
        return values;
    }

    /// {@return a view of all remaining bytes, which are not skipped}
    public ByteBuffer rest() {
        return ByteBuffer.wrap(bytes, at, end - at).slice();
    }

    /// {@return a view of the next bytes}
    public ByteBuffer raw(int length) {
        skip(length);
        return ByteBuffer.wrap(bytes, at - length, length).slice();
    }
}
