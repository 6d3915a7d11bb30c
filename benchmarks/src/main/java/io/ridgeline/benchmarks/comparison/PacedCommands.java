package io.ridgeline.benchmarks.comparison;

import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/// Commands at a third of the full rate, each of which loads a short stream and appends to it.
/// Latencies count from the time at which a command was due.
final class PacedCommands {
    private static final int CALLERS = 16;
    private static final int STREAM_EVENTS = 10;
    private static final Duration CALIBRATION = Duration.ofSeconds(8);

    private final RidgelineClient client;
    private final AtomicLong streams = new AtomicLong();
    private final Duration warmUp;
    private long intervalNanos;

    /// Work beside the commands.
    interface Work {
        void run() throws IOException;
    }

    /// Measures the full rate, after a short warm-up.
    PacedCommands(RidgelineClient client) {
        this(client, CALIBRATION);
    }

    /// Measures the full rate, after a warm-up.
    PacedCommands(RidgelineClient client, Duration warmUp) {
        this.client = client;
        this.warmUp = warmUp;
        calibrate();
    }

    /// Measures the full rate anew, after another warm-up.
    void calibrate() {
        run(0, until(warmUp));
        intervalNanos = 3 * CALIBRATION.toNanos() / run(0, until(CALIBRATION)).getTotalCount();
    }

    /// {@return a condition that holds from a time on}
    static BooleanSupplier until(Duration time) {
        long end = System.nanoTime() + time.toNanos();
        return () -> System.nanoTime() - end >= 0;
    }

    double perSecond() {
        return 1e9 / intervalNanos;
    }

    /// {@return the 99th percentile of the commands until a condition holds}
    double p99Millis(BooleanSupplier isOver) {
        return run(intervalNanos, isOver).getValueAtPercentile(99) / 1e6;
    }

    /// {@return the 99th percentile of the commands while another thread does some work}
    double p99MillisDuring(Work work) {
        CompletableFuture<?> done =
                CompletableFuture.runAsync(() -> {
                    try {
                        work.run();
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });
        double millis = p99Millis(done::isDone);
        done.join();
        return millis;
    }

    private Histogram run(long interval, BooleanSupplier isOver) {
        Histogram nanos = new ConcurrentHistogram(2);
        AtomicLong dueAt = new AtomicLong(System.nanoTime());
        Stream.generate(() ->
                        CompletableFuture.runAsync(
                                () -> call(dueAt, interval, isOver, nanos),
                                task -> Thread.ofPlatform().start(task)))
                .limit(CALLERS)
                .toList()
                .forEach(CompletableFuture::join);
        return nanos;
    }

    private void call(AtomicLong dueAt, long interval, BooleanSupplier isOver, Histogram nanos) {
        String stream = "";
        for (int count = 0; !isOver.getAsBoolean(); count++) {
            if (count % STREAM_EVENTS == 0) {
                stream = "cart-" + streams.incrementAndGet();
            }
            long due = dueAt.addAndGet(interval);
            while (due - System.nanoTime() > 0) {
                LockSupport.parkNanos(due - System.nanoTime());
            }
            long loaded = AgedStore.count(client, Source.stream(stream));
            client.append(stream).event("ItemAdded", "{\"item\":" + loaded + "}").send();
            nanos.recordValue(System.nanoTime() - due);
        }
    }
}
