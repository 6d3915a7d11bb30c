package io.ridgeline.transport.libp2p.identity;

import io.ridgeline.spi.config.ConfigFiles;
import io.ridgeline.transport.libp2p.multiformats.MalformedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import java.util.Set;

/// The file with the private key of a node, a libp2p `PrivateKey` message like that of other libp2p
/// tools.
///
/// Only the owner can read it. It is created atomically and never replaced.
public final class IdentityFile {
    private static final int FILE_BYTES_MAX = 1024;
    private static final Set<PosixFilePermission> OWNER_ONLY =
            EnumSet.of(PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE);

    private final Path file;

    public IdentityFile(Path file) {
        this.file = file.toAbsolutePath();
    }

    /// {@return the path of the file}
    public Path path() {
        return file;
    }

    /// {@return whether the file exists}
    public boolean exists() {
        return Files.exists(file, LinkOption.NOFOLLOW_LINKS);
    }

    /// {@return the key in the file}
    ///
    /// @throws NoSuchFileException if the file does not exist
    /// @throws IOException if other users can read the file, or it does not contain a key
    public IdentityKey load() throws IOException {
        if (!exists()) {
            throw new NoSuchFileException(file.toString());
        }
        if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new IOException(file + " is not a regular file");
        }
        requireOwnerOnly();
        if (Files.size(file) > FILE_BYTES_MAX) {
            throw new IOException(
                    file
                            + " is not an identity file: it is longer than "
                            + FILE_BYTES_MAX
                            + " bytes");
        }
        try {
            return IdentityKey.decode(Files.readAllBytes(file));
        } catch (MalformedException e) {
            throw new IOException(file + " is not an identity file: " + e.getMessage(), e);
        }
    }

    private void requireOwnerOnly() throws IOException {
        if (!isPosix()) {
            return;
        }
        Set<PosixFilePermission> found = ConfigFiles.secretPermissions(file);
        if (!OWNER_ONLY.containsAll(found)) {
            throw new IOException(
                    file
                            + " has permissions "
                            + PosixFilePermissions.toString(found)
                            + ", expected rw-------: its readers could impersonate this node");
        }
    }

    private boolean isPosix() {
        return Files.getFileAttributeView(folder(), PosixFileAttributeView.class) != null;
    }

    private Path folder() {
        Path folder = file.getParent();
        if (folder == null) {
            throw new IllegalArgumentException(file + " is not a file");
        }
        return folder;
    }

    /// Generates a key and writes it to the file.
    ///
    /// @throws FileAlreadyExistsException if the file exists: a node keeps its identity
    public IdentityKey create() throws IOException {
        IdentityKey key = IdentityKey.generate();
        Files.createDirectories(folder());
        FileAttribute<?>[] attributes =
                isPosix()
                        ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(OWNER_ONLY)}
                        : new FileAttribute<?>[0];
        Path temporary = Files.createTempFile(folder(), ".identity", ".tmp", attributes);
        try {
            write(temporary, key.encode());
            // Unlike a move, a link fails if another process has created the file meanwhile.
            Files.createLink(file, temporary);
        } finally {
            Files.deleteIfExists(temporary);
        }
        syncFolder();
        return key;
    }

    /// {@return the key in the file, which is created if it does not exist}
    public IdentityKey loadOrCreate() throws IOException {
        try {
            return exists() ? load() : create();
        } catch (FileAlreadyExistsException e) {
            return load();
        }
    }

    private static void write(Path to, byte[] bytes) throws IOException {
        try (FileChannel channel = FileChannel.open(to, StandardOpenOption.WRITE)) {
            ByteBuffer rest = ByteBuffer.wrap(bytes);
            while (rest.hasRemaining()) {
                channel.write(rest);
            }
            channel.force(true);
        }
    }

    private void syncFolder() throws IOException {
        if (isPosix()) {
            try (FileChannel channel = FileChannel.open(folder(), StandardOpenOption.READ)) {
                channel.force(true);
            }
        }
    }
}
