package io.ridgeline.cli;

import io.ridgeline.cli.backup.BackupCommand;
import io.ridgeline.cli.backup.RestoreCommand;
import io.ridgeline.cli.bench.BenchCommand;
import io.ridgeline.cli.cluster.AuditCommand;
import io.ridgeline.cli.cluster.BalanceCommand;
import io.ridgeline.cli.cluster.DiagnosticsCommand;
import io.ridgeline.cli.cluster.HealthCommand;
import io.ridgeline.cli.cluster.LayoutCommand;
import io.ridgeline.cli.cluster.NodeCommand;
import io.ridgeline.cli.cluster.PartitionCommand;
import io.ridgeline.cli.cluster.StatusCommand;
import io.ridgeline.cli.cluster.SubscribersCommand;
import io.ridgeline.cli.cluster.UpgradeCommand;
import io.ridgeline.cli.cluster.UserCommand;
import io.ridgeline.cli.events.AppendCommand;
import io.ridgeline.cli.events.EraseCommand;
import io.ridgeline.cli.events.EventCommand;
import io.ridgeline.cli.events.GetCommand;
import io.ridgeline.cli.events.ReadCommand;
import io.ridgeline.cli.events.SchemaCommand;
import io.ridgeline.cli.events.StreamsCommand;
import io.ridgeline.cli.events.SubscribeCommand;
import io.ridgeline.cli.events.TransactionCommand;
import io.ridgeline.cli.events.TrimCommand;
import io.ridgeline.cli.group.GroupCommand;
import io.ridgeline.cli.group.ProjectionCommand;
import io.ridgeline.cli.load.ExportCommand;
import io.ridgeline.cli.load.ImportCommand;
import io.ridgeline.cli.output.Style;
import io.ridgeline.cli.output.Terminal;
import io.ridgeline.cli.process.ProcessCommand;
import io.ridgeline.cli.retention.RetentionCommand;
import io.ridgeline.cli.server.CommonOptions;
import io.ridgeline.cli.server.ServerCommand;
import io.ridgeline.cli.server.ServerTree;
import io.ridgeline.cli.timer.TimerCommand;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/// The `ridgeline` command. Exit codes: 0 ok, 1 failed, 2 wrong usage.
@Command(
        name = "ridgeline",
        description = "An event store. 'ridgeline COMMAND --help' explains a command.",
        synopsisSubcommandLabel = "COMMAND",
        versionProvider = Version.class)
public final class Ridgeline implements Runnable, Supplier<Terminal> {
    private static final List<Task> TASKS =
            List.of(
                    new Task("Set up and run nodes", ServerTree.COMMANDS),
                    Task.of(
                            "Write and read events",
                            AppendCommand.class,
                            ReadCommand.class,
                            GetCommand.class,
                            StreamsCommand.class,
                            SubscribeCommand.class,
                            TimerCommand.class,
                            SchemaCommand.class),
                    Task.of(
                            "Manage consumers",
                            GroupCommand.class,
                            ProjectionCommand.class,
                            ProcessCommand.class),
                    Task.of(
                            "Delete events",
                            TrimCommand.class,
                            EraseCommand.class,
                            RetentionCommand.class,
                            EventCommand.class),
                    Task.of(
                            "Move and back up data",
                            ImportCommand.class,
                            ExportCommand.class,
                            BackupCommand.class,
                            RestoreCommand.class),
                    Task.of(
                            "Inspect a cluster",
                            StatusCommand.class,
                            HealthCommand.class,
                            LayoutCommand.class,
                            SubscribersCommand.class,
                            TransactionCommand.class,
                            AuditCommand.class,
                            DiagnosticsCommand.class),
                    Task.of(
                            "Change a cluster",
                            NodeCommand.class,
                            BalanceCommand.class,
                            PartitionCommand.class,
                            UpgradeCommand.class,
                            UserCommand.class),
                    Task.of("Tools", BenchCommand.class, CompletionCommand.class));

    private static final List<Class<?>> COMMANDS = Task.commandsOf(TASKS);

    @Spec CommandSpec spec;
    @Mixin CommonOptions common;

    @Option(
            names = {"-V", "--version"},
            versionHelp = true,
            description = "Show the version.")
    boolean versionWanted;

    private final Terminal terminal;

    private Ridgeline(Terminal terminal) {
        this.terminal = terminal;
        this.spec = CommandSpec.create();
        this.common = new CommonOptions();
    }

