package io.ridgeline.cli.bench;

import io.ridgeline.client.Append;
import io.ridgeline.client.Appender;
import io.ridgeline.client.EventData;
import io.ridgeline.client.EventIterator;
import io.ridgeline.client.Expect;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.Source;
import io.ridgeline.client.VersionConflictException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntConsumer;
import java.util.function.LongFunction;
import java.util.stream.IntStream;

/// Measures the throughput and latency of a cluster through the client library.
///
/// Callers form a closed loop: each sends its next request after the answer to the last one. A
/// pause of the server therefore delays one request per caller, and not all requests that would
/// have arrived meanwhile. [#appendAtRate] also measures those, in an open loop.
public final class Bench {
    /// The JVM optimizes by the number of calls. With few callers, it would still be compiling
    /// during the measurement.
    private static final int WARM_UP_CALLERS = 64;

    private static final int FILL_EVENTS = 100_000;
    private static final int FILL_BATCH = 500;
    private static final int EVENTS_PER_WAIT = 1_000;

    /// Limits the appends in flight at a fixed rate. The client would refuse more than its own
    /// limits of 65,536 appends and 64 MiB.
    private static final int IN_FLIGHT_MAX = 10_000;

    private static final int IN_FLIGHT_BYTES_MAX = 32 * 1024 * 1024;

    private static final int WRITES_IN_FLIGHT_MAX = 1_024;

    /// The size of an event without its data, roughly.
    private static final int EVENT_OVERHEAD_BYTES = 100;

    /// The pause after a failure, so that calls that fail at once are not repeated in a tight loop.
    private static final Executor AFTER_FAILURE =
            CompletableFuture.delayedExecutor(1, TimeUnit.MILLISECONDS);

    private final RidgelineClient client;
    private final int callers;
    private final double warmUpSeconds;
    private final double seconds;
    private final byte[] data;
    private final String[] streams;
    private final AtomicLong turn = new AtomicLong();

    /// @param client the client to measure
    /// @param callers the number of concurrent callers
    /// @param sizeBytes the size of each event's data
    /// @param warmUpSeconds the warm-up before the measurement; for appends, its first half has
    ///   many callers
    /// @param seconds the length of the measurement
    /// @param streamCount the number of streams to write to
    public Bench(
            RidgelineClient client,
            int callers,
            int sizeBytes,
            double warmUpSeconds,
            double seconds,
            int streamCount) {
        this.client = client;
        this.callers = callers;
        this.warmUpSeconds = warmUpSeconds;
        this.seconds = seconds;
        this.data = json(sizeBytes);
        this.streams = new String[streamCount];
        String run = Long.toString(System.currentTimeMillis(), Character.MAX_RADIX);
        for (int i = 0; i < streamCount; i++) {
            streams[i] = "bench-" + run + "-" + i;
        }
    }

    static byte[] json(int sizeBytes) {
        String text = "x".repeat(Math.max(0, sizeBytes - 2));
        return ("\"" + text + "\"")
                .substring(0, Math.max(0, sizeBytes))
                .getBytes(StandardCharsets.UTF_8);
    }

    private Append next(int events) {
        Append append = client.append(streams[(int) (turn.getAndIncrement() % streams.length)]);
        for (int i = 0; i < events; i++) {
            append.event(EventData.of("Measured", "", data));
        }
        return append;
    }

    private Stopwatch stopwatch(String unit) {
        return new Stopwatch(warmUpSeconds, seconds, unit);
    }

    /// Appends single events. Each caller sends its next event when it gets an answer, without a
    /// thread of its own.
    public BenchResult append() {
        startWarmUp();
        Stopwatch stopwatch = new Stopwatch(warmUpSeconds / 2, seconds, "append");
        append(callers, stopwatch);
        return stopwatch.result();
    }

    /// Appends events at fixed times, whether or not earlier appends have been answered. The
    /// latency counts from the time at which an append was due.
    ///
    /// @param eventsPerSecond the number of events per second
    /// @param batch the number of events per transaction
    public BenchResult appendAtRate(int eventsPerSecond, int batch) throws InterruptedException {
        startWarmUp();
        String unit = batch == 1 ? "append" : "transaction of " + batch;
        Stopwatch stopwatch = new Stopwatch(warmUpSeconds / 2, seconds, unit);
        OpenLoop loop = appendLoop(batch, data.length);
        double perSecond = (double) eventsPerSecond / batch;
        LongFunction<CompletableFuture<?>> append =
                due ->
                        next(batch)
                                .sendAsync()
                                .whenComplete(
                                        (result, failed) -> stopwatch.ended(due, batch, failed));
        long notStarted = loop.measure(stopwatch, perSecond, append);
        return stopwatch.result(notStarted * batch);
    }

