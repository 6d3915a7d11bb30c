package io.ridgeline.it.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.Outcome;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A real file system in an image file. Only root can mount it.
final class LoopDisk implements AutoCloseable {
    /// The least that XFS accepts.
    private static final long IMAGE_BYTES = 300L << 20;

    private static final int PIECE_BYTES = 1 << 20;
    private static final int PAGE_BYTES = 4096;

    private final Path home;
    private final Path image;
    private final Path folder;
    private final List<Path> fillers = new ArrayList<>();

    private LoopDisk(Path home) {
        this.home = home;
        this.image = home.resolve("image");
        this.folder = home.resolve("disk");
    }

    /// Creates a file system, and mounts it below a folder.
    ///
    /// @return empty if the tools, the rights or the kernel's support are missing
    static Optional<LoopDisk> mount(Path home, String type) throws IOException {
        LoopDisk disk = new LoopDisk(home);
        // An aborted run may have left one mounted.
        disk.close();
        Files.createDirectories(disk.folder);
        try (RandomAccessFile file = new RandomAccessFile(disk.image.toFile(), "rw")) {
            file.setLength(IMAGE_BYTES);
        }
        String script = "PATH=$PATH:/usr/sbin; mkfs.$0 -q image && mount -o loop image disk";
        Outcome mounted = Command.of(home, "sh", "-c", script, type).run();
        if (mounted.exit() != 0) {
            System.out.println(type + " cannot be mounted here: " + mounted.err().strip());
            disk.close();
            return Optional.empty();
        }
        return Optional.of(disk);
    }

    Path folder() {
        return folder;
    }

    /// Overwrites all free space with zeros. A file system finds a little more after each sync.
    void fill() throws IOException {
        for (int bytes : new int[] {PIECE_BYTES, PAGE_BYTES, PAGE_BYTES}) {
            sync();
            Path filler = folder.resolve("filler-" + fillers.size());
            fillers.add(filler);
            try (OutputStream out = Files.newOutputStream(filler)) {
                byte[] zeros = new byte[bytes];
                while (true) {
                    out.write(zeros);
                }
            } catch (IOException full) {
                if (!String.valueOf(full.getMessage()).contains("No space left")) {
                    throw full;
                }
            }
        }
        sync();
    }

    /// Frees the space that [#fill] has used.
    void free() throws IOException {
        for (Path filler : fillers) {
            Files.deleteIfExists(filler);
        }
        fillers.clear();
        sync();
    }

    /// Overwrites and discards all free space.
    void wipeFreeSpace() throws IOException {
        fill();
        free();
        // Reaches the blocks that the file system keeps from files, if the device supports it.
        Command.of(home, "sh", "-c", "PATH=$PATH:/usr/sbin; fstrim disk").run();
    }

    /// {@return whether any block of the device has an ASCII text}
    boolean contains(String text) {
        sync();
        Outcome found = Command.of(home, "grep", "-qaF", text, "image").run();
        assertThat(found.exit()).as(found.err()).isBetween(0, 1);
        return found.exit() == 0;
    }

    private void sync() {
        assertThat(Command.of(home, "sync", "-f", "disk").run().exit()).isZero();
    }

    @Override
    public void close() throws IOException {
        if (Files.exists(folder)) {
            Command.of(home, "umount", "disk").run();
        }
        Files.deleteIfExists(image);
    }
}
