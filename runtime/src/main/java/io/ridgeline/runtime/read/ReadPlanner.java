package io.ridgeline.runtime.read;

import com.google.protobuf.ByteString;
import io.ridgeline.api.v1.Consistency;
import io.ridgeline.api.v1.Filter;
import io.ridgeline.api.v1.PartitionPosition;
import io.ridgeline.api.v1.Position;
import io.ridgeline.api.v1.ReadAllRequest;
import io.ridgeline.api.v1.ReadPartitionRequest;
import io.ridgeline.api.v1.ReadQueryRequest;
import io.ridgeline.api.v1.ReadStreamRequest;
import io.ridgeline.api.v1.SubscribeRequest;
import io.ridgeline.engine.Origin;
import io.ridgeline.engine.PartitionView;
import io.ridgeline.runtime.refusal.ReadRefusals;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.shard.PartitionTable;
import io.ridgeline.runtime.wire.QueryParser;
import io.ridgeline.runtime.wire.Uuids;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Search;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Turns read and subscribe requests into plans: which partitions to read, and where to start.
///
/// Checks the positions in a request against the cluster and the histories of its partitions. All
/// methods throw [RefusedException] for requests that this node cannot serve.
final class ReadPlanner {
    private final Supplier<PartitionTable> partitions;
    private final Function<NodeId, String> addresses;

    /// @param partitions throws [RefusedException] while the node is starting or stopping
    /// @param addresses the address at which clients reach a node, as host:port; empty if unknown
    ReadPlanner(Supplier<PartitionTable> partitions, Function<NodeId, String> addresses) {
        this.partitions = partitions;
        this.addresses = addresses;
    }

    ReadPlan plan(ReadStreamRequest request) {
        StreamKey key = streamKey(request.getStream(), request.getPartitionKey());
        Partition partition = requireLocal(partitionOfKey(key.partitionKey()));
        Direction direction = direction(request.getDirection());
        long visible =
                visibleSequence(request.getConsistency(), "after", request.getAfter(), partition);
        if (request.hasStartAfter()) {
            requireForward(direction, request.hasFromVersion(), "from_version");
            return planAfter(
                    partition,
                    key,
                    request.getStartAfter(),
                    visible,
                    limit(request.hasLimit(), request.getLimit()),
                    request.getConsistency(),
                    request.getFilter());
        }
        long from = request.hasFromVersion() ? request.getFromVersion() : start(direction);
        return plan(
                new PartitionCursor(partition, key, direction, saturated(from)),
                visible,
                limit(request.hasLimit(), request.getLimit()),
                request.getConsistency(),
                request.getFilter());
    }

    ReadPlan plan(ReadPartitionRequest request) {
        Partition partition = requireLocal(partition(request.getPartition()));
        Direction direction = direction(request.getDirection());
        long visible =
                visibleSequence(request.getConsistency(), "after", request.getAfter(), partition);
        if (request.hasStartAfter()) {
            requireForward(direction, request.hasFromSequence(), "from_sequence");
            return planAfter(
                    partition,
                    null,
                    request.getStartAfter(),
                    visible,
                    limit(request.hasLimit(), request.getLimit()),
                    request.getConsistency(),
                    request.getFilter());
        }
        long from = request.hasFromSequence() ? request.getFromSequence() : start(direction);
        return plan(
                new PartitionCursor(partition, null, direction, saturated(from)),
                visible,
                limit(request.hasLimit(), request.getLimit()),
                request.getConsistency(),
                request.getFilter());
    }

    ReadPlan plan(ReadQueryRequest request) {
        Partition partition = localPartitionOfKey(request.getPartitionKey());
        long seen = sequence("after", request.getAfter(), partition);
        long visible =
                visibleSequence(
                        request.getConsistency(), "visible", request.getVisible(), partition);
        Search search =
                new Search(
                        request.getPartitionKey(),
                        QueryParser.parse(request.getFilter()),
                        request.hasAfter() ? seen : saturated(request.getFromSequence()) - 1);
        return plan(
                PartitionCursor.of(partition, search),
                Math.max(seen, visible),
                limit(request.hasLimit(), request.getLimit()),
                request.getConsistency(),
                request.getFilter());
    }

