package io.ridgeline.cli.server;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// The syntax of `identity show` and `identity create`.
@Command(
        name = "identity",
        description = "Show or create the identity by which other nodes know a node.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {IdentitySyntax.Show.class, IdentitySyntax.Create.class})
public final class IdentitySyntax {
    @Mixin CommonOptions common = new CommonOptions();

    @Command(name = "show", description = "Show what other nodes need to know of this one.")
    public static final class Show extends ConfiguredCommand {}

    @Command(name = "create", description = "Create the identity before the first start.")
    public static final class Create extends ConfiguredCommand {}
}
