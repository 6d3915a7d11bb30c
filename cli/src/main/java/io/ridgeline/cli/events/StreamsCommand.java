package io.ridgeline.cli.events;

import io.ridgeline.admin.json.ClientJson;
import io.ridgeline.admin.json.JsonLines;
import io.ridgeline.cli.command.ClientCommand;
import io.ridgeline.cli.command.Converters;
import io.ridgeline.cli.command.Prefix;
import io.ridgeline.cli.output.Progress;
import io.ridgeline.cli.output.Table;
import io.ridgeline.cli.output.Terminal;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.StreamPage;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "streams",
        description = "List streams, with their last versions.",
        footer = {"", "The list is ordered by name, and comes from an index."})
public final class StreamsCommand extends ClientCommand {
    private static final int PAGE_STREAMS = 1_000;

    @Option(
            names = "--prefix",
            paramLabel = "PREFIX",
            converter = Converters.Prefixes.class,
            description = "Only streams whose names begin with this, as in orders- or 'orders-*'.")
    @Nullable Prefix prefix;

    @Option(names = "--limit", paramLabel = "N", description = "At most this number of streams.")
    long limit = Long.MAX_VALUE;

    @Option(
            names = "--page-token",
            paramLabel = "TOKEN",
            description = "Continue a list that --limit has ended.")
    String pageToken = "";

    @Override
    public Integer call() {
        if (limit < 1) {
            throw usage("--limit must be at least 1");
        }
        Terminal terminal = terminal();
        List<StreamPage.Summary> unprinted = new ArrayList<>();
        String token = pageToken;
        long left = limit;
        try (RidgelineClient client = connect();
                Progress progress = Progress.start(terminal, !common.json, "streams found")) {
            String beginning = prefix == null ? "" : prefix.shortest();
            do {
                StreamPage page =
                        client.streams(beginning, token, (int) Math.min(left, PAGE_STREAMS));
                token = page.nextPageToken();
                left -= page.streams().size();
                unprinted.addAll(page.streams());
                progress.add(page.streams().size());
                // Short pages share a table.
                if (common.json || unprinted.size() >= PAGE_STREAMS) {
                    progress.printing(() -> print(terminal, unprinted));
                    unprinted.clear();
                }
            } while (left > 0 && !token.isEmpty());
        }
        print(terminal, unprinted);
        if (!token.isEmpty()) {
            terminal.err().println("continue with --page-token " + token);
        } else if (left == limit && !common.json) {
            terminal.line("no streams");
        }
        return 0;
    }

    private void print(Terminal terminal, List<StreamPage.Summary> streams) {
        if (common.json) {
            JsonLines lines = new JsonLines(terminal.out());
            streams.forEach(each -> lines.print(ClientJson.of(each)));
            lines.flush();
        } else if (!streams.isEmpty()) {
            Table table = new Table("stream", "partition", "last version", "events", "last change");
            for (StreamPage.Summary each : streams) {
                String name =
                        each.partitionKey().equals(each.stream())
                                ? each.stream()
                                : "%s (key %s)".formatted(each.stream(), each.partitionKey());
                table.row(
                        name,
                        each.partition(),
                        each.lastVersion(),
                        "%,d".formatted(each.events()),
                        each.lastChange().truncatedTo(ChronoUnit.SECONDS));
            }
            terminal.print(table);
        }
        terminal.flush();
    }
}
