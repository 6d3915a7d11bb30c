package io.ridgeline.pekko;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import scala.concurrent.Future;
import scala.concurrent.Promise;

/// Hands results over to Pekko.
final class ScalaFutures {
    private ScalaFutures() {}

    /// {@return a future that fails with the original exception, not with a wrapper}
    static <T> Future<T> of(CompletableFuture<T> future) {
        Promise<T> promise = Promise.apply();
        var unused =
                future.whenComplete((result, failure) -> {
                    if (failure == null) {
                        promise.success(result);
                    } else {
                        promise.failure(unwrap(failure));
                    }
                });
        return promise.future();
    }

    static Throwable unwrap(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null
                ? failure.getCause()
                : failure;
    }
}
