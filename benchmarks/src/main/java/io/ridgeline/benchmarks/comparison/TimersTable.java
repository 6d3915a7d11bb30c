package io.ridgeline.benchmarks.comparison;

import io.ridgeline.benchmarks.process.Processes;
import io.ridgeline.client.Append;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.Subscription;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/// Measures timers against their targets. Each timer has a stream of its own.
final class TimersTable {
    private static final int NODES = 3;
    private static final int PENDING = 1_000_000;
    private static final int BACKLOG = 100_000;
    private static final int PUNCTUAL = 2_000;
    private static final int CALLERS = 16;
    private static final int STREAM_EVENTS = 10;
    private static final int IN_FLIGHT = 2_000;
    private static final int TURNS = 3;
    private static final Duration TURN = Duration.ofSeconds(5);
    private static final Duration WARM_UP = Duration.ofSeconds(40);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final Duration PATIENCE = Duration.ofMinutes(10);

    /// More than a minute, so that it includes a lookup in the index.
    private static final Duration PUNCTUAL_SPAN = Duration.ofSeconds(70);

    private static final String FIRED = "ridgeline_timers_fired_total";

    private final Path root;
    private final Path folder;
    private final AtomicLong carts = new AtomicLong();
    private final StringBuilder rows =
            new StringBuilder(
                    "| | measured | compared with | result | target |\n| --- | --- | --- | --- | --- |\n");
    private double backlogSeconds;

    private interface Condition {
        boolean holds() throws IOException;
    }

    TimersTable(Path root, Path folder) {
        this.root = root;
        this.folder = folder;
    }

    /// {@return the table in Markdown}
    String measure() throws IOException {
        double withTimers = liveMebibytes("timers", true);
        double withEvents = liveMebibytes("events", false);
        add(
                "live heap of a node with a million pending timers, compared with one with a million events",
                "%.0f MiB",
                withTimers,
                withEvents,
                "fits the default heap");
        try (RidgelineCluster cluster = start("cluster", NODES);
                RidgelineClient client = cluster.connect()) {
            send(PENDING, i -> pending(client, i));
            measureLateness(client);
            compareBacklog(cluster, client);
        }
        return rows.toString();
    }

    private RidgelineCluster start(String name, int nodes) throws IOException {
        return RidgelineCluster.trained(
                root, Files.createDirectory(folder.resolve(name)), nodes, 1);
    }

    private double liveMebibytes(String name, boolean setsTimers) throws IOException {
        try (RidgelineCluster node = start(name, 1);
                RidgelineClient client = node.connect()) {
            send(
                    PENDING,
                    i ->
                            setsTimers
                                    ? pending(client, i)
                                    : client.append("order-" + i).event("Placed", "{}"));
            return node.liveHeapBytes() / (double) (1 << 20);
        }
    }

    /// {@return a timer that is due in 1 to 30 days}
    private static Append pending(RidgelineClient client, int number) {
        return client.append("order-" + number)
                .timer("payment", Duration.ofDays(1).plusMillis(2_500L * number), "PaymentDue");
    }

    private static void send(int count, IntFunction<Append> append) {
        Queue<CompletableFuture<?>> open = new ArrayDeque<>();
        for (int i = 0; i < count; i++) {
            open.add(append.apply(i).sendAsync());
            if (open.size() == IN_FLIGHT) {
                open.remove().join();
            }
        }
        open.forEach(CompletableFuture::join);
    }

    /// The lateness ends when a subscriber has the event.
    private void measureLateness(RidgelineClient client) throws IOException {
        Instant first = Instant.now().plusSeconds(10);
        IntFunction<Instant> dueAt =
                i -> first.plus(PUNCTUAL_SPAN.multipliedBy(i).dividedBy(PUNCTUAL));
        Map<Integer, Long> millis = new ConcurrentHashMap<>();
        try (Subscription _ =
                client.subscribe(Source.all())
                        .unordered()
                        .type("Punctual")
                        .start(event -> {
                            int number = Integer.parseInt(event.stream().replace("punctual-", ""));
                            millis.put(
                                    number,
                                    Duration.between(dueAt.apply(number), Instant.now())
                                            .toMillis());
                        })) {
            send(
                    PUNCTUAL,
                    i -> client.append("punctual-" + i).timer("t", dueAt.apply(i), "Punctual"));
            await(() -> millis.size() == PUNCTUAL);
        }
        List<Long> sorted = millis.values().stream().sorted().toList();
        if (sorted.getFirst() < 0) {
            throw new IOException("a timer has fired %d ms early".formatted(-sorted.getFirst()));
        }
        add(
                "p99 of the lateness on an idle cluster, compared with the median",
                "%.0f ms",
                sorted.get(PUNCTUAL * 99 / 100),
                sorted.get(PUNCTUAL / 2),
                "at most 1,000 ms");
    }

