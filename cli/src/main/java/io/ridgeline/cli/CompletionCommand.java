package io.ridgeline.cli;

import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.cli.command.Subcommand;
import picocli.AutoComplete;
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
        String script = AutoComplete.bash("ridgeline", Ridgeline.commandLine(terminal()));
        if (common.json) {
            printJson(new JsonFields().put("script", script));
        } else {
            script.lines().forEach(terminal()::line);
        }
        return 0;
    }
}
