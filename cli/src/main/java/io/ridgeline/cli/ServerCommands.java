package io.ridgeline.cli;

import io.ridgeline.cli.output.UserError;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;
import picocli.CommandLine.Unmatched;

/// The commands of the server program. They are only listed here; the `ridgeline` script does not
/// pass them to this program.
final class ServerCommands {
    private ServerCommands() {}

    @Command
    abstract static class Listed implements Callable<Integer> {
        @Spec CommandSpec spec = CommandSpec.create();
        @Unmatched List<String> arguments = List.of();

        @Override
        public final Integer call() {
            throw new UserError(
                    "USAGE",
                    "'" + spec.name() + "' is run by the server: use the 'ridgeline' script",
                    Map.of());
        }
    }

    @Command(name = "start", description = "Run a node in the foreground.")
    static final class Start extends Listed {}

    @Command(
            name = "config",
            description = "'config show': print all settings with their values and sources.")
    static final class Config extends Listed {}

    @Command(name = "providers", description = "List all plugins, and show which are active.")
    static final class Providers extends Listed {}

    @Command(
            name = "storage",
            description =
                    "'storage verify|repair': check a node's data offline, or give up data that is"
                            + " damaged beyond repair.")
    static final class Storage extends Listed {}

    @Command(
            name = "dev",
            description =
                    "Run a cluster of nodes on this machine; 'dev restart' restarts those that have died.")
    static final class Dev extends Listed {}

    @Command(
            name = "identity",
            description =
                    "'identity show|create': print or create the identity that other nodes need to know.")
    static final class Identity extends Listed {}

    @Command(
            name = "cluster",
            description =
                    "'cluster init|add|renew': write a ready folder for each host of a cluster.")
    static final class Cluster extends Listed {}
}
