package io.ridgeline.client;

import io.ridgeline.client.internal.AppendQueue;
import io.ridgeline.client.internal.EncodedAppend;
import io.ridgeline.client.internal.Failure;
import io.ridgeline.client.internal.FailureException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Appends many transactions concurrently. Transactions with the same partition key take effect in
/// the order in which they were added, even after retries, because each is sent only when the
/// previous one is done.
///
/// If a transaction fails, the appender stops: [#add] and [#flush] throw the failure, and the
/// transactions behind it fail with [ErrorCode#CANCELLED]. Thread-safe.
public final class Appender implements AutoCloseable {
    private final AppendQueue appends;
    private final Duration timeout;
    private final Recovery recovery;
    private final int inFlightMax;
    private final Semaphore room;
    private final ConcurrentHashMap<String, Chained> lastOfKey = new ConcurrentHashMap<>();
    private final AtomicReference<@Nullable Failure> firstFailure = new AtomicReference<>();

    Appender(AppendQueue appends, Duration timeout, int inFlightMax, Recovery recovery) {
        this.appends = appends;
        this.timeout = timeout;
        this.inFlightMax = inFlightMax;
        this.room = new Semaphore(inFlightMax);
        this.recovery = recovery;
    }

    /// Decides how an [Appender] continues after a transaction has failed.
    @FunctionalInterface
    public interface Recovery {
        /// The recovery that stops the appender at the first failure.
        Recovery NONE = (append, failure) -> CompletableFuture.failedStage(failure);

        /// Returns the transactions that replace the failed one, before any that were added behind
        /// it. Called on the client's own thread, so it must not block.
        ///
        /// @param append the failed transaction
        /// @param failure the reason
        /// @return the replacements in order, with the same partition key; empty to skip the
        ///   transaction; a failed stage or an exception stops the appender
        CompletionStage<List<Append>> recover(Append append, RidgelineException failure);
    }

    /// Queues a transaction for sending. Blocks while too many are in flight. If the transaction
    /// fails, a later call, such as [#flush], throws the failure.
    ///
    /// @param append must not be changed afterwards
    /// @throws RidgelineException if a transaction has failed
    public void add(Append append) {
        enqueue(append);
    }

    /// Queues a transaction for sending, and returns a future for its result. Blocks while too many
    /// are in flight.
    ///
    /// @param append must not be changed afterwards
    /// @return completes when the transaction took effect, on the client's own thread, so dependent
    ///   actions must not block; if it was replaced, with the result of the last replacement, or
    ///   null if it was skipped
    /// @throws RidgelineException if a transaction has failed
    public CompletableFuture<@Nullable AppendResult> track(Append append) {
        return enqueue(append).result;
    }

    private Chained enqueue(Append append) {
        throwIfFailed();
        EncodedAppend encoded = append.encode(timeout);
        try {
            room.acquire();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw interrupted();
        }
        try {
            appends.awaitRoom(encoded);
        } catch (FailureException e) {
            room.release();
            throw RidgelineException.of(e.failure());
        }
        Chained next = new Chained(append, encoded);
        Chained before = lastOfKey.put(append.partitionKey(), next);
        if (before == null || !before.follow(next)) {
            start(next);
        }
        return next;
    }

    /// Waits until all added transactions are done.
    ///
    /// @throws RidgelineException if a transaction has failed
    public void flush() {
        try {
            room.acquire(inFlightMax);
            room.release(inFlightMax);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw interrupted();
        }
        throwIfFailed();
    }

    /// Waits until all added transactions are done.
    ///
    /// @throws RidgelineException if a transaction has failed
    @Override
    public void close() {
        flush();
    }

    private void throwIfFailed() {
        Failure failure = firstFailure.get();
        if (failure != null) {
            throw RidgelineException.of(failure);
        }
    }

    private static RidgelineException interrupted() {
        return RidgelineException.of(
                Failure.of(
                        ErrorCode.CANCELLED,
                        Outcome.UNKNOWN,
                        "interrupted while transactions were under way"));
    }

    private void start(Chained chained) {
        if (firstFailure.get() == null) {
            send(chained, chained.append, chained.encoded, List.of());
        } else {
            cancel(chained);
            finish(chained);
        }
    }

