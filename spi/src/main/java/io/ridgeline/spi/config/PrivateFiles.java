package io.ridgeline.spi.config;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/// Keeps files with events or secrets from the other users of the machine, whatever the umask. A
/// closed folder protects everything below it. All methods block, and any thread may call them.
public final class PrivateFiles {
    private static final int GROUP_AND_OTHERS = 0b111_111;
    private static final int STICKY = 1 << 9;
    private static final int PERMISSIONS = (1 << 12) - 1;
    private static final Path STANDARD_OUTPUT = Path.of("/dev/stdout");

    private PrivateFiles() {}

    /// Creates a folder unless it exists, and [closes][#restrict] it.
    ///
    /// @return the folder
    public static Path folder(Path folder) throws IOException {
        Files.createDirectories(folder);
        restrict(folder);
        return folder;
    }

    /// Creates a file that only its owner can read, and opens it for writing.
    ///
    /// @throws java.nio.file.FileAlreadyExistsException if the file exists
    public static FileChannel newFile(Path file) throws IOException {
        FileAttribute<?>[] mode =
                file.getFileSystem().supportedFileAttributeViews().contains("posix")
                        ? new FileAttribute<?>[] {
                            PosixFilePermissions.asFileAttribute(
                                    PosixFilePermissions.fromString("rw-------"))
                        }
                        : new FileAttribute<?>[0];
        return FileChannel.open(
                file, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), mode);
    }

    /// Takes all permissions on a file or folder from its group and from others.
    ///
    /// It leaves a path alone that is missing, that this user may not change, such as the root of a
    /// volume in Kubernetes, or that all users share, such as `/tmp`. So a plugin keeps its data in
    /// a [folder][#folder] of its own.
    public static void restrict(Path path) {
        try {
            int mode = (Integer) Files.getAttribute(path, "unix:mode") & PERMISSIONS;
            if ((mode & GROUP_AND_OTHERS) != 0 && (mode & STICKY) == 0) {
                Files.setAttribute(path, "unix:mode", mode & ~GROUP_AND_OTHERS);
            }
        } catch (IOException | UnsupportedOperationException _) {
            // The owner of the path, or the options of its mount, decide.
        }
    }

    /// Closes the file that the shell has created for the standard output of this process, if any.
    /// A file with earlier content, such as a log, keeps its permissions.
    public static void restrictStandardOutput() {
        try {
            if (Files.isRegularFile(STANDARD_OUTPUT) && Files.size(STANDARD_OUTPUT) == 0) {
                restrict(STANDARD_OUTPUT);
            }
        } catch (IOException _) {
            // Writing reports a broken output.
        }
    }
}
