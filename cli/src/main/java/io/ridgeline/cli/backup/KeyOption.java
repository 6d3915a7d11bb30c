package io.ridgeline.cli.backup;

import io.ridgeline.cli.command.InputFiles;
import io.ridgeline.cli.output.Terminal;
import io.ridgeline.cli.output.UserError;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The source of a [BackupKey]. The key is never an argument, which other users could see.
final class KeyOption {
    private static final String VARIABLE = "RIDGELINE_BACKUP_KEY";

    @Option(
            names = "--encryption-key-file",
            paramLabel = "FILE",
            description =
                    "The folder is encrypted with the key in this file (or in the variable "
                            + VARIABLE
                            + ").")
    @Nullable Path file;

    /// {@return the key; null if none is given}
    @Nullable BackupKey read(Terminal terminal) throws IOException {
        if (file != null) {
            return parse(file.toString(), InputFiles.text(file));
        }
        // An empty variable is a secret that failed to load, and must not turn encryption off.
        return terminal.hasVariable(VARIABLE)
                ? parse(VARIABLE, terminal.environment(VARIABLE, ""))
                : null;
    }

    private static BackupKey parse(String source, String text) {
        return BackupKey.parse(text)
                .orElseThrow(() ->
                        new UserError(
                                "BACKUP_KEY_INVALID",
                                "the key in %s is %s; it must be 32 random bytes in Base64 or hexadecimal digits, as 'openssl rand -base64 32' prints them"
                                        .formatted(source, text.isBlank() ? "empty" : "not valid"),
                                Map.of()));
    }
}
