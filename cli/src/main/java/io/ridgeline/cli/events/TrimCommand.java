package io.ridgeline.cli.events;

import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.cli.command.ClientCommand;
import io.ridgeline.cli.command.Confirmation;
import io.ridgeline.cli.output.UserError;
import io.ridgeline.client.Expect;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.StreamRange;
import io.ridgeline.client.Trim;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "trim",
        description = "Delete the oldest events of a stream.",
        footer = {
            "",
            "This cannot be undone. Subscribers that lag do not get the deleted events, but consumer groups do. The versions of the stream continue."
        })
public final class TrimCommand extends ClientCommand {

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

    @Option(
            names = "--tombstone",
            description = "Delete all events, and refuse appends to the stream for good.")
    boolean tombstone;

    @Option(
            names = "--force",
            description =
                    "Free the space without waiting for consumer groups, also that of earlier trims. A group that loses events reports a gap.")
    boolean force;

    @Mixin Confirmation confirmation = new Confirmation();

    @Override
    public Integer call() {
        if (tombstone ? upTo >= 0 || keepLast >= 0 : (upTo < 0) == (keepLast < 0)) {
            throw usage(
                    "one of --up-to and --keep-last is needed, with a number from 0, or else --tombstone");
        }
        try (RidgelineClient client = connect()) {
            StreamRange before = client.range(stream, partitionKey);
            if (before.lastVersion() < 0) {
                throw new UserError(
                        "NOT_FOUND",
                        "stream '" + stream + "' has no events; check its name and --partition-key",
                        Map.of("stream", stream));
            }
            if (tombstone) {
                return close(client, before);
            }
            // A fixed version, so that exactly the events in the question are deleted.
            long last =
                    upTo < 0
                            ? before.lastVersion() - keepLast
                            : Math.min(upTo, before.lastVersion());
            long deleted = Math.max(0, last + 1 - before.firstVersion());
            long firstVersion = before.firstVersion() + deleted;
            JsonFields result =
                    new JsonFields().put("deleted", deleted).put("firstVersion", firstVersion);
            if (deleted > 0 || (force && last >= 0) || confirmation.dryRun) {
                if (!confirm(
                        confirmation,
                        "delete %,d of the %,d events of '%s' for good"
                                .formatted(deleted, before.count(), stream),
                        result)) {
                    return 0;
                }
                trim(client).upTo(last).send();
            }
            print(
                    "trimmed",
                    "%,d events; the stream begins at version %d".formatted(deleted, firstVersion),
                    result);
        }
        return 0;
    }

    private Trim trim(RidgelineClient client) {
        Trim trim = client.trim(stream).partitionKey(partitionKey);
        return force ? trim.force() : trim;
    }

    private int close(RidgelineClient client, StreamRange before) {
        JsonFields result =
                new JsonFields()
                        .put("deleted", before.count())
                        .put("firstVersion", before.lastVersion() + 1);
        if (force || confirmation.dryRun || !client.isDeleted(stream, partitionKey)) {
            if (!confirm(
                    confirmation,
                    "delete all %,d events of '%s', and close it for good"
                            .formatted(before.count(), stream),
                    result)) {
                return 0;
            }
            trim(client).tombstone().expect(Expect.version(before.lastVersion())).send();
        }
        print(
                "deleted",
                "%,d events; the stream is closed for good".formatted(before.count()),
                result);
        return 0;
    }
}
