package io.ridgeline.cli.command;

/// A command that only has subcommands.
public abstract class CommandGroup extends Subcommand {
    @Override
    public final Integer call() {
        throw usage("a command is missing");
    }
}
