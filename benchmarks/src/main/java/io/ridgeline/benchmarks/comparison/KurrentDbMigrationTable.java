package io.ridgeline.benchmarks.comparison;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.kurrent.dbclient.KurrentDBClient;
import io.kurrent.dbclient.KurrentDBConnectionString;
import io.kurrent.dbclient.ResolvedEvent;
import io.kurrent.dbclient.SubscribeToAllOptions;
import io.kurrent.dbclient.SubscribeToStreamOptions;
import io.kurrent.dbclient.Subscription;
import io.kurrent.dbclient.SubscriptionFilter;
import io.kurrent.dbclient.SubscriptionListener;
import io.ridgeline.benchmarks.process.Processes;
import io.ridgeline.client.Appender;
import io.ridgeline.client.RidgelineClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Measures what a move from KurrentDB needs: the replay of a category, and the import. A node of
/// Ridgeline stands in for KurrentDB as the source. Each event is in another stream than the one
/// before.
final class KurrentDbMigrationTable {
    private static final int TURNS = 3;
    private static final int EVENTS = 200_000;

    /// Each block of events has its own streams.
    private static final int BLOCK_EVENTS = 20_000;

    private static final int BLOCK_STREAMS = 1_000;
    private static final String DATA = '"' + "x".repeat(254) + '"';

    private final Path root;
    private final Path folder;

    /// @param folder an empty directory
    KurrentDbMigrationTable(Path root, Path folder) {
        this.root = root;
        this.folder = folder;
    }

    /// {@return the table in Markdown}
    String measure() throws IOException {
        try (RidgelineCluster source = RidgelineCluster.trained(root, newFolder(), 1, 0)) {
            String url = "kurrentdb://" + source.servers() + "?tls=false";
            fill(source, 0, BLOCK_EVENTS);
            // This import is too slow for all events.
            Measurement waiting = importFrom(url, BLOCK_EVENTS, "--sequential");
            fill(source, BLOCK_EVENTS, EVENTS);
            List<Measurement> replays = replays(url);
            List<Measurement> imports =
                    List.of(
                            waiting,
                            importFrom(url, EVENTS),
                            importFrom(url, EVENTS, "--unordered"));
            return "| work | events per second | ratio |\n| --- | --- | --- |\n"
                    + row("replay of `$all` with a prefix", replays, 0)
                    + row("replay of `$ce-` for that prefix, with resolved links", replays, 1)
                    + row("import with `--sequential`", imports, 0)
                    + row("import", imports, 1)
                    + row("import with `--unordered`", imports, 2);
        }
    }

    private static String row(String name, List<Measurement> sides, int side) {
        double rate = sides.get(side).perSecond();
        return "| %s | %,.0f | %.2f |%n".formatted(name, rate, rate / sides.getFirst().perSecond());
    }

    private Path newFolder() throws IOException {
        return Files.createTempDirectory(folder, "node");
    }

    private static void fill(RidgelineCluster node, int first, int end) {
        try (RidgelineClient client = node.connect();
                Appender appender = client.appender()) {
            for (int i = first; i < end; i++) {
                String stream = "order-" + i / BLOCK_EVENTS + "-" + i % BLOCK_STREAMS;
                appender.add(client.append(stream).event("Placed", DATA));
            }
        }
    }

    private static List<Measurement> replays(String url) throws IOException {
        KurrentDBClient client =
                KurrentDBClient.create(KurrentDBConnectionString.parseOrThrow(url));
        SubscribeToAllOptions all =
                SubscribeToAllOptions.get()
                        .fromStart()
                        .filter(
                                SubscriptionFilter.newBuilder()
                                        .addStreamNamePrefix("order-")
                                        .build());
        SubscribeToStreamOptions links =
                SubscribeToStreamOptions.get().fromStart().resolveLinkTos();
        Turns.Side[] sides = {
            _ -> replay(listener -> client.subscribeToAll(listener, all)),
            _ -> replay(listener -> client.subscribeToStream("$ce-order", listener, links))
        };
        try {
            Turns.take("warm-up", 1, sides);
            return Turns.take("replays", TURNS, sides);
        } finally {
            client.shutdown().join();
        }
    }

    private static Measurement replay(
            Function<SubscriptionListener, CompletableFuture<Subscription>> subscribe) {
        AtomicInteger events = new AtomicInteger();
        CompletableFuture<Long> ended = new CompletableFuture<>();
        long began = System.nanoTime();
        Subscription subscription =
                subscribe
                        .apply(
                                new SubscriptionListener() {
                                    @Override
                                    public void onEvent(Subscription own, ResolvedEvent event) {
                                        if (events.incrementAndGet() == EVENTS) {
                                            ended.complete(System.nanoTime());
                                        }
                                    }

                                    @Override
                                    public void onCancelled(
                                            Subscription own, @Nullable Throwable cause) {
                                        ended.completeExceptionally(
                                                new IllegalStateException(
                                                        "a replay has ended early", cause));
                                    }
                                })
                        .join();
        double perSecond = EVENTS * 1e9 / (ended.join() - began);
        subscription.stop();
        return new Measurement(perSecond, 0);
    }

    /// Imports into a new node with one bucket, as the nodes of a cluster have.
    private Measurement importFrom(String url, int events, String... options) throws IOException {
        try (RidgelineCluster target =
                new RidgelineCluster(root, newFolder(), 1, 0, 0, "-Dridgeline.buckets=1")) {
            List<String> command =
                    new ArrayList<>(
                            List.of(root.resolve("ridgeline").toString(), "import", "--json"));
            command.addAll(List.of("--server", target.servers(), "--from", "kurrentdb", url));
            command.addAll(List.of(options));
            JsonNode result = new ObjectMapper().readTree(Processes.run(command));
            if (result.path("verified").asInt() != events) {
                throw new IOException("an import lacks events: " + result);
            }
            return new Measurement(events / result.path("seconds").asDouble(), 0);
        }
    }
}
