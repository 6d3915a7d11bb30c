package io.ridgeline.cli.group;

import io.ridgeline.admin.GroupText;
import io.ridgeline.admin.json.GroupJson;
import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.cli.output.Table;
import io.ridgeline.cli.output.Units;
import io.ridgeline.client.Groups;
import io.ridgeline.client.ParkedStream;
import io.ridgeline.client.RidgelineClient;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "parked",
        description = "List the parked streams of a group, with their errors.",
        footer = {
            "",
            "A stream is parked once an event has failed too often. Its later events wait for 'group retry' or 'group skip'. A group by event parks single events instead."
        })
final class ParkedCommand extends GroupSubcommand {
    private static final int STREAMS_MAX = 1_000;

    @Option(
            names = "--limit",
            paramLabel = "N",
            description =
                    "Print a page of this many streams, and the token of the next one on standard error; by default all.")
    int limit = STREAMS_MAX;

    @Option(names = "--page", paramLabel = "TOKEN", description = "Continue after an earlier page.")
    String pageToken = "";

    @Override
    public Integer call() {
        int streams = within("--limit", limit, STREAMS_MAX);
        List<ParkedStream> parked = new ArrayList<>();
        String next = pageToken;
        try (RidgelineClient client = connect()) {
            do {
                Groups.ParkedPage page = client.groups().parked(name, next, streams);
                parked.addAll(page.streams());
                next = page.nextPageToken();
            } while (!next.isEmpty()
                    && !spec.commandLine().getParseResult().hasMatchedOption("--limit"));
        }
        if (common.json) {
            parked.forEach(each -> printJson(GroupJson.of(each)));
        } else if (parked.isEmpty()) {
            printLine("no parked streams");
        } else {
            terminal().print(table(parked));
        }
        terminal().flush();
        if (!next.isEmpty()) {
            terminal()
                    .err()
                    .println(
                            common.json
                                    ? new JsonFields().put("page", next).toString()
                                    : "continue with --page " + next);
        }
        return 0;
    }

    static Table table(List<ParkedStream> streams) {
        Table table = new Table("stream", "version", "attempts", "parked at", "error");
        for (ParkedStream each : streams) {
            table.row(
                    GroupText.withKey(each.stream(), each.partitionKey()),
                    each.version(),
                    each.attempts(),
                    Units.time(each.parkedAt().toEpochMilli()),
                    each.error().replaceAll("\\s+", " "));
        }
        return table;
    }
}
