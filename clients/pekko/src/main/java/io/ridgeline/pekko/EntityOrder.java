package io.ridgeline.pekko;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/// Runs the operations of each persistence id one after another. An actor that restarts therefore
/// recovers the writes that its predecessor still had in flight. Pekko limits the operations per
/// actor. Thread-safe.
final class EntityOrder {
    private final Map<String, CompletableFuture<Boolean>> last = new ConcurrentHashMap<>();

    /// Starts an operation once the earlier ones have ended, successfully or not.
    ///
    /// @param operation must not block, since it may start on the client's thread
    <T> CompletableFuture<T> submit(
            String persistenceId, Supplier<CompletableFuture<T>> operation) {
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        CompletableFuture<Boolean> previous = last.put(persistenceId, ended);
        return (previous == null ? CompletableFuture.completedFuture(true) : previous)
                .thenCompose(ignored -> operation.get())
                .whenComplete((result, failure) -> {
                    last.remove(persistenceId, ended);
                    ended.complete(true);
                });
    }
}
