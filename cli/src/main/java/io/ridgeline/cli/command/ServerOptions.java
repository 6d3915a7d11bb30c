package io.ridgeline.cli.command;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options of a command that connects to a server.
public final class ServerOptions extends ConnectionOptions {
    private static final String KEY_DESCRIPTION =
            "The private key for --cert, in PEM, if that file does not contain it.";

    @Option(names = "--key", paramLabel = "FILE", description = KEY_DESCRIPTION)
    @Nullable Path key;

    @Override
    @Nullable Path privateKey() {
        return key;
    }

    @Override
    String privateKeyOption() {
        return "--key";
    }

    /// The same for a command in which `--key` means a partition key.
    public static final class WithCertKey extends ConnectionOptions {
        @Option(names = "--cert-key", paramLabel = "FILE", description = KEY_DESCRIPTION)
        @Nullable Path key;

        @Override
        @Nullable Path privateKey() {
            return key;
        }

        @Override
        String privateKeyOption() {
            return "--cert-key";
        }
    }
}
