package io.ridgeline.runtime.read.scan;

import io.ridgeline.api.v1.RemovedEvent;
import io.ridgeline.engine.lineage.PartitionEnd;
import io.ridgeline.engine.request.MetadataStreams;
import io.ridgeline.runtime.call.CallMemory;
import io.ridgeline.runtime.read.cursor.EventFilter;
import io.ridgeline.runtime.read.merge.MergeStart;
import io.ridgeline.runtime.read.position.AncestorErasures;
import io.ridgeline.runtime.read.position.CallReadIndexes;
import io.ridgeline.runtime.read.position.KeyPartitions;
import io.ridgeline.runtime.read.position.Positions;
import io.ridgeline.runtime.read.position.ReadIndex;
import io.ridgeline.runtime.read.position.ReadRefusals;
import io.ridgeline.runtime.read.scan.ScanRequest.Source;
import io.ridgeline.runtime.read.scan.ScanRequest.Start;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.storage.Direction;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A scan that may have to ask coordinators before it begins: a read for its end, and a
/// subscription whether its start exists. For one thread at a time.
public final class PendingScan {
    private final ScanRequest request;
    private final ScanContext context;
    private final CallReadIndexes readIndexes;
    private final AncestorErasures ancestors;

    /// Null until the scan begins if its memory is not counted, since patterns can be large.
    private @Nullable EventFilter filter;

    /// The plan of a read whose read indexes were requested.
    private @Nullable ScanPlan plan;

    private boolean isLinearizable;
    private @Nullable Supplier<Optional<List<RemovedEvent>>> removed;

    /// @throws RefusedException if the reader may not see the stream, or memory is short
    public PendingScan(ScanRequest request, ScanContext context) {
        if (request.source() instanceof Source.OfStream(StreamKey stream, _)) {
            context.access().requireStream(stream.stream());
        }
        this.request = request;
        this.context = context;
        readIndexes = new CallReadIndexes(context.readIndexes(), context.wake());
        ancestors = new AncestorErasures(readIndexes, context.deadlineNanos());
        CallMemory memory = context.memory();
        if (memory != null) {
            filter = request.filter().get();
            memory.take(0, filter.heapBytes());
        }
    }

    /// {@return the scan; null if the reader must wait until it is woken, and then ask again}
    ///
    /// @throws RefusedException if this node cannot serve it
    public @Nullable EventScan tryBegin(ScanSink sink) {
        ScanRequest.End end = request.end();
        ScanPlan ready = end == null ? planWithStart() : planWithEnd(end);
        if (ready == null) {
            return null;
        }
        MergeStart merge = ready.merge();
        CallMemory memory = context.memory();
        if (memory != null && merge != null) {
            memory.take(ready.lanes().size(), 0);
        }
        Map<Partition, ReadIndex.UpTo> ends = new HashMap<>();
        // An ordered read ends at a time instead.
        if (end != null && (merge == null || !merge.range().ordered())) {
            ready.newest().forEach(partition -> ends.put(partition, readIndexes.of(partition)));
        }
        EventScan.Scope scope =
                new EventScan.Scope(
                        context.access(),
                        filter == null ? request.filter().get() : filter,
                        request.limit(),
                        ends,
                        request.source() instanceof ScanRequest.Source.OfStream,
                        request.source() instanceof ScanRequest.Source.OfStream
                                || request.source() instanceof ScanRequest.Source.OfKey,
                        end == null,
                        request.followsChildren());
        return merge == null
                ? new SerialScan(ready, request.direction(), scope, context.partitions(), sink)
                : new MergedScan(ready, merge, scope, context, sink);
    }

    /// {@return whether the stream of a read that has begun has metadata}
    public boolean hasMetadata() {
        KeyPartitions ofKey = Objects.requireNonNull(plan).ofKey();
        return ofKey != null
                && request.source() instanceof Source.OfStream(StreamKey stream, _)
                && ofKey.nextVersion(
                                new StreamKey(
                                        stream.partitionKey(), MetadataStreams.of(stream.stream())),
                                readIndexes.of(ofKey.owner()).index())
                        > 0;
    }

    /// Searches for the removed events that a read of a key has asked for, a page at a time. Call
    /// it after the scan, so that it finds each removal that the scan has met.
    ///
    /// @return no list if it must be called again
    public Optional<List<RemovedEvent>> searchRemoved() {
        if (!(request.source() instanceof Source.OfKey source && source.reportsRemoved())) {
            return Optional.of(List.of());
        } else if (removed == null) {
            KeyPartitions ofKey = Objects.requireNonNull(Objects.requireNonNull(plan).ofKey());
            removed =
                    context.removalSummaries()
                            .search(source, ofKey, readIndexes.of(ofKey.owner()), context.access());
        }
        return removed.get();
    }

