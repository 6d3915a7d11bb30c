package io.ridgeline.client;

import io.ridgeline.api.v1.EventStoreGrpc;
import io.ridgeline.api.v1.GetBoundsRequest;
import io.ridgeline.api.v1.GetBoundsResponse;
import io.ridgeline.api.v1.PartitionPosition;
import io.ridgeline.client.internal.FeedFactory;
import java.time.Instant;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/// Looks up where sources end, and where a time lies in them. All methods block.
final class Bounds {
    private final RidgelineClient client;
    private final FeedFactory feeds;

    Bounds(RidgelineClient client, FeedFactory feeds) {
        this.client = client;
        this.feeds = feeds;
    }

    StreamRange range(Source stream) {
        GetBoundsResponse bounds = RidgelineClient.await(ask(stream));
        return new StreamRange(bounds.getFirstVersion(), bounds.getNextVersion() - 1);
    }

    Position end(Source source) {
        SortedMap<Integer, Position.Place> places = new TreeMap<>();
        for (CompletableFuture<GetBoundsResponse> answer :
                parts(source).stream().map(this::ask).toList()) {
            PartitionPosition end = RidgelineClient.await(answer).getEnd();
            places.put(end.getPartition(), new Position.Place(end.getHistory(), end.getSequence()));
        }
        return new Position(client.clusterId(), places);
    }

    Position positionAt(Source source, Instant time) {
        Position end = end(source);
        SortedMap<Integer, Position.Place> places = new TreeMap<>(end.partitions());
        for (Source part : parts(source)) {
            client.read(part)
                    .since(time)
                    .atLeast(end)
                    .first()
                    .ifPresent(event ->
                            places.put(
                                    event.partition(),
                                    new Position.Place(event.history(), event.sequence() - 1)));
        }
        return new Position(end.cluster(), places);
    }

    /// {@return one source for each partition}
    private List<Source> parts(Source source) {
        return source instanceof Source.Everything
                ? client.partitions().stream().map(Source::partition).toList()
                : List.of(source);
    }

    private CompletableFuture<GetBoundsResponse> ask(Source source) {
        GetBoundsRequest.Builder request = GetBoundsRequest.newBuilder();
        if (source instanceof Source.OneStream one) {
            request.setStream(one.stream())
                    .setPartitionKey(
                            one.partitionKey().isEmpty() ? one.stream() : one.partitionKey());
        } else if (source instanceof Source.OneKey one) {
            request.setPartitionKey(one.partitionKey());
        } else if (source instanceof Source.OnePartition one) {
            request.setPartition(one.partition());
        }
        return feeds.unaryCalls()
                .call(EventStoreGrpc.getGetBoundsMethod(), request.build(), feeds.selector(source))
                .thenApply(bounds -> {
                    PartitionPosition end = bounds.getEnd();
                    feeds.session().note(end);
                    return bounds;
                });
    }
}
