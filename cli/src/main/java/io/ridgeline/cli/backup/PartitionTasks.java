package io.ridgeline.cli.backup;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/// Runs a task for each partition, a few at a time.
final class PartitionTasks {
    /// Each task holds one file in memory.
    private static final int THREADS = 4;

    private PartitionTasks() {}

    /// {@return the results, by partition} After a failure, starts no further tasks, waits for the
    /// running ones, and throws it.
    static <T> List<T> map(int partitions, IntFunction<T> task) {
        try (ExecutorService threads = Executors.newFixedThreadPool(THREADS)) {
            List<CompletableFuture<T>> results =
                    IntStream.range(0, partitions)
                            .mapToObj(each ->
                                    CompletableFuture.supplyAsync(() -> task.apply(each), threads))
                            .toList();
            try {
                return results.stream().map(CompletableFuture::join).toList();
            } catch (CompletionException e) {
                results.forEach(result -> result.cancel(false));
                throw e.getCause() instanceof RuntimeException cause ? cause : e;
            }
        }
    }

    static void run(int partitions, IntConsumer task) {
        map(
                partitions,
                each -> {
                    task.accept(each);
                    return each;
                });
    }
}