    /// {@return the terminal, for the subcommands}
    @Override
    public Terminal get() {
        return terminal;
    }

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "a command is missing");
    }

    /// Runs the process.
    public static void main(String[] arguments) {
        // Messages are English, and some are stored or parsed, so numbers have ASCII digits.
        Locale.setDefault(Locale.Category.FORMAT, Locale.ROOT);
        // Otherwise, picocli searches the jar for Groovy.
        System.setProperty("picocli.disable.closures", "true");
        boolean isNative = System.getProperty("org.graalvm.nativeimage.imagecode") != null;
        Terminal terminal = Terminal.ofProcess();
        String[] decoded;
        try {
            decoded = ProcessArguments.of(arguments);
        } catch (IllegalArgumentException e) {
            boolean json = wantsJson(arguments);
            System.exit(new ErrorReporter(terminal, json).usage(String.valueOf(e.getMessage())));
            return;
        }
        Runnable awaitLibraries =
                isNative || !mayConnect(decoded) ? () -> {} : LibraryPreload.start();
        System.exit(run(terminal, awaitLibraries, decoded));
    }

    private static boolean mayConnect(String... arguments) {
        List<String> words = List.of(arguments);
        return !words.isEmpty()
                && Collections.disjoint(words, List.of("--help", "-h", "--version", "-V"))
                && !words.getFirst().equals("completion");
    }

    /// {@return the tree of all commands}
    public static CommandLine commandLine(Terminal terminal) {
        return commandLine(terminal, COMMANDS);
    }

    private static CommandLine commandLine(Terminal terminal, List<Class<?>> commands) {
        CommandLine line = new CommandLine(new Ridgeline(terminal));
        commands.forEach(line::addSubcommand);
        Task.groupHelp(line, TASKS);
        // `@FILE` is the data of an event, not a file with arguments.
        return line.setExpandAtFiles(false);
    }

    /// {@return the commands that these arguments need}
    private static List<Class<?>> commandsFor(String... arguments) {
        List<String> words = List.of(arguments);
        return words.contains("--version") && List.of("--version", "--json").containsAll(words)
                ? List.of()
                : ServerTree.namedOrAll(COMMANDS, arguments);
    }

    /// The script passes the commands of the server to that program.
    private static int execute(ParseResult parsed) {
        Integer helped = CommandLine.executeHelpRequest(parsed);
        if (helped != null) {
            return helped;
        }
        CommandLine named = parsed.asCommandLineList().getLast();
        if (named.getCommandSpec().userObject() instanceof ServerCommand) {
            throw new ParameterException(
                    named,
                    "the server runs this command: begin with '%s', and use the 'ridgeline' script"
                            .formatted(named.getCommandSpec().qualifiedName()));
        }
        return new CommandLine.RunLast().execute(parsed);
    }

    /// The words after `--` are not options; they may belong to another program.
    private static boolean wantsJson(String... arguments) {
        return Stream.of(arguments)
                .takeWhile(each -> !each.equals("--"))
                .anyMatch("--json"::equals);
    }

    /// Runs a command.
    ///
    /// @return the exit code
    public static int run(Terminal terminal, String... arguments) {
        return run(terminal, () -> {}, arguments);
    }

    private static int run(Terminal terminal, Runnable afterParsing, String... arguments) {
        boolean json = wantsJson(arguments);
        ErrorReporter errors = new ErrorReporter(terminal, json);
        terminal.reportAsJson(json);
        CommandLine line =
                commandLine(terminal, commandsFor(arguments))
                        .setUsageHelpAutoWidth(false)
                        .setOut(
                                new java.io.PrintWriter(
                                        terminal.rawOut(),
                                        true,
                                        java.nio.charset.StandardCharsets.UTF_8))
                        .setErr(
                                new java.io.PrintWriter(
                                        terminal.rawErr(),
                                        true,
                                        java.nio.charset.StandardCharsets.UTF_8))
                        .setColorScheme(
                                CommandLine.Help.defaultColorScheme(
                                        terminal.outStyle() == Style.COLOURED
                                                ? CommandLine.Help.Ansi.ON
                                                : CommandLine.Help.Ansi.OFF))
                        .setExecutionStrategy(parsed -> {
                            afterParsing.run();
                            return execute(parsed);
                        })
                        .setParameterExceptionHandler((wrong, given) -> errors.usage(wrong))
                        .setExecutionExceptionHandler(
                                (failed, at, parsed) -> errors.failed(failed, at.getCommandSpec()));
        int exit = line.execute(arguments);
        try {
            terminal.flush();
        } catch (java.io.UncheckedIOException e) {
            return errors.failed(e);
        }
        return exit;
    }
}
