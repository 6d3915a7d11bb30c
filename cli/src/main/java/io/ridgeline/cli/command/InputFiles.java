package io.ridgeline.cli.command;

import io.ridgeline.input.Encodings;
import io.ridgeline.input.SystemErrors;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Reads the files that users name. All errors name the file.
public final class InputFiles {
    private InputFiles() {}

    /// {@return the content of a file or pipe}
    public static InputStream open(Path file) throws IOException {
        // Opening a folder succeeds, and only reading it fails.
        if (Files.isDirectory(file)) {
            throw new FileSystemException(file.toString(), null, "Is a directory");
        }
        return Files.newInputStream(file);
    }

    /// {@return the exact bytes of a file}
    public static byte[] bytes(Path file) throws IOException {
        try (InputStream in = open(file)) {
            return in.readAllBytes();
        } catch (IOException e) {
            throw SystemErrors.naming(file, e);
        }
    }

    /// {@return the text of a file in UTF-8 or UTF-16, without a byte order mark, and without white
    /// space around it}
    public static String text(Path file) throws IOException {
        return text(file, bytes(file));
    }

    /// Like [#text(Path)], for the bytes that were read from a file.
    public static String text(Path file, byte[] content) throws IOException {
        try {
            return Encodings.decode(ByteBuffer.wrap(content)).strip();
        } catch (IOException e) {
            throw SystemErrors.naming(file, e);
        }
    }
}
