package io.ridgeline.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.Charset;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Arguments are decoded as UTF-8 in every locale.
class Utf8ArgumentsTest {
    private static final byte[] COMMAND_LINE =
            "java\0-jar\0ridgeline-cli.jar\0append\0kunde-Jürgen\0\0".getBytes(UTF_8);

    /// {@return a UTF-8 text as the JVM decodes it in a locale with another charset}
    private static String asSeenIn(Charset locale, String text) {
        return new String(text.getBytes(UTF_8), locale);
    }

    @Test
    void argumentsAreUtf8InEveryLocale() {
        for (Charset locale : List.of(US_ASCII, ISO_8859_1, UTF_8)) {
            assertThat(
                            Utf8Arguments.decode(
                                    COMMAND_LINE,
                                    locale,
                                    "append",
                                    asSeenIn(locale, "kunde-Jürgen"),
                                    ""))
                    .as("%s", locale)
                    .containsExactly("append", "kunde-Jürgen", "");
        }
    }

    @Test
    void aReplacementCharacterIsValidText() {
        byte[] line = "java\0read\0kunde-J\uFFFDrgen\0".getBytes(UTF_8);
        assertThat(Utf8Arguments.decode(line, UTF_8, "read", "kunde-J\uFFFDrgen"))
                .containsExactly("read", "kunde-J\uFFFDrgen");
    }

    @Test
    void bytesThatAreNotUtf8AreRefused() {
        byte[] line = "java\0append\0kunde-J\u00FCrgen\0".getBytes(ISO_8859_1);
        assertThatThrownBy(() -> Utf8Arguments.decode(line, UTF_8, "append", "kunde-J\uFFFDrgen"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("argument 2 is not valid UTF-8");
    }

    @Test
    void damagedTextIsRefusedIfTheOriginalBytesAreUnavailable() {
        for (byte[] unknown : List.of(new byte[0], COMMAND_LINE)) {
            assertThat(Utf8Arguments.decode(unknown, UTF_8, "Jörgen")).containsExactly("Jörgen");
            assertThatThrownBy(() -> Utf8Arguments.decode(unknown, UTF_8, "J\uFFFDrgen"))
                    .hasMessageContaining("argument 1");
            assertThatThrownBy(() -> Utf8Arguments.decode(unknown, ISO_8859_1, "JÃ¶rgen"))
                    .hasMessageContaining("LC_ALL=C.UTF-8");
        }
    }

    @Test
    void aCommandKeepsTheWordsThatLookLikeOptionsOfTheRuntime() {
        byte[] line = "cli\0-Down=1\0consume\0--\0java\0-Da=b\0Main\0".getBytes(UTF_8);
        assertThat(Utf8Arguments.withAllOperands(line, UTF_8, "consume", "--", "java", "Main"))
                .containsExactly("consume", "--", "java", "-Da=b", "Main");
        assertThat(Utf8Arguments.withAllOperands(new byte[0], UTF_8, "consume", "--", "java"))
                .containsExactly("consume", "--", "java");
    }
}
