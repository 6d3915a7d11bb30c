package io.ridgeline.compatibility;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// Generates the reference of all commands from their help.
final class CommandsPage {
    static final String PATH = "docs/reference/commands.md";

    private static final String COMMON_MIXIN = "common";
    private static final String SERVER_MIXIN = "server";
    private static final String INTRODUCTION =
            """
            # Commands

            `ridgeline COMMAND --help` prints the same help, and `ridgeline --version` the version.

            | exit code | meaning |
            | --- | --- |
            | 0 | success |
            | 1 | the command failed, or found damage |
            | 2 | wrong usage |

            With `--json`, a command prints one object per line on standard output. An error goes to standard error, as an object
            with the fields `error` (a code), `message` and `details`. Later releases may add fields and codes.
            """;

    private final StringBuilder page = new StringBuilder(Markdown.GENERATED + INTRODUCTION);

    private CommandsPage() {}

    static String generate(CliCommands cli) {
        CommandsPage commands = new CommandsPage();
        commands.addParagraph("Every command has these options:");
        commands.addTable(mixedIn(cli.root(), COMMON_MIXIN));
        commands.addServerCommands(cli.serverCommands());
        commands.addClientCommands(cli.leaves());
        return commands.page.toString();
    }

    private void addServerCommands(List<CommandSpec> commands) {
        addParagraph("## Server commands");
        addParagraph(
                "These commands run a node or work on its files. So does [`user add`](#user-add) without a server.");
        addOverview(commands);
        addParagraph(
                "Commands with `[node options]` read the [configuration](configuration.md) of a node:");
        addTable(nodeOptions(commands.getFirst()));
        commands.forEach(this::addCommand);
    }

    /// {@return the options that a command shares with `start`; none unless it has them all}
    private static List<ArgSpec> nodeOptions(CommandSpec command) {
        List<ArgSpec> options =
                new ArrayList<>(
                        Objects.requireNonNull(command.root().subcommands().get("start"))
                                .getCommandSpec()
                                .options());
        List<String> common =
                mixedIn(command, COMMON_MIXIN).stream().map(CommandsPage::label).toList();
        options.removeIf(option -> common.contains(label(option)));
        options.sort(Comparator.comparing(CommandsPage::label));
        List<String> labels = command.options().stream().map(CommandsPage::label).toList();
        return options.stream().map(CommandsPage::label).allMatch(labels::contains)
                ? options
                : List.of();
    }

    private void addOverview(List<CommandSpec> commands) {
        page.append("\n| command | purpose |\n| --- | --- |\n");
        for (CommandSpec command : commands) {
            String words = CliCommands.words(command);
            page.append(
                    Markdown.row(
                            "[`%s`](#%s)".formatted(words, words.replace(' ', '-')),
                            summary(command)));
        }
    }

    private void addClientCommands(List<CommandSpec> commands) {
        addParagraph("## Client commands");
        addOverview(commands);
        addParagraph("Commands with `[connection options]` connect to a cluster:");
        addTable(mixedIn(commands.getFirst(), SERVER_MIXIN));
        commands.forEach(this::addCommand);
    }

    private void addCommand(CommandSpec command) {
        List<ArgSpec> own = new ArrayList<>(command.positionalParameters());
        own.addAll(command.options());
        Set<String> shared =
                Set.copyOf(
                        Stream.of(
                                        mixedIn(command, COMMON_MIXIN),
                                        mixedIn(command, SERVER_MIXIN),
                                        nodeOptions(command))
                                .flatMap(List::stream)
                                .map(CommandsPage::label)
                                .toList());
        own.removeIf(argument -> argument.hidden() || shared.contains(label(argument)));

        List<String> synopsis = new ArrayList<>(List.of(command.qualifiedName()));
        for (ArgSpec argument : own) {
            String label = label(argument) + (argument.isMultiValue() ? "..." : "");
            if (argument.isPositional()) {
                synopsis.add(argument.arity().min() > 0 ? label : "[" + label + "]");
            } else if (argument.required()) {
                synopsis.add(label);
            }
        }
        if (own.stream().anyMatch(argument -> argument.isOption() && !argument.required())) {
            synopsis.add("[options]");
        }
        if (!nodeOptions(command).isEmpty()) {
            synopsis.add("[node options]");
        }
        if (command.mixins().containsKey(SERVER_MIXIN)) {
            synopsis.add("[connection options]");
        }

        addParagraph("### " + CliCommands.words(command));
        addBlock(String.join(" ", synopsis));
        addParagraph(Markdown.escape(String.join(" ", command.usageMessage().description())));
        if (!own.isEmpty()) {
            addTable(own);
        }
        String footer = String.join("\n", command.usageMessage().footer()).strip();
        if (footer.contains("\n ")) {
            addBlock(footer);
        } else if (!footer.isEmpty()) {
            addParagraph(Markdown.escape(footer));
        }
    }

    private void addTable(List<ArgSpec> arguments) {
        page.append("\n| argument | meaning |\n| --- | --- |\n");
        for (ArgSpec argument : arguments) {
            page.append(
                    Markdown.row(
                            "`" + label(argument) + "`",
                            Markdown.escape(String.join(" ", argument.description()))));
        }
    }

    private void addParagraph(String text) {
        page.append('\n').append(text).append('\n');
    }

    private void addBlock(String text) {
        addParagraph("```text\n" + text + "\n```");
    }

    private static List<ArgSpec> mixedIn(CommandSpec command, String mixin) {
        CommandSpec options = command.mixins().get(mixin);
        return options == null ? List.of() : List.copyOf(options.options());
    }

    private static String summary(CommandSpec command) {
        return Markdown.escape(command.usageMessage().description()[0]);
    }

    private static String label(ArgSpec argument) {
        if (argument instanceof OptionSpec option) {
            if (option.longestName().equals("-D")) {
                return "-D" + option.paramLabel();
            }
            return String.join(", ", option.names())
                    + (option.arity().max() > 0 ? " " + option.paramLabel() : "");
        }
        return argument.paramLabel();
    }
}
