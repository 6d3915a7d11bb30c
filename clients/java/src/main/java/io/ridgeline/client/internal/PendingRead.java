package io.ridgeline.client.internal;

import io.grpc.Status;
import io.netty.channel.EventLoop;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// A read for the shared call. It never completes exceptionally.
final class PendingRead extends CompletableFuture<ShortReadAnswer> {
    final long id;

    /// A `ShortReadsRequest` with only this read. Joined, such messages make one with all their
    /// reads.
    final byte[] encoded;

    /// The token that a call of its own would have sent; null without one.
    final @Nullable String token;

    private final AtomicInteger unanswered;

    /// @param unanswered counts this read until it is complete
    PendingRead(long id, byte[] encoded, @Nullable String token, AtomicInteger unanswered) {
        this.id = id;
        this.encoded = encoded;
        this.token = token;
        this.unanswered = unanswered;
        unanswered.incrementAndGet();
    }

    @Override
    public boolean complete(ShortReadAnswer answer) {
        boolean isFirst = super.complete(answer);
        if (isFirst) {
            unanswered.decrementAndGet();
        }
        return isFirst;
    }

    /// Fails the read unless it is answered in time.
    void timeOutAfter(EventLoop loop, long nanos) {
        try {
            Future<?> timer = loop.schedule(this::timeOut, nanos, TimeUnit.NANOSECONDS);
            var unused = thenRun(() -> timer.cancel(false));
        } catch (RejectedExecutionException e) {
            // The client was closed, which a call of its own reports.
            complete(ShortReadAnswer.NOT_SHARED);
        }
    }

    private void timeOut() {
        complete(new ShortReadAnswer.Failed(Failure.of(Status.DEADLINE_EXCEEDED, null, false)));
    }
}
