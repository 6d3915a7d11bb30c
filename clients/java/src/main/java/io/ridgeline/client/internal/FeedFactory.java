package io.ridgeline.client.internal;

import io.ridgeline.api.v1.Consistency;
import io.ridgeline.api.v1.ReadAllRequest;
import io.ridgeline.client.Position;
import io.ridgeline.client.Source;

/// Opens the feeds of reads and subscriptions.
///
/// @param session the events that this client has seen
public record FeedFactory(
        Nodes nodes,
        ClientOptions options,
        UnaryCalls unaryCalls,
        ClusterMapRefresher refresher,
        SessionPosition session,
        Receivers receivers) {

    /// {@return the messages of a read or subscription}
    ///
    /// @param cursor the progress of the reader
    /// @param endless whether the feed continues after the last event, and retries without a limit
    public Feed open(Cursor cursor, Feed.Request request, boolean endless) {
        return new RestoredPositionFeed(session, cursor, openSource(cursor, request, endless));
    }

    /// {@return a position that can be merged with those of this client} Blocks to check one of
    /// another cluster.
    ///
    /// @throws FailureException unless this cluster has the events up to the position
    public Position adopt(Position position) {
        if (!session.isOfOtherCluster(position)) {
            return position;
        }
        try (Feed empty = openCheck(position)) {
            empty.drain();
        }
        return session.inThisCluster(position);
    }

    /// {@return a read without events, which fails if a partition refuses the position}
    private Feed openCheck(Position position) {
        ReadAllRequest request =
                ReadAllRequest.newBuilder()
                        .setAfter(position.toMessage())
                        .setConsistency(Consistency.LOCAL)
                        .setLimit(0)
                        .build();
        return openSource(
                new Cursor(session, Source.all(), null, position, false, true),
                () -> request,
                false);
    }

    private Feed openSource(Cursor cursor, Feed.Request request, boolean endless) {
        OrderedPlace order = cursor.order();
        return cursor.source instanceof Source.Everything
                ? new MergedFeed(
                        refresher,
                        fromSingleNode(
                                NodeSelector.forMerge(nodes, refresher::refreshIfDue),
                                order != null && order.isGuaranteed(),
                                request,
                                endless))
                : fromSingleNode(
                        selector(cursor.source, request.prefersCoordinator()),
                        false,
                        request,
                        endless);
    }

    /// {@return a selector for the nodes that hold a source within one partition}
    ///
    /// @param prefersCoordinator see [Feed.Request#prefersCoordinator]
    public NodeSelector selector(Source source, boolean prefersCoordinator) {
        int slot;
        if (source instanceof Source.OneStream one) {
            slot = Slots.slotOf(one.stream(), one.partitionKey());
        } else if (source instanceof Source.OneKey one) {
            slot = Slots.slotOf(one.partitionKey());
        } else {
            return NodeSelector.ofPartition(
                    nodes, refresher::refresh, ((Source.OnePartition) source).partition());
        }
        return NodeSelector.ofSlot(nodes, refresher::refresh, slot)
                .preferring(prefersCoordinator ? nodes.map().coordinatorOf(slot) : null);
    }

    private SingleNodeFeed fromSingleNode(
            NodeSelector selector, boolean announcesStart, Feed.Request request, boolean endless) {
        return new SingleNodeFeed(
                nodes,
                options,
                unaryCalls.shortReads(),
                selector,
                announcesStart,
                request,
                endless);
    }
}
