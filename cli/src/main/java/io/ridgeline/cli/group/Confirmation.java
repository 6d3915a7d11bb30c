package io.ridgeline.cli.group;

import picocli.CommandLine.Option;

/// The options of a command that cannot be undone.
final class Confirmation {
    @Option(names = "--dry-run", description = "Change nothing; print what would happen.")
    boolean dryRun;

    @Option(names = "--yes", description = "Do not ask.")
    boolean yes;
}
