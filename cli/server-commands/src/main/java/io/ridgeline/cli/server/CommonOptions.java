package io.ridgeline.cli.server;

import picocli.CommandLine.Option;

/// The options of every command.
public final class CommonOptions {
    @Option(names = "--json", description = "Print JSON, one object per line.")
    public boolean json;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help.")
    boolean help;
}
