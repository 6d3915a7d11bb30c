package io.ridgeline.cli.server;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/// The options of `user add` that mean the same for a file and for a running cluster.
public final class NewUserOptions {
    /// The help for `--streams`, whose values each program converts in its own way.
    public static final String STREAMS =
            "Limit the user to streams that begin with one of these prefixes.";

    @Option(
            names = "--role",
            paramLabel = "ROLE",
            split = ",",
            description =
                    "reader, writer (also reads), trimmer (also writes, and deletes events), eraser, operator or admin. Without a role, the user sees only the status and the metrics of nodes.")
    public List<String> roles = new ArrayList<>();
}
