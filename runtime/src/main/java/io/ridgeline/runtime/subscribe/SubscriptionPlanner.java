package io.ridgeline.runtime.subscribe;

import io.ridgeline.api.v1.Filter;
import io.ridgeline.api.v1.SubscribeRequest;
import io.ridgeline.runtime.read.ReadPlan;
import io.ridgeline.runtime.read.ReadPlanner;
import io.ridgeline.runtime.read.merge.MergeStart;
import io.ridgeline.runtime.read.position.KeyPartitions;
import io.ridgeline.runtime.read.position.LocalPartitions;
import io.ridgeline.runtime.read.position.Positions;
import io.ridgeline.runtime.read.position.Positions.Start;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.wire.QueryParser;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Search;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// Turns a request into the partitions to subscribe to, and the start in each. Throws
/// [RefusedException] for requests that this node cannot serve.
final class SubscriptionPlanner {
    private final LocalPartitions partitions;
    private final Positions positions;

    SubscriptionPlanner(LocalPartitions partitions) {
        this.partitions = partitions;
        this.positions = new Positions(partitions);
    }

    SubscriptionPlan plan(SubscribeRequest request) {
        return switch (request.getSourceCase()) {
            case STREAM -> plan(ReadPlan.Scope.KEY, List.of(subscribed(request.getStream())));
            case PARTITION ->
                    plan(ReadPlan.Scope.PARTITION, List.of(subscribed(request.getPartition())));
            case KEY ->
                    plan(
                            ReadPlan.Scope.KEY,
                            List.of(subscribed(request.getKey(), request.getFilter())));
            case ALL -> plan(request.getAll());
            case SOURCE_NOT_SET ->
                    throw RefusedException.invalid("source", "set stream, key, partition or all");
        };
    }

    private SubscriptionPlan plan(ReadPlan.Scope scope, List<SubscribedPartition> subscribed) {
        return new SubscriptionPlan(partitions, scope, subscribed, null);
    }

    private SubscriptionPlan plan(SubscribeRequest.AllSource source) {
        Collection<Partition> selected = partitions.localPartitions(source.getPartitionsList());
        if (source.hasEnd() && !source.getStart().getOpaqueCheckpoint().isEmpty()) {
            throw RefusedException.invalid(
                    "all.end", "cannot be combined with an opaque_checkpoint");
        }
        MergeStart start =
                MergeStart.of(
                        new MergeStart.Request(
                                "all.",
                                source.getAfter(),
                                source.getStart(),
                                Direction.FORWARD,
                                source.getOrdered()),
                        selected,
                        positions);
        if (source.hasEnd()) {
            // The rest of a parent must not be followed by a gap in its child.
            selected.stream()
                    .flatMap(each -> each.ancestors().stream())
                    .filter(Set.copyOf(selected)::contains)
                    .forEach(LocalPartitions::lastSequenceOfEnded);
        }
        List<SubscribedPartition> subscribed =
                selected.stream()
                        .map(partition ->
                                source.hasEnd()
                                        ? SubscribedPartition.atEnd(partition, null)
                                        : SubscribedPartition.after(
                                                partition, null, start.sequenceOf(partition)))
                        .toList();
        SortedMap<PartitionId, Long> places = new TreeMap<>();
        subscribed.forEach(each -> places.put(each.partition().id(), each.readSequence()));
        return new SubscriptionPlan(
                partitions,
                ReadPlan.Scope.of(source.getPartitionsList()),
                subscribed,
                new MergeStart(start.range(), places));
    }

    private SubscribedPartition subscribed(SubscribeRequest.StreamSource source) {
        StreamKey key = ReadPlanner.streamKey(source.getStream(), source.getPartitionKey());
        KeyPartitions ofKey = partitions.localPartitionsOfKey(key.partitionKey());
        return switch (source.getFromCase()) {
            case END -> SubscribedPartition.atEnd(ofKey.owner(), key);
            case AFTER -> {
                Start start = positions.startAfter("stream.after", source.getAfter(), ofKey);
                yield SubscribedPartition.after(start.partition(), key, start.sequence());
            }
            case FROM_VERSION, FROM_NOT_SET ->
                    SubscribedPartition.fromVersion(
                            ofKey.all().getFirst(),
                            key,
                            Positions.saturated(source.getFromVersion()));
        };
    }

    private SubscribedPartition subscribed(SubscribeRequest.PartitionSource source) {
        Partition partition = partitions.requireLocal(partitions.partition(source.getPartition()));
        return switch (source.getFromCase()) {
            case END -> SubscribedPartition.atEnd(partition, null);
            case AFTER ->
                    SubscribedPartition.after(
                            partition,
                            null,
                            positions.sequence("partition.after", source.getAfter(), partition));
            case FROM_SEQUENCE, FROM_NOT_SET ->
                    SubscribedPartition.after(
                            partition, null, Positions.saturated(source.getFromSequence()) - 1);
        };
    }

    private SubscribedPartition subscribed(SubscribeRequest.KeySource source, Filter filter) {
        KeyPartitions ofKey = partitions.localPartitionsOfKey(source.getPartitionKey());
        Start start =
                switch (source.getFromCase()) {
                    case END ->
                            new Start(
                                    ofKey.owner(), ofKey.owner().published().lastVisibleSequence());
                    case AFTER -> positions.startAfter("key.after", source.getAfter(), ofKey);
                    case FROM_SEQUENCE, FROM_NOT_SET ->
                            Positions.startAt(source.getFromSequence(), ofKey);
                };
        return SubscribedPartition.of(
                start.partition(),
                new Search(source.getPartitionKey(), QueryParser.parse(filter), start.sequence()));
    }
}