    private ReadPlan planAfter(
            Partition partition,
            @Nullable StreamKey stream,
            Position startAfter,
            long visible,
            long limit,
            Consistency consistency,
            Filter filter) {
        long start = sequence("start_after", startAfter, partition);
        return plan(
                PartitionCursor.after(partition, stream, start),
                Math.max(visible, start),
                limit,
                consistency,
                filter);
    }

    private static ReadPlan plan(
            PartitionCursor cursor,
            long visible,
            long limit,
            Consistency consistency,
            Filter filter) {
        return new ReadPlan(
                List.of(new ReadPlan.Part(cursor, visible)),
                limit,
                consistency == Consistency.LINEARIZABLE,
                EventFilter.of(filter));
    }

    private static void requireForward(Direction direction, boolean hasNumber, String number) {
        if (direction != Direction.FORWARD) {
            throw invalid("start_after", "works only with direction FORWARD");
        } else if (hasNumber) {
            throw invalid("start_after", "cannot be combined with " + number);
        }
    }

    ReadPlan plan(ReadAllRequest request) {
        Collection<Partition> selected = localPartitions(request.getPartitionsList());
        SortedMap<PartitionId, Long> after = sequences("after", request.getAfter(), selected);
        SortedMap<PartitionId, Long> visible =
                isSession(request.getConsistency())
                        ? sequences("visible", request.getVisible(), selected)
                        : new TreeMap<>();
        List<ReadPlan.Part> parts = new ArrayList<>();
        for (Partition partition : selected) {
            long start = after.getOrDefault(partition.id(), -1L);
            parts.add(
                    new ReadPlan.Part(
                            PartitionCursor.after(partition, null, start),
                            Math.max(start, visible.getOrDefault(partition.id(), -1L))));
        }
        return new ReadPlan(
                parts,
                limit(request.hasLimit(), request.getLimit()),
                request.getConsistency() == Consistency.LINEARIZABLE,
                EventFilter.of(request.getFilter()));
    }

    SubscriptionPlan plan(SubscribeRequest request) {
        return switch (request.getSourceCase()) {
            case STREAM -> planOne(subscribed(request.getStream()));
            case PARTITION -> planOne(subscribed(request.getPartition()));
            case KEY -> planOne(subscribed(request.getKey(), request.getFilter()));
            case ALL -> planAll(request.getAll());
            case SOURCE_NOT_SET -> throw invalid("source", "set stream, key, partition or all");
        };
    }

    private SubscriptionPlan planOne(SubscribedPartition partition) {
        return new SubscriptionPlan(partitions.get().clusterId(), List.of(partition));
    }

    private SubscriptionPlan planAll(SubscribeRequest.AllSource source) {
        Collection<Partition> selected = localPartitions(source.getPartitionsList());
        SortedMap<PartitionId, Long> after = sequences("all.after", source.getAfter(), selected);
        List<SubscribedPartition> subscribed = new ArrayList<>();
        for (Partition partition : selected) {
            subscribed.add(
                    source.hasEnd()
                            ? SubscribedPartition.atEnd(partition, null)
                            : SubscribedPartition.after(
                                    partition, null, after.getOrDefault(partition.id(), -1L)));
        }
        return new SubscriptionPlan(partitions.get().clusterId(), subscribed);
    }

    private SubscribedPartition subscribed(SubscribeRequest.StreamSource source) {
        StreamKey key = streamKey(source.getStream(), source.getPartitionKey());
        Partition partition = requireLocal(partitionOfKey(key.partitionKey()));
        return switch (source.getFromCase()) {
            case END -> SubscribedPartition.atEnd(partition, key);
            case AFTER ->
                    SubscribedPartition.after(
                            partition, key, sequence("stream.after", source.getAfter(), partition));
            case FROM_VERSION, FROM_NOT_SET ->
                    SubscribedPartition.fromVersion(
                            partition, key, saturated(source.getFromVersion()));
        };
    }

