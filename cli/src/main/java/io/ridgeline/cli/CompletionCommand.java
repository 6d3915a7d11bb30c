package io.ridgeline.cli;

import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.admin.syntax.ServerSyntax;
import io.ridgeline.cli.command.Subcommand;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;

@Command(
        name = "completion",
        description = "Print a script with which Bash and zsh complete commands and options.",
        footer = {
            "",
            "Add this line to ~/.bashrc or ~/.zshrc:",
            "  source <(ridgeline completion)"
        })
final class CompletionCommand extends Subcommand {
    @Override
    public Integer call() {
        CommandLine all = Ridgeline.commandLine(terminal());
        ServerSyntax.addAll(all.getCommandSpec());
        String script = AutoComplete.bash("ridgeline", all);
        if (common.json) {
            printJson(new JsonFields().put("script", script));
        } else {
            script.lines().forEach(terminal()::line);
        }
        return 0;
    }
}
