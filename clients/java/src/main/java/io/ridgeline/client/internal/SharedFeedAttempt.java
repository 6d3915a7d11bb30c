package io.ridgeline.client.internal;

import io.grpc.Metadata;
import io.grpc.Status;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// A request of a feed on the shared call. It yields one message at most.
final class SharedFeedAttempt implements FeedAttempt {
    private static final FeedCall.Ended COMPLETE = new FeedCall.Ended(Status.OK, new Metadata());

    private final Node node;
    private final PendingRead read;

    /// Set once the message was taken.
    private @Nullable Object end;

    SharedFeedAttempt(Node node, PendingRead read) {
        this.node = node;
        this.read = read;
    }

    @Override
    public Node node() {
        return node;
    }

    @Override
    public @Nullable Object take(long timeoutNanos) throws InterruptedException {
        if (end != null) {
            return end;
        }
        ShortReadAnswer answer;
        try {
            answer = read.get(timeoutNanos, TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            return null;
        } catch (ExecutionException e) {
            throw new IllegalStateException("a read has no answer", e);
        }
        if (answer instanceof ShortReadAnswer.Response response) {
            node.answered();
            end = response.isComplete() ? COMPLETE : ShortReadAnswer.NOT_SHARED;
            return response.bytes();
        }
        return answer;
    }

    @Override
    public void cancel() {
        read.complete(ShortReadAnswer.NOT_SHARED);
    }
}