    private SubscribedPartition subscribed(SubscribeRequest.PartitionSource source) {
        Partition partition = requireLocal(partition(source.getPartition()));
        return switch (source.getFromCase()) {
            case END -> SubscribedPartition.atEnd(partition, null);
            case AFTER ->
                    SubscribedPartition.after(
                            partition,
                            null,
                            sequence("partition.after", source.getAfter(), partition));
            case FROM_SEQUENCE, FROM_NOT_SET ->
                    SubscribedPartition.after(
                            partition, null, saturated(source.getFromSequence()) - 1);
        };
    }

    private SubscribedPartition subscribed(SubscribeRequest.KeySource source, Filter filter) {
        Partition partition = localPartitionOfKey(source.getPartitionKey());
        long after =
                switch (source.getFromCase()) {
                    case END -> partition.published().lastSequence();
                    case AFTER -> sequence("key.after", source.getAfter(), partition);
                    case FROM_SEQUENCE, FROM_NOT_SET -> saturated(source.getFromSequence()) - 1;
                };
        return SubscribedPartition.of(
                partition, new Search(source.getPartitionKey(), QueryParser.parse(filter), after));
    }

    /// {@return the sequence that a position has in each of the given partitions}
    ///
    /// Other partitions of the position are ignored, so that a client can send one position to all
    /// nodes when it splits a read among them.
    ///
    /// @param field the request field of the position, for error messages
    /// @throws RefusedException if the position belongs to another cluster or history
    SortedMap<PartitionId, Long> sequences(
            String field, Position position, Collection<Partition> selected) {
        UUID original = originalCluster(field, position, selected);
        Set<Partition> relevant = new HashSet<>(selected);
        SortedMap<PartitionId, Long> sequences = new TreeMap<>();
        for (PartitionPosition each : position.getPartitionsList()) {
            Partition partition = partition(each.getPartition());
            if (!relevant.contains(partition)) {
                continue;
            }
            if (original == null) {
                requireSameHistory(partition, each);
            } else {
                requireRestored(partition, original, each);
            }
            if (each.getSequence() < -1) {
                throw invalid(field + ".partitions.sequence", "is below -1");
            }
            sequences.put(partition.id(), each.getSequence());
        }
        return sequences;
    }

    private long sequence(String field, Position position, Partition partition) {
        return sequences(field, position, List.of(partition)).getOrDefault(partition.id(), -1L);
    }

    /// {@return the cluster of a position if this one was restored from it; null if it is this one}
    private @Nullable UUID originalCluster(
            String field, Position position, Collection<Partition> selected) {
        ByteString id = position.getClusterId();
        if (id.isEmpty()) {
            return null;
        }
        UUID given = Uuids.parse(field + ".cluster_id", id.asReadOnlyByteBuffer());
        UUID own = partitions.get().clusterId();
        if (given.equals(own)) {
            return null;
        }
        List<Partition> served = selected.stream().filter(Partition::servesReads).toList();
        if (served.isEmpty()) {
            throw new RefusedException(ReadRefusals.otherCluster(own, given));
        }
        for (Partition partition : served) {
            PartitionView state = partition.published();
            Origin origin = state.origin();
            if (origin == null && mayHaveMissedRestore(state)) {
                throw new RefusedException(ReadRefusals.unreadable(partition.id()));
            } else if (origin == null || !origin.descendsFrom(given)) {
                throw new RefusedException(ReadRefusals.otherCluster(own, given));
            }
        }
        return given;
    }

    /// Such a replica must not tell the caller to start again.
    private static boolean mayHaveMissedRestore(PartitionView state) {
        return !state.readable()
                || (state.lastSequence() < 0
                        && (state.coordinator() == null || state.watermark().index() == 0));
    }

    /// Checks that the event at a position of the original cluster was restored, and was not given
    /// up since.
    private static void requireRestored(
            Partition partition, UUID original, PartitionPosition position) {
        PartitionView state = partition.published();
        Origin origin = state.origin();
        if (origin == null) {
            // The partition is not served here.
            return;
        }
        long shared =
                Math.min(
                        origin.lastSharedSequence(original, position.getHistory()),
                        state.lastSharedSequence(0));
        if (position.getSequence() > shared) {
            throw new RefusedException(
                    state.readable()
                            ? ReadRefusals.afterRestore(partition.id(), shared)
                            : ReadRefusals.unreadable(partition.id()));
        }
    }

