package io.ridgeline.cli.events;

import io.ridgeline.cli.command.Converters;
import io.ridgeline.cli.command.InputFiles;
import io.ridgeline.client.Position;
import io.ridgeline.client.SubscriptionBuilder;
import io.ridgeline.input.SystemErrors;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/// The file in which `subscribe` keeps its position, or with `--all` its checkpoint.
record CheckpointFile(Path path) {
    private static final Pattern CHECKPOINT = Pattern.compile("[A-Za-z0-9_.-]{16,}");

    /// {@return an action that makes a subscription continue from the file; empty if that is
    /// missing or empty}
    ///
    /// @param isOrdered whether the file may have a checkpoint instead of a position
    /// @throws IOException also if the file could not be replaced later
    Optional<Consumer<SubscriptionBuilder>> open(boolean isOrdered) throws IOException {
        String text = Files.notExists(path) ? "" : InputFiles.text(path);
        Optional<Consumer<SubscriptionBuilder>> start =
                text.isEmpty() ? Optional.empty() : Optional.of(parse(text, isOrdered));
        Files.delete(Files.writeString(next(), ""));
        return start;
    }

    private Consumer<SubscriptionBuilder> parse(String text, boolean isOrdered) throws IOException {
        String checkpoint = Converters.unquoted(text);
        boolean isCheckpoint = CHECKPOINT.matcher(checkpoint).matches();
        if (isCheckpoint && isOrdered) {
            return builder -> builder.fromCheckpoint(checkpoint);
        }
        try {
            Position position = Converters.position(text);
            return builder -> builder.after(position);
        } catch (IllegalArgumentException e) {
            throw new IOException(
                    path
                            + ": its content is not a position; "
                            + (isCheckpoint
                                    ? "if --all has written it, give that again, without --no-ordered. Otherwise, "
                                    : "")
                            + "check the path, or choose a new file",
                    e);
        }
    }

    /// Replaces the content atomically.
    void save(String place) {
        try {
            Files.writeString(
                    next(),
                    place + "\n",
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
