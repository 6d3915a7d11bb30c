package io.ridgeline.runtime.service;

import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.runtime.refusal.ReadRefusals;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.spi.storage.StorageException;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.jboss.logging.Logger;

/// Answers a limited number of calls at a time, each in a thread that may wait for the disk.
/// Thread-safe.
final class BlockingCalls {
    private static final Logger LOG = Logger.getLogger(BlockingCalls.class);

    private final String kind;
    private final int callsMax;
    private final Semaphore permits;

    /// @param kind the name of these calls in errors, as a plural
    BlockingCalls(String kind, int callsMax) {
        this.kind = kind;
        this.callsMax = callsMax;
        permits = new Semaphore(callsMax);
    }

    /// @param response runs in the context of the call, and may throw [RefusedException]
    <R> void answer(StreamObserver<R> observer, Supplier<R> response) {
        if (!permits.tryAcquire()) {
            observer.onError(
                    Refusal.of(
                                    ErrorCode.OVERLOADED,
                                    "%d %s are running; wait until one has ended"
                                            .formatted(callsMax, kind))
                            .toException());
            return;
        }

        // The storage must not be called from a virtual thread (decision 20).
        Thread.ofPlatform()
                .daemon()
                .name("ridgeline-admin")
                .start(Context.current().wrap(() -> run(observer, response)));
    }

    private <R> void run(StreamObserver<R> observer, Supplier<R> response) {
        R result;
        try {
            result = response.get();
        } catch (RuntimeException e) {
            observer.onError(refusal(e).toException());
            return;
        } finally {
            permits.release();
        }
        observer.onNext(result);
        observer.onCompleted();
    }

    private Refusal refusal(RuntimeException failure) {
        return switch (failure) {
            case RefusedException refused -> refused.refusal();
            case StorageException storage -> ReadRefusals.storageFailed(storage);
            default -> {
                LOG.error("internal error in one of the " + kind, failure);
                yield Refusal.of(ErrorCode.INTERNAL, "internal error: " + failure);
            }
        };
    }
}
