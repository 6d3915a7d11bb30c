package io.ridgeline.runtime.read;

import io.ridgeline.api.v1.Consistency;
import io.ridgeline.api.v1.Filter;
import io.ridgeline.api.v1.Position;
import io.ridgeline.api.v1.ReadAllRequest;
import io.ridgeline.api.v1.ReadPartitionRequest;
import io.ridgeline.api.v1.ReadQueryRequest;
import io.ridgeline.api.v1.ReadStreamRequest;
import io.ridgeline.engine.request.MetadataStreams;
import io.ridgeline.runtime.read.cursor.EventFilter;
import io.ridgeline.runtime.read.cursor.PartitionCursor;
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
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Turns read requests into plans: which partitions to read, and where to start. All methods throw
/// [RefusedException] for requests that this node cannot serve.
public final class ReadPlanner {
    private final LocalPartitions partitions;
    private final Positions positions;

    ReadPlanner(LocalPartitions partitions) {
        this.partitions = partitions;
        this.positions = new Positions(partitions);
    }

    ReadPlan plan(ReadStreamRequest request) {
        StreamKey key = streamKey(request.getStream(), request.getPartitionKey());
        KeyPartitions ofKey = partitions.localPartitionsOfKey(key.partitionKey());
        Direction direction = direction(request.getDirection());
        long visible =
                visibleSequence(
                        request.getConsistency(), "after", request.getAfter(), ofKey.owner());
        List<Partition> inOrder =
                direction == Direction.FORWARD ? ofKey.all() : ofKey.all().reversed();
        PartitionCursor cursor;
        if (request.hasStartAfter()) {
            requireForward(direction, request.hasFromVersion(), "from_version");
            Start start = positions.startAfter("start_after", request.getStartAfter(), ofKey);
            cursor = PartitionCursor.after(start.partition(), key, start.sequence());
            visible = Math.max(visible, start.sequenceIn(ofKey.owner()));
        } else {
            long from = request.hasFromVersion() ? request.getFromVersion() : start(direction);
            cursor =
                    new PartitionCursor(
                            inOrder.getFirst(), key, direction, Positions.saturated(from));
        }
        return plan(
                ReadPlan.Scope.KEY,
                new ReadPlan.Part(cursor, following(cursor, inOrder), ofKey.owner(), visible),
                limit(request.hasLimit(), request.getLimit()),
                request.getConsistency(),
                request.getFilter());
    }

    ReadPlan plan(ReadPartitionRequest request) {
        Partition partition = partitions.requireLocal(partitions.partition(request.getPartition()));
        Direction direction = direction(request.getDirection());
        long visible =
                visibleSequence(request.getConsistency(), "after", request.getAfter(), partition);
        PartitionCursor cursor;
        if (request.hasStartAfter()) {
            requireForward(direction, request.hasFromSequence(), "from_sequence");
            long start = positions.sequence("start_after", request.getStartAfter(), partition);
            cursor = PartitionCursor.after(partition, null, start);
            visible = Math.max(visible, start);
        } else {
            long from = request.hasFromSequence() ? request.getFromSequence() : start(direction);
            cursor = new PartitionCursor(partition, null, direction, Positions.saturated(from));
        }
        return plan(
                ReadPlan.Scope.PARTITION,
                new ReadPlan.Part(cursor, visible),
                limit(request.hasLimit(), request.getLimit()),
                request.getConsistency(),
                request.getFilter());
    }

    ReadPlan plan(ReadQueryRequest request) {
        KeyPartitions ofKey = partitions.localPartitionsOfKey(request.getPartitionKey());
        Start start =
                request.hasAfter()
                        ? positions.startAfter("after", request.getAfter(), ofKey)
                        : Positions.startAt(request.getFromSequence(), ofKey);
        long visible =
                Math.max(
                        request.hasAfter() ? start.sequenceIn(ofKey.owner()) : -1,
                        visibleSequence(
                                request.getConsistency(),
                                "visible",
                                request.getVisible(),
                                ofKey.owner()));
        PartitionCursor cursor =
                PartitionCursor.of(
                        start.partition(),
                        new Search(
                                request.getPartitionKey(),
                                QueryParser.parse(request.getFilter()),
                                start.sequence()));
        // Only the coordinator knows whether an offset beyond the end of this replica is in a
        // child.
        boolean mayBeInChild =
                !request.hasAfter()
                        && start.sequence() > start.partition().published().lastSequence();
        return plan(
                ReadPlan.Scope.KEY,
                new ReadPlan.Part(cursor, following(cursor, ofKey.all()), ofKey.owner(), visible),
                limit(request.hasLimit(), request.getLimit()),
                mayBeInChild ? Consistency.LINEARIZABLE : request.getConsistency(),
                request.getFilter());
    }

