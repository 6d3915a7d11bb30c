package io.ridgeline.client.internal;

import io.grpc.CallOptions;
import io.ridgeline.client.ErrorCode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A feed of all partitions that never waits for one of them. Begins with a single call, whose node
/// merges the partitions by commit time. Spreads it over several nodes if the node is too old to
/// fetch those that it lacks, or if nodes cannot reach some.
final class AllPartitionsFeed implements Feed, FeedPolicy {
    /// A second refusal within this time spreads the feed. A single one may be due to a takeover,
    /// which is no reason to give up the merge.
    private static final long REFUSALS_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final FeedFactory feeds;
    private final Cursor cursor;
    private final Request request;
    private final boolean endless;
    private volatile Feed current;
    private long refusedNanos = System.nanoTime() - REFUSALS_NANOS;
    private boolean isUnserved;
    private boolean hasAnswered;
    private volatile boolean closed;
    private volatile @Nullable CompletableFuture<ClusterMap> awaited;

    AllPartitionsFeed(FeedFactory feeds, Cursor cursor, Request request, boolean endless) {
        this.feeds = feeds;
        this.cursor = cursor;
        this.request = request;
        this.endless = endless;
        current =
                feeds.fromSingleNode(NodeSelector.any(feeds.nodes(), true), this, request, endless);
    }

    @Override
    public CallOptions callOptions() {
        return LocalOnly.FETCHING;
    }

    @Override
    public boolean isFinal(Failure failure) {
        if (failure.code() == ErrorCode.NOT_REPLICA) {
            isUnserved = true;
        } else if (failure.isTransient() && failure.partition() != null) {
            long now = System.nanoTime();
            isUnserved =
                    now - refusedNanos < REFUSALS_NANOS && feeds.nodes().map().needsSeveralNodes();
            refusedNanos = now;
            feeds.refresher().refreshIfDue();
        }
        return isUnserved;
    }

    @Override
    public byte @Nullable [] next() {
        while (true) {
            try {
                byte[] message = current.next();
                if (!hasAnswered && message != null) {
                    hasAnswered = true;
                    feeds.refresher().refreshIfUnknown();
                }
                return message;
            } catch (FailureException e) {
                if (!isUnserved || !(current instanceof SingleNodeFeed)) {
                    throw e;
                }
                ClusterMap known = feeds.nodes().map();
                ClusterMap map = known.needsSeveralNodes() ? known : learn(e);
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
