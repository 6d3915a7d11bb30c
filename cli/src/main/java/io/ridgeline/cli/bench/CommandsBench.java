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
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Measures what applications do for each command: load a stream, and append an event at the
/// version that was read. Ridgeline and PostgreSQL take turns. Each caller is a platform thread
/// with streams of its own, so nothing conflicts. The first failure ends the measurement.
///
/// Both stores read streams of the same length: the warm-up has streams of its own, and PostgreSQL
/// runs as many commands as Ridgeline has in its turn.
public final class CommandsBench {
    private static final int WARM_UP_CALLERS = 16;

    /// PostgreSQL's driver and the cached commands have little code to compile.
    private static final double SHORT_WARM_UP_SECONDS = 8;

    /// PostgreSQL's turn ends after this multiple of Ridgeline's in any case.
    private static final int SLOWER_MAX = 10;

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
    private final List<String> warmUpStreams;

    public CommandsBench(Settings settings) {
        this.settings = settings;
        this.streams = IntStream.range(0, settings.streams).mapToObj(i -> prefix + i).toList();
        this.warmUpStreams =
                IntStream.range(0, Math.max(WARM_UP_CALLERS, settings.streams / 2))
                        .mapToObj(i -> prefix + (settings.streams + i))
                        .toList();
    }

    /// {@return a row for each number of callers, and then the same with cached states}
    ///
    /// @param database null to measure Ridgeline alone
    public List<CommandsRow> measure(RidgelineClient client, @Nullable PostgresUrl database)
            throws IOException, InterruptedException {
        byte[] data = Bench.json(settings.sizeBytes);
        List<String> all = Stream.concat(streams.stream(), warmUpStreams.stream()).toList();
        double shortWarmUp = Math.min(SHORT_WARM_UP_SECONDS, settings.warmUpSeconds);
        try (PostgresCommands table = new PostgresCommands(data)) {
            CommandStore postgres = database == null ? null : table;
            if (database != null) {
                table.fill(
                        database,
                        Math.max(WARM_UP_CALLERS, Collections.max(settings.callers)),
                        prefix,
                        all.size(),
                        settings.events);
            }
            RidgelineCommands ridgeline = new RidgelineCommands(client, data);
            ridgeline.fill(all, settings.events);
            warmUp(ridgeline, settings.warmUpSeconds);
            if (postgres != null) {
                warmUp(postgres, shortWarmUp);
            }
            List<CommandsRow> rows = new ArrayList<>();
            for (int callers : settings.callers) {
                rows.add(row(false, callers, ridgeline, postgres));
            }
            // These come last, since they would make the streams much longer for the others.
            CommandStore cached = ridgeline.cached(all);
            CommandStore cachedPostgres = postgres == null ? null : table.cached();
            warmUp(cached, shortWarmUp);
            for (int callers : settings.callers) {
                rows.add(row(true, callers, cached, cachedPostgres));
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
            LongAdder commands = new LongAdder();
            ours.add(
                    turn(
                            ridgeline,
                            streams,
                            callers,
                            new Length(settings.seconds, Long.MAX_VALUE),
                            commands));
            if (postgres != null) {
                theirs.add(
                        turn(
                                postgres,
                                streams,
                                callers,
                                new Length(SLOWER_MAX * settings.seconds, commands.sum()),
                                new LongAdder()));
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

    private void warmUp(CommandStore store, double seconds)
            throws IOException, InterruptedException {
        turn(
                store,
                warmUpStreams,
                WARM_UP_CALLERS,
                new Length(seconds, Long.MAX_VALUE),
                new LongAdder());
    }

    /// A turn ends at the first of these limits.
    private record Length(double seconds, long commands) {}

    /// @param done counts the commands
    private static Turn turn(
            CommandStore store, List<String> streams, int callers, Length length, LongAdder done)
            throws IOException, InterruptedException {
        Stopwatch stopwatch = new Stopwatch(0, length.seconds, "command");
        AtomicLong left = new AtomicLong(length.commands);
        LongAdder events = new LongAdder();
        AtomicBoolean failed = new AtomicBoolean();
        List<Callable<Long>> tasks = new ArrayList<>();
        for (int i = 0; i < callers; i++) {
            int caller = i;
            tasks.add(() -> {
                long commands = 0;
                try {
                    for (long began = System.nanoTime();
                            !stopwatch.isOver(began)
                                    && !failed.get()
                                    && left.decrementAndGet() >= 0;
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
        try (ExecutorService threads = Executors.newFixedThreadPool(callers)) {
            for (Future<Long> task : threads.invokeAll(tasks)) {
                done.add(task.get());
            }
        } catch (ExecutionException e) {
            if (e.getCause() instanceof IOException cause) {
                throw cause;
            }
            throw e.getCause() instanceof RuntimeException cause
                    ? cause
                    : new IllegalStateException(e);
        }
        return new Turn(stopwatch.result(), events.doubleValue() / Math.max(done.sum(), 1));
    }
}
