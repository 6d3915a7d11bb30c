package io.ridgeline.cli.server;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// The syntax of `config show`.
@Command(
        name = "config",
        description = "Show the configuration of a node.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {ConfigSyntax.Show.class})
public final class ConfigSyntax {
    @Mixin CommonOptions common = new CommonOptions();

    @Command(name = "show", description = "List all keys with their values and sources.")
    public static final class Show extends ConfiguredCommand {}
}
