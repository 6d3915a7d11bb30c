package io.ridgeline.storage.file.packed;

import static io.ridgeline.storage.file.packed.DeltaFrame.COPY;
import static io.ridgeline.storage.file.packed.DeltaFrame.COPY_LITERALS_MAX;
import static io.ridgeline.storage.file.packed.DeltaFrame.DIGITS;
import static io.ridgeline.storage.file.packed.DeltaFrame.JUMP;
import static io.ridgeline.storage.file.packed.DeltaFrame.JUMP_LENGTH_MASK;
import static io.ridgeline.storage.file.packed.DeltaFrame.LENGTH_BITS;
import static io.ridgeline.storage.file.packed.DeltaFrame.LENGTH_MASK;
import static io.ridgeline.storage.file.packed.DeltaFrame.LITERALS;
import static io.ridgeline.storage.file.packed.DeltaFrame.digitValue;
import static io.ridgeline.storage.file.packed.DeltaFrame.longAt;

import io.ridgeline.spi.codec.Varints;
import java.nio.ByteBuffer;

/// Writes a [DeltaFrame]. At each position it takes the instruction that saves the most bytes, its
/// *gain*, or leaves the byte as a literal.
final class DeltaEncoder {
    private static final int HASH_BITS = 12;

    /// The number of earlier positions with the same hash that a jump is tried to.
    private static final int CANDIDATES = 2;

    /// The usual size of a jump.
    private static final int JUMP_BYTES = 3;

    /// A copy of this length is taken without a search.
    private static final int LONG_COPY_BYTES = 12;

    /// The positions at the beginning of a copy that later jumps can find.
    private static final int HASHED_PER_COPY = 4;

    /// This many equal bytes are cheaper to copy, so they end an instruction for digits.
    private static final int EQUAL_BYTES_MAX = 5;

    private final byte[] bytes;
    private final int end;
    private final ByteBuffer out;

    /// By hash: the last position with it, plus 1.
    private final char[] latest = new char[1 << HASH_BITS];

    /// By position: the previous one with the same hash, plus 1.
    private final char[] previous;

    private int hashedEnd;
    private int literalsAt;
    private int at;
    private int distance;

    // What the searches have found at the current position.
    private int digitsLength;
    private int digitsBytes;
    private int jumpLength;
    private int jumpDistance;

    private DeltaEncoder(ByteBuffer content, ByteBuffer out) {
        end = content.limit();
        bytes = new byte[end];
        content.get(0, bytes);
        this.out = out;
        previous = new char[end];
    }

    /// {@return an upper bound for the length of a frame}
    static int frameBytesMax(int contentBytes) {
        return 2 * contentBytes + 16;
    }

    /// Writes a frame at the position of a buffer.
    ///
    /// @param content a whole buffer of at most [DeltaFrame#CONTENT_BYTES_MAX] bytes
    static void encode(ByteBuffer content, ByteBuffer out) {
        out.putInt(DeltaFrame.MAGIC).putChar((char) content.limit());
        DeltaEncoder encoder = new DeltaEncoder(content, out);
        while (encoder.at < content.limit()) {
            encoder.step();
        }
        encoder.putLiterals();
    }

    private void step() {
        int copyLength = equalBytes(at, distance);
        findDigits(copyLength);
        findJump(copyLength);
        int literals = at - literalsAt;
        int copyGain = copyLength - 1;
        int digitsGain = digitsLength - 1 - digitsBytes;
        int jumpGain = jumpLength - JUMP_BYTES;
        if (jumpGain > Math.max(0, Math.max(copyGain, digitsGain))
                && jumpGain > gainOfStaying(copyLength)) {
            putJump();
        } else if (copyGain >= digitsGain && copyGain > (literals > COPY_LITERALS_MAX ? 1 : 0)) {
            putCopy(copyLength);
        } else if (digitsGain > (literals > 0 ? 1 : 0)) {
            putDigits();
        } else {
            at++;
        }
    }

    /// {@return the gain at the current distance, over a changed field and the copy after it}
    private int gainOfStaying(int copyLength) {
        int field = Math.max(1, Math.max(copyLength, digitsLength));
        int cost = JUMP_BYTES + (digitsLength > copyLength ? digitsBytes : 0);
        return field + equalBytes(at + field, distance) - cost;
    }

