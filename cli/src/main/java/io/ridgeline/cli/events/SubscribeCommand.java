package io.ridgeline.cli.events;

import io.ridgeline.admin.PartitionNumbers;
import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.cli.command.ClientCommand;
import io.ridgeline.cli.command.Converters;
import io.ridgeline.cli.command.Prefix;
import io.ridgeline.cli.command.TimeOptions;
import io.ridgeline.cli.output.Terminal;
import io.ridgeline.client.EventHandler;
import io.ridgeline.client.Position;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.Subscription;
import io.ridgeline.client.SubscriptionBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "subscribe",
        description = "Print existing events, and then new ones as they arrive.",
        footer = {
            "",
            "Resumes by itself after a lost connection. Runs until it is stopped, unless "
                    + "--count or --until-live is given, or the --partition is split or merged.",
            "",
            "At its end, it prints the position for --from, or with --all the checkpoint for --from-checkpoint, on standard error; with --json, only if it is stopped by a signal. Scripts should use --checkpoint-file."
        })
public final class SubscribeCommand extends ClientCommand {
    /// The time that a signal leaves for the last checkpoint.
    private static final Duration STOP_TIME = Duration.ofSeconds(5);

    @Mixin SourceOptions source = new SourceOptions();

    @Option(
            names = "--from",
            paramLabel = "N|POSITION|start|end",
            converter = Converters.Start.class,
            defaultValue = "start",
            description =
                    "start, end, or a version, sequence or position as for 'read' (${DEFAULT-VALUE}).")
    String from = "start";

    @Mixin OrderOptions order = new OrderOptions();

    @Mixin TimeOptions times = new TimeOptions();

    @Option(
            names = "--prefix",
            paramLabel = "PREFIX",
            converter = Converters.Prefixes.class,
            description = "Only streams with this prefix; can be repeated for alternatives.")
    List<Prefix> prefixes = List.of();

    @Option(
            names = "--checkpoint-file",
            paramLabel = "FILE",
            description =
                    "Keep the position in this file, and continue from it instead of --from. After a crash, the last events may be printed again.")
    @Nullable Path checkpointFile;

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

    @Override
    public Integer call() throws Exception {
        Source what = source.source();
        boolean isOrdered = order.check(source, !from.equals("start"), true);
        Position after = from.contains(":") ? Position.parse(from) : null;
        long first =
                after != null || from.equals("start") || from.equals("end")
                        ? 0
                        : source.number("--from", from);
        long most = count == null ? Long.MAX_VALUE : source.number("--count", count);
        if (most == 0) {
            return 0;
        }
        CheckpointFile file = checkpointFile == null ? null : new CheckpointFile(checkpointFile);
        Optional<Consumer<SubscriptionBuilder>> stored =
                file == null ? Optional.empty() : file.open(isOrdered);
        Terminal terminal = terminal();
        Instant committed =
                order.time == null ? null : times.resolve("--from-time", order.time, terminal);
        try (RidgelineClient client = connect()) {
            SubscriptionBuilder builder = client.subscribe(what).name(name).limit(most);
            if (!isOrdered) {
                builder.unordered();
            }
            if (stored.isPresent()) {
                stored.get().accept(builder);
            } else if (order.checkpoint != null) {
                builder.fromCheckpoint(order.checkpoint);
            } else if (order.ordinal != null) {
                builder.afterOrdinal(order.ordinal);
            } else if (committed != null) {
                builder.fromTime(committed);
            } else if (after != null) {
                builder.after(after);
            } else if (from.equals("end")) {
                builder.fromEnd();
            } else if (what instanceof Source.Everything) {
                builder.after(SourceOptions.before(client, first));
            } else {
                builder.from(first);
            }
            prefixes.forEach(each -> builder.streamPrefix(each.shortest()));
            source.types.forEach(builder::type);
            source.tags.forEach(tag -> builder.tag(tag.key(), tag.value()));
            if (source.readsErasureNotices()) {
                builder.erasureNotices();
            }
            follow(builder, new Printing(terminal, file));
        } catch (ExecutionException | CompletionException e) {
            throw e.getCause() instanceof Exception cause ? cause : e;
        }
        return 0;
    }

