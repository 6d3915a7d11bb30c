package io.ridgeline.cli.output;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Pattern;

/// Keeps users' text from controlling the terminal. Escapes are those of JSON, so that JSON keeps
/// its meaning.
public final class TerminalText {
    /// Control characters other than tabs and line ends, and the overrides, embeddings and isolates
    /// of bidirectional text.
    private static final String DISTURBING =
            "[\\p{Cc}&&[^\\t\\n\\r]]|\\r(?!\\n)|[\\u202a-\\u202e\\u2066-\\u2069]";

    private static final Pattern IN_TEXT = Pattern.compile(DISTURBING);
    private static final Pattern IN_CELL = Pattern.compile("\\p{Cc}|" + DISTURBING);

    /// Spares the sequences that [Style] writes.
    private static final Pattern IN_STYLED =
            Pattern.compile("(?!\\e\\[(?:[012]|3[1236])m)(?:" + DISTURBING + ")");

    private TerminalText() {}

    /// {@return text that is safe to print}
    public static String escape(String text) {
        return escape(text, IN_TEXT);
    }

    /// {@return text that is safe to print, and stays on one line}
    public static String escapeLine(String text) {
        return escape(text, IN_CELL);
    }

    /// {@return text that can do no more than choose one of our colours}
    static String escapeStyled(String text, Style style) {
        return escape(text, style == Style.PLAIN ? IN_TEXT : IN_STYLED);
    }

    private static String escape(String text, Pattern disturbing) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) < ' ' || text.charAt(i) > '~') {
                return disturbing
                        .matcher(text)
                        .replaceAll(found ->
                                "\\\\u" + HexFormat.of().toHexDigits(found.group().charAt(0)));
            }
        }
        return text;
    }

    /// Escapes UTF-8 on its way to a terminal, line by line.
    static final class EscapingStream extends OutputStream {
        private final OutputStream terminal;
        private final ByteArrayOutputStream line = new ByteArrayOutputStream();

        EscapingStream(OutputStream terminal) {
            this.terminal = terminal;
        }

        @Override
        public void write(int next) throws IOException {
            line.write(next);
            if (next == '\n') {
                passOn();
            }
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            for (int i = offset; i < offset + length; i++) {
                write(bytes[i]);
            }
        }

        private void passOn() throws IOException {
            terminal.write(
                    escape(line.toString(StandardCharsets.UTF_8)).getBytes(StandardCharsets.UTF_8));
            line.reset();
        }

        @Override
        public void flush() throws IOException {
            passOn();
            terminal.flush();
        }
    }
}
