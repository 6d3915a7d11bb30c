package io.ridgeline.cli.server;

import java.io.File;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The syntax of `cluster init`, `cluster add` and `cluster renew`.
@Command(
        name = "cluster",
        description = "Write a ready folder for each host of a cluster.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            ClusterSyntax.Init.class,
            ClusterSyntax.Add.class,
            ClusterSyntax.Renew.class
        })
public final class ClusterSyntax {
    @Mixin CommonOptions common = new CommonOptions();

    /// A command that works on the folder of a cluster.
    public abstract static sealed class FolderCommand extends ServerCommand {
        @Parameters(paramLabel = "FOLDER", description = "The folder with the files of all nodes.")
        public File folder = new File("");

        @Option(
                names = "--ca-key",
                paramLabel = "FILE",
                description = "The private key of your own authority, in PEM. It is not copied.")
        public @Nullable File caKey;
    }

    /// A command that writes the folders of new nodes.
    public abstract static sealed class NewNodesCommand extends FolderCommand {
        @Option(
                names = "--nodes",
                paramLabel = "NAME=HOST",
                description =
                        "The new nodes, as in n1=db1.example.org,n2=db2.example.org. HOST:PORT uses four ports from PORT on; HOST/ZONE names a zone.")
        public List<String> nodes = new ArrayList<>();
    }

    @Command(name = "init", description = "Write a ready folder for each host.")
    public static final class Init extends NewNodesCommand {
        /// The keys for all nodes, in order.
        public final List<Setting> settings = new ArrayList<>();

        @Option(
                names = "--cores",
                paramLabel = "N",
                description =
                        "The cores of each host. Half of them, and at most 8, get a bucket that writes. Without it, a cluster writes on one core of each host.")
        public @Nullable String cores;

        @Option(
                names = "--ca-cert",
                paramLabel = "FILE",
                description = "Your own authority instead of a new one, in PEM, with its issuers.")
        public @Nullable File caCertificate;

        @Option(
                names = "-D",
                paramLabel = "KEY=VALUE",
                description = "Set a key on all nodes, as in -Dridgeline.partitions=8.")
        void set(String keyAndValue) {
            settings.add(new Setting("-D", keyAndValue));
        }
    }

    @Command(name = "add", description = "Write the folder of one further node.")
    public static final class Add extends NewNodesCommand {}

    @Command(name = "renew", description = "Issue new certificates for all nodes.")
    public static final class Renew extends FolderCommand {}
}
