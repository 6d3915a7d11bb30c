package io.ridgeline.cli;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// Ensures that the arguments of `main` are those that the caller wrote.
final class ProcessArguments {
    /// The raw arguments, each followed by a zero byte. Only Linux has this file.
    private static final Path COMMAND_LINE = Path.of("/proc/self/cmdline");

    private static final char REPLACEMENT = '\uFFFD';
    private static final String END_OF_OPTIONS = "--";

    private ProcessArguments() {}

    /// {@return the complete arguments}
    ///
    /// @throws IllegalArgumentException if an argument is not UTF-8, or was not decoded as such
    static String[] of(String... arguments) {
        Charset locale =
                Charset.forName(
                        System.getProperty("sun.jnu.encoding", "UTF-8"), StandardCharsets.UTF_8);
        String[] all =
                List.of(arguments).contains(END_OF_OPTIONS)
                        ? withAllOperands(commandLine(locale), arguments)
                        : arguments;
        requireIntact(locale, all);
        return all;
    }

    /// The JVM decodes by the locale and replaces bytes that do not fit, so two names could become
    /// one.
    static void requireIntact(Charset locale, String... arguments) {
        boolean isUtf8 = locale.equals(StandardCharsets.UTF_8);
        for (int i = 0; i < arguments.length; i++) {
            if (arguments[i].chars().anyMatch(c -> isUtf8 ? c == REPLACEMENT : c >= 0x80)) {
                throw new IllegalArgumentException(
                        "argument %d is not valid UTF-8%s: %s"
                                .formatted(
                                        i + 1,
                                        isUtf8
                                                ? ""
                                                : ", or the locale is not UTF-8; set LC_ALL=C.UTF-8",
                                        arguments[i]));
            }
        }
    }

    /// {@return the arguments, with all words that followed `--`} A native executable may take
    /// words such as `-Dkey=value` for itself, even if they belong to the command of a consumer.
    static String[] withAllOperands(String commandLine, String... arguments) {
        List<String> raw = List.of(commandLine.split("\0", -1));
        if (!raw.contains(END_OF_OPTIONS)) {
            return arguments;
        }
        return Stream.concat(
                        Stream.of(arguments).takeWhile(word -> !word.equals(END_OF_OPTIONS)),
                        raw.subList(raw.indexOf(END_OF_OPTIONS), raw.size() - 1).stream())
                .toArray(String[]::new);
    }

    private static String commandLine(Charset locale) {
        try {
            return new String(Files.readAllBytes(COMMAND_LINE), locale);
        } catch (IOException _) {
            return "";
        }
    }
}