    private static List<Partition> following(PartitionCursor cursor, List<Partition> inOrder) {
        return inOrder.subList(inOrder.indexOf(cursor.partition()) + 1, inOrder.size());
    }

    private static ReadPlan plan(
            ReadPlan.Scope scope,
            ReadPlan.Part part,
            long limit,
            Consistency consistency,
            Filter filter) {
        EventFilter events = EventFilter.of(filter);
        part.cursor().narrowTo(events);
        return new ReadPlan(
                scope, List.of(part), limit, consistency == Consistency.LINEARIZABLE, events, null);
    }

    private static void requireForward(Direction direction, boolean hasNumber, String number) {
        if (direction != Direction.FORWARD) {
            throw RefusedException.invalid("start_after", "works only with direction FORWARD");
        } else if (hasNumber) {
            throw RefusedException.invalid("start_after", "cannot be combined with " + number);
        }
    }

    ReadPlan plan(ReadAllRequest request) {
        Collection<Partition> selected = partitions.localPartitions(request.getPartitionsList());
        MergeStart start =
                MergeStart.of(
                        new MergeStart.Request(
                                "",
                                request.getAfter(),
                                request.getStart(),
                                direction(request.getDirection()),
                                request.getOrdered()),
                        selected,
                        positions);
        SortedMap<PartitionId, Long> visible =
                isSession(request.getConsistency())
                        ? positions.sequences("visible", request.getVisible(), selected)
                        : new TreeMap<>();
        EventFilter filter = EventFilter.of(request.getFilter());
        List<ReadPlan.Part> parts = new ArrayList<>();
        for (Partition partition : selected) {
            parts.add(
                    new ReadPlan.Part(
                            cursor(partition, start, filter),
                            Math.max(
                                    start.sequenceOf(partition),
                                    visible.getOrDefault(partition.id(), -1L))));
        }
        return new ReadPlan(
                ReadPlan.Scope.of(request.getPartitionsList()),
                parts,
                limit(request.hasLimit(), request.getLimit()),
                request.getConsistency() == Consistency.LINEARIZABLE,
                filter,
                start);
    }

    /// {@return the cursor with which a merge begins in a partition}
    static PartitionCursor cursor(Partition partition, MergeStart start, EventFilter filter) {
        PartitionCursor cursor =
                start.range().isForward()
                        ? PartitionCursor.after(partition, null, start.sequenceOf(partition))
                        : new PartitionCursor(partition, null, Direction.BACKWARD, Long.MAX_VALUE);
        cursor.narrowTo(filter);
        return cursor;
    }

    /// {@return the lowest sequence that the read must be able to see; -1 for none}
    private long visibleSequence(
            Consistency consistency, String field, Position position, Partition partition) {
        return isSession(consistency) ? positions.sequence(field, position, partition) : -1;
    }

    private static boolean isSession(Consistency consistency) {
        return switch (consistency) {
            case LOCAL, LINEARIZABLE -> false;
            case SESSION -> true;
            case UNRECOGNIZED ->
                    throw RefusedException.invalid("consistency", "is unknown to this server");
        };
    }

    /// {@return the stream that a request names}
    public static StreamKey streamKey(String stream, String partitionKey) {
        if (stream.isEmpty()) {
            throw RefusedException.invalid("stream", "is empty");
        }
        return new StreamKey(
                partitionKey.isEmpty() ? MetadataStreams.subjectOf(stream) : partitionKey, stream);
    }

    private static Direction direction(io.ridgeline.api.v1.Direction direction) {
        return switch (direction) {
            case FORWARD -> Direction.FORWARD;
            case BACKWARD -> Direction.BACKWARD;
            case UNRECOGNIZED ->
                    throw RefusedException.invalid("direction", "is unknown to this server");
        };
    }

    private static long start(Direction direction) {
        return direction == Direction.FORWARD ? 0 : Long.MAX_VALUE;
    }

    private static long limit(boolean isSet, long unsigned) {
        return isSet ? Positions.saturated(unsigned) : Long.MAX_VALUE;
    }
}
