package io.ridgeline.cli.server;

import java.io.File;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// A command that loads the configuration of a node. Each option here is a shorthand for the key
/// with its name.
public abstract sealed class ConfiguredCommand extends ServerCommand
        permits StartSyntax,
                ConfigSyntax.Show,
                ProvidersSyntax,
                StorageSyntax.Verify,
                StorageSyntax.Repair,
                IdentitySyntax.Show,
                IdentitySyntax.Create {
    @Mixin public ConfigOptions config = new ConfigOptions();

    @Option(names = "--data", paramLabel = "DIR", description = "The data folder. Default: ./data.")
    final void data(File value) {
        config.settings.add(new Setting("--data", value.getPath()));
    }

    @Option(
            names = "--host",
            paramLabel = "ADDRESS",
            description = "The address to listen on. Default: 127.0.0.1.")
    final void host(String value) {
        config.settings.add(new Setting("--host", value));
    }

    @Option(
            names = "--port",
            paramLabel = "N",
            description =
                    "The port for clients, which serves gRPC; 0 for any free port. Default: 8080.")
    final void port(String value) {
        config.settings.add(new Setting("--port", value));
    }

    @Option(
            names = "--management-port",
            paramLabel = "N",
            description =
                    "The HTTP port for health checks and metrics, and for the HTTP API and the console, which can change data; 0 for any free port. Default: 9000.")
    final void managementPort(String value) {
        config.settings.add(new Setting("--management-port", value));
    }

    @Option(
            names = "--node",
            paramLabel = "NAME",
            description = "The name of the node. Default: n1.")
    final void node(String value) {
        config.settings.add(new Setting("--node", value));
    }
}
