package io.ridgeline.cli.events;

import io.ridgeline.cli.command.ClientCommand;
import io.ridgeline.cli.command.Converters;
import io.ridgeline.cli.command.TimeOptions;
import io.ridgeline.cli.output.Progress;
import io.ridgeline.cli.output.Terminal;
import io.ridgeline.client.EventIterator;
import io.ridgeline.client.Position;
import io.ridgeline.client.Query;
import io.ridgeline.client.Read;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "read",
        description = "Print existing events.",
        footer = {
            "",
            "--from is inclusive: a version with --stream, a sequence with --partition or --partition-key, "
                    + "or a sequence in every partition with --all. Without --limit, all events are "
                    + "printed."
        })
public final class ReadCommand extends ClientCommand {
    @Mixin SourceOptions source = new SourceOptions();

    @Option(
            names = "--from",
            paramLabel = "N|POSITION",
            converter = Converters.Start.class,
            description =
                    "The first version, sequence, or offset of a key; or the position after which to begin.")
    @Nullable String from;

    @Mixin OrderOptions order = new OrderOptions();

    @Option(names = "--limit", paramLabel = "N", description = "The maximum number of events.")
    @Nullable String limit;

    @Option(names = "--backward", description = "Print the newest events first.")
    boolean backward;

    @Option(
            names = "--local",
            description =
                    "Print what the node has, also without a quorum. Acknowledged events may be missing. Implies --no-ordered.")
    boolean local;

    @Option(
            names = "--since",
            paramLabel = "TIME",
            converter = Converters.Time.class,
            description = "Only events from this time on, such as 2026-12-24T18:00:00Z.")
    TimeOptions.@Nullable Value since;

    @Mixin TimeOptions times = new TimeOptions();

    @Override
    public Integer call() {
        Source what = source.source();
        boolean all = what instanceof Source.Everything;
        if (backward && what instanceof Source.OneKey) {
            throw source.wrong("--backward needs --stream, --partition or --all");
        } else if (backward && all && from != null) {
            throw source.wrong(
                    "--all --backward cannot begin at --from; use --after-ordinal, --from-time or --from-checkpoint");
        }
        boolean isOrdered = order.check(source, from != null, !local);
        Position after = from != null && from.contains(":") ? Position.parse(from) : null;
        if (backward && after != null) {
            throw source.wrong("--backward needs a number in --from, not a position");
        }
        long first = from == null || after != null ? -1 : source.number("--from", from);
        long count = limit == null ? -1 : source.number("--limit", limit);
        Terminal terminal = terminal();
        Instant earliest = since == null ? null : times.resolve("--since", since, terminal);
        Instant committed =
                order.time == null ? null : times.resolve("--from-time", order.time, terminal);
        try (RidgelineClient client = connect()) {
            Read read = client.read(what);
            if (local) {
                read.local();
            }
            if (isOrdered) {
                read.ordered();
            } else {
                read.unordered();
            }
            if (backward) {
                read.backward();
            }
            if (order.checkpoint != null) {
                read.fromCheckpoint(order.checkpoint);
            } else if (order.ordinal != null) {
                read.afterOrdinal(order.ordinal);
            } else if (committed != null) {
                read.fromTime(committed);
            } else if (after != null) {
                read.after(after);
            } else if (first >= 0 && all) {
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
            if (source.readsErasureNotices()) {
                read.erasureNotices();
            }
            if (earliest != null) {
                read.since(earliest);
            }
            if (count >= 0) {
                read.limit(count);
            }
            boolean isWholeStream =
                    what instanceof Source.OneStream
                            && !backward
                            && source.types.isEmpty()
                            && source.tags.isEmpty()
                            && since == null;
            print(read, isWholeStream ? first : -1, isOrdered && count > 0, terminal);
        }
        return 0;
    }

    /// @param firstVersion the version that must come first unless it was trimmed; -1 for any
    /// @param isPage whether to tell the checkpoint for the next events
    private void print(Read read, long firstVersion, boolean isPage, Terminal terminal) {
        EventPrinter printer = new EventPrinter(terminal, common.json);
        String checkpoint;
        try (Progress progress = Progress.start(terminal, !common.json, "events found");
                EventIterator events = read.iterator()) {
            progress.flushWith(printer::flush);
            for (long count = 0; events.hasNext(); count++) {
                RecordedEvent event = events.next();
                if (count == 0 && firstVersion >= 0 && event.version() > firstVersion) {
                    terminal.warn(
                            "TRIMMED",
                            "the events of stream '%s' before version %d were trimmed"
                                    .formatted(event.stream(), event.version()));
                }
                progress.printing(() -> printer.print(event));
                progress.add(1);
            }
            checkpoint = isPage ? events.checkpoint() : "";
        } finally {
            printer.flush();
        }
        if (!checkpoint.isEmpty()) {
            terminal.note("continue with --from-checkpoint " + checkpoint);
        }
    }
}
