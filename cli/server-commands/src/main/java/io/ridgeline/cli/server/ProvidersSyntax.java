package io.ridgeline.cli.server;

import picocli.CommandLine.Command;

/// The syntax of `providers`.
@Command(name = "providers", description = "List all plugins, and show which are active.")
public final class ProvidersSyntax extends ConfiguredCommand {}