    private void compareBacklog(RidgelineCluster cluster, RidgelineClient client)
            throws IOException {
        Measurement _ = commandsFor(cluster, client, WARM_UP);
        List<Measurement> medians =
                Turns.take(
                        "commands in a backlog, usual ones",
                        TURNS,
                        round -> commandsInBacklog(cluster, client, round),
                        _ -> commandsFor(cluster, client, TURN.multipliedBy(2)));
        add(
                "commands while 100,000 timers are due, which takes %.0f s, compared with the usual rate"
                        .formatted(backlogSeconds / TURNS),
                "%,.0f/s",
                medians.getFirst().perSecond(),
                medians.getLast().perSecond(),
                "at least 0.5");
    }

    /// Both sides ask for the metrics equally often.
    private Measurement commandsFor(RidgelineCluster cluster, RidgelineClient client, Duration time)
            throws IOException {
        Instant end = Instant.now().plus(time);
        return commandsUntil(
                client, () -> cluster.counter(FIRED) >= 0 && Instant.now().isAfter(end));
    }

    private Measurement commandsInBacklog(
            RidgelineCluster cluster, RidgelineClient client, int round) throws IOException {
        double goal = cluster.counter(FIRED) + BACKLOG;
        Instant dueAt = Instant.now().plusSeconds(30);
        send(BACKLOG, i -> client.append("backlog-" + round + "-" + i).timer("t", dueAt, "Due"));
        if (Instant.now().isAfter(dueAt)) {
            throw new IOException("setting the timers has taken beyond their due time");
        }
        Processes.pause(Duration.between(Instant.now(), dueAt));
        Measurement commands = commandsUntil(client, () -> cluster.counter(FIRED) >= goal);
        backlogSeconds += Duration.between(dueAt, Instant.now()).toMillis() / 1e3;
        return commands;
    }

    /// Each command loads a short stream, and appends to it.
    private Measurement commandsUntil(RidgelineClient client, Condition isOver) throws IOException {
        AtomicBoolean stops = new AtomicBoolean();
        AtomicLong commands = new AtomicLong();
        long began = System.nanoTime();
        List<CompletableFuture<Void>> callers =
                Stream.generate(() ->
                                CompletableFuture.runAsync(
                                        () -> call(client, stops, commands),
                                        task -> Thread.ofPlatform().start(task)))
                        .limit(CALLERS)
                        .toList();
        try {
            await(isOver);
            return new Measurement(commands.get() * 1e9 / (System.nanoTime() - began), 0);
        } finally {
            stops.set(true);
            callers.forEach(CompletableFuture::join);
        }
    }

    private void call(RidgelineClient client, AtomicBoolean stops, AtomicLong commands) {
        String stream = "";
        for (int count = 0; !stops.get(); count++) {
            stream = count % STREAM_EVENTS == 0 ? "cart-" + carts.incrementAndGet() : stream;
            long loaded = AgedStore.count(client, Source.stream(stream));
            client.append(stream).event("ItemAdded", "{\"item\":" + loaded + "}").send();
            commands.incrementAndGet();
        }
    }

    private static void await(Condition condition) throws IOException {
        Instant end = Instant.now().plus(PATIENCE);
        while (!condition.holds()) {
            if (Instant.now().isAfter(end)) {
                throw new IOException("timers have not fired within " + PATIENCE);
            }
            Processes.pause(POLL_INTERVAL);
        }
    }

    private void add(String name, String format, double ours, double theirs, String target) {
        rows.append(
                "| %s | %s | %s | %.2f | %s |\n"
                        .formatted(
                                name,
                                format.formatted(ours),
                                format.formatted(theirs),
                                ours / theirs,
                                target));
    }
}
