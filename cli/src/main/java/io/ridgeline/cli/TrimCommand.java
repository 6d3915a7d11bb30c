package io.ridgeline.cli;

import io.ridgeline.cli.json.JsonLines;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.StreamRange;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

@Command(
        name = "trim",
        description = "Delete the oldest events of a stream.",
        footer = {
            "",
            "This cannot be undone. Subscribers that lag do not get the deleted events. The versions of the stream continue."
        })
final class TrimCommand implements Callable<Integer> {
    @ParentCommand Ridgeline ridgeline;
    @Spec CommandSpec spec;
    @Mixin CommonOptions common = new CommonOptions();
    @Mixin ServerOptions server = new ServerOptions();

    @Parameters(paramLabel = "STREAM", description = "The stream.")
    String stream = "";

    @Option(
            names = "--partition-key",
            paramLabel = "K",
            description = "The partition key of the stream, if it is not the stream itself.")
    String partitionKey = "";

    @Option(names = "--up-to", paramLabel = "VERSION", description = "The last version to delete.")
    long upTo = -1;

    @Option(names = "--keep-last", paramLabel = "N", description = "The number of events to keep.")
    long keepLast = -1;

    @Option(names = "--yes", description = "Do not ask.")
    boolean yes;

    @SuppressWarnings("NullAway.Init") // set by picocli
    TrimCommand() {}

    @Override
    public Integer call() {
        if ((upTo < 0) == (keepLast < 0)) {
            throw new ParameterException(
                    spec.commandLine(),
                    "one of --up-to and --keep-last is needed, with a number from 0");
        }
        Terminal terminal = ridgeline.terminal();
        try (RidgelineClient client = server.connect(terminal)) {
            StreamRange before = client.range(stream, partitionKey);
            if (before.lastVersion() < 0) {
                throw new UserError(
                        "NOT_FOUND",
                        "stream '" + stream + "' has no events; check its name and --partition-key",
                        Map.of("stream", stream));
            }
            // A fixed version, so that exactly the events in the question are deleted.
            long last =
                    upTo < 0
                            ? before.lastVersion() - keepLast
                            : Math.min(upTo, before.lastVersion());
            long deleted = Math.max(0, last + 1 - before.firstVersion());
            if (deleted > 0) {
                requireConsent(
                        terminal,
                        "delete %,d of the %,d events of '%s' for good"
                                .formatted(deleted, before.count(), stream));
                client.trim(stream).partitionKey(partitionKey).upTo(last).send();
            }
            print(terminal, deleted, before.firstVersion() + deleted);
        }
        return 0;
    }

    private void requireConsent(Terminal terminal, String action) {
        if (yes) {
            return;
        }
        if (common.json || !terminal.canAsk()) {
            throw new ParameterException(spec.commandLine(), "add --yes to " + action);
        }
        if (!terminal.confirm("Really " + action + "?")) {
            throw new UserError("CANCELLED", "nothing was deleted", Map.of());
        }
    }

    private void print(Terminal terminal, long deleted, long firstVersion) {
        if (common.json) {
            JsonLines lines = new JsonLines(terminal.out());
            lines.fields(new TreeMap<>(Map.of("deleted", deleted, "firstVersion", firstVersion)));
            lines.flush();
        } else {
            terminal.line(
                    terminal.outStyle().good("trimmed: ")
                            + "%,d events; the stream begins at version %d"
                                    .formatted(deleted, firstVersion));
        }
    }
}
