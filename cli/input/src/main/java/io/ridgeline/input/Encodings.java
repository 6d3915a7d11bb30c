package io.ridgeline.input;

import com.fasterxml.jackson.core.ErrorReportConfiguration;
import com.fasterxml.jackson.core.JsonEncoding;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamWriteConstraints;
import com.fasterxml.jackson.core.io.ContentReference;
import com.fasterxml.jackson.core.io.IOContext;
import com.fasterxml.jackson.core.json.ByteSourceJsonBootstrapper;
import com.fasterxml.jackson.core.util.BufferRecycler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// Decodes text in UTF-8, UTF-16 or UTF-32, with or without a byte order mark. Jackson finds the
/// encoding. The JDK decodes, because Jackson's reader replaces malformed UTF-16.
public final class Encodings {
    private Encodings() {}

    /// {@return the text, without a byte order mark}
    public static String decode(ByteBuffer bytes) throws CharacterCodingException {
        ByteBuffer text = bytes.slice();
        return detect(text).newDecoder().decode(text).toString();
    }

    /// @param bytes the beginning of the text, at position 0; is moved past a byte order mark
    static Charset detect(ByteBuffer bytes) {
        // The library looks for a mark only in four bytes, so spaces fill a shorter text.
        byte[] head = {' ', ' ', ' ', ' '};
        bytes.get(0, head, 0, Math.min(head.length, bytes.limit()));
        Charset charset =
                switch (encoding(head)) {
                    case UTF8 -> StandardCharsets.UTF_8;
                    case UTF16_BE -> StandardCharsets.UTF_16BE;
                    case UTF16_LE -> StandardCharsets.UTF_16LE;
                    case UTF32_BE -> StandardCharsets.UTF_32BE;
                    case UTF32_LE -> StandardCharsets.UTF_32LE;
                };
        byte[] mark = "\uFEFF".getBytes(charset);
        if (Arrays.equals(head, 0, mark.length, mark, 0, mark.length)) {
            bytes.position(mark.length);
        }
        return charset;
    }

    private static JsonEncoding encoding(byte[] head) {
        try (IOContext context =
                new IOContext(
                        StreamReadConstraints.defaults(),
                        StreamWriteConstraints.defaults(),
                        ErrorReportConfiguration.defaults(),
                        new BufferRecycler(),
                        ContentReference.unknown(),
                        false)) {
            return new ByteSourceJsonBootstrapper(context, head, 0, head.length).detectEncoding();
        } catch (IOException _) {
            // These bytes have NULs, which callers report as for any other text.
            return JsonEncoding.UTF8;
        }
    }
}
