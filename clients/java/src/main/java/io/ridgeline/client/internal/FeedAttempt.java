package io.ridgeline.client.internal;

import org.jspecify.annotations.Nullable;

/// One request of a [SingleNodeFeed] to a node.
interface FeedAttempt {
    /// {@return the node that was asked}
    Node node();

    /// {@return a message as bytes, or the end: a [FeedCall.Ended] or a [ShortReadAnswer] that is
    /// not a response; null after the timeout}
    @Nullable Object take(long timeoutNanos) throws InterruptedException;

    /// Makes [#take] return an end. Any thread may call it.
    void cancel();
}
