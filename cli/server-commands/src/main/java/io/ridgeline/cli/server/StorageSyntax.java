package io.ridgeline.cli.server;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The syntax of `storage verify` and `storage repair`.
@Command(
        name = "storage",
        description = "Check or repair the data of a stopped node.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {StorageSyntax.Verify.class, StorageSyntax.Repair.class})
public final class StorageSyntax {
    @Mixin CommonOptions common = new CommonOptions();

    @Command(name = "verify", description = "Check the data of a stopped node.")
    public static final class Verify extends ConfiguredCommand {}

    @Command(name = "repair", description = "Give up data that is damaged for good.")
    public static final class Repair extends ConfiguredCommand {
        @Option(names = "--dry-run", description = "Change nothing, only report.")
        public boolean dryRun;

        @Option(
                names = "--yes",
                description = "Do not ask before giving up events or restoring votes.")
        public boolean yes;

        @Option(
                names = "--restored-copy",
                description = "The data is an older snapshot; run this before the node starts.")
        public boolean isCopy;

        @Option(
                names = "--partitions",
                paramLabel = "LIST|all",
                description =
                        "Restore the votes of these partitions, such as 7,9. First read docs/operating/damaged-data.md.")
        public List<String> partitions = new ArrayList<>();
    }
}
