package io.ridgeline.cli;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/// Decodes the arguments of the process as UTF-8 in any locale. The JVM uses the locale and
/// replaces bytes that do not fit, so that two names could become one.
final class Utf8Arguments {
    /// The raw arguments, each followed by a zero byte. Only Linux has this file; on macOS, the JVM
    /// always decodes UTF-8.
    private static final Path COMMAND_LINE = Path.of("/proc/self/cmdline");

    private static final char REPLACEMENT = '\uFFFD';

    private static final String END_OF_OPTIONS = "--";

    private Utf8Arguments() {}

    /// {@return the arguments of `main` as the caller wrote them}
    ///
    /// @throws IllegalArgumentException if an argument is not UTF-8, or cannot be restored
    static String[] of(String... arguments) {
        if (Arrays.stream(arguments).allMatch(Utf8Arguments::isAscii)
                && !List.of(arguments).contains(END_OF_OPTIONS)) {
            return arguments;
        }
        Charset locale =
                Charset.forName(
                        System.getProperty("sun.jnu.encoding", "UTF-8"), StandardCharsets.UTF_8);
        byte[] commandLine = commandLine();
        return decode(commandLine, locale, withAllOperands(commandLine, locale, arguments));
    }

    /// @param commandLine the raw arguments, those of `main` last; empty if unknown
    /// @param locale the charset with which the JVM has decoded `arguments`
    static String[] decode(byte[] commandLine, Charset locale, String... arguments) {
        List<byte[]> raw = split(commandLine);
        int options = raw.size() - arguments.length;
        String[] decoded = new String[arguments.length];
        for (int i = 0; i < arguments.length; i++) {
            // They differ if the JVM has read arguments from a file.
            boolean known =
                    options >= 0 && new String(raw.get(options + i), locale).equals(arguments[i]);
            decoded[i] =
                    known ? strict(raw.get(options + i), i) : undamaged(arguments[i], locale, i);
        }
        return decoded;
    }

    /// {@return the arguments, with all words that followed `--`} A native executable may take
    /// words such as `-Dkey=value` for itself, even if they belong to the command of a consumer.
    static String[] withAllOperands(byte[] commandLine, Charset locale, String... arguments) {
        List<String> raw =
                split(commandLine).stream().map(word -> new String(word, locale)).toList();
        int end = List.of(arguments).indexOf(END_OF_OPTIONS);
        if (end < 0 || !raw.contains(END_OF_OPTIONS)) {
            return arguments;
        }
        return Stream.concat(
                        Stream.of(arguments).limit(end),
                        raw.stream().skip(raw.indexOf(END_OF_OPTIONS)))
                .toArray(String[]::new);
    }

    private static boolean isAscii(String text) {
        return text.chars().allMatch(c -> c < 0x80);
    }

    private static byte[] commandLine() {
        try {
            return Files.readAllBytes(COMMAND_LINE);
        } catch (IOException _) {
            return new byte[0];
        }
    }

    private static List<byte[]> split(byte[] commandLine) {
        List<byte[]> all = new ArrayList<>();
        int start = 0;
        for (int i = 0; i < commandLine.length; i++) {
            if (commandLine[i] == 0) {
                all.add(Arrays.copyOfRange(commandLine, start, i));
                start = i + 1;
            }
        }
        return all;
    }

    private static String strict(byte[] bytes, int index) {
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException(
                    "argument %d is not valid UTF-8: %s"
                            .formatted(index + 1, new String(bytes, StandardCharsets.UTF_8)),
                    e);
        }
    }

    private static String undamaged(String text, Charset locale, int index) {
        boolean utf8 = locale.equals(StandardCharsets.UTF_8);
        if (isAscii(text) || (utf8 && text.indexOf(REPLACEMENT) < 0)) {
            return text;
        }
        throw new IllegalArgumentException(
                "argument %d is not valid UTF-8, or the locale is not; set LC_ALL=C.UTF-8: %s"
                        .formatted(index + 1, text));
    }
}
