package io.ridgeline.cli.server;

import java.io.File;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.ScopeType;

/// The syntax of `dev` and `dev restart`, which takes the same options.
@Command(
        name = "dev",
        description = "Run a cluster on this machine.",
        subcommands = DevSyntax.Restart.class)
public final class DevSyntax extends ServerCommand {
    /// The keys for all nodes, in order.
    public final List<Setting> settings = new ArrayList<>();

    @Option(
            names = "--nodes",
            paramLabel = "N",
            scope = ScopeType.INHERIT,
            description = "The number of nodes, 1 to 7. Default: 3.")
    public @Nullable String nodes;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            scope = ScopeType.INHERIT,
            description =
                    "The folder of the cluster; an existing one is resumed. Default: ./cluster.")
    public @Nullable File data;

    @Option(
            names = "--base-port",
            paramLabel = "N",
            scope = ScopeType.INHERIT,
            description =
                    "The first port; 0 for any free ports. Node i uses N + 10 i (clients), + 1 (HTTP API, console), + 2 (other nodes). Default: 8080.")
    public @Nullable String basePort;

    @Option(
            names = "--tls",
            scope = ScopeType.INHERIT,
            description =
                    "Encrypt the connections of clients, also at later starts. Clients need the file tls/ca.pem in the folder.")
    public boolean tls;

    @Option(
            names = "-D",
            paramLabel = "KEY=VALUE",
            scope = ScopeType.INHERIT,
            description =
                    "Set a key for all nodes, also for later starts, as in -Dridgeline.partitions=8.")
    void set(String keyAndValue) {
        settings.add(new Setting("-D", keyAndValue));
    }

    @Command(name = "restart", description = "Restart a node, or all that have died.")
    public static final class Restart extends ServerCommand {
        @ParentCommand public DevSyntax dev = new DevSyntax();

        @Parameters(paramLabel = "NODE", arity = "0..1", description = "The name of the node.")
        public String node = "";
    }
}
