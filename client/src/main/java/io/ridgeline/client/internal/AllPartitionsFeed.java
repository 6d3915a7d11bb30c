package io.ridgeline.client.internal;

import io.ridgeline.client.ErrorCode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/// A feed of all partitions. Begins with a single call, and splits it over several nodes once a
/// node says that it does not hold everything.
final class AllPartitionsFeed implements Feed {
    private final FeedFactory feeds;
    private final Cursor cursor;
    private final Request request;
    private final boolean endless;
    
    /// Null until the partitions are spread over several nodes, if that is known to be needed.
    private volatile @Nullable Feed current;

    private volatile boolean closed;
    private volatile @Nullable CompletableFuture<ClusterMap> awaited;

    AllPartitionsFeed(FeedFactory feeds, Cursor cursor, Request request, boolean endless) {
        this.feeds = feeds;
        this.cursor = cursor;
        this.request = request;
        this.endless = endless;
        if (!feeds.nodes().map().needsSeveralNodes()) {
            current = feeds.fromSingleNode(NodeSelector.any(feeds.nodes(), true), request, endless);
        }
    }

    @Override
    public byte @Nullable [] next() {
        while (true) {
            Feed feed = current;
            ClusterMap map;
            if (feed == null) {
                // With an old map, a reader that begins at the end would get old events of
                // children.
                map = cursor.isAnchored() ? feeds.nodes().map() : learn(null);
            } else {
                try {
                    return feed.next();
                } catch (FailureException e) {
                    if (e.failure().code() != ErrorCode.NOT_REPLICA
                            || !(feed instanceof SingleNodeFeed)) {
                        throw e;
                    }
                    map = learn(e);
                }
            }
            if (map == null) {
                return null;
            }
            feed = new MultiNodeFeed(feeds, map, cursor, request, endless);
            current = feed;
            if (closed) {
                feed.close();
            }
        }
    }

    /// Finds the nodes that hold each partition.
    ///
    /// @param refusal thrown if the servers do not know; null if they are known to
    /// @return null if the feed was closed meanwhile
    private @Nullable ClusterMap learn(@Nullable FailureException refusal) {
        while (!closed) {
            CompletableFuture<ClusterMap> learning = feeds.refresher().fetch().copy();
            awaited = learning;
            try {
                ClusterMap map = learning.get();
                if (map.hasReplicas() || refusal == null) {
                    return map;
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw Feed.cancelled("interrupted while reading");
            } catch (ExecutionException e) {
                if (!(e.getCause() instanceof FailureException failed)) {
                    throw new IllegalStateException(e.getCause());
                }
                boolean retries =
                        endless && !feeds.nodes().isClosed() && !(refusal == null && feeds.options().failFast());
                if (!closed && !(retries && failed.failure().isTransient())) {
                    throw failed.failure().toException();
                }
                continue;
            }
            // The servers run an older version, which does not name the replicas.
            throw refusal;
        }
        return null;
    }

    @Override
    public boolean caughtUp() {
        Feed feed = current;
        return feed != null && feed.caughtUp();
    }

    @Override
    public void close() {
        closed = true;
        Feed feed = current;
        if (feed != null) {
            feed.close();
        }
        CompletableFuture<ClusterMap> learning = awaited;
        if (learning != null) {
            learning.completeExceptionally(Feed.cancelled("closed"));
        }
    }
}
