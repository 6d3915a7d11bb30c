package io.ridgeline.benchmarks.comparison;

import io.ridgeline.benchmarks.process.Processes;
import io.ridgeline.client.Erase;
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
/// Latencies count from the time at which a command was due. The node must have an [AgedStore].
final class PacedCommands {
    private static final int CALLERS = 16;
    private static final int STREAM_EVENTS = 10;
    private static final Duration WARM_UP = Duration.ofSeconds(40);
    private static final Duration CALIBRATION = Duration.ofSeconds(8);
    private static final Duration SAMPLE = Duration.ofSeconds(15);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private final RidgelineClient client;
    private final AtomicLong streams = new AtomicLong();
    private long intervalNanos;
    private double usualMillis;

    /// Work beside the commands.
    interface Work {
        void run() throws IOException;
    }

    /// Measures the full rate, after a warm-up.
    PacedCommands(RidgelineClient client) {
        this.client = client;
        calibrate();
    }

    /// Measures the full rate anew, after another warm-up.
    void calibrate() {
        runDuring(0, this::makeRareCalls);
        Histogram full = runDuring(0, () -> Processes.pause(CALIBRATION));
        intervalNanos = 3 * CALIBRATION.toNanos() / full.getTotalCount();
    }

    /// Otherwise this JVM would compile gRPC again at the first erasure, and so delay the commands.
    /// These calls change nothing.
    private void makeRareCalls() throws IOException {
        long end = System.nanoTime() + WARM_UP.toNanos();
        while (System.nanoTime() - end < 0) {
            AgedStore.require(
                    AgedStore.STREAM_EVENTS,
                    client.erasures().preview(Erase.stream(AgedStore.stream(0))).events());
            var _ = client.erasures().receipt();
            Processes.pause(POLL_INTERVAL);
        }
    }

    /// Measures the p99 with which later ones are compared.
    void measureUsual() {
        usualMillis = sample().millis();
    }

    /// Runs commands for some seconds, during work that a node does by itself.
    LatencyImpact sample() {
        return during(() -> Processes.pause(SAMPLE));
    }

    /// Runs commands while another thread does some work.
    LatencyImpact during(Work work) {
        long began = System.nanoTime();
        double millis = runDuring(intervalNanos, work).getValueAtPercentile(99) / 1e6;
        double seconds = (System.nanoTime() - began) / 1e9;
        return new LatencyImpact(seconds, 1e9 / intervalNanos, usualMillis, millis);
    }

    private Histogram runDuring(long interval, Work work) {
        CompletableFuture<?> done =
                CompletableFuture.runAsync(() -> {
                    try {
                        work.run();
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });
        Histogram nanos = run(interval, done::isDone);
        done.join();
        return nanos;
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
