package io.ridgeline.cli.events;

import io.ridgeline.admin.SystemErrors;
import io.ridgeline.cli.command.Converters;
import io.ridgeline.cli.command.InputFiles;
import io.ridgeline.client.Position;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/// The file in which `subscribe` keeps its position.
record CheckpointFile(Path path) {
    /// {@return the position; empty if the file is missing or empty}
    ///
    /// @throws IOException also if the file could not be replaced later
    Optional<Position> open() throws IOException {
        String text = Files.notExists(path) ? "" : InputFiles.text(path);
        Optional<Position> position;
        try {
            position = text.isEmpty() ? Optional.empty() : Optional.of(Converters.position(text));
        } catch (IllegalArgumentException e) {
            throw new IOException(
                    path + ": its content is not a position; check the path, or choose a new file",
                    e);
        }
        Files.delete(Files.writeString(next(), ""));
        return position;
    }

    /// Replaces the content atomically.
    void save(Position position) {
        try {
            Files.writeString(
                    next(),
                    position + "\n",
                    StandardOpenOption.CREATE,
                    StandardOpenOption.TRUNCATE_EXISTING,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.DSYNC);
            Files.move(next(), path, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(SystemErrors.naming(path, e));
        }
    }

    private Path next() {
        return Path.of(path + ".tmp");
    }
}
