package io.ridgeline.cli.server;

import java.io.File;
import java.util.Optional;

/// Recognizes the usual forms of `start` and `config show` without picocli. Its classes are too old
/// for the JVM's cache, and loading them would add more than 100 ms of CPU time to every start.
public final class PlainArguments {
    private PlainArguments() {}

    /// {@return the command, as the parser would read it; empty if the arguments need the parser}
    public static Optional<ServerCommand> recognize(String... arguments) {
        ConfiguredCommand command;
        int words;
        if (arguments.length > 0 && arguments[0].equals("start")) {
            command = new StartSyntax();
            words = 1;
        } else if (arguments.length > 1
                && arguments[0].equals("config")
                && arguments[1].equals("show")) {
            command = new ConfigSyntax.Show();
            words = 2;
        } else {
            return Optional.empty();
        }
        for (int i = words; i < arguments.length; i++) {
            String word = arguments[i];
            if (word.equals("--json")) {
                command.common.json = true;
            } else if (word.startsWith("-D") && word.indexOf('=') > 2) {
                command.config.set(word.substring(2));
            } else if (++i == arguments.length || !accept(command, word, arguments[i])) {
                return Optional.empty();
            }
        }
        return Optional.of(command);
    }

    /// These words ask for help even in the place of a value, as in `start --data --help`.
    static boolean isHelp(String word) {
        return word.equals("--help") || word.equals("-h");
    }

    private static boolean accept(ConfiguredCommand command, String option, String value) {
        if (isHelp(value)) {
            return false;
        }
        switch (option) {
            case "--config" -> command.config.file = new File(value);
            case "--data" -> command.data(new File(value));
            case "--host" -> command.host(value);
            case "--port" -> command.port(value);
            case "--management-port" -> command.managementPort(value);
            case "--node" -> command.node(value);
            default -> {
                return false;
            }
        }
        return true;
    }
}
