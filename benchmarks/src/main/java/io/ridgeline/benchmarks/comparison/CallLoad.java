package io.ridgeline.benchmarks.comparison;

import io.ridgeline.benchmarks.calls.Connection;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/// Callers with a connection each, which send their next request when they get an answer.
final class CallLoad {
    static final int CALLERS_MAX = 64;

    private static final int STREAM_EVENTS = 10;
    private static final int STREAMS_PER_CALLER = 8;

    private final List<Connection> connections;
    private final String prefix = UUID.randomUUID().toString().substring(0, 8) + "-";

    /// Connects, and writes the streams that are read.
    CallLoad(Supplier<Connection> connect) {
        connections = Stream.generate(connect).limit(CALLERS_MAX).toList();
        for (int round = 0; round < STREAMS_PER_CALLER; round++) {
            int first = round * CALLERS_MAX;
            CompletableFuture.allOf(
                            IntStream.range(0, CALLERS_MAX)
                                    .mapToObj(i -> fill(connections.get(i), prefix + (first + i)))
                                    .toArray(CompletableFuture<?>[]::new))
                    .join();
        }
    }

    private static CompletableFuture<Long> fill(Connection connection, String stream) {
        CompletableFuture<Long> token = CompletableFuture.completedFuture(0L);
        for (int i = 0; i < STREAM_EVENTS; i++) {
            token = token.thenCompose(last -> connection.append(stream, last));
        }
        return token;
    }

    /// Measures conditional appends of one event. A stream gets ten.
    Measurement append(int callers, Duration duration) throws IOException {
        return measure(callers, duration, Appends::new);
    }

    /// Measures reads of ten events.
    Measurement read(int callers, Duration duration) throws IOException {
        return measure(
                callers,
                duration,
                connection ->
                        () ->
                                connection
                                        .read(
                                                prefix
                                                        + ThreadLocalRandom.current()
                                                                .nextInt(
                                                                        CALLERS_MAX
                                                                                * STREAMS_PER_CALLER),
                                                STREAM_EVENTS)
                                        .thenAccept(count -> {
                                            if (count != STREAM_EVENTS) {
                                                throw new IllegalStateException(
                                                        "a read has returned " + count + " events");
                                            }
                                        }));
    }

    private Measurement measure(
            int callers,
            Duration duration,
            Function<Connection, Supplier<CompletableFuture<?>>> requests)
            throws IOException {
        Histogram nanos = new ConcurrentHistogram(Duration.ofMinutes(5).toNanos(), 2);
        long began = System.nanoTime();
        CompletableFuture<?>[] ends =
                connections.subList(0, callers).stream()
                        .map(connection -> {
                            CompletableFuture<Boolean> end = new CompletableFuture<>();
                            repeat(
                                    requests.apply(connection),
                                    began + duration.toNanos(),
                                    nanos,
                                    end);
                            return end;
                        })
                        .toArray(CompletableFuture<?>[]::new);
        try {
            CompletableFuture.allOf(ends).join();
        } catch (CompletionException e) {
            throw new IOException("a call failed: " + e.getMessage(), e);
        }
        return new Measurement(
                nanos.getTotalCount() * 1e9 / (System.nanoTime() - began),
                Measurement.Latency.of(nanos));
    }

    private static void repeat(
            Supplier<CompletableFuture<?>> request,
            long endNanos,
            Histogram nanos,
            CompletableFuture<Boolean> end) {
        long began = System.nanoTime();
        if (began - endNanos >= 0) {
            end.complete(true);
            return;
        }
        var _ =
                request.get()
                        .whenComplete((_, failure) -> {
                            if (failure == null) {
                                nanos.recordValue(System.nanoTime() - began);
                                repeat(request, endNanos, nanos, end);
                            } else {
                                end.completeExceptionally(failure);
                            }
                        });
    }

    private static final class Appends implements Supplier<CompletableFuture<?>> {
        private final Connection connection;
        private String stream = "";
        private long token;
        private int events = STREAM_EVENTS;

        Appends(Connection connection) {
            this.connection = connection;
        }

        @Override
        public CompletableFuture<?> get() {
            if (events++ == STREAM_EVENTS) {
                stream = "s-" + Long.toUnsignedString(ThreadLocalRandom.current().nextLong());
                token = 0;
                events = 1;
            }
            return connection.append(stream, token).thenAccept(next -> token = next);
        }
    }
}
