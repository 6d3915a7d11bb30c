package io.ridgeline.benchmarks.comparison;

import io.ridgeline.client.Append;
import io.ridgeline.client.EventData;
import io.ridgeline.client.RidgelineClient;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Writes to a cluster from this process, so that the client stays warm between measurements. As in
/// `ridgeline bench append`, each caller sends its next request when it gets an answer.
final class AppendLoad implements AutoCloseable {
    static final int STREAMS = 1_000;
    static final int EVENT_BYTES = 256;

    private final RidgelineCluster cluster;
    private final RidgelineClient client;
    private final byte[] data = new byte[EVENT_BYTES];
    private final AtomicLong turn = new AtomicLong();

    AppendLoad(RidgelineCluster cluster) {
        this.cluster = cluster;
        this.client = RidgelineClient.connect(cluster.servers());
    }

    /// Measures appends of one event.
    Measurement append(int callers, Duration duration) throws IOException {
        return measure(callers, duration, () -> next().sendAsync());
    }

    /// Measures transactions with one event for each of two keys. Callers do not compete for keys.
    Measurement appendAcross(int callers, Duration duration) throws IOException {
        return measure(callers, duration, () -> client.appendAcross(next(), next()).sendAsync());
    }

    private Append next() {
        return client.append("bench-" + turn.getAndIncrement() % STREAMS)
                .event(EventData.of("Measured", "", data));
    }

    /// Measures any kind of request.
    Measurement measure(int callers, Duration duration, Supplier<CompletableFuture<?>> request)
            throws IOException {
        double cpuSeconds = cluster.cpuSeconds();
        long began = System.nanoTime();
        Run run = new Run(request, began + duration.toNanos(), new AtomicLong());
        CompletableFuture<?>[] ends = new CompletableFuture<?>[callers];
        for (int i = 0; i < callers; i++) {
            ends[i] = run.startCaller();
        }
        try {
            CompletableFuture.allOf(ends).join();
        } catch (CompletionException e) {
            throw new IOException("a write failed: " + e.getMessage(), e);
        }
        long answered = run.answered().get();
        return new Measurement(answered * 1e9 / (System.nanoTime() - began), 0)
                .withCpuSeconds(cluster.cpuSeconds() - cpuSeconds, (double) answered);
    }

    private record Run(Supplier<CompletableFuture<?>> request, long endNanos, AtomicLong answered) {
        CompletableFuture<?> startCaller() {
            CompletableFuture<@Nullable Void> end = new CompletableFuture<>();
            send(end);
            return end;
        }

        private void send(CompletableFuture<@Nullable Void> end) {
            if (System.nanoTime() - endNanos >= 0) {
                end.complete(null);
                return;
            }
            var _ =
                    request.get()
                            .whenComplete((_, failure) -> {
                                if (failure == null) {
                                    answered.incrementAndGet();
                                    send(end);
                                } else {
                                    end.completeExceptionally(failure);
                                }
                            });
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
