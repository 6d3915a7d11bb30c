package io.ridgeline.it.process;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/// A small `tmpfs` file system that can be filled completely. Only root can mount it.
public final class TmpfsDisk implements AutoCloseable {
    private static final int PAGE_BYTES = 4096;

    private final Path folder;

    private TmpfsDisk(Path folder) {
        this.folder = folder;
    }

    /// Mounts a file system at a directory, which is created if necessary.
    ///
    /// @return empty if this user is not allowed to mount
    public static Optional<TmpfsDisk> mount(Path folder, int mebibytes) {
        try {
            Files.createDirectories(folder);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        TmpfsDisk disk = new TmpfsDisk(folder);
        // An aborted run may have left one mounted.
        disk.close();
        Outcome mounted =
                Command.of(
                                disk.above(),
                                "mount",
                                "-t",
                                "tmpfs",
                                "-o",
                                "size=" + mebibytes + "m",
                                "tmpfs",
                                folder.toString())
                        .run();
        if (mounted.exit() != 0) {
            System.out.println("no file system can be mounted here: " + mounted.err().strip());
            return Optional.empty();
        }
        return Optional.of(disk);
    }

    /// Fills the remaining space completely.
    public void fill() {
        try (OutputStream rest =
                Files.newOutputStream(
                        rest(), StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            byte[] page = new byte[PAGE_BYTES];
            while (true) {
                rest.write(page);
            }
        } catch (IOException full) {
            if (!String.valueOf(full.getMessage()).contains("No space left")) {
                throw new UncheckedIOException(full);
            }
        }
    }

    /// Fills the remaining space, except for some bytes.
    public void fillExcept(int bytes) {
        try {
            Path gap = Files.write(folder.resolve("gap"), new byte[bytes]);
            fill();
            Files.delete(gap);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Frees the space that [#fill] has used.
    public void free() {
        try {
            Files.deleteIfExists(rest());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Path above() {
        return folder.toAbsolutePath().resolveSibling(".").normalize();
    }

    private Path rest() {
        return folder.resolve("rest");
    }

    @Override
    public void close() {
        Command.of(above(), "umount", folder.toString()).run();
    }
}
