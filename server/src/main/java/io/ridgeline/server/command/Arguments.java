package io.ridgeline.server.command;

import io.ridgeline.admin.syntax.ServerCommand;
import io.ridgeline.admin.syntax.ServerSyntax;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/// The arguments of a command, as picocli has parsed them.
///
/// @param given the options with their values, in order; the parameter has an empty name
public record Arguments(ServerCommand command, List<Map.Entry<String, String>> given) {
    private static final String SKIPPED_CONVERTERS = "picocli.converters.excludes";

    /// Parses arguments.
    ///
    /// @throws ParameterException if they do not fit the syntax
    public static Arguments parse(String... arguments) {
        Arguments start = plainStart(arguments);
        return start == null ? parseAny(arguments) : start;
    }

    /// Recognizes the usual start of a node without picocli. Its classes are too old for the JVM's
    /// cache, and loading them would add 80 ms of CPU time to every start.
    private static @Nullable Arguments plainStart(String... arguments) {
        if (arguments.length == 0 || !arguments[0].equals("start")) {
            return null;
        }
        List<Map.Entry<String, String>> given = new ArrayList<>();
        for (int i = 1; i < arguments.length; i++) {
            String word = arguments[i];
            if (word.equals("--json")) {
                given.add(Map.entry(word, "true"));
            } else if (word.startsWith("-D") && word.indexOf('=') > 2) {
                given.add(Map.entry("-D", word.substring(2)));
            } else if (ServerSyntax.of("start").takesValue(word) && ++i < arguments.length) {
                given.add(Map.entry(word, arguments[i]));
            } else {
                return null;
            }
        }
        return new Arguments(ServerCommand.START, given);
    }

    static Arguments parseAny(String... arguments) {
        List<Map.Entry<String, String>> given = new ArrayList<>();
        // All values are text. Otherwise, picocli looks for JDBC and other types by reflection.
        System.setProperty(SKIPPED_CONVERTERS, ".*");
        CommandLine parser =
                new CommandLine(
                                ServerSyntax.model(
                                        arguments.length == 0 ? "" : arguments[0],
                                        (name, value) -> given.add(Map.entry(name, value))))
                        .setExpandAtFiles(false)
                        .setOverwrittenOptionsAllowed(true)
                        .setAllowOptionsAsOptionParameters(true)
                        .setAllowSubcommandsAsOptionParameters(true);
        System.clearProperty(SKIPPED_CONVERTERS);
        CommandLine named = parser.parseArgs(arguments).asCommandLineList().getLast();
        Arguments parsed =
                new Arguments(
                        ServerCommand.of(named.getCommandSpec())
                                .orElseThrow(() ->
                                        new ParameterException(
                                                named,
                                                "a command is missing; expected one of: "
                                                        + String.join(
                                                                ", ",
                                                                named.getSubcommands().keySet()))),
                        given);
        if (parsed.parameter().startsWith("--")) {
            throw new ParameterException(named, "Unknown option: '" + parsed.parameter() + "'");
        }
        return parsed;
    }

    /// {@return all values of an option}
    public List<String> values(String option) {
        List<String> values = new ArrayList<>();
        for (Map.Entry<String, String> each : given) {
            if (each.getKey().equals(option)) {
                values.add(each.getValue());
            }
        }
        return values;
    }

    /// {@return the last value of an option}
    public Optional<String> value(String option) {
        List<String> values = values(option);
        return values.isEmpty() ? Optional.empty() : Optional.of(values.getLast());
    }

    /// {@return whether an option is given}
    public boolean has(String option) {
        return !values(option).isEmpty();
    }

    /// {@return the parameter of the command; empty without one}
    public String parameter() {
        return value("").orElse("");
    }

    /// {@return whether to print results and errors as JSON}
    public boolean json() {
        return has("--json");
    }

    /// {@return the keys of `-Dkey=value`, each with its last value}
    ///
    /// @param shorthands further options, each of which sets the key with its name
    public SortedMap<String, String> properties(String... shorthands) {
        SortedMap<String, String> properties = new TreeMap<>();
        for (Map.Entry<String, String> each : given) {
            String value = each.getValue();
            if (each.getKey().equals("-D")) {
                int equals = value.indexOf('=');
                if (equals < 1) {
                    throw new UsageException("-D" + value + ": expected -Dkey=value");
                }
                properties.put(value.substring(0, equals), value.substring(equals + 1));
            } else if (List.of(shorthands).contains(each.getKey())) {
                properties.put(each.getKey().replace("--", "ridgeline."), value);
            }
        }
        return properties;
    }
}
