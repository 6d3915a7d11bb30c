package io.ridgeline.admin.input;

import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// Detects the encoding of text files: UTF-8, or UTF-16 as Windows writes it.
public final class Encodings {
    private Encodings() {}

    /// {@return the encoding, by a byte order mark or by the zeros of ASCII characters in UTF-16}
    ///
    /// @param bytes the beginning of the text, at position 0; is moved past a byte order mark
    public static Charset detect(ByteBuffer bytes) {
        int[] first = new int[4];
        Arrays.setAll(
                first, place -> place < bytes.limit() ? Byte.toUnsignedInt(bytes.get(place)) : 0);
        int mark = first[0] << 8 | first[1];
        if (mark == 0xEFBB && first[2] == 0xBF) {
            bytes.position(3);
            return StandardCharsets.UTF_8;
        } else if (mark == 0xFEFF || mark == 0xFFFE) {
            bytes.position(2);
            return mark == 0xFEFF ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_16LE;
        } else if (first[0] == 0 && first[1] != 0 && first[2] == 0 && first[3] != 0) {
            return StandardCharsets.UTF_16BE;
        } else if (first[0] != 0 && first[1] == 0 && first[2] != 0 && first[3] == 0) {
            return StandardCharsets.UTF_16LE;
        }
        return StandardCharsets.UTF_8;
    }
}
