package io.ridgeline.cli.server;

import picocli.CommandLine.Command;

/// The syntax of `start`.
@Command(name = "start", description = "Run a node in the foreground.")
public final class StartSyntax extends ConfiguredCommand {}
