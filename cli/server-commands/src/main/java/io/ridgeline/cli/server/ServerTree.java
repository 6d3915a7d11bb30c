package io.ridgeline.cli.server;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/// The root of the commands of the server.
@Command(
        name = "ridgeline",
        description =
                "The server of an event store. 'ridgeline COMMAND --help' explains a command.",
        synopsisSubcommandLabel = "COMMAND")
public final class ServerTree {
    /// The commands that only the server runs, in the order of the help.
    public static final List<Class<?>> COMMANDS =
            List.of(
                    StartSyntax.class,
                    DevSyntax.class,
                    ClusterSyntax.class,
                    ConfigSyntax.class,
                    ProvidersSyntax.class,
                    IdentitySyntax.class,
                    StorageSyntax.class);

    private static final String SKIPPED_CONVERTERS = "picocli.converters.excludes";

    @Mixin CommonOptions common = new CommonOptions();

    private ServerTree() {}

    /// {@return the command that the first argument names, or else all commands} Inspecting all of
    /// them takes longer than most commands run.
    public static List<Class<?>> namedOrAll(List<Class<?>> commands, String... arguments) {
        for (Class<?> command : commands) {
            if (arguments.length > 0
                    && command.getAnnotation(Command.class).name().equals(arguments[0])) {
                return List.of(command);
            }
        }
        return commands;
    }

    /// {@return a parser for these arguments}
    public static CommandLine parser(String... arguments) {
        List<Class<?>> commands = new ArrayList<>(COMMANDS);
        commands.add(UserSyntax.class);
        // Otherwise, picocli looks for JDBC and other types by reflection.
        System.setProperty(SKIPPED_CONVERTERS, ".*");
        CommandLine root = new CommandLine(new ServerTree());
        namedOrAll(commands, arguments).forEach(root::addSubcommand);
        System.clearProperty(SKIPPED_CONVERTERS);
        allowHyphensInParameters(root);
        return root.setExpandAtFiles(false)
                .setOverwrittenOptionsAllowed(true)
                .setAllowOptionsAsOptionParameters(true)
                .setAllowSubcommandsAsOptionParameters(true);
    }

    /// A name may begin with a hyphen.
    private static void allowHyphensInParameters(CommandLine command) {
        CommandSpec spec = command.getCommandSpec();
        spec.parser().unmatchedOptionsArePositionalParams(!spec.positionalParameters().isEmpty());
        command.getSubcommands().values().forEach(ServerTree::allowHyphensInParameters);
    }

    /// {@return the command that the arguments name; empty if they ask for help, which is printed}
    ///
    /// @throws ParameterException if they do not fit the syntax
    public static Optional<ServerCommand> parse(String... arguments) {
        CommandLine root = parser(arguments);
        if (Stream.of(arguments).anyMatch(PlainArguments::isHelp)) {
            CommandLine subject = root;
            for (String word : arguments) {
                subject = subject.getSubcommands().getOrDefault(word, subject);
            }
            subject.usage(System.out, Help.Ansi.OFF);
            return Optional.empty();
        }
        List<CommandLine> path = root.parseArgs(arguments).asCommandLineList();
        CommandLine named = path.getLast();
        if (!(named.getCommandSpec().userObject() instanceof ServerCommand command)) {
            throw new ParameterException(
                    named,
                    "a command is missing; expected one of: "
                            + String.join(", ", named.getSubcommands().keySet()));
        }
        String parameter = firstParameter(named.getParseResult());
        if (parameter.startsWith("--")) {
            throw new ParameterException(named, "Unknown option: '" + parameter + "'");
        }
        command.common.json =
                path.stream().anyMatch(each -> each.getParseResult().hasMatchedOption("--json"));
        return Optional.of(command);
    }

    /// {@return the name of the command in valid arguments, such as `ridgeline config show`}
    public static String qualifiedName(String... arguments) {
        CommandLine named = parser(arguments).parseArgs(arguments).asCommandLineList().getLast();
        return named.getCommandSpec().qualifiedName();
    }

    private static String firstParameter(ParseResult parsed) {
        return parsed.hasMatchedPositional(0)
                ? parsed.matchedPositional(0).originalStringValues().getFirst()
                : "";
    }
}
