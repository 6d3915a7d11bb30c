package io.ridgeline.client.internal;

import com.google.protobuf.Message;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.Outcome;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A feed that reads from one node at a time. After a lost connection, it asks another node, or the
/// same one again, for the remaining messages. A read begins on the shared call, and gets a call of
/// its own if it turns out to be long.
final class SingleNodeFeed implements Feed {
    private final Nodes nodes;
    private final ClientOptions options;
    private final NodeSelector selector;
    private final boolean announcesStart;
    private final Request request;
    private final boolean endless;
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile @Nullable FeedAttempt call;

    /// Null once the feed needs a call of its own.
    private @Nullable ShortReads shortReads;

    private boolean everAnswered;
    private boolean hasCallAnswered;
    private @Nullable Failure lastFailure;
    private int failures;
    private long progressNanos = System.nanoTime();

    /// @param selector chooses the nodes
    /// @param announcesStart whether each call begins with a message that only names its start,
    ///   which is no progress
    /// @param endless whether the feed continues after the last event, and retries without a limit
    SingleNodeFeed(
            Nodes nodes,
            ClientOptions options,
            ShortReads shortReads,
            NodeSelector selector,
            boolean announcesStart,
            Request request,
            boolean endless) {
        this.nodes = nodes;
        this.options = options;
        this.shortReads = shortReads;
        this.selector = selector;
        this.announcesStart = announcesStart;
        this.request = request;
        this.endless = endless;
    }

    @Override
    public byte @Nullable [] next() {
        try {
            while (closed.getCount() > 0) {
                if (nodes.isClosed()) {
                    close();
                    throw Feed.cancelled("the client was closed");
                }
                FeedAttempt current = call;
                if (current == null) {
                    start();
                    continue;
                }
                Object taken =
                        current.take(hasLimit() ? options.readTimeout().toNanos() : Long.MAX_VALUE);
                if (taken instanceof byte[] message) {
                    everAnswered = true;
                    if (hasCallAnswered || !announcesStart) {
                        failures = 0;
                        lastFailure = null;
                        progressNanos = System.nanoTime();
                    }
                    hasCallAnswered = true;
                    return message;
                } else if (taken instanceof FeedCall.Ended ended) {
                    call = null;
                    if (ended.status().isOk() && !endless) {
                        return null;
                    }
                    onFailed(current.node(), Failure.of(ended.status(), ended.trailers(), false));
                } else if (taken instanceof ShortReadAnswer.Failed failed) {
                    call = null;
                    onFailed(current.node(), failed.failure());
                } else if (taken instanceof ShortReadAnswer.NotShared) {
                    call = null;
                    shortReads = null;
                } else if (closed.getCount() > 0) {
                    throw giveUp();
                }
            }
            return null;
        } catch (InterruptedException e) {
            close();
            Thread.currentThread().interrupt();
            throw Feed.cancelled("interrupted while reading");
        }
    }

    /// {@return whether the feed fails if there is no progress} An endless feed does so only if the
    /// client fails fast, and only until the first message.
    private boolean hasLimit() {
        return !endless || (options.failFast() && !everAnswered);
    }

    /// {@return the exception for the reader, with the last failure that a server reported, if any}
    private FailureException giveUp() {
        close();
        Failure last = lastFailure;
        return new FailureException(
                (last == null
                        ? Failure.of(
                                ErrorCode.TIMEOUT,
                                Outcome.NOTHING_HAPPENED,
                                "no answer for " + options.readTimeout().toSeconds() + " s")
                        : last));
    }

    private void start() throws InterruptedException {
        long now = System.nanoTime();
        Node node = selector.next(now);
        if (node == null) {
            Failure hopeless = nodes.hopeless(false);
            if (hopeless != null) {
                close();
                throw new FailureException(hopeless);
            }
            pause(nodes.nanosUntilUsable(now));
            return;
        }
        hasCallAnswered = false;
        Message message = request.next();
        PendingRead shared = shortReads == null ? null : shortReads.sendBlocking(node, message);
        if (shared != null) {
            call = new SharedFeedAttempt(node, shared);
            return;
        }
        FeedCall started = new FeedCall(node, message, selector.callOptions(), request::handled);
        call = started;
        if (closed.getCount() > 0) {
            started.start();
        }
    }

    private void onFailed(Node node, Failure reported) throws InterruptedException {
        if (closed.getCount() == 0) {
            return;
        }
        Failure failure = UnaryCalls.notHappened(reported, node);
        long now = System.nanoTime();
        if (failure.code() == ErrorCode.UNAVAILABLE) {
            node.failed(now, !everAnswered, failure.message());
        }
        if (!selector.mayRetry(failure) && request.isMended(failure)) {
            return;
        }
        boolean hopeless = options.failFast() && !everAnswered && nodes.allUnreachable();
        boolean patient = !hasLimit() || now - progressNanos < options.readTimeout().toNanos();
        if (!selector.mayRetry(failure) || hopeless || !patient) {
            close();
            throw new FailureException(failure);
        }
        lastFailure = failure;
        boolean another = selector.failed(node, failure);
        failures++;
        if (!another && (nodes.any(now) == null || failures > nodes.all().size())) {
            pause(Math.max(failure.retryAfterMillis(), Backoff.millis(failures)) * 1_000_000);
        }
    }

    private void pause(long nanos) throws InterruptedException {
        long limit = progressNanos + options.readTimeout().toNanos();
        long left = hasLimit() ? Math.max(limit - System.nanoTime(), 0) : Long.MAX_VALUE;
        // Closing the feed ends the pause, which the caller's loop notices.
        boolean ended = closed.await(Math.min(nanos, left), TimeUnit.NANOSECONDS);
        if (!ended && nanos >= left) {
            throw giveUp();
        }
    }

    @Override
    public void changeNode() {
        FeedAttempt current = call;
        if (current != null && nodes.all().size() > 1) {
            call = null;
            current.cancel();
            nodes.avoid(current.node());
        }
    }

    @Override
    public void close() {
        closed.countDown();
        FeedAttempt current = call;
        if (current != null) {
            current.cancel();
        }
    }
}
