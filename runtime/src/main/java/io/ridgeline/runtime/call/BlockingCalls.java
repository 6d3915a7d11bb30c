package io.ridgeline.runtime.call;

import io.grpc.Context;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.thread.Threads;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/// Runs a limited number of calls at a time, each in a thread that may wait for the disk.
/// Thread-safe.
public final class BlockingCalls {
    private final String kind;
    private final int callsMax;
    private final Semaphore permits;
    private final Executor threads;

    /// @param kind the name of these calls in errors, as a plural
    public BlockingCalls(String kind, int callsMax) {
        this(kind, callsMax, task -> Threads.start("admin", task));
    }

    /// For calls that take less time than the start of a thread.
    ///
    /// @param threads has a thread for each call
    public BlockingCalls(String kind, int callsMax, Executor threads) {
        this.threads = threads;
        this.kind = kind;
        this.callsMax = callsMax;
        permits = new Semaphore(callsMax);
    }

    /// {@return the response}
    ///
    /// @param response runs in the context of the current call
    /// @throws RefusedException if too many are running
    public <R> CompletableFuture<R> run(Supplier<R> response) {
        if (!permits.tryAcquire()) {
            throw RefusedException.of(
                    ErrorCode.OVERLOADED,
                    "%d %s are running; wait until one has ended".formatted(callsMax, kind));
        }
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return response.get();
                    } finally {
                        permits.release();
                    }
                },
                this::start);
    }

    private void start(Runnable task) {
        try {
            threads.execute(Context.current().wrap(task));
        } catch (RejectedExecutionException _) {
            permits.release();
            throw new RefusedException(Refusal.stopping());
        }
    }
}
