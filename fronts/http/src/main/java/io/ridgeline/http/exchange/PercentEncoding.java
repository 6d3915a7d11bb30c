package io.ridgeline.http.exchange;

import io.ridgeline.api.forms.JsonText;
import java.nio.ByteBuffer;
import java.util.HexFormat;

/// Converts UTF-8 from the percent-encoding of RFC 3986.
public final class PercentEncoding {
    private PercentEncoding() {}

    /// {@return the decoded text} Never replaces a malformed part, since the result could be the
    /// name of another stream.
    ///
    /// @param raw a part of a URL or a header, with one character for each byte
    /// @param field its name, for errors
    public static String decode(String raw, String field) {
        ByteBuffer bytes = ByteBuffer.allocate(raw.length());
        int at = 0;
        while (at < raw.length()) {
            char next = raw.charAt(at++);
            if (next != '%') {
                bytes.put((byte) next);
            } else if (hasHexPair(raw, at)) {
                bytes.put((byte) HexFormat.fromHexDigits(raw, at, at + 2));
                at += 2;
            } else {
                throw Problem.invalid(field, "a percent sign must be written as %25");
            }
        }
        String text = JsonText.utf8(bytes.flip());
        if (text == null) {
            throw Problem.invalid(field, "is not UTF-8; write ä as %C3%A4, for example");
        }
        return text;
    }

    /// {@return the decoded text, or the text as it is if a percent sign shows that its sender does
    /// not encode}
    public static String decodeIfEncoded(String raw, String field) {
        for (int at = raw.indexOf('%'); at >= 0; at = raw.indexOf('%', at + 1)) {
            if (!hasHexPair(raw, at + 1)) {
                return decode(raw.replace("%", "%25"), field);
            }
        }
        return decode(raw, field);
    }

    private static boolean hasHexPair(String raw, int at) {
        return at + 2 <= raw.length()
                && HexFormat.isHexDigit(raw.charAt(at))
                && HexFormat.isHexDigit(raw.charAt(at + 1));
    }
}
