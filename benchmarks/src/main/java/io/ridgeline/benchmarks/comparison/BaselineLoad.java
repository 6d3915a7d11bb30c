package io.ridgeline.benchmarks.comparison;

import io.ridgeline.benchmarks.baseline.LogClient;
import io.ridgeline.benchmarks.process.Processes;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/// A load generator for the baseline. Each caller appends to its own stream, and waits for the
/// answer before it sends its next append.
final class BaselineLoad implements AutoCloseable {
    private static final int DIGITS = 3;
    private static final int IN_FLIGHT_MAX = 1 << 16;
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(30);

    private final LogClient client;
    private long[] nextVersions = new long[0];
    private volatile IntConsumer onDurable = _ -> {};

    BaselineLoad(int port) {
        client = new LogClient(port, caller -> onDurable.accept(caller));
    }

    /// Appends single events. Each caller is a virtual thread.
    Measurement append(int callers, double seconds) throws IOException {
        Run run = new Run(callers, 1);
        return run.measure(seconds, number -> run.new BlockingCaller(number));
    }

    /// Appends batches of events. Each answer triggers the next append of the caller.
    Measurement appendBatches(int callers, int events, double seconds) throws IOException {
        Run run = new Run(callers, events);
        return run.measure(seconds, number -> run.new AsynchronousCaller(number));
    }

    /// Appends single events at a fixed rate, whether or not earlier ones have been answered. The
    /// latency counts from the time at which an append was due.
    Measurement appendAtRate(int perSecond, double seconds) throws IOException {
        Run run = new Run(IN_FLIGHT_MAX, 1);
        return run.measureAtRate(perSecond, (long) (perSecond * seconds));
    }

    /// Reads the whole log, repeatedly.
    Measurement replay(double seconds) {
        LongAdder events = new LongAdder();
        long began = System.nanoTime();
        double elapsed = 0;
        while (elapsed < seconds) {
            client.replay(_ -> events.increment());
            elapsed = (System.nanoTime() - began) / 1e9;
        }
        return new Measurement(events.sum() / elapsed, 0);
    }

    @Override
    public void close() {
        client.close();
    }

    private interface Caller {
        void start();

        void acknowledged();
    }

    private final class Run {
        private final int events;
        private final CountDownLatch ended;
        private final Caller[] callers;
        private final Histogram nanos = new ConcurrentHistogram(DIGITS);
        private volatile boolean isOver;

        Run(int callers, int events) {
            this.events = events;
            this.callers = new Caller[callers];
            ended = new CountDownLatch(callers);
            nextVersions = Arrays.copyOf(nextVersions, Math.max(callers, nextVersions.length));
        }

        Measurement measure(double seconds, IntFunction<Caller> newCaller) throws IOException {
            Arrays.setAll(callers, newCaller);
            onDurable = number -> callers[number].acknowledged();
            long began = System.nanoTime();
            for (Caller caller : callers) {
                caller.start();
            }
            Processes.pause(Duration.ofMillis((long) (seconds * 1e3)));
            isOver = true;
            awaitEnd();
            double elapsed = (System.nanoTime() - began) / 1e9;
            return new Measurement(
                    nanos.getTotalCount() * events / elapsed, Measurement.Latency.of(nanos));
        }

        Measurement measureAtRate(int perSecond, long appends) throws IOException {
            long[] dueNanos = new long[callers.length];
            onDurable = number -> nanos.recordValue(System.nanoTime() - dueNanos[number]);
            long began = System.nanoTime();
            for (long i = 0; i < appends; i++) {
                long due = began + i * TimeUnit.SECONDS.toNanos(1) / perSecond;
                while (due > System.nanoTime() || i - nanos.getTotalCount() >= callers.length) {
                    if (System.nanoTime() - due > ANSWER_TIMEOUT.toNanos()) {
                        throw new IOException("the baseline does not answer");
                    }
                    LockSupport.parkNanos(due - System.nanoTime());
                }
                int caller = (int) (i % callers.length);
                dueNanos[caller] = due;
                append(caller);
            }
            while (nanos.getTotalCount() < appends) {
                Processes.pause(Duration.ofMillis(10));
            }
            double elapsed = (System.nanoTime() - began) / 1e9;
            return new Measurement(appends / elapsed, Measurement.Latency.of(nanos));
        }

        private void awaitEnd() throws IOException {
            try {
                if (!ended.await(ANSWER_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                    throw new IOException("the baseline does not answer");
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException(e);
            }
        }

        private void append(int caller) {
            client.append(caller, caller, nextVersions[caller], events);
            nextVersions[caller] += events;
        }

        private final class BlockingCaller implements Caller, Runnable {
            private final int number;
            private final Thread thread = Thread.ofVirtual().unstarted(this);
            private volatile boolean isAcknowledged;

            BlockingCaller(int number) {
                this.number = number;
            }

            @Override
            public void start() {
                thread.start();
            }

            @Override
            public void run() {
                while (!isOver) {
                    long sent = System.nanoTime();
                    isAcknowledged = false;
                    append(number);
                    while (!isAcknowledged) {
                        LockSupport.park(this);
                    }
                    nanos.recordValue(System.nanoTime() - sent);
                }
                ended.countDown();
            }

            @Override
            public void acknowledged() {
                isAcknowledged = true;
                LockSupport.unpark(thread);
            }
        }

        private final class AsynchronousCaller implements Caller {
            private final int number;
            private long sent;

            AsynchronousCaller(int number) {
                this.number = number;
            }

            @Override
            public void start() {
                sent = System.nanoTime();
                append(number);
            }

            @Override
            public void acknowledged() {
                nanos.recordValue(System.nanoTime() - sent);
                if (isOver) {
                    ended.countDown();
                } else {
                    start();
                }
            }
        }
    }
}
