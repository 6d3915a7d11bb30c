package io.ridgeline.client.internal;

import io.ridgeline.client.ErrorCode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/// A feed of all partitions. Begins with a single call, and spreads it over several nodes once a
/// node says that it does not hold everything.
final class AllPartitionsFeed implements Feed {
    private final FeedFactory feeds;
    private final Cursor cursor;
    private final Request request;
    private final boolean endless;
    private volatile Feed current;
    private volatile boolean closed;
    private volatile @Nullable CompletableFuture<ClusterMap> awaited;

    AllPartitionsFeed(FeedFactory feeds, Cursor cursor, Request request, boolean endless) {
        this.feeds = feeds;
        this.cursor = cursor;
        this.request = request;
        this.endless = endless;
        ClusterMap map = feeds.nodes().map();
        current =
                map.needsSeveralNodes()
                        ? spread(map)
                        : feeds.fromSingleNode(
                                NodeSelector.any(feeds.nodes(), true), request, endless);
    }

    @Override
    public byte @Nullable [] next() {
        while (true) {
            try {
                return current.next();
            } catch (FailureException e) {
                if (e.failure().code() != ErrorCode.NOT_REPLICA
                        || !(current instanceof SingleNodeFeed)) {
                    throw e;
                }
                ClusterMap map = learn(e);
                if (map == null) {
                    return null;
                }
                current = spread(map);
            }
            if (closed) {
                current.close();
            }
        }
    }

    private Feed spread(ClusterMap map) {
        return new MultiNodeFeed(feeds, map, cursor, request, endless);
    }

    /// Finds the nodes that hold each partition.
    ///
    /// @param refusal thrown if the servers do not know
    /// @return null if the feed was closed meanwhile
    private @Nullable ClusterMap learn(FailureException refusal) {
        while (!closed) {
            CompletableFuture<ClusterMap> learning = feeds.refresher().fetch().copy();
            awaited = learning;
            try {
                ClusterMap map = learning.get();
                if (map.hasReplicas()) {
                    return map;
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw Feed.cancelled("interrupted while reading");
            } catch (ExecutionException e) {
                if (!(e.getCause() instanceof FailureException failed)) {
                    throw new IllegalStateException(e.getCause());
                }
                boolean retries = endless && !feeds.nodes().isClosed();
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
        return current.caughtUp();
    }

    @Override
    public void close() {
        closed = true;
        current.close();
        CompletableFuture<ClusterMap> learning = awaited;
        if (learning != null) {
            learning.completeExceptionally(Feed.cancelled("closed"));
        }
    }
}
