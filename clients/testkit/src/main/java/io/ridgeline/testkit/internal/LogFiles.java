package io.ridgeline.testkit.internal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/// Reads logs that are being written.
final class LogFiles {
    private static final int TAIL_CHARS_MAX = 2_000;

    private LogFiles() {}

    /// {@return the text of a log; empty if there is none}
    static String read(Path log) {
        try {
            return Files.exists(log)
                    ? new String(Files.readAllBytes(log), StandardCharsets.UTF_8)
                    : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// {@return its end, for the message of an error}
    static String tail(Path log) {
        String text = read(log);
        return text.substring(Math.max(0, text.length() - TAIL_CHARS_MAX));
    }
}
