package io.ridgeline.client;

import io.ridgeline.client.internal.Receivers;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A running subscription. After a lost connection, it resumes after the last delivered event, at
/// the same or another server, without gaps or duplicates. It ends when it is closed, when the
/// handler throws an exception, when retrying cannot help, when it reaches its
/// [limit][SubscriptionBuilder#limit(long)], or when the partition of a [Source#partition] ends:
/// see [#done]. Other sources follow splits and merges.
public final class Subscription implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(Subscription.class.getName());

    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private volatile SubscriptionRun run;
    private volatile boolean isClosing;
    private volatile boolean isWatched;

    /// The run that was closed because its cluster is being replaced.
    private volatile @Nullable SubscriptionRun suspended;

    private Subscription(SubscriptionRun first) {
        run = first;
    }

    /// @param fromStart begins a run at the first event, for a new cluster
    static Subscription of(
            SubscriptionRun first, Supplier<SubscriptionRun> fromStart, Receivers receivers) {
        Subscription subscription = new Subscription(first);
        subscription.follow(first);
        receivers.add(subscription.new Restart(fromStart), subscription.done);
        return subscription;
    }

    private void follow(SubscriptionRun next) {
        run = next;
        var unused =
                next.done()
                        .whenComplete((none, failure) -> {
                            if (failure != null && !isCancelled(failure)) {
                                fail(failure);
                            } else if (!next.equals(suspended)) {
                                end(failure);
                            }
                        });
    }

    private void end(@Nullable Throwable cancellation) {
        if (cancellation == null) {
            done.complete(null);
        } else {
            done.completeExceptionally(cancellation);
        }
    }

    private static boolean isCancelled(Throwable failure) {
        return failure instanceof RidgelineException known && known.code() == ErrorCode.CANCELLED;
    }

    private void fail(Throwable failure) {
        done.completeExceptionally(failure);
        // The failure may come before the program has had the time to call `done`.
        CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS)
                .execute(() -> logUnlessWatched(failure));
    }

    private void logUnlessWatched(Throwable failure) {
        if (!isWatched && !isClosing) {
            LOG.log(Level.ERROR, "a subscription has ended, and delivers no more events", failure);
        }
    }

    /// {@return the position up to which events have been delivered, to resume from after a
    /// restart}
    ///
    /// If the subscription began neither at the first event nor after a position, only the server
    /// knows its first position. This method then waits for that position, at most for the timeout
    /// of the client. A call from the handler does not wait, and returns [Position#START] until
    /// then, so let the handler store the positions that [EventHandler#onCheckpoint] and
    /// [EventHandler#onCaughtUp] get.
    ///
    /// @throws IllegalStateException if the first position has not arrived in time, or before the
    ///   subscription ended
    public Position position() {
        return run.position();
    }

    /// {@return a checkpoint from which an [ordered][SubscriptionBuilder#ordered] subscription can
    /// continue after the delivered events, for [SubscriptionBuilder#fromCheckpoint]}
    ///
    /// Waits for the first answer of a server, at most for the timeout of the client.
    ///
    /// @throws IllegalStateException unless this is an ordered subscription to [Source#all], and
    ///   that answer has arrived in time
    public String checkpoint() {
        return run.checkpoint();
    }

    /// {@return a future that completes when the subscription has ended} It completes normally if
    /// the subscription was closed, has reached its limit, or has reached the end of a
    /// [Source#partition]. Otherwise it fails with the exception of the handler or with a
    /// [RidgelineException]. No handler runs afterwards. If the program never calls this method,
    /// the failure is logged.
    public CompletableFuture<Void> done() {
        isWatched = true;
        return done;
    }

    /// Ends the subscription. Does not interrupt a running handler: see [#done].
    @Override
    public void close() {
        isClosing = true;
        run.close();
    }

    /// Begins at the first event of a new cluster, in which its position means nothing.
    private final class Restart implements Receivers.Receiver {
        private final Supplier<SubscriptionRun> fromStart;

        Restart(Supplier<SubscriptionRun> fromStart) {
            this.fromStart = fromStart;
        }

        @Override
        public void leaveCluster(Duration timeout) throws InterruptedException, TimeoutException {
            SubscriptionRun last = run;
            suspended = last;
            last.close();
            try {
                last.done().get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            } catch (ExecutionException e) {
                // It has ended, too.
            } catch (TimeoutException e) {
                throw new TimeoutException("the handler of a subscription");
            }
        }

        @Override
        public void joinCluster(boolean isNew) {
            if (!run.equals(suspended) || done.isDone()) {
                return;
            }
            if (isClosing) {
                done.complete(null);
            } else if (!isNew) {
                // From the start, it would repeat events.
                fail(new IllegalStateException("the client has failed to start afresh"));
            } else {
                follow(fromStart.get());
                if (isClosing) {
                    run.close();
                }
            }
        }
    }
}
