package io.ridgeline.client.internal;

import org.jspecify.annotations.Nullable;

/// A feed of all partitions: one call to any node, which fetches the partitions that it lacks and
/// merges them (decision 47).
final class MergedFeed implements Feed {
    private final ClusterMapRefresher refresher;
    private final SingleNodeFeed messages;
    private boolean hasAnswered;

    MergedFeed(ClusterMapRefresher refresher, SingleNodeFeed messages) {
        this.refresher = refresher;
        this.messages = messages;
    }

    @Override
    public byte @Nullable [] next() {
        byte[] message;
        // An empty message only shows that a long search is still running.
        do {
            message = messages.next();
        } while (message != null && message.length == 0);
        if (!hasAnswered && message != null) {
            hasAnswered = true;
            refresher.refreshIfUnknown();
        }
        return message;
    }

    @Override
    public void changeNode() {
        messages.changeNode();
    }

    @Override
    public void close() {
        messages.close();
    }
}
