package io.ridgeline.benchmarks.comparison;

import io.ridgeline.benchmarks.comparison.Callers.Call;
import io.ridgeline.benchmarks.process.Tephra;
import io.ridgeline.benchmarks.process.ThreadUsage;
import io.ridgeline.benchmarks.process.ThreadUsage.Usage;
import io.ridgeline.client.RidgelineClient;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/// Compares commands, each a load and an append, with PostgreSQL and Tephra, and counts what they
/// cost in each kind of thread. With several nodes, PostgreSQL has a synchronous standby, and
/// Tephra, which does not replicate, is left out.
///
/// All stores read streams of the same length: the warm-up has streams of its own, and the peers
/// run as many commands as Ridgeline has in its turn.
final class CommandCostsTable {
    private static final String CLIENT = "client";
    private static final List<Integer> CALLERS = List.of(1, 16, Callers.MAX);
    private static final int SETUP_CALLERS = 16;
    private static final int TURNS = 3;

    /// The clients of the peers have little code to compile.
    private static final int PEER_WARM_UP_SECONDS_MAX = 4;

    private final Callers threads;
    private final int seconds;
    private final List<String> streams;
    private final List<String> warmUpStreams;

    /// Keeps the compiler from dropping the decoding.
    @SuppressWarnings("UnusedVariable")
    private int sink;

    /// @param servers the processes of each server, by its name
    private record Side(
            String name, CommandStore store, Map<String, List<ProcessHandle>> servers) {}

    /// @param usage by the name of the server or client, and the kind of thread
    private record Turn(long calls, double seconds, Map<String, SortedMap<String, Usage>> usage) {
        double perSecond() {
            return calls / seconds;
        }

        double perSecondOfBusiestServer() {
            return calls
                    * 1e9
                    / usage.entrySet().stream()
                            .filter(process -> !process.getKey().equals(CLIENT))
                            .mapToLong(process -> sum(process.getValue()).nanos())
                            .max()
                            .orElseThrow();
        }

        /// {@return whether a kind of thread costs at least 2 µs or 0.05 wake-ups per call}
        boolean isNotable(Usage kind) {
            return kind.nanos() >= 2_000 * calls || 20 * kind.wakeUps() >= calls;
        }

        String perCall(Usage total) {
            return "%.0f µs / %.1f"
                    .formatted(total.nanos() / 1e3 / calls, (double) total.wakeUps() / calls);
        }
    }

    /// @param seconds the length of a turn
    CommandCostsTable(Callers threads, int streams, int seconds) {
        this.threads = threads;
        this.seconds = seconds;
        this.streams = names("s-", streams);
        this.warmUpStreams = names("w-", streams / 2);
    }

    private static List<String> names(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
    }

    /// Starts the servers.
    ///
    /// @param folder an empty directory that the user `postgres` can access
    /// @return two tables in Markdown
    String measure(Path root, Path folder, int nodes, Path tephraProgram, int warmUpSeconds)
            throws IOException {
        try (PostgreSql postgres = new PostgreSql(folder, nodes > 1);
                Tephra tephra = nodes == 1 ? new Tephra(tephraProgram, folder) : null;
                RidgelineCluster cluster = new RidgelineCluster(root, folder, nodes, seconds, 0);
                RidgelineClient client = cluster.connect()) {
            postgres.sql("alter table events add created timestamptz default now()");
            CommandStore table = new CommandStore.InPostgreSql(postgres.connect(Callers.MAX));
            Side ours =
                    new Side(
                            "Ridgeline", new CommandStore.InRidgeline(client), cluster.processes());
            List<Side> peers = new ArrayList<>();
            peers.add(new Side("PostgreSQL", table, postgres.processes()));
            if (tephra != null) {
                peers.add(
                        new Side(
                                "Tephra",
                                new CommandStore.InTephra(tephra.connect(Callers.MAX)),
                                Map.of("Tephra", List.of(tephra.process()))));
            }
            for (Side peer : peers) {
                fill(peer.store);
            }
            postgres.sql("analyze events");
            // Otherwise the server would write these rows during the measurement.
            postgres.sql("checkpoint");
            for (Side peer : peers) {
                warmUp(peer.store, Math.min(warmUpSeconds, PEER_WARM_UP_SECONDS_MAX));
            }
            fill(ours.store);
            warmUp(ours.store, warmUpSeconds);
            String title = nodes == 1 ? "one node" : nodes + " nodes";
            return rates(title, ours, peers) + "\n" + costs(title, ours);
        }
    }