    static OpenLoop appendLoop(int batch, int sizeBytes) {
        long bytes = (long) batch * (sizeBytes + EVENT_OVERHEAD_BYTES);
        return new OpenLoop(Math.clamp(IN_FLIGHT_BYTES_MAX / bytes, 1, IN_FLIGHT_MAX));
    }

    /// Spends the first half of the warm-up with many callers.
    private void startWarmUp() {
        append(Math.max(callers, WARM_UP_CALLERS), new Stopwatch(0, warmUpSeconds / 2, "append"));
    }

    private void append(int callers, Stopwatch stopwatch) {
        List<CompletableFuture<Void>> ends = new ArrayList<>();
        for (int i = 0; i < callers; i++) {
            CompletableFuture<Void> end = new CompletableFuture<>();
            ends.add(end);
            appendOn(stopwatch, end);
        }
        await(ends);
    }

    private void appendOn(Stopwatch stopwatch, CompletableFuture<Void> end) {
        long began = System.nanoTime();
        if (stopwatch.isOver(began)) {
            end.complete(null);
            return;
        }
        var _ =
                next(1).sendAsync()
                        .whenComplete((result, failed) -> {
                            stopwatch.ended(began, 1, failed);
                            if (failed == null) {
                                appendOn(stopwatch, end);
                            } else {
                                AFTER_FAILURE.execute(() -> appendOn(stopwatch, end));
                            }
                        });
    }

    /// Appends single events. Each caller is a thread that waits for its answer.
    public BenchResult appendBlocking() {
        Stopwatch stopwatch = stopwatch("append");
        run(caller -> {
            long began = System.nanoTime();
            while (!stopwatch.isOver(began)) {
                try {
                    next(1).send();
                    stopwatch.done(began, System.nanoTime(), 1);
                } catch (RidgelineException e) {
                    stopwatch.failed(e);
                }
                began = System.nanoTime();
            }
        });
        return stopwatch.result();
    }

    /// Appends as many events as possible.
    ///
    /// @param batch the number of events per transaction
    public BenchResult bulk(int batch) {
        Stopwatch stopwatch = stopwatch("transaction of " + batch);
        run(caller -> bulk(stopwatch, batch));
        return stopwatch.result();
    }

    private void bulk(Stopwatch stopwatch, int batch) {
        Appender appender = client.appender();
        while (!stopwatch.isOver(System.nanoTime())) {
            long began = System.nanoTime();
            try {
                var _ =
                        appender.track(next(batch))
                                .whenComplete(
                                        (result, failed) -> stopwatch.ended(began, batch, failed));
            } catch (RidgelineException e) {
                // The appender stops at its first failure, which has been counted.
                appender = client.appender();
            }
        }
        try {
            appender.flush();
        } catch (RidgelineException e) {
            // Already counted.
        }
    }

    /// Reads all events repeatedly.
    public BenchResult read() {
        fillIfEmpty();
        Stopwatch stopwatch = stopwatch(EVENTS_PER_WAIT + " events");
        run(caller -> read(stopwatch));
        return stopwatch.result();
    }

    private void read(Stopwatch stopwatch) {
        while (!stopwatch.isOver(System.nanoTime())) {
            try (EventIterator events = client.read(Source.all()).iterator()) {
                long began = System.nanoTime();
                long count = 0;
                long bytes = 0;
                while (events.hasNext()) {
                    RecordedEvent event = events.next();
                    // Decode the parts that a typical reader uses.
                    bytes += event.data().remaining();
                    if (++count % EVENTS_PER_WAIT == 0) {
                        long now = System.nanoTime();
                        stopwatch.done(began, now, EVENTS_PER_WAIT);
                        began = now;
                        if (stopwatch.isOver(now)) {
                            return;
                        }
                    }
                }
                stopwatch.done(began, System.nanoTime(), count % EVENTS_PER_WAIT);
                if (bytes < 0) {
                    throw new IllegalStateException("sizes cannot be negative");
                }
            } catch (RidgelineException e) {
                stopwatch.failed(e);
            }
        }
    }

