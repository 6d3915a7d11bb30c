package io.ridgeline.cli;

import io.ridgeline.client.EventHandler;
import io.ridgeline.client.Position;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.Subscription;
import io.ridgeline.client.SubscriptionBuilder;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

@Command(
        name = "subscribe",
        description = "Print existing events, and then new ones as they arrive.",
        footer = {
            "",
            "Resumes by itself after a lost connection. Runs until it is stopped, unless "
                    + "--count or --until-live is given, or the --partition is split or merged."
        })
final class SubscribeCommand implements Callable<Integer> {
    @ParentCommand Ridgeline ridgeline;
    @Mixin CommonOptions common = new CommonOptions();
    @Mixin ServerOptions server = new ServerOptions();
    @Mixin SourceOptions source = new SourceOptions();

    @Option(
            names = "--from",
            paramLabel = "N|start|end",
            defaultValue = "start",
            description = "start, end, or a version or sequence as for 'read' (${DEFAULT-VALUE}).")
    String from = "start";

    @Option(
            names = "--prefix",
            paramLabel = "P",
            description = "Only streams with this prefix; can be repeated for alternatives.")
    List<String> prefixes = List.of();

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "The name under which operators see the subscription.")
    String name = "";

    @Option(names = "--count", paramLabel = "N", description = "Stop after this many events.")
    @Nullable String count;

    @Option(
            names = "--until-live",
            description = "Stop when all existing events have been printed.")
    boolean untilLive;

    @SuppressWarnings("NullAway.Init") // set by picocli
    SubscribeCommand() {}

    @Override
    public Integer call() throws Exception {
        Source what = source.source();
        long first = from.equals("start") || from.equals("end") ? 0 : source.number("--from", from);
        long most = count == null ? Long.MAX_VALUE : source.number("--count", count);
        if (most == 0) {
            return 0;
        }
        Terminal terminal = ridgeline.terminal();
        try (RidgelineClient client = server.connect(terminal)) {
            SubscriptionBuilder builder = client.subscribe(what).name(name);
            if (from.equals("end")) {
                builder.fromEnd();
            } else if (what instanceof Source.Everything) {
                builder.after(SourceOptions.before(client, first));
            } else {
                builder.from(first);
            }
            prefixes.forEach(builder::streamPrefix);
            source.types.forEach(builder::type);
            source.tags.forEach(tag -> builder.tag(tag.key(), tag.value()));
            Printing printing =
                    new Printing(terminal, common.json, most, untilLive);
            try (Subscription subscription = builder.start(printing)) {
                var _ = printing.end.thenRun(subscription::close);
                subscription.done().get();
            }
        } catch (ExecutionException e) {
            throw e.getCause() instanceof Exception cause ? cause : e;
        }
        return 0;
    }

    /// Prints events until the requested number is reached.
    private static final class Printing implements EventHandler {
        final java.util.concurrent.CompletableFuture<@Nullable Void> end =
                new java.util.concurrent.CompletableFuture<>();
        private final Terminal terminal;
        private final EventPrinter printer;
        private final boolean untilLive;
        private long remaining;

        Printing(Terminal terminal, boolean json, long most, boolean untilLive) {
            this.terminal = terminal;
            this.printer = new EventPrinter(terminal, json);
            this.remaining = most;
            this.untilLive = untilLive;
        }

        @Override
        public void onEvent(RecordedEvent event) {
            if (remaining > 0) {
                remaining--;
                printer.print(event);
            }
        }

        @Override
        public void onEvents(List<RecordedEvent> events) {
            events.forEach(this::onEvent);
            // Flush after each batch, so that no event waits in a buffer for the next one.
            printer.flush();
            if (remaining == 0) {
                end.complete(null);
            }
        }

        /// Standard output has only events, so that it can be imported.
        @Override
        public void onPartitionEnded(int partition, List<Integer> children) {
            terminal.err()
                    .println(
                            "partition %d has ended; its keys continue in %s"
                                    .formatted(partition, PartitionNumbers.list(children)));
        }

        @Override
        public void onCaughtUp(Position position) {
            if (untilLive) {
                end.complete(null);
            }
        }
    }
}
