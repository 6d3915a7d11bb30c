package io.ridgeline.compatibility;

import io.ridgeline.cli.Ridgeline;
import io.ridgeline.cli.output.Terminal;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Model.ArgGroupSpec;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// Describes the command tree of the CLI, from picocli's model.
record CliCommands(CommandSpec root) {
    /// Alternatives that a command checks itself, as its help lists them: `: a, b or c.`
    private static final Pattern LISTED_VALUES =
            Pattern.compile(": ([a-z][\\w-]*(?:, [\\w-]+)* or [\\w-]+(?:\\.\\d+)?)[.;]");

    private static final Pattern ALIAS = Pattern.compile("Also accepts ([\\w-]+),");

    /// The default of an option that overrides a key, or a setting of an existing cluster.
    private static final Pattern STATED_DEFAULT = Pattern.compile("Default: (\\S+)\\.$");

    /// A name, because this class also runs with the CLI of release 0.5.0, which lacks the package.
    private static final String SERVER_PACKAGE = "io.ridgeline.cli.server";

    private static final Pattern DATE = Pattern.compile("\\d{4}-\\d\\d-\\d\\d");

    /// {@return the commands of the CLI on the class path}
    static CliCommands load() {
        Terminal silent =
                new Terminal(
                        InputStream.nullInputStream(),
                        OutputStream.nullOutputStream(),
                        OutputStream.nullOutputStream(),
                        Map.of(),
                        Set.of());
        return new CliCommands(Ridgeline.commandLine(silent).getCommandSpec());
    }

    /// {@return the commands that do something, without groups and the commands of the server}
    List<CommandSpec> leaves() {
        return tree(root)
                .filter(command -> command.subcommands().isEmpty() && !isOfServer(command))
                .filter(command -> command.unmatchedArgsBindings().isEmpty())
                .toList();
    }

    /// {@return the commands that only the server runs}
    List<CommandSpec> serverCommands() {
        // Groups have only --json and --help.
        return tree(root)
                .filter(command -> isOfServer(command) && command.options().size() > 2)
                .toList();
    }

    private static boolean isOfServer(CommandSpec command) {
        return command.userObject().getClass().getPackageName().equals(SERVER_PACKAGE);
    }

    private static Stream<CommandSpec> tree(CommandSpec command) {
        return Stream.concat(
                Stream.of(command),
                command.subcommands().values().stream()
                        .distinct()
                        .flatMap(each -> tree(each.getCommandSpec())));
    }

    /// {@return the words of a command after `ridgeline`}
    static String words(CommandSpec command) {
        return command.qualifiedName().substring(command.root().name().length()).strip();
    }

    Description description() {
        Description description = new Description();
        describe(root.name(), root, description);
        return description;
    }

    private static void describe(String name, CommandSpec command, Description description) {
        description.promise(name, "is a command");
        for (OptionSpec option : command.options()) {
            for (String alias : option.names()) {
                String subject = name + " " + alias;
                description.promise(subject, "is an option of arity " + option.arity());
                describeValue(subject, option, description);
            }
            if (option.required()) {
                description.restrict(name, "requires " + option.names()[0]);
            }
        }
        for (PositionalParamSpec parameter : command.positionalParameters()) {
            String argument = "argument " + (parameter.index().min() + 1);
            description.promise(name + " " + argument, "is accepted");
            describeValue(name + " " + argument, parameter, description);
            for (int i = 0; i < parameter.arity().min(); i++) {
                description.restrict(
                        name, "requires argument " + (parameter.index().min() + 1 + i));
            }
        }
        for (ArgGroupSpec group : command.argGroups()) {
            description.restrict(name, "has the group " + group.synopsis());
        }
        // The keys include the aliases.
        command.subcommands()
                .forEach((word, each) ->
                        describe(name + " " + word, each.getCommandSpec(), description));
    }

    private static void describeValue(String subject, ArgSpec argument, Description description) {
        if (argument.isMultiValue()) {
            description.promise(subject, "can be repeated");
        }
        if (!argument.splitRegex().isEmpty()) {
            description.promise(subject, "is split at " + argument.splitRegex());
        }
        defaultValue(argument)
                .ifPresent(value -> description.promise(subject, "defaults to " + value));
        values(argument).forEach(value -> description.promise(subject, "accepts " + value));
        limits(argument.auxiliaryTypes()[0])
                .forEach(limit -> description.restrict(subject, "needs " + limit));
    }

    /// {@return the default, unless it only marks the argument as absent, or contains a date}
    private static Optional<String> defaultValue(ArgSpec argument) {
        if (argument.defaultValue() != null) {
            // A time without a unit is in seconds.
            return Optional.of(argument.defaultValue().replaceFirst("^(\\d+)s$", "$1"));
        }
        Matcher stated = STATED_DEFAULT.matcher(String.join(" ", argument.description()));
        if (stated.find()) {
            return Optional.of(stated.group(1));
        }
        Object initial = argument.initialValue();
        return Optional.ofNullable(initial)
                .filter(_ -> !argument.isMultiValue() && !argument.required())
                .map(Object::toString)
                .filter(value -> !List.of("", "false", "-1").contains(value))
                .filter(value -> !DATE.matcher(value).find());
    }

    private static List<String> values(ArgSpec argument) {
        List<String> values = new ArrayList<>();
        if (argument.completionCandidates() != null) {
            argument.completionCandidates().forEach(values::add);
        }
        if (argument.paramLabel().contains("|")) {
            for (String alternative : argument.paramLabel().split("\\|", -1)) {
                if (alternative.matches("[a-z-]+")) {
                    values.add(alternative);
                }
            }
        }
        String help = String.join(" ", argument.description());
        Matcher listed = LISTED_VALUES.matcher(help);
        if (listed.find()) {
            values.addAll(List.of(listed.group(1).split(", | or ", -1)));
        }
        ALIAS.matcher(help).results().forEach(alias -> values.add(alias.group(1)));
        return values;
    }

    private static List<String> limits(Class<?> type) {
        return switch (type.getSimpleName()) {
            case "int", "Integer" -> List.of("a number", "a whole number", "a number of 32 bits");
            case "long", "Long" -> List.of("a number", "a whole number");
            case "double", "Double", "Duration" -> List.of("a number");
            case "UUID", "ZoneId" -> List.of("a " + type.getSimpleName());
            default -> type.isEnum() ? List.of("one of its values") : List.of();
        };
    }
}
