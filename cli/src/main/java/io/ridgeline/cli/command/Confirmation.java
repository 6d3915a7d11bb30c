package io.ridgeline.cli.command;

import picocli.CommandLine.Option;

/// The options of a command that cannot be undone. `IrreversibleCommandsTest` lists these commands.
public final class Confirmation {
    @Option(names = "--dry-run", description = "Change nothing; print what would happen.")
    public boolean dryRun;

    @Option(
            names = {"-y", "--yes"},
            description = "Do not ask.")
    public boolean yes;
}
