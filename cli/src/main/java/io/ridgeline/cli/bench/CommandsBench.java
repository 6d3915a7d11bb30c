package io.ridgeline.cli.bench;

import io.ridgeline.cli.bench.CommandsRow.Turn;
import io.ridgeline.cli.command.PostgresUrl;
import io.ridgeline.client.RidgelineClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Measures what applications do for each command: load a stream, and append an event at the
/// version that was read. Ridgeline and PostgreSQL take turns. Each caller is a platform thread
/// with streams of its own, so nothing conflicts. The first failure ends the measurement.
public final class CommandsBench {
    private static final int WARM_UP_CALLERS = 16;

    /// PostgreSQL's driver and the cached commands have little code to compile.
    private static final double SHORT_WARM_UP_SECONDS = 8;

    /// The load of a measurement.
    ///
    /// @param events the number of events in each stream at the start
    /// @param seconds the length of a turn
    /// @param rounds the number of turns for each median
    public record Settings(
            List<Integer> callers,
            int streams,
            int events,
            int sizeBytes,
            double warmUpSeconds,
            double seconds,
            int rounds) {}

    private final Settings settings;
    private final String prefix =
            "bench-" + Long.toString(System.currentTimeMillis(), Character.MAX_RADIX) + "-";
    private final List<String> streams;

    public CommandsBench(Settings settings) {
        this.settings = settings;
        this.streams = IntStream.range(0, settings.streams).mapToObj(i -> prefix + i).toList();
    }

    /// {@return a row for each number of callers, and then the same with cached states}
    ///
    /// @param database null to measure Ridgeline alone
    public List<CommandsRow> measure(RidgelineClient client, @Nullable PostgresUrl database)
            throws IOException, InterruptedException {
        byte[] data = Bench.json(settings.sizeBytes);
        int warmUpCallers = Math.min(WARM_UP_CALLERS, streams.size());
        double shortWarmUp = Math.min(SHORT_WARM_UP_SECONDS, settings.warmUpSeconds);
        try (PostgresCommands table = new PostgresCommands(data)) {
            CommandStore postgres = database == null ? null : table;
            if (database != null) {
                table.fill(
                        database,
                        Math.max(warmUpCallers, Collections.max(settings.callers)),
                        prefix,
                        streams.size(),
                        settings.events);
            }
            RidgelineCommands ridgeline = new RidgelineCommands(client, data);
            ridgeline.fill(streams, settings.events);
            turn(ridgeline, warmUpCallers, settings.warmUpSeconds);
            if (postgres != null) {
                turn(postgres, warmUpCallers, shortWarmUp);
            }
            List<CommandsRow> rows = new ArrayList<>();
            for (int callers : settings.callers) {
                rows.add(row(false, callers, ridgeline, postgres));
            }
            // These come last, since they would make the streams much longer for the others.
            CommandStore cached = ridgeline.cached(streams);
            turn(cached, warmUpCallers, shortWarmUp);
            for (int callers : settings.callers) {
                rows.add(row(true, callers, cached, postgres));
            }
            return rows;
        }
    }

    private CommandsRow row(
            boolean cached, int callers, CommandStore ridgeline, @Nullable CommandStore postgres)
            throws IOException, InterruptedException {
        List<Turn> ours = new ArrayList<>();
        List<Turn> theirs = new ArrayList<>();
        List<Double> ratios = new ArrayList<>();
        for (int round = 0; round < settings.rounds; round++) {
            ours.add(turn(ridgeline, callers, settings.seconds));
            if (postgres != null) {
                theirs.add(turn(postgres, callers, settings.seconds));
                double other = theirs.getLast().result().perSecond();
                ratios.add(other == 0 ? 0 : ours.getLast().result().perSecond() / other);
            }
        }
        Comparator<Turn> byRate = Comparator.comparingDouble(turn -> turn.result().perSecond());
        return postgres == null
                ? new CommandsRow(cached, callers, median(ours, byRate), null, 0)
                : new CommandsRow(
                        cached,
                        callers,
                        median(ours, byRate),
                        median(theirs, byRate),
                        median(ratios, Double::compare));
    }

    private static <T> T median(List<T> values, Comparator<T> order) {
        return values.stream().sorted(order).toList().get((values.size() - 1) / 2);
    }

    private Turn turn(CommandStore store, int callers, double seconds)
            throws IOException, InterruptedException {
        Stopwatch stopwatch = new Stopwatch(0, seconds, "command");
        LongAdder events = new LongAdder();
        AtomicBoolean failed = new AtomicBoolean();
        List<Callable<Long>> tasks = new ArrayList<>();
        for (int i = 0; i < callers; i++) {
            int caller = i;
            tasks.add(() -> {
                long commands = 0;
                try {
                    for (long began = System.nanoTime();
                            !stopwatch.isOver(began) && !failed.get();
                            commands++) {
                        int stream =
                                ThreadLocalRandom.current().nextInt(streams.size() / callers)
                                                * callers
                                        + caller;
                        events.add(store.run(caller, streams.get(stream)));
                        long now = System.nanoTime();
                        stopwatch.done(began, now, 1);
                        began = now;
                    }
                } catch (IOException | RuntimeException e) {
                    failed.set(true);
                    throw e;
                }
                return commands;
            });
        }
        long commands = 0;
        try (ExecutorService threads = Executors.newFixedThreadPool(callers)) {
            for (Future<Long> task : threads.invokeAll(tasks)) {
                commands += task.get();
            }
        } catch (ExecutionException e) {
            if (e.getCause() instanceof IOException cause) {
                throw cause;
            }
            throw e.getCause() instanceof RuntimeException cause
                    ? cause
                    : new IllegalStateException(e);
        }
        return new Turn(stopwatch.result(), events.doubleValue() / Math.max(commands, 1));
    }
}