    private void fill(CommandStore store) throws IOException {
        for (List<String> names : List.of(streams, warmUpStreams)) {
            AtomicInteger next = new AtomicInteger();
            threads.repeat(
                    SETUP_CALLERS,
                    times(names.size()),
                    caller -> store.fill(caller, names.get(next.getAndIncrement())));
        }
    }

    /// A single caller takes other paths than many, and these must be compiled, too.
    private void warmUp(CommandStore store, double duration) throws IOException {
        for (int callers : CALLERS) {
            threads.repeat(
                    callers,
                    during(duration / CALLERS.size()),
                    command(store, warmUpStreams, callers));
        }
    }

    private Call command(CommandStore store, List<String> names, int callers) {
        return caller -> {
            String stream = names.get(own(names, caller, callers));
            store.append(caller, stream, load(store, caller, stream));
        };
    }

    private long load(CommandStore store, int caller, String stream)
            throws IOException, SQLException {
        int[] state = new int[2];
        long last =
                store.load(
                        caller,
                        stream,
                        digest -> {
                            state[0]++;
                            state[1] += digest;
                        });
        sink = state[1];
        if (state[0] < CommandStore.EVENTS) {
            throw new IOException(
                    "a load of %s has returned %d events".formatted(stream, state[0]));
        }
        return last;
    }

    /// {@return the index of a random stream that no other caller uses}
    private static int own(List<String> names, int caller, int callers) {
        return ThreadLocalRandom.current().nextInt(names.size() / callers) * callers + caller;
    }

    private static BooleanSupplier during(double duration) {
        long end = System.nanoTime() + (long) (duration * 1e9);
        return () -> System.nanoTime() - end < 0;
    }

    private static BooleanSupplier times(long calls) {
        AtomicLong left = new AtomicLong(calls);
        return () -> left.decrementAndGet() >= 0;
    }

    private Turn turn(Side side, int callers, BooleanSupplier condition, Call call)
            throws IOException {
        Map<String, List<ProcessHandle>> processes = new LinkedHashMap<>();
        processes.put(CLIENT, List.of(ProcessHandle.current()));
        processes.putAll(side.servers);
        Map<String, ThreadUsage> before = new LinkedHashMap<>();
        for (var each : processes.entrySet()) {
            before.put(each.getKey(), new ThreadUsage(each.getValue()));
        }
        long began = System.nanoTime();
        long calls = threads.repeat(callers, condition, call);
        double elapsed = (System.nanoTime() - began) / 1e9;
        Map<String, SortedMap<String, Usage>> usage = new LinkedHashMap<>();
        for (var each : before.entrySet()) {
            ThreadUsage now = new ThreadUsage(processes.getOrDefault(each.getKey(), List.of()));
            usage.put(each.getKey(), now.since(each.getValue()));
        }
        return new Turn(calls, elapsed, usage);
    }

