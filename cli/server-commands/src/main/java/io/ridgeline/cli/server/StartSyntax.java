package io.ridgeline.cli.server;

import java.io.File;
import java.util.Optional;
import picocli.CommandLine.Command;

/// The syntax of `start`.
@Command(name = "start", description = "Run a node in the foreground.")
public final class StartSyntax extends ConfiguredCommand {
    /// Recognizes the usual start of a node without picocli. Its classes are too old for the JVM's
    /// cache, and loading them would add 80 ms of CPU time to every start.
    ///
    /// @return empty if the arguments need the parser
    public static Optional<ServerCommand> recognize(String... arguments) {
        if (arguments.length == 0 || !arguments[0].equals("start")) {
            return Optional.empty();
        }
        StartSyntax start = new StartSyntax();
        for (int i = 1; i < arguments.length; i++) {
            String word = arguments[i];
            if (word.equals("--json")) {
                start.common.json = true;
            } else if (word.startsWith("-D") && word.indexOf('=') > 2) {
                start.config.set(word.substring(2));
            } else if (++i == arguments.length || !start.accept(word, arguments[i])) {
                return Optional.empty();
            }
        }
        return Optional.of(start);
    }

    private boolean accept(String option, String value) {
        switch (option) {
            case "--config" -> config.file = new File(value);
            case "--data" -> data(new File(value));
            case "--host" -> host(value);
            case "--port" -> port(value);
            case "--management-port" -> managementPort(value);
            case "--node" -> node(value);
            default -> {
                return false;
            }
        }
        return true;
    }
}
