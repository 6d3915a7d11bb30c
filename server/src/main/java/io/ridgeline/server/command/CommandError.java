package io.ridgeline.server.command;

import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.runtime.provider.ProviderException;
import io.ridgeline.spi.config.ConfigurationException;
import io.ridgeline.spi.storage.StorageException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.nio.file.InvalidPathException;
import java.util.Map;
import java.util.Optional;

/// An error of a command that its user can do something about.
///
/// @param code the kind of error, for programs
/// @param message a description in one line, for people
public record CommandError(String code, String message) {

    /// {@return the error that an exception stands for; empty if it is an internal error}
    public static Optional<CommandError> of(Throwable thrown) {
        for (Throwable each = thrown; each != null; each = each.getCause()) {
            Optional<CommandError> known =
                    switch (each) {
                        case ProviderException e -> failure("PROVIDER_" + e.kind(), e);
                        case ConfigurationException e -> failure("INVALID_CONFIGURATION", e);
                        case StorageException e -> failure("STORAGE_" + e.kind(), e);
                        case BindException e -> failure("PORT_IN_USE", e);
                        case InvalidPathException e -> failure("INVALID_CONFIGURATION", e);
                        case UncheckedIOException e when e.getCause() != null ->
                                Optional.of(
                                        new CommandError(
                                                "IO_ERROR",
                                                oneLine(e.getMessage())
                                                        + ": "
                                                        + oneLine(e.getCause().toString())));
                        default -> Optional.empty();
                    };
            if (known.isPresent()) {
                return known;
            }
        }
        return Optional.empty();
    }

    private static Optional<CommandError> failure(String code, Exception e) {
        return Optional.of(new CommandError(code, oneLine(e.getMessage())));
    }

    private static String oneLine(@org.jspecify.annotations.Nullable String text) {
        return text == null ? "" : text.replaceAll("\\s*[\\r\\n]+\\s*", " ");
    }

    /// Prints the error to standard error.
    public void print(boolean json) {
        System.err.println(
                json ? JsonFields.error(code, message, Map.of()) : "ridgeline: " + message);
    }
}
