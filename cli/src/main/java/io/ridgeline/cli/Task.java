package io.ridgeline.cli;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Column;
import picocli.CommandLine.Help.TextTable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/// The commands below one heading of `ridgeline --help`.
record Task(String heading, List<Class<?>> commands) {
    private static final int INDENT = 2;
    private static final int NAME_COLUMNS = 15;

    static Task of(String heading, Class<?>... commands) {
        return new Task(heading, List.of(commands));
    }

    static List<Class<?>> commandsOf(List<Task> tasks) {
        List<Class<?>> all = new ArrayList<>();
        for (Task task : tasks) {
            all.addAll(task.commands);
        }
        return List.copyOf(all);
    }

    /// Makes the help of the root list its commands by task.
    static void groupHelp(CommandLine root, List<Task> tasks) {
        UsageMessageSpec usage = root.getCommandSpec().usageMessage();
        usage.commandListHeading("");
        usage.sectionMap()
                .put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, help -> render(help, tasks));
    }

    private static String render(Help help, List<Task> tasks) {
        Map<Class<?>, CommandSpec> present = new LinkedHashMap<>();
        for (CommandLine command : help.commandSpec().subcommands().values()) {
            present.put(command.getCommandSpec().userObject().getClass(), command.getCommandSpec());
        }
        int width = help.commandSpec().usageMessage().width();
        StringBuilder text = new StringBuilder();
        for (Task task : tasks) {
            TextTable table =
                    TextTable.forColumns(
                            help.colorScheme(),
                            new Column(NAME_COLUMNS, INDENT, Column.Overflow.SPAN),
                            new Column(width - NAME_COLUMNS, 0, Column.Overflow.WRAP));
            for (Class<?> type : task.commands) {
                CommandSpec command = present.get(type);
                if (command != null) {
                    table.addRowValues(
                            help.colorScheme().commandText(command.name()),
                            help.colorScheme().text(command.usageMessage().description()[0]));
                }
            }
            if (table.rowCount() > 0) {
                text.append(help.createHeading("%n%s:%n", task.heading)).append(table);
            }
        }
        return text.toString();
    }
}
