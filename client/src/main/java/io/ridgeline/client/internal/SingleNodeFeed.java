package io.ridgeline.client.internal;

import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.Outcome;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A feed that reads from one node at a time. After a lost connection, it asks another node, or the
/// same one again, for the remaining messages.
final class SingleNodeFeed implements Feed {
    private final Nodes nodes;
    private final ClientOptions options;
    private final NodeSelector selector;
    private final Request request;
    private final boolean endless;
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile @Nullable FeedCall call;
    private boolean everAnswered;
    private @Nullable Failure lastFailure;
    private int failures;
    private long progressNanos = System.nanoTime();

    /// @param selector chooses the nodes
    /// @param endless whether the feed continues after the last event, and retries without a limit
    SingleNodeFeed(
            Nodes nodes,
            ClientOptions options,
            NodeSelector selector,
            Request request,
            boolean endless) {
        this.nodes = nodes;
        this.options = options;
        this.selector = selector;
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
                FeedCall current = call;
                if (current == null) {
                    start();
                    continue;
                }
                Object taken =
                        current.take(hasLimit() ? options.readTimeout().toNanos() : Long.MAX_VALUE);
                if (taken instanceof byte[] message) {
                    everAnswered = true;
                    failures = 0;
                    lastFailure = null;
                    progressNanos = System.nanoTime();
                    return message;
                } else if (taken instanceof FeedCall.Ended ended) {
                    call = null;
                    if (ended.status().isOk() && !endless) {
                        return null;
                    }
                    onEnd(current.node, ended);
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
        return (last == null
                        ? Failure.of(
                                ErrorCode.TIMEOUT,
                                Outcome.NOTHING_HAPPENED,
                                "no answer for " + options.readTimeout().toSeconds() + " s")
                        : last)
                .toException();
    }

    private void start() throws InterruptedException {
        long now = System.nanoTime();
        Node node = selector.next(now);
        if (node == null) {
            Failure hopeless = nodes.hopeless(false);
            if (hopeless != null) {
                close();
                throw hopeless.toException();
            }
            pause(nodes.nanosUntilUsable(now));
            return;
        }
        FeedCall started =
                new FeedCall(node, request.of(new TreeSet<>()), request::handled, any -> {});
        call = started;
        if (closed.getCount() > 0) {
            started.start();
        }
    }

    private void onEnd(Node node, FeedCall.Ended ended) throws InterruptedException {
        if (closed.getCount() == 0) {
            return;
        }
        Failure failure =
                UnaryCalls.notHappened(Failure.of(ended.status(), ended.trailers(), false), node);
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
            throw failure.toException();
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
    public boolean caughtUp() {
        return true;
    }

    @Override
    public void close() {
        closed.countDown();
        FeedCall current = call;
        if (current != null) {
            current.cancel();
        }
    }
}
