package io.ridgeline.cli.command;

import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Function;
import java.util.function.Supplier;

/// The token in a file that another program renews. It is read again for each call.
final class TokenFile implements Supplier<String> {
    private final Path file;
    private final Function<Path, String> reader;
    private volatile String token;

    /// @param reader reads the file, or throws [UncheckedIOException]
    TokenFile(Path file, Function<Path, String> reader) {
        this.file = file;
        this.reader = reader;
        token = reader.apply(file);
    }

    /// {@return the present token; the last one while the file is missing or empty}
    @Override
    public String get() {
        try {
            // A pipe can be read only once.
            String present = Files.isRegularFile(file) ? reader.apply(file) : "";
            if (!present.isEmpty()) {
                token = present;
            }
        } catch (UncheckedIOException _) {
            // It is being replaced.
        }
        return token;
    }
}
