package io.ridgeline.cli.server;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The syntax of `user add` for a file. In the whole tree, the command of the CLI takes its place,
/// which also has the options for a running cluster.
@Command(
        name = "user",
        description = "Add a user to a local file.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {UserSyntax.Add.class})
public final class UserSyntax {
    @Mixin CommonOptions common = new CommonOptions();

    @Command(name = "add", description = "Add a user to a local file, and print its token.")
    public static final class Add extends ServerCommand {
        @Parameters(paramLabel = "NAME", description = "The name of the user.")
        public String name = "";

        @Mixin public NewUserOptions user = new NewUserOptions();
        @Mixin public ConfigOptions config = new ConfigOptions();

        @Option(names = "--streams", paramLabel = "PREFIX", description = NewUserOptions.STREAMS)
        public List<String> streams = new ArrayList<>();
    }
}