    private void cancel(Chained chained) {
        appends.releaseRoom(chained.encoded);
        chained.result.completeExceptionally(
                RidgelineException.of(
                        Failure.of(
                                ErrorCode.CANCELLED,
                                Outcome.NOTHING_HAPPENED,
                                "not sent, since an earlier transaction failed")));
    }

    /// Sends a transaction that has its room, and then the rest of its replacements.
    private void send(Chained chained, Append append, EncodedAppend encoded, List<Append> rest) {
        appends.submit(
                new Append.Sent(append, encoded, timeout) {
                    @Override
                    void onResult(AppendResult result) {
                        if (rest.isEmpty()) {
                            chained.result.complete(result);
                            finish(chained);
                        } else {
                            sendInstead(chained, rest);
                        }
                    }

                    @Override
                    void onError(Failure failure) {
                        recover(chained, append, rest, failure);
                    }
                });
    }

    private void sendInstead(Chained chained, List<Append> instead) {
        Append first = instead.get(0);
        EncodedAppend encoded;
        try {
            encoded = first.encode(timeout);
        } catch (RuntimeException e) {
            fail(chained, recoveryFailed("gave a transaction that cannot be sent", e), e);
            return;
        }
        appends.forceRoom(encoded);
        send(chained, first, encoded, instead.subList(1, instead.size()));
    }

    private void recover(Chained chained, Append append, List<Append> rest, Failure failure) {
        CompletionStage<List<Append>> recovered;
        try {
            recovered = recovery.recover(append, RidgelineException.of(failure));
            // An exception or a missing result in the caller's code must not leave others waiting.
            recovered.whenComplete((instead, refused) -> {
                if (refused != null || instead == null) {
                    fail(chained, failure, refused);
                } else {
                    goOn(chained, instead, rest, failure);
                }
            });
        } catch (Throwable e) {
            fail(chained, failure, e);
        }
    }

    private void goOn(Chained chained, List<Append> instead, List<Append> rest, Failure failure) {
        List<Append> all;
        try {
            all = new ArrayList<>(List.copyOf(instead));
        } catch (RuntimeException e) {
            fail(chained, failure, e);
            return;
        }
        all.addAll(rest);
        if (all.isEmpty()) {
            chained.result.complete(null);
            finish(chained);
        } else {
            sendInstead(chained, all);
        }
    }

    private static Failure recoveryFailed(String how, RuntimeException why) {
        return Failure.of(
                ErrorCode.INVALID_REQUEST,
                Outcome.NOTHING_HAPPENED,
                "the recovery " + how + ": " + why.getMessage());
    }

    /// @param cause the failure of the recovery, if it differs
    private void fail(Chained chained, Failure failure, @Nullable Throwable cause) {
        firstFailure.compareAndSet(null, failure);
        RidgelineException failed = RidgelineException.of(failure);
        if (cause != null && !(cause instanceof RidgelineException)) {
            failed.addSuppressed(cause);
        }
        chained.result.completeExceptionally(failed);
        finish(chained);
    }

    /// Starts the next transaction with the same partition key.
    private void finish(Chained finished) {
        Chained chained = finished;
        while (true) {
            Chained follower = chained.closeAndGetFollower();
            room.release();
            if (follower == null) {
                // A transaction that was added meanwhile has found the chain closed, and has
                // started by itself.
                lastOfKey.remove(chained.append.partitionKey(), chained);
                return;
            } else if (firstFailure.get() == null) {
                start(follower);
                return;
            }
            cancel(follower);
            chained = follower;
        }
    }

    /// A transaction and the next one with the same partition key.
    private static final class Chained {
        final Append append;
        final EncodedAppend encoded;
        final CompletableFuture<@Nullable AppendResult> result = new CompletableFuture<>();

        /// The next transaction, or this one itself once the chain is closed.
        private final AtomicReference<@Nullable Chained> follower = new AtomicReference<>();

        Chained(Append append, EncodedAppend encoded) {
            this.append = append;
            this.encoded = encoded;
        }

        /// @return false if this one is done already
        boolean follow(Chained next) {
            return follower.compareAndSet(null, next);
        }

        @Nullable Chained closeAndGetFollower() {
            return follower.getAndSet(this);
        }
    }
}
