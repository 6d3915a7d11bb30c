package io.ridgeline.runtime.call;

import io.grpc.stub.StreamObserver;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.spi.storage.StorageException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.jboss.logging.Logger;

/// Ends unary calls with a response, or with the error for a failure.
public final class UnaryResponses {
    private static final Logger LOG = Logger.getLogger(UnaryResponses.class);

    private UnaryResponses() {}

    /// Answers a call once its work is done.
    ///
    /// @param work throws [RefusedException], or fails with it, to refuse the call
    public static <R> void answer(StreamObserver<R> observer, Supplier<CompletableFuture<R>> work) {
        try {
            CompletableFuture<?> _ =
                    work.get()
                            .whenComplete((response, failure) -> {
                                if (failure == null) {
                                    observer.onNext(response);
                                    observer.onCompleted();
                                } else {
                                    observer.onError(refusal(failure).toException());
                                }
                            });
        } catch (RuntimeException e) {
            observer.onError(refusal(e).toException());
        }
    }

    /// {@return the error for the caller of work that has failed}
    public static Refusal refusal(Throwable failure) {
        return switch (failure) {
            case CompletionException wrapper when wrapper.getCause() != null ->
                    refusal(wrapper.getCause());
            case RefusedException refused -> refused.refusal();
            case StorageException storage -> Refusal.storageFailed(storage);
            case RejectedExecutionException _ -> Refusal.stopping();
            default -> {
                LOG.error("internal error while answering a call; please report it", failure);
                yield Refusal.of(ErrorCode.INTERNAL, "internal error: " + failure);
            }
        };
    }
}
