package io.ridgeline.cli.backup.store;

import io.ridgeline.spi.config.PrivateFiles;
import java.io.Closeable;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/// A folder in the file system. A new one, and the subfolders with backups in any one, are open to
/// their owner alone.
public final class LocalStore implements BackupStore {
    private final Path root;

    /// @param root the folder, which need not exist yet
    public LocalStore(Path root) {
        this.root = root.toAbsolutePath();
    }

    @Override
    public Optional<Closeable> lock() throws IOException {
        if (!Files.isDirectory(root)) {
            // Fails with the reason if something else is in its place.
            var _ = list("");
            PrivateFiles.folder(root);
            sync("..");
        }
        for (String name : list("")) {
            if (name.matches("backup-[0-9]+")) {
                PrivateFiles.restrict(root.resolve(name));
            }
        }
        FileChannel file =
                FileChannel.open(
                        root.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        if (file.tryLock() == null) {
            file.close();
            return Optional.empty();
        }
        return Optional.of(file);
    }

    @Override
    public List<String> list(String folder) throws IOException {
        try (Stream<Path> children = Files.list(root.resolve(folder))) {
            return children.map(child -> child.getFileName().toString()).toList();
        } catch (NoSuchFileException _) {
            return List.of();
        }
    }

    @Override
    public boolean lacks(String path) {
        return Files.notExists(root.resolve(path));
    }

    @Override
    public long size(String path) {
        return root.resolve(path).toFile().length();
    }

    @Override
    public byte[] read(String path) throws IOException {
        return Files.readAllBytes(root.resolve(path));
    }

    @Override
    public void write(String path, byte[] content) throws IOException {
        Path temporary = root.resolve(path + ".tmp");
        if (path.contains("/")) {
            PrivateFiles.folder(Objects.requireNonNull(temporary.getParent()));
        }
        try (FileOutputStream file = new FileOutputStream(temporary.toFile())) {
            file.write(content);
            file.getFD().sync();
        }
        Files.move(temporary, root.resolve(path), StandardCopyOption.ATOMIC_MOVE);
    }

    @Override
    public void delete(String path) throws IOException {
        try {
            Files.deleteIfExists(root.resolve(path));
        } catch (DirectoryNotEmptyException _) {
            // File servers add folders of their own, such as @eaDir.
        }
    }

    @Override
    public void sync(String folder) throws IOException {
        try (FileChannel channel =
                FileChannel.open(Files.createDirectories(root.resolve(folder)))) {
            channel.force(true);
        }
    }

    @Override
    public void close() {}

    @Override
    public String toString() {
        return root.toString();
    }
}
