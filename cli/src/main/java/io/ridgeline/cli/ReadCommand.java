package io.ridgeline.cli;

import io.ridgeline.client.EventIterator;
import io.ridgeline.client.Query;
import io.ridgeline.client.Read;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

@Command(
        name = "read",
        description = "Print existing events.",
        footer = {
            "",
            "--from is inclusive: a version with --stream, a sequence with --partition or --partition-key, "
                    + "or a sequence in every partition with --all. Without --limit, all events are "
                    + "printed."
        })
final class ReadCommand implements Callable<Integer> {
    @ParentCommand Ridgeline ridgeline;
    @Mixin CommonOptions common = new CommonOptions();
    @Mixin ServerOptions server = new ServerOptions();
    @Mixin SourceOptions source = new SourceOptions();

    @Option(names = "--from", paramLabel = "N", description = "The first version, sequence, or offset of a key.")
    @Nullable String from;

    @Option(names = "--limit", paramLabel = "N", description = "The maximum number of events.")
    @Nullable String limit;

    @Option(names = "--backward", description = "Print the newest events first.")
    boolean backward;

    @Option(
            names = "--since",
            paramLabel = "TIME",
            description = "Only events from this time on, such as 2026-12-24T18:00:00Z.")
    @Nullable Instant since;

    @SuppressWarnings("NullAway.Init") // set by picocli
    ReadCommand() {}

    @Override
    public Integer call() {
        Source what = source.source();
        boolean all = what instanceof Source.Everything;
        if (backward && (all || what instanceof Source.OneKey)) {
            throw source.wrong("--backward needs --stream or --partition");
        }
        long first = from == null ? -1 : source.number("--from", from);
        long count = limit == null ? -1 : source.number("--limit", limit);
        Terminal terminal = ridgeline.terminal();
        try (RidgelineClient client = server.connect(terminal)) {
            Read read = client.read(what);
            if (backward) {
                read.backward();
            }
            if (first >= 0 && all) {
                read.after(SourceOptions.before(client, first));
            } else if (first >= 0) {
                read.from(first);
            }
            if (!source.types.isEmpty() || !source.tags.isEmpty()) {
                read.matching(
                        new Query(
                                List.of(
                                        new Query.Item(
                                                Set.copyOf(source.types),
                                                Set.copyOf(source.tags)))));
            }
            if (since != null) {
                read.since(since);
            }
            if (count >= 0) {
                read.limit(count);
            }
            EventPrinter printer = new EventPrinter(terminal, common.json);
            try (EventIterator events = read.iterator()) {
                while (events.hasNext()) {
                    printer.print(events.next());
                }
            } finally {
                printer.flush();
            }
        }
        return 0;
    }
}