    private @Nullable ScanPlan planWithEnd(ScanRequest.End end) {
        if (plan == null) {
            plan = requestEnds(ScanPlan.of(request, context.partitions()), end);
        }
        while (readIndexes.areKnown()) {
            Partition parent =
                    isLinearizable && request.followsChildren()
                            ? withUnplannedChildren(plan)
                            : null;
            if (parent == null && requestErasuresInAncestors(plan, end)) {
                continue;
            } else if (parent == null) {
                return plan;
            }
            ScanPlan next = ScanPlan.of(request, context.partitions());
            if (next.newest().equals(plan.newest())) {
                throw new RefusedException(ReadRefusals.awaitingChildren(parent.id()));
            }
            plan = requestEnds(next, end);
        }
        return null;
    }

    /// {@return whether it has requested further read indexes}
    private boolean requestErasuresInAncestors(ScanPlan ready, ScanRequest.End end) {
        KeyPartitions ofKey = ready.ofKey();
        if (ofKey == null || !(end.isLinearizable() || end.visible().getPartitionsCount() > 0)) {
            return false;
        } else if (request.source() instanceof Source.OfStream(StreamKey stream, _)) {
            return ancestors.request(ofKey, stream);
        }
        return request.source() instanceof Source.OfKey source
                && ancestors.request(ofKey, source.partitionKey());
    }

    private ScanPlan requestEnds(ScanPlan next, ScanRequest.End end) {
        List<Partition> newest = next.newest();
        Map<PartitionId, Long> visible =
                new Positions(context.partitions()).sequences(end.field(), end.visible(), newest);
        if (request.start() instanceof Start.After && request.direction() == Direction.FORWARD) {
            next.lanes()
                    .forEach(
                            lane -> visible.merge(lane.partition().id(), lane.passed(), Math::max));
        }
        isLinearizable = end.isLinearizable() || mayStartInChild(next.lanes().getFirst());
        String key = next.lanes().getFirst().cursor().partitionKey();
        for (Partition partition : newest) {
            long sequence = visible.getOrDefault(partition.id(), -1L);
            if (isLinearizable) {
                readIndexes.requireLatest(partition, key, sequence, context.deadlineNanos());
            } else {
                readIndexes.require(partition, sequence, context.deadlineNanos());
            }
        }
        return next;
    }

    /// Only the coordinator knows whether an offset beyond the end of this replica is in a child.
    private boolean mayStartInChild(ScanLane lane) {
        return request.source() instanceof Source.OfKey
                && request.start() instanceof Start.At
                && lane.passed() > lane.partition().published().lastSequence();
    }

    /// Writes that were acknowledged before the read may be in children that this node did not know
    /// when it made the plan (E5).
    private @Nullable Partition withUnplannedChildren(ScanPlan old) {
        List<Partition> planned = old.newest();
        for (Partition partition : planned) {
            PartitionEnd end = readIndexes.of(partition).end();
            if (end != null
                    && !planned.stream().map(Partition::id).toList().containsAll(end.children())) {
                return partition;
            }
        }
        return null;
    }

    /// A start beyond the end of this replica may exist on the coordinator, which is asked then.
    private @Nullable ScanPlan planWithStart() {
        if (!readIndexes.areKnown()) {
            return null;
        }
        ScanPlan next = ScanPlan.of(request, context.partitions());
        boolean exists = true;
        for (ScanLane lane : next.lanes()) {
            // A stream is read from its oldest partition on, but ends in its newest one.
            KeyPartitions ofStream = lane.startVersion() > 0 ? next.ofKey() : null;
            Partition partition = ofStream == null ? lane.partition() : ofStream.owner();
            boolean isLatest = readIndexes.knows(partition);
            ReadIndex.UpTo end =
                    isLatest ? readIndexes.of(partition) : ReadIndex.UpTo.of(partition.published());
            Refusal beyondEnd = beyondEnd(lane, ofStream, end);
            if (beyondEnd != null && isLatest) {
                boolean mayBeInChild = end.end() != null && next.ofKey() != null;
                throw new RefusedException(
                        mayBeInChild ? ReadRefusals.awaitingChildren(partition.id()) : beyondEnd);
            } else if (beyondEnd != null) {
                exists = false;
                readIndexes.requireLatest(partition, null, -1, context.deadlineNanos());
            }
        }
        // The answers may be known at once, and then nothing wakes the reader.
        return exists ? next : planWithStart();
    }

    /// {@return the error for a start beyond the end, where no client can have read; otherwise
    /// null}
    ///
    /// @param ofStream set if the lane starts at a version
    private static @Nullable Refusal beyondEnd(
            ScanLane lane, @Nullable KeyPartitions ofStream, ReadIndex.UpTo end) {
        StreamKey stream = lane.stream();
        if (ofStream != null && stream != null) {
            long next = ofStream.nextVersion(stream, end.index());
            return lane.startVersion() > next
                    ? ReadRefusals.beyondEnd(
                            ofStream.owner().id(), stream.stream(), lane.startVersion(), next)
                    : null;
        }
        return lane.passed() > end.lastSequence()
                ? ReadRefusals.beyondEnd(lane.partition().id(), lane.passed(), end.lastSequence())
                : null;
    }
}