    private static void follow(SubscriptionBuilder builder, Printing printing)
            throws ExecutionException, InterruptedException {
        CompletableFuture<Boolean> reported = new CompletableFuture<>();
        AtomicBoolean isSignalled = new AtomicBoolean();
        Thread onSignal =
                new Thread(() -> {
                    isSignalled.set(true);
                    printing.end.complete(true);
                    reported.completeOnTimeout(false, STOP_TIME.toMillis(), TimeUnit.MILLISECONDS)
                            .join();
                });
        Runtime.getRuntime().addShutdownHook(onSignal);
        try (Subscription subscription = builder.start(printing)) {
            var _ = printing.end.thenRun(subscription::close);
            subscription.done().get();
            printing.report(subscription, isSignalled.get());
        } finally {
            reported.complete(true);
            try {
                Runtime.getRuntime().removeShutdownHook(onSignal);
            } catch (IllegalStateException _) {
                // The process is ending already.
            }
        }
    }

    /// Prints events, and then saves their position.
    private final class Printing implements EventHandler {
        final CompletableFuture<Boolean> end = new CompletableFuture<>();
        private final Terminal terminal;
        private final EventPrinter printer;
        private final @Nullable CheckpointFile file;

        /// The place of an ordered subscription; empty for others.
        private volatile String checkpoint = "";

        /// With `--all`, only the first trim is reported, since a replay can pass millions.
        private boolean hasWarnedOfTrim;

        Printing(Terminal terminal, @Nullable CheckpointFile file) {
            this.terminal = terminal;
            this.printer = new EventPrinter(terminal, common.json);
            this.file = file;
        }

        @Override
        public void onEvent(RecordedEvent event) {
            printer.print(event);
        }

        @Override
        public void onEvents(List<RecordedEvent> events) {
            events.forEach(this::onEvent);
            // Flush after each batch, so that no event waits in a buffer for the next one.
            printer.flush();
        }

        @Override
        public void onTrimmed(String stream) {
            if (source.all && hasWarnedOfTrim) {
                return;
            }
            hasWarnedOfTrim = true;
            terminal.warn(
                    "TRIMMED",
                    "the next events of stream '%s' were trimmed; continuing after them"
                            .formatted(stream));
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
        public void onCheckpoint(Position position) {
            if (file != null) {
                file.save(checkpoint.isEmpty() ? position.toString() : checkpoint);
            }
        }

        /// Saving waits for the disk, so it is left to the rarer [#onCheckpoint].
        @Override
        public void onOpaqueCheckpoint(String place) {
            checkpoint = place;
        }

        @Override
        public void onStalled(List<Integer> partitions) {
            if (partitions.isEmpty()) {
                terminal.note("the subscription continues");
            } else {
                terminal.warn(
                        "STALLED",
                        "waiting for %s %s, probably for lack of a quorum; see 'ridgeline health'"
                                .formatted(
                                        partitions.size() == 1 ? "partition" : "partitions",
                                        String.join(
                                                ", ",
                                                partitions.stream()
                                                        .map(Integer::toUnsignedString)
                                                        .toList())));
            }
        }

        @Override
        public void onCaughtUp(Position position) {
            onCheckpoint(position);
            if (untilLive) {
                end.complete(true);
            }
        }

        /// Saves or prints the position of a subscription that has ended.
        void report(Subscription subscription, boolean isSignalled) {
            if (!checkpoint.isEmpty()) {
                reportCheckpoint(subscription, isSignalled);
                return;
            }
            Position position;
            try {
                position = subscription.position();
            } catch (IllegalStateException _) {
                // It was stopped before it had begun.
                return;
            }
            if (file != null) {
                file.save(position.toString());
            } else if (position.partitions().isEmpty()) {
                return;
            } else if (common.json && isSignalled) {
                terminal.err().println(new JsonFields().put("position", position));
            } else {
                terminal.note("continue with --from " + position);
            }
        }

        private void reportCheckpoint(Subscription subscription, boolean isSignalled) {
            if (file != null) {
                file.save(checkpoint);
            } else if (common.json && isSignalled) {
                terminal.err()
                        .println(
                                new JsonFields()
                                        .put("checkpoint", checkpoint)
                                        .put("position", subscription.position()));
            } else {
                terminal.note("continue with --from-checkpoint " + checkpoint);
            }
        }
    }
}
