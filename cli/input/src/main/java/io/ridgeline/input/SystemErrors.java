package io.ridgeline.input;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.Objects;

/// Translates the errors of the operating system into a cause and a next step.
public final class SystemErrors {
    private SystemErrors() {}

    /// {@return the file, if the error names one, with the cause and the next step}
    public static String describe(IOException error) {
        return error instanceof FileSystemException known && known.getFile() != null
                ? known.getFile() + ": " + explain(error)
                : explain(error);
    }

    /// {@return the cause and the next step, without the file}
    public static String explain(IOException error) {
        return switch (error) {
            case NoSuchFileException _ -> "no such file or folder; check the path";
            case java.nio.file.AccessDeniedException _ ->
                    "permission denied; check the owner and mode of the file, and of the folders above it";
            case NotDirectoryException _ -> explain("Not a directory");
            case FileAlreadyExistsException _ -> "it exists already; choose another name";
            case CharacterCodingException _ ->
                    "not text in UTF-8 or UTF-16; check that it is the right file";
            case FileSystemException known ->
                    explain(Objects.requireNonNullElse(known.getReason(), "it cannot be used"));
            default ->
                    explain(
                            Objects.requireNonNullElse(
                                    error.getMessage(), "input or output has failed"));
        };
    }

    /// The JDK has only the system's text for these errors. In other languages, it stays as it is.
    private static String explain(String reason) {
        if (reason.contains("Is a directory")) {
            return "a folder, but a file is needed; check the path";
        } else if (reason.contains("Not a directory")) {
            return "a file is where a folder is needed; check the path";
        } else if (reason.contains("Too many levels of symbolic links")) {
            return "its symbolic links form a loop; check where they lead";
        } else if (reason.contains("No space left") || reason.contains("quota exceeded")) {
            return reason + "; free some space, and repeat the command";
        } else if (reason.contains("Read-only file system")) {
            return reason + "; choose another place";
        }
        return reason;
    }

    /// {@return an error that names its file, as those of reading and writing do not}
    public static IOException naming(Path file, IOException error) {
        if (error instanceof FileSystemException) {
            return error;
        }
        FileSystemException named =
                new FileSystemException(
                        file.toString(),
                        null,
                        error instanceof CharacterCodingException
                                ? explain(error)
                                : error.getMessage());
        named.initCause(error);
        return named;
    }
}