    /// Reads whole streams, each once and then repeatedly. Writes them first, unless an earlier run
    /// with the same numbers has done so: their names depend on nothing else. Thus, the first reads
    /// are cold if the nodes have restarted since.
    ///
    /// @param events the number of events per stream
    /// @return the results of the first reads and of the repeated ones
    public List<BenchResult> readStreams(int events) {
        String prefix = "bench-%sx%sx%s-".formatted(streams.length, events, data.length);
        List<String> names = IntStream.range(0, streams.length).mapToObj(i -> prefix + i).toList();
        // Warms up the programs, but not the data. Written last: if it exists, so do the others.
        List<String> warmUp = List.of(prefix + "warm-up");
        if (readStream(warmUp.getFirst()) < events) {
            writeStreams(names, events);
            writeStreams(warmUp, events);
        }
        readStreams(warmUp, Long.MAX_VALUE, new Stopwatch(0, warmUpSeconds, "read"));
        Stopwatch first = new Stopwatch(0, seconds, "first read of %d events".formatted(events));
        int count = (int) readStreams(names, names.size(), first);
        BenchResult firstResult = first.result();
        Stopwatch repeated =
                new Stopwatch(0, seconds, "repeated read of %d events".formatted(events));
        readStreams(names.subList(0, Math.max(1, count)), Long.MAX_VALUE, repeated);
        return List.of(firstResult, repeated.result());
    }

    /// Appends single events to all streams in turns, so that the events of a stream are scattered
    /// over the disk, as usual. Skips those that exist.
    private void writeStreams(List<String> names, int events) {
        Appender.Recovery skipExisting =
                (append, failure) ->
                        failure instanceof VersionConflictException
                                ? CompletableFuture.completedStage(List.of())
                                : CompletableFuture.failedStage(failure);
        try (Appender appender = client.appender(WRITES_IN_FLIGHT_MAX, skipExisting)) {
            for (int version = 0; version < events; version++) {
                for (String name : names) {
                    appender.add(
                            client.append(name)
                                    .expect(Expect.version(version - 1))
                                    .event(EventData.of("Measured", "", data)));
                }
            }
        }
    }

    /// Reads streams in turns until the time is over.
    ///
    /// @param readsMax the maximum number of reads
    /// @return the number of reads
    private long readStreams(List<String> names, long readsMax, Stopwatch stopwatch) {
        AtomicLong next = new AtomicLong();
        run(caller -> {
            long began = System.nanoTime();
            while (!stopwatch.isOver(began)) {
                long read = next.getAndIncrement();
                if (read >= readsMax) {
                    return;
                }
                try {
                    int count = readStream(names.get((int) (read % names.size())));
                    stopwatch.done(began, System.nanoTime(), count);
                } catch (RidgelineException e) {
                    stopwatch.failed(e);
                }
                began = System.nanoTime();
            }
        });
        return Math.min(next.get(), readsMax);
    }

    private int readStream(String name) {
        int count = 0;
        try (EventIterator events = client.read(Source.stream(name)).iterator()) {
            while (events.hasNext()) {
                events.next();
                count++;
            }
        }
        return count;
    }

    private void fillIfEmpty() {
        try (EventIterator first = client.read(Source.all()).limit(1).iterator()) {
            if (first.hasNext()) {
                return;
            }
        }
        try (Appender appender = client.appender()) {
            for (int i = 0; i < FILL_EVENTS / FILL_BATCH; i++) {
                appender.add(next(FILL_BATCH));
            }
        }
    }

    private void run(IntConsumer caller) {
        List<CompletableFuture<Void>> ends = new ArrayList<>();
        for (int i = 0; i < callers; i++) {
            int number = i;
            CompletableFuture<Void> end = new CompletableFuture<>();
            ends.add(end);
            // Virtual threads wake on one carrier and send together, unlike platform threads.
            Thread.ofVirtual()
                    .name("caller-", i)
                    .start(() -> {
                        try {
                            caller.accept(number);
                            end.complete(null);
                        } catch (RuntimeException e) {
                            end.completeExceptionally(e);
                        }
                    });
        }
        await(ends);
    }

    private static void await(List<CompletableFuture<Void>> ends) {
        try {
            CompletableFuture.allOf(ends.toArray(CompletableFuture[]::new)).join();
        } catch (CompletionException | CancellationException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }
}
