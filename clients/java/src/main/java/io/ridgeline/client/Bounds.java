package io.ridgeline.client;

import io.ridgeline.api.v1.EventStoreGrpc;
import io.ridgeline.api.v1.GetBoundsRequest;
import io.ridgeline.api.v1.GetBoundsResponse;
import io.ridgeline.api.v1.PartitionPosition;
import io.ridgeline.client.internal.ClusterMap;
import io.ridgeline.client.internal.FeedFactory;
import io.ridgeline.client.internal.ReportedEnds;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/// Looks up where sources end, and where a time lies in them. All methods but [#ask] block.
final class Bounds {
    private final FeedFactory feeds;

    Bounds(FeedFactory feeds) {
        this.feeds = feeds;
    }

    StreamRange range(Source stream) {
        GetBoundsResponse bounds = of(stream);
        return new StreamRange(bounds.getFirstVersion(), bounds.getNextVersion() - 1);
    }

    GetBoundsResponse of(Source source) {
        return RidgelineException.await(ask(source));
    }

    Position end(Source source) {
        return source instanceof Source.Everything
                ? endOfAll(new ReportedEnds())
                : position(of(source).getEnd());
    }

    private Position position(PartitionPosition end) {
        return position(end.getPartition(), end.getHistory(), end.getSequence());
    }

    Position position(int partition, int history, long sequence) {
        return new Position(
                feeds.session().cluster().id(),
                new TreeMap<>(Map.of(partition, new Position.Place(history, sequence))));
    }

    /// Also asks the children that the routing does not name yet.
    ///
    /// @param ends receives the ends of partitions
    private Position endOfAll(ReportedEnds ends) {
        SortedMap<Integer, Position.Place> places = new TreeMap<>();
        Set<Integer> left = lineage().partitions();
        while (!left.isEmpty()) {
            left.forEach(feeds.refresher()::notePartition);
            for (CompletableFuture<GetBoundsResponse> answer :
                    left.stream().map(Source::partition).map(this::ask).toList()) {
                GetBoundsResponse bounds = RidgelineException.await(answer);
                places.putAll(position(bounds.getEnd()).partitions());
                if (bounds.hasEnded()) {
                    ends.add(bounds.getEnded());
                }
            }
            left = ends.begun().partitions();
            left.removeAll(places.keySet());
        }
        return new Position(feeds.session().cluster().id(), places);
    }

    Position positionAt(Source source, Instant time) {
        if (!(source instanceof Source.Everything)) {
            Position end = end(source);
            return beforeFirst(source, time, end).orElse(end);
        }
        ReportedEnds ends = new ReportedEnds();
        Position end = endOfAll(ends);
        Lineage children = ends.begun();
        SortedMap<Integer, Position.Place> places = new TreeMap<>(end.partitions());
        for (int partition : end.partitions().keySet()) {
            if (places.containsKey(partition)) {
                beforeFirst(Source.partition(partition), time, end)
                        .ifPresent(found -> {
                            places.putAll(found.partitions());
                            // A descendant would imply the rest of this partition.
                            places.keySet().removeAll(children.descendantsOf(Set.of(partition)));
                        });
            }
        }
        return new Position(end.cluster(), places);
    }

    /// {@return the position just before the first event at or after a time}
    private Optional<Position> beforeFirst(Source source, Instant time, Position end) {
        return new Read(feeds, source)
                .processStreams()
                .since(time)
                .atLeast(end)
                .first()
                .map(event -> position(event.partition(), event.history(), event.sequence() - 1));
    }

    CompletableFuture<GetBoundsResponse> ask(Source source) {
        GetBoundsRequest.Builder request = GetBoundsRequest.newBuilder();
        if (source instanceof Source.OneStream one) {
            request.setStream(one.stream())
                    .setIsDefaultKey(one.partitionKey().isEmpty())
                    .setPartitionKey(
                            one.partitionKey().isEmpty() ? one.stream() : one.partitionKey());
        } else if (source instanceof Source.OneKey one) {
            request.setPartitionKey(one.partitionKey());
        } else if (source instanceof Source.OnePartition one) {
            request.setPartition(one.partition());
        }
        return feeds.unaryCalls()
                .call(
                        EventStoreGrpc.getGetBoundsMethod(),
                        request.build(),
                        feeds.selector(source, true))
                .thenApply(bounds -> {
                    PartitionPosition end = bounds.getEnd();
                    feeds.session().note(end);
                    return bounds;
                });
    }

    /// {@return all partitions, with the splits and merges that the answering node knows} Blocks,
    /// and refreshes the routing.
    Lineage lineage() {
        return RidgelineException.await(feeds.refresher().fetch().thenApply(ClusterMap::lineage));
    }
}
