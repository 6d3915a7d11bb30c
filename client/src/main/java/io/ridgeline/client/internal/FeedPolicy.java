package io.ridgeline.client.internal;

import io.grpc.CallOptions;

/// How a [SingleNodeFeed] calls its nodes, and when it stops retrying. The defaults suit a source
/// within one partition.
interface FeedPolicy {
    FeedPolicy DIRECT = new FeedPolicy() {};

    default CallOptions callOptions() {
        return CallOptions.DEFAULT;
    }

    /// {@return whether each call begins with a message that only names its start} That one is no
    /// progress.
    default boolean announcesStart() {
        return false;
    }

    /// {@return whether a failure ends the feed, even if another attempt may succeed} Called once
    /// for each failure.
    default boolean isFinal(Failure failure) {
        return false;
    }
}
