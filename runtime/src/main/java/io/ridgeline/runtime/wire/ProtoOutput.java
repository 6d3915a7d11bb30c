package io.ridgeline.runtime.wire;

import io.ridgeline.spi.codec.ByteWriter;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// Writes protobuf fields to an array that grows, with room in front for the header of a message
/// around it.
public final class ProtoOutput {
    private static final int VARINT = 0;
    private static final int SIZED = 2;

    private static final int VARINT_BYTES_MAX = 10;

    /// The largest array that is kept for the next message.
    private static final int KEPT_BYTES_MAX = 1 << 20;

    /// Room for the tag and length of one enclosing message.
    private static final int HEADROOM_BYTES = 6;

    private byte[] bytes;
    private int start = HEADROOM_BYTES;
    private int at = HEADROOM_BYTES;

    /// @param capacity the number of bytes before the array has to grow
    public ProtoOutput(int capacity) {
        bytes = new byte[HEADROOM_BYTES + capacity];
    }

    /// {@return the number of bytes that were written}
    public int length() {
        return at - start;
    }

    /// {@return a copy of the written bytes}
    public byte[] toByteArray() {
        return Arrays.copyOfRange(bytes, start, at);
    }

    /// Discards the written bytes.
    public void clear() {
        if (bytes.length > KEPT_BYTES_MAX) {
            bytes = new byte[KEPT_BYTES_MAX];
        }
        start = HEADROOM_BYTES;
        at = HEADROOM_BYTES;
    }

    /// {@return the written bytes, not copied; use this output again only after they were sent}
    public EncodedMessage toMessage() {
        return new EncodedMessage(bytes, start, at - start);
    }

    /// Wraps the written bytes into a field of an enclosing message. Works only once.
    public void wrap(int field) {
        int length = at - start;
        int position = start - ByteWriter.varintBytes(length) - 1;
        if (position < 0 || field > 15) {
            throw new IllegalStateException("no room for field " + field);
        }
        start = position;
        bytes[position++] = (byte) (field << 3 | SIZED);
        ByteWriter.putVarint(bytes, position, length);
    }

    /// Reserves space for the next field.
    void ensure(int count) {
        if (bytes.length - at < count) {
            bytes = Arrays.copyOf(bytes, Math.max(bytes.length * 2, at + count));
        }
    }

    public void number(int field, long value) {
        if (value != 0) {
            presentNumber(field, value);
        }
    }

    /// Like [#number], for a field whose presence counts even if it is 0.
    public void presentNumber(int field, long value) {
        ensure(2 * VARINT_BYTES_MAX);
        tag(field, VARINT);
        varint(value);
    }

    /// Like [#number], for a field that is numbered 16 or higher.
    public void highNumber(int field, long value) {
        if (value != 0) {
            ensure(2 * VARINT_BYTES_MAX);
            varint(field << 3 | VARINT);
            varint(value);
        }
    }

    /// Times and ordinals take eight or nine bytes, and each event has three of them. Their first
    /// eight bytes are written at once.
    private void varint(long value) {
        if (value >>> 49 == 0) {
            at = ByteWriter.putVarint(bytes, at, value);
            return;
        }
        // Spreads the lowest 56 bits over eight bytes: in halves, quarters and eighths.
        long groups = (value & 0x0FFF_FFFFL) | (value & 0x00FF_FFFF_F000_0000L) << 4;
        groups = (groups & 0x0000_3FFF_0000_3FFFL) | (groups & 0x0FFF_C000_0FFF_C000L) << 2;
        groups = (groups & 0x007F_007F_007F_007FL) | (groups & 0x3F80_3F80_3F80_3F80L) << 1;
        long rest = value >>> 56;
        long continuations = rest == 0 ? 0x0080_8080_8080_8080L : 0x8080_8080_8080_8080L;
        ByteWriter.putU64(bytes, at, Long.reverseBytes(groups | continuations));
        at = rest == 0 ? at + Long.BYTES : ByteWriter.putVarint(bytes, at + Long.BYTES, rest);
    }

    /// All other fields are numbered below 16, so that a tag is a byte.
    private void tag(int field, int wireType) {
        bytes[at++] = (byte) (field << 3 | wireType);
    }

    public void unsigned(int field, int value) {
        number(field, value & 0xFFFFFFFFL);
    }

    public void zigzag(int field, long value) {
        number(field, value << 1 ^ value >> 63);
    }

    public void flag(int field, boolean value) {
        number(field, value ? 1 : 0);
    }

    public void text(int field, String value) {
        if (!value.isEmpty()) {
            sized(field, value.getBytes(StandardCharsets.UTF_8));
        }
    }

    public void sized(int field, byte[] value) {
        sizedHeader(field, value.length);
        System.arraycopy(value, 0, bytes, at, value.length);
        at += value.length;
    }

    /// Adds fields that are encoded already.
    public void raw(byte[] fields) {
        ensure(fields.length);
        System.arraycopy(fields, 0, bytes, at, fields.length);
        at += fields.length;
    }

    /// Discards the bytes from an earlier [#position] on.
    public void rewind(int position) {
        at = position;
    }

    /// The header of a field of so many bytes, with room made for them.
    void sizedHeader(int field, int length) {
        ensure(2 * VARINT_BYTES_MAX + length);
        tag(field, SIZED);
        at = ByteWriter.putVarint(bytes, at, length);
    }

    /// The array, to be written to at [#position]; valid until the next field.
    byte[] array() {
        return bytes;
    }

    public int position() {
        return at;
    }

    void advance(int count) {
        at += count;
    }

    /// Begins a nested message.
    ///
    /// @param guess about how long it becomes; a wrong one costs a move of its bytes
    /// @return what [#end] needs
    public int begin(int field, int guess) {
        ensure(2 * VARINT_BYTES_MAX + guess);
        tag(field, SIZED);
        at += ByteWriter.varintBytes(guess);
        return at;
    }

    public void end(int begun, int guess) {
        int length = at - begun;
        int shift = ByteWriter.varintBytes(length) - ByteWriter.varintBytes(guess);
        if (shift != 0) {
            ensure(Math.max(shift, 0));
            System.arraycopy(bytes, begun, bytes, begun + shift, length);
            at += shift;
        }
        ByteWriter.putVarint(bytes, begun - ByteWriter.varintBytes(guess), length);
    }
}
