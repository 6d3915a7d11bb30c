package io.ridgeline.cli.server;

import picocli.CommandLine.Mixin;

/// A command that the server runs, with the values of its options.
public abstract sealed class ServerCommand
        permits ConfiguredCommand,
                ClusterSyntax.FolderCommand,
                DevSyntax,
                DevSyntax.Restart,
                UserSyntax.Add {
    @Mixin public CommonOptions common = new CommonOptions();
}