    private static void requireSameHistory(Partition partition, PartitionPosition position) {
        PartitionView state = partition.published();
        long shared = state.lastSharedSequence(position.getHistory());
        if (position.getSequence() <= shared || !partition.isLocal()) {
            return;
        }
        // A replica that has missed a recovery must not tell the caller to start again.
        boolean mayBeOutdated =
                !state.readable()
                        || (position.getHistory() > state.history()
                                && partition.replicas().size() > 1);
        throw new RefusedException(
                mayBeOutdated
                        ? ReadRefusals.unreadable(partition.id())
                        : ReadRefusals.afterFork(partition.id(), state.history(), shared));
    }

    /// {@return the lowest sequence that the read must be able to see; -1 for none}
    private long visibleSequence(
            Consistency consistency, String field, Position position, Partition partition) {
        return isSession(consistency) ? sequence(field, position, partition) : -1;
    }

    private static boolean isSession(Consistency consistency) {
        return switch (consistency) {
            case LOCAL, LINEARIZABLE -> false;
            case SESSION -> true;
            case UNRECOGNIZED -> throw invalid("consistency", "is unknown to this server");
        };
    }

    Partition partition(int number) {
        PartitionId id = new PartitionId(number);
        Partition partition = partitions.get().get(id);
        if (partition == null) {
            throw new RefusedException(ReadRefusals.unknown(id));
        }
        return partition;
    }

    Partition localPartitionOfKey(String partitionKey) {
        if (partitionKey.isEmpty()) {
            throw invalid("partition_key", "is empty");
        }
        return requireLocal(partitionOfKey(partitionKey));
    }

    Partition partitionOfKey(String partitionKey) {
        return partitions.get().ofKey(partitionKey);
    }

    /// {@return the partitions with the given numbers, sorted and without duplicates; all
    /// partitions if the list is empty}
    Collection<Partition> partitions(List<Integer> numbers) {
        if (numbers.isEmpty()) {
            return partitions.get().all();
        }
        SortedMap<PartitionId, Partition> selected = new TreeMap<>();
        for (int number : numbers) {
            Partition partition = partition(number);
            selected.put(partition.id(), partition);
        }
        return selected.values();
    }

    private Collection<Partition> localPartitions(List<Integer> numbers) {
        Collection<Partition> selected = partitions(numbers);
        selected.forEach(this::requireLocal);
        return selected;
    }

    /// {@return the given partition}
    ///
    /// @throws RefusedException if this node has no replica of it, or if it is being restored
    Partition requireLocal(Partition partition) {
        if (!partition.servesReads()) {
            throw new RefusedException(
                    ReadRefusals.notReplica(partition.id(), partition.replicas(), addresses));
        } else if (partition.published().isRestoring()) {
            throw new RefusedException(ReadRefusals.restoring(partition.id()));
        }
        return partition;
    }

    private static StreamKey streamKey(String stream, String partitionKey) {
        if (stream.isEmpty()) {
            throw invalid("stream", "is empty");
        }
        return new StreamKey(partitionKey.isEmpty() ? stream : partitionKey, stream);
    }

    private static Direction direction(io.ridgeline.api.v1.Direction direction) {
        return switch (direction) {
            case FORWARD -> Direction.FORWARD;
            case BACKWARD -> Direction.BACKWARD;
            case UNRECOGNIZED -> throw invalid("direction", "is unknown to this server");
        };
    }

    private static long start(Direction direction) {
        return direction == Direction.FORWARD ? 0 : Long.MAX_VALUE;
    }

    private static long limit(boolean isSet, long unsigned) {
        return isSet ? saturated(unsigned) : Long.MAX_VALUE;
    }

    /// {@return an unsigned number as a signed one; numbers above 2^63 lie beyond every end}
    private static long saturated(long unsigned) {
        return unsigned < 0 ? Long.MAX_VALUE : unsigned;
    }

    private static RefusedException invalid(String field, String problem) {
        return new RefusedException(Refusal.invalid(field, problem));
    }
}
