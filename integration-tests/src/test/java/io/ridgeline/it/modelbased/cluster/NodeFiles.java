package io.ridgeline.it.modelbased.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// The files of the storage of a stopped node. Their paths are relative to its folder.
public final class NodeFiles {
    /// The kind of the files of the log.
    public static final String SEGMENT = "segment-N";

    /// The kind of the file without which a node does not start.
    public static final String FORMAT = "format";

    private final Path storage;

    /// @param disk the disk of the node
    public NodeFiles(Path disk) {
        storage = disk.resolve("data/storage-file");
    }

    public static boolean isIndex(String kind) {
        return kind.startsWith("run-N");
    }

    /// {@return the names of the files with content, with `N` for each number}
    public List<String> kinds() {
        return withContent().stream().map(NodeFiles::kindOf).distinct().toList();
    }

    public List<Path> ofKind(String kind) {
        return withContent().stream().filter(file -> kindOf(file).equals(kind)).toList();
    }

    private static String kindOf(Path file) {
        String name = String.valueOf(file.getFileName());
        // The name of a segment also has its salt.
        return name.startsWith("segment-") ? SEGMENT : name.replaceAll("[0-9]+", "N");
    }

    private List<Path> withContent() {
        try (Stream<Path> paths = Files.walk(storage)) {
            return paths.filter(Files::isRegularFile)
                    .map(storage::relativize)
                    .filter(file -> usedBytes(file) > 0)
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// {@return the size of a file without the zeros at its end}
    public int usedBytes(Path file) {
        try {
            byte[] bytes = Files.readAllBytes(storage.resolve(file));
            int end = bytes.length;
            while (end > 0 && bytes[end - 1] == 0) {
                end--;
            }
            return end;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Overwrites a range with zeros. Its end is exclusive.
    public void zero(Path file, int from, int end) {
        try (RandomAccessFile open = new RandomAccessFile(storage.resolve(file).toFile(), "rw")) {
            open.seek(from);
            open.write(new byte[end - from]);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Copies the whole data folder.
    public void copyTo(Path copy) {
        replace(copy, data());
    }

    /// Puts back the result of [#copyTo].
    public void replaceBy(Path copy) {
        replace(data(), copy);
    }

    private Path data() {
        return storage.resolve("..").normalize();
    }

    private static void replace(Path target, Path source) {
        try {
            TestEnvironment.delete(target);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        assertThat(
                        Command.of(
                                        target.resolve("..").normalize(),
                                        "cp",
                                        "-a",
                                        source.toString(),
                                        target.toString())
                                .run())
                .matches(outcome -> outcome.exit() == 0);
    }
}
