package io.ridgeline.cli.command;

import picocli.CommandLine.Command;

/// A command that only has subcommands.

@Command(synopsisSubcommandLabel = "COMMAND")
public abstract class CommandGroup extends Subcommand {
    @Override
    public final Integer call() {
        throw usage("a command is missing");
    }
}