    private int equalBytes(int from, int back) {
        if (back == 0) {
            return 0;
        }
        int to = from;
        for (; to + Long.BYTES <= end; to += Long.BYTES) {
            long difference = longAt(bytes, to) ^ longAt(bytes, to - back);
            if (difference != 0) {
                return to - from + Long.numberOfTrailingZeros(difference) / Byte.SIZE;
            }
        }
        while (to < end && bytes[to] == bytes[to - back]) {
            to++;
        }
        return to - from;
    }

    /// Finds the next bytes that differ from their reference in nothing but digits.
    private void findDigits(int copyLength) {
        digitsLength = 0;
        digitsBytes = 0;
        if (distance == 0 || copyLength >= EQUAL_BYTES_MAX) {
            return;
        }
        int digits = 0;
        int equalFrom = at;
        for (int i = at; i < end && i - equalFrom < EQUAL_BYTES_MAX; i++) {
            byte reference = bytes[i - distance];
            digits += digitValue(reference) < 0 ? 0 : 1;
            if (bytes[i] != reference) {
                if (digitValue(reference) < 0 || digitValue(bytes[i]) < 0) {
                    return;
                }
                equalFrom = i + 1;
                digitsLength = equalFrom - at;
                digitsBytes = (digits + 1) / 2;
            }
        }
    }

    /// Finds the longest copy from another distance.
    private void findJump(int copyLength) {
        jumpLength = 0;
        if (copyLength >= LONG_COPY_BYTES || at + Long.BYTES > end) {
            return;
        }
        hashUpTo(at);
        int candidate = latest[hash(at)] - 1;
        for (int tried = 0; tried < CANDIDATES && candidate >= 0; tried++) {
            int length = equalBytes(at, at - candidate);
            if (length > jumpLength) {
                jumpLength = length;
                jumpDistance = at - candidate;
            }
            candidate = previous[candidate] - 1;
        }
    }

    private void hashUpTo(int position) {
        for (; hashedEnd < position && hashedEnd + Long.BYTES <= end; hashedEnd++) {
            int hash = hash(hashedEnd);
            previous[hashedEnd] = latest[hash];
            latest[hash] = (char) (hashedEnd + 1);
        }
    }

    /// {@return a hash of four bytes}
    private int hash(int position) {
        return ((int) longAt(bytes, position) * 0x9E37_79B1) >>> (Integer.SIZE - HASH_BITS);
    }

    private void putJump() {
        while (at > literalsAt
                && at > jumpDistance
                && bytes[at - 1] == bytes[at - 1 - jumpDistance]) {
            at--;
            jumpLength++;
        }
        putLiterals();
        putInstruction(JUMP, jumpLength, JUMP_LENGTH_MASK);
        Varints.putSigned(out, jumpDistance - distance);
        distance = jumpDistance;
        advance(jumpLength);
    }

    private void putCopy(int length) {
        if (at - literalsAt > COPY_LITERALS_MAX) {
            putLiterals();
        }
        putInstruction(COPY | ((at - literalsAt) << LENGTH_BITS), length, LENGTH_MASK);
        out.put(bytes, literalsAt, at - literalsAt);
        advance(length);
    }

    private void putDigits() {
        putLiterals();
        putInstruction(DIGITS, digitsLength, LENGTH_MASK);
        int upperHalf = -1;
        for (int i = at; i < at + digitsLength; i++) {
            int value = digitValue(bytes[i]);
            if (value >= 0 && upperHalf < 0) {
                upperHalf = value << 4;
            } else if (value >= 0) {
                out.put((byte) (upperHalf | value));
                upperHalf = -1;
            }
        }
        if (upperHalf >= 0) {
            out.put((byte) upperHalf);
        }
        advance(digitsLength);
    }

    private void putLiterals() {
        if (at > literalsAt) {
            putInstruction(LITERALS, at - literalsAt, LENGTH_MASK);
            out.put(bytes, literalsAt, at - literalsAt);
            literalsAt = at;
        }
    }

    private void putInstruction(int kind, int length, int mask) {
        out.put((byte) (kind | Math.min(length - 1, mask)));
        if (length - 1 >= mask) {
            Varints.put(out, length - 1L - mask);
        }
    }

    private void advance(int length) {
        hashUpTo(at + Math.min(length, HASHED_PER_COPY));
        at += length;
        literalsAt = at;
        hashedEnd = Math.max(hashedEnd, at);
    }
}