    private String rates(String title, Side ours, List<Side> peers) throws IOException {
        StringBuilder table = new StringBuilder("| %s | callers | Ridgeline |".formatted(title));
        peers.forEach(peer -> table.append(" %s | ratio |".formatted(peer.name)));
        table.append("\n|").append(" --- |".repeat(3 + 2 * peers.size())).append('\n');
        StringBuilder ofProcessors = new StringBuilder();
        for (int callers : CALLERS) {
            List<List<Turn>> rounds = new ArrayList<>();
            for (int round = 0; round < TURNS; round++) {
                Turn first =
                        turn(ours, callers, during(seconds), command(ours.store, streams, callers));
                List<Turn> turns = new ArrayList<>(List.of(first));
                for (Side peer : peers) {
                    Call command = command(peer.store, streams, callers);
                    turns.add(turn(peer, callers, times(first.calls), command));
                }
                rounds.add(turns);
            }
            table.append(row("commands a second", callers, rounds, Turn::perSecond));
            ofProcessors.append(
                    row(
                            "for each processor second of the busiest server",
                            callers,
                            rounds,
                            Turn::perSecondOfBusiestServer));
        }
        return table.append(ofProcessors).toString();
    }

    /// @param rounds each has Ridgeline's turn, and then those of the peers
    private static String row(
            String name, int callers, List<List<Turn>> rounds, ToDoubleFunction<Turn> figure) {
        StringBuilder row = new StringBuilder("| %s | %d |".formatted(name, callers));
        double[] medians =
                IntStream.range(0, rounds.getFirst().size())
                        .mapToObj(side -> rounds.stream().map(turns -> turns.get(side)))
                        .mapToDouble(
                                turns -> Measurement.median(turns.mapToDouble(figure).toArray()))
                        .toArray();
        row.append(" %,.0f |".formatted(medians[0]));
        for (int peer = 1; peer < medians.length; peer++) {
            row.append(" %,.0f | **%.2f** |".formatted(medians[peer], medians[0] / medians[peer]));
        }
        return row.append('\n').toString();
    }

    private String costs(String title, Side ours) throws IOException {
        StringBuilder table =
                new StringBuilder(
                        "| %s: time / wake-ups | callers | all | %s | %s |%n"
                                .formatted(
                                        title, CLIENT, String.join(" | ", ours.servers.keySet())));
        table.append('|').append(" --- |".repeat(4 + ours.servers.size())).append('\n');
        CommandStore store = ours.store;
        for (int callers : CALLERS) {
            Call load = caller -> load(store, caller, streams.get(own(streams, caller, callers)));
            table.append(costs("load", ours, callers, load));
        }
        for (int callers : CALLERS) {
            table.append(costs("load and append", ours, callers, command(store, streams, callers)));
        }
        // These come last, since they make the streams much longer.
        long[] versions = new long[streams.size()];
        AtomicInteger next = new AtomicInteger();
        threads.repeat(
                SETUP_CALLERS,
                times(versions.length),
                caller -> {
                    int stream = next.getAndIncrement();
                    versions[stream] = load(store, caller, streams.get(stream));
                });
        for (int callers : CALLERS) {
            Call append =
                    caller -> {
                        int stream = own(streams, caller, callers);
                        store.append(caller, streams.get(stream), versions[stream]++);
                    };
            table.append(costs("append", ours, callers, append));
        }
        return table.toString();
    }

    private String costs(String name, Side ours, int callers, Call call) throws IOException {
        Turn turn = turn(ours, callers, during(seconds), call);
        Usage all = Usage.NONE;
        StringBuilder cells = new StringBuilder();
        for (SortedMap<String, Usage> kinds : turn.usage.values()) {
            all = all.plus(sum(kinds));
            StringJoiner parts = new StringJoiner(", ", ": ", "").setEmptyValue("");
            kinds.forEach((kind, usage) -> {
                if (turn.isNotable(usage)) {
                    parts.add(kind + " " + turn.perCall(usage));
                }
            });
            cells.append(" **%s**%s |".formatted(turn.perCall(sum(kinds)), parts));
        }
        return "| %s | %d | **%s** |%s%n".formatted(name, callers, turn.perCall(all), cells);
    }

    private static Usage sum(Map<String, Usage> kinds) {
        return kinds.values().stream().reduce(Usage.NONE, Usage::plus);
    }
}
