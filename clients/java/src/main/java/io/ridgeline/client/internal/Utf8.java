package io.ridgeline.client.internal;

import java.nio.charset.StandardCharsets;

/// Encodes text as strict UTF-8.
public final class Utf8 {
    private Utf8() {}

    /// {@return the text itself}
    ///
    /// @throws IllegalArgumentException as [#encode]
    public static String checked(String text) {
        encode(text);
        return text;
    }

    /// {@return the UTF-8 encoding of a text}
    ///
    /// @throws IllegalArgumentException for an unpaired surrogate, which the JDK would silently
    ///   replace by a question mark, so that two names could become one
    public static byte[] encode(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (Character.isSurrogate(c)) {
                if (Character.isHighSurrogate(c)
                        && i + 1 < text.length()
                        && Character.isLowSurrogate(text.charAt(i + 1))) {
                    i++;
                } else {
                    throw new IllegalArgumentException(
                            "half a surrogate pair at " + i + " of a text is not Unicode");
                }
            }
        }
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
