package io.ridgeline.runtime.read.scan;

import io.ridgeline.api.v1.Position;
import io.ridgeline.runtime.read.cursor.PartitionCursor;
import io.ridgeline.runtime.read.merge.MergeStart;
import io.ridgeline.runtime.read.position.KeyPartitions;
import io.ridgeline.runtime.read.position.LocalPartitions;
import io.ridgeline.runtime.read.position.Positions;
import io.ridgeline.runtime.read.scan.ScanRequest.Source;
import io.ridgeline.runtime.read.scan.ScanRequest.Start;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Query;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Search;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The partitions of a scan at one moment, and its start in each.
///
/// @param lanes ascending; only a merge has more than one
/// @param ofKey the partitions of a stream or key; null for other sources
/// @param merge null unless the lanes are merged
record ScanPlan(List<ScanLane> lanes, @Nullable KeyPartitions ofKey, @Nullable MergeStart merge) {
    /// {@return the plan for a request}
    ///
    /// @throws RefusedException if this node cannot serve it
    static ScanPlan of(ScanRequest request, LocalPartitions partitions) {
        Positions positions = new Positions(partitions);
        return switch (request.source()) {
            case Source.OfStream(StreamKey stream, _) ->
                    ofStream(
                            request,
                            stream,
                            partitions.localPartitionsOfKey(stream.partitionKey()),
                            positions);
            case Source.OfKey(String key, Query query, _) -> {
                KeyPartitions ofKey = partitions.localPartitionsOfKey(key);
                Positions.Start start = place(request.start(), ofKey, positions);
                yield of(
                        PartitionCursor.of(
                                start.partition(), new Search(key, query, start.sequence())),
                        ofKey);
            }
            case Source.OfPartition(int number) -> {
                Partition partition = partitions.requireLocal(partitions.partition(number));
                PartitionCursor cursor =
                        switch (request.start()) {
                            case Start.At(long sequence) ->
                                    new PartitionCursor(
                                            partition, null, request.direction(), sequence);
                            case Start.After(String field, Position position) ->
                                    PartitionCursor.after(
                                            partition,
                                            null,
                                            positions.sequence(field, position, partition));
                            case Start.Next _ ->
                                    PartitionCursor.after(partition, null, lastOf(partition));
                        };
                yield of(cursor, null);
            }
            case Source.Merged source ->
                    ofMerge(
                            request,
                            source,
                            partitions.localPartitions(source.partitions()),
                            positions);
        };
    }

    private static ScanPlan of(PartitionCursor cursor, @Nullable KeyPartitions ofKey) {
        return new ScanPlan(List.of(new ScanLane(cursor)), ofKey, null);
    }

    private static ScanPlan ofStream(
            ScanRequest request, StreamKey stream, KeyPartitions ofKey, Positions positions) {
        if (request.start() instanceof Start.At(long version)) {
            return ofStream(stream, ofKey, version, request.direction());
        }
        Positions.Start start = place(request.start(), ofKey, positions);
        return of(PartitionCursor.after(start.partition(), stream, start.sequence()), ofKey);
    }

    static ScanPlan ofStream(
            StreamKey stream, KeyPartitions ofKey, long version, Direction direction) {
        Partition first = direction == Direction.FORWARD ? ofKey.all().getFirst() : ofKey.owner();
        return of(new PartitionCursor(first, stream, direction, version), ofKey);
    }

    private static Positions.Start place(Start start, KeyPartitions ofKey, Positions positions) {
        return switch (start) {
            case Start.At(long offset) -> Positions.startAt(offset, ofKey);
            case Start.After(String field, Position position) ->
                    positions.startAfter(field, position, ofKey);
            case Start.Next _ -> new Positions.Start(ofKey.owner(), lastOf(ofKey.owner()));
        };
    }

    private static ScanPlan ofMerge(
            ScanRequest request,
            Source.Merged source,
            Collection<Partition> selected,
            Positions positions) {
        MergeStart start =
                MergeStart.of(
                        new MergeStart.Request(
                                request.end() == null ? "all." : "",
                                request.start() instanceof Start.After after
                                        ? after.position()
                                        : Position.getDefaultInstance(),
                                source.from(),
                                request.direction(),
                                source.isOrdered()),
                        selected,
                        positions);
        if (request.start() instanceof Start.Next) {
            // The rest of a parent must not be followed by a gap in its child.
            selected.stream()
                    .flatMap(each -> each.ancestors().stream())
                    .filter(Set.copyOf(selected)::contains)
                    .forEach(LocalPartitions::lastSequenceOfEnded);
            SortedMap<PartitionId, Long> ends = new TreeMap<>();
            selected.forEach(each -> ends.put(each.id(), lastOf(each)));
            start = new MergeStart(start.range(), ends);
        }
        List<ScanLane> lanes = new ArrayList<>();
        for (Partition partition : selected) {
            lanes.add(laneOf(partition, start));
        }
        return new ScanPlan(lanes, null, start);
    }

    /// {@return the lane with which a merge begins in a partition}
    static ScanLane laneOf(Partition partition, MergeStart start) {
        return new ScanLane(
                start.range().isForward()
                        ? PartitionCursor.after(partition, null, start.sequenceOf(partition))
                        : new PartitionCursor(partition, null, Direction.BACKWARD, Long.MAX_VALUE));
    }

    private static long lastOf(Partition partition) {
        return partition.published().lastVisibleSequence();
    }

    /// {@return the partitions whose read indexes end a read} Any others have ended.
    List<Partition> newest() {
        return ofKey == null
                ? lanes.stream().map(ScanLane::partition).toList()
                : List.of(ofKey.owner());
    }
}
