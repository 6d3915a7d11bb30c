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
import io.ridgeline.engine.lineage.PartitionEnd;
import io.ridgeline.engine.state.Origin;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.runtime.refusal.ReadRefusals;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.shard.PartitionTable;
import io.ridgeline.runtime.wire.QueryParser;
import io.ridgeline.runtime.wire.Uuids;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Slots;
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
import java.util.stream.Stream;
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
        KeyPartitions ofKey = localPartitionsOfKey(key.partitionKey());
        Direction direction = direction(request.getDirection());
        long visible =
                visibleSequence(
                        request.getConsistency(), "after", request.getAfter(), ofKey.owner());
        List<Partition> inOrder =
                direction == Direction.FORWARD ? ofKey.all() : ofKey.all().reversed();
        PartitionCursor cursor;
        if (request.hasStartAfter()) {
            requireForward(direction, request.hasFromVersion(), "from_version");
            Start start = startAfter("start_after", request.getStartAfter(), ofKey);
            cursor = PartitionCursor.after(start.partition(), key, start.sequence());
            visible = Math.max(visible, start.sequenceIn(ofKey.owner()));
        } else {
            long from = request.hasFromVersion() ? request.getFromVersion() : start(direction);
            cursor = new PartitionCursor(inOrder.getFirst(), key, direction, saturated(from));
        }
        return plan(
                ReadPlan.Scope.KEY,
                new ReadPlan.Part(cursor, following(cursor, inOrder), ofKey.owner(), visible),
                limit(request.hasLimit(), request.getLimit()),
                request.getConsistency(),
                request.getFilter());
    }

    ReadPlan plan(ReadPartitionRequest request) {
        Partition partition = requireLocal(partition(request.getPartition()));
        Direction direction = direction(request.getDirection());
        long visible =
                visibleSequence(request.getConsistency(), "after", request.getAfter(), partition);
        PartitionCursor cursor;
        if (request.hasStartAfter()) {
            requireForward(direction, request.hasFromSequence(), "from_sequence");
            long start = sequence("start_after", request.getStartAfter(), partition);
            cursor = PartitionCursor.after(partition, null, start);
            visible = Math.max(visible, start);
        } else {
            long from = request.hasFromSequence() ? request.getFromSequence() : start(direction);
            cursor = new PartitionCursor(partition, null, direction, saturated(from));
        }
        return plan(
                ReadPlan.Scope.PARTITION,
                new ReadPlan.Part(cursor, visible),
                limit(request.hasLimit(), request.getLimit()),
                request.getConsistency(),
                request.getFilter());
    }

    ReadPlan plan(ReadQueryRequest request) {
        KeyPartitions ofKey = localPartitionsOfKey(request.getPartitionKey());
        Start start =
                request.hasAfter()
                        ? startAfter("after", request.getAfter(), ofKey)
                        : startAt(request.getFromSequence(), ofKey);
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

    /// The place after which a reader of a stream or key begins.
    private record Start(Partition partition, long sequence) {
        long sequenceIn(Partition other) {
            return other == partition ? sequence : -1;
        }
    }

    /// {@return the place of a position in the newest partition of the key that it names or
    /// implies}
    private Start startAfter(String field, Position position, KeyPartitions ofKey) {
        SortedMap<PartitionId, Long> sequences = sequences(field, position, ofKey.all());
        Partition newest =
                ofKey.all().reversed().stream()
                        .filter(each -> sequences.containsKey(each.id()))
                        .findFirst()
                        .orElse(ofKey.all().getFirst());
        long sequence = sequences.getOrDefault(newest.id(), -1L);
        long last = newest.published().lastSequence();
        if (newest != ofKey.owner() && sequence > last) {
            throw new RefusedException(ReadRefusals.beyondEnd(newest.id(), sequence, last));
        }
        return new Start(newest, sequence);
    }

    /// {@return the place before an offset, which counts through all partitions of the key}
    private static Start startAt(long offset, KeyPartitions ofKey) {
        long left = saturated(offset);
        for (Partition ancestor : ofKey.ancestors()) {
            long length = ancestor.published().lastVisibleSequence() + 1;
            if (left < length) {
                return new Start(ancestor, left - 1);
            }
            left -= length;
        }
        return new Start(ofKey.owner(), left - 1);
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
                scope, List.of(part), limit, consistency == Consistency.LINEARIZABLE, events);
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
        EventFilter filter = EventFilter.of(request.getFilter());
        parts.forEach(part -> part.cursor().narrowTo(filter));
        return new ReadPlan(
                scope(request.getPartitionsList()),
                parts,
                limit(request.hasLimit(), request.getLimit()),
                request.getConsistency() == Consistency.LINEARIZABLE,
                filter);
    }

    private static ReadPlan.Scope scope(List<Integer> partitions) {
        return partitions.isEmpty() ? ReadPlan.Scope.ALL : ReadPlan.Scope.SOME;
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
            case ALL ->
                    plan(scope(request.getAll().getPartitionsList()), subscribed(request.getAll()));
            case SOURCE_NOT_SET -> throw invalid("source", "set stream, key, partition or all");
        };
    }

    private SubscriptionPlan plan(ReadPlan.Scope scope, List<SubscribedPartition> subscribed) {
        return new SubscriptionPlan(partitions.get(), this::requireReadable, scope, subscribed);
    }

    private List<SubscribedPartition> subscribed(SubscribeRequest.AllSource source) {
        Collection<Partition> selected = localPartitions(source.getPartitionsList());
        SortedMap<PartitionId, Long> after = sequences("all.after", source.getAfter(), selected);
        if (source.hasEnd()) {
            // The rest of a parent must not be followed by a gap in its child.
            selected.stream()
                    .flatMap(each -> each.ancestors().stream())
                    .filter(Set.copyOf(selected)::contains)
                    .forEach(ReadPlanner::lastSequenceOfEnded);
        }
        return selected.stream()
                .map(partition ->
                        source.hasEnd()
                                ? SubscribedPartition.atEnd(partition, null)
                                : SubscribedPartition.after(
                                        partition, null, after.getOrDefault(partition.id(), -1L)))
                .toList();
    }

    private SubscribedPartition subscribed(SubscribeRequest.StreamSource source) {
        StreamKey key = streamKey(source.getStream(), source.getPartitionKey());
        KeyPartitions ofKey = localPartitionsOfKey(key.partitionKey());
        return switch (source.getFromCase()) {
            case END -> SubscribedPartition.atEnd(ofKey.owner(), key);
            case AFTER -> {
                Start start = startAfter("stream.after", source.getAfter(), ofKey);
                yield SubscribedPartition.after(start.partition(), key, start.sequence());
            }
            case FROM_VERSION, FROM_NOT_SET ->
                    SubscribedPartition.fromVersion(
                            ofKey.all().getFirst(), key, saturated(source.getFromVersion()));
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
        KeyPartitions ofKey = localPartitionsOfKey(source.getPartitionKey());
        Start start =
                switch (source.getFromCase()) {
                    case END ->
                            new Start(
                                    ofKey.owner(), ofKey.owner().published().lastVisibleSequence());
                    case AFTER -> startAfter("key.after", source.getAfter(), ofKey);
                    case FROM_SEQUENCE, FROM_NOT_SET -> startAt(source.getFromSequence(), ofKey);
                };
        return SubscribedPartition.of(
                start.partition(),
                new Search(source.getPartitionKey(), QueryParser.parse(filter), start.sequence()));
    }

    /// {@return the sequence that a position has in each of the given partitions}
    ///
    /// Other partitions of the position are ignored, so that a client can send one position to all
    /// nodes when it splits a read among them. But a child implies the ends of its ancestors (E11).
    ///
    /// @param field the request field of the position, for error messages
    /// @throws RefusedException if the position belongs to another cluster or history
    SortedMap<PartitionId, Long> sequences(
            String field, Position position, Collection<Partition> selected) {
        UUID original = originalCluster(field, position, selected);
        Set<Partition> relevant = new HashSet<>(selected);
        SortedMap<PartitionId, Long> sequences = new TreeMap<>();
        for (PartitionPosition each : position.getPartitionsList()) {
            Partition partition = partitionOf(each, original != null);
            List<Partition> implied =
                    partition.ancestors().stream().filter(relevant::contains).toList();
            if (!relevant.contains(partition) && implied.isEmpty()) {
                continue;
            } else if (!partition.hasBegun()) {
                throw new RefusedException(ReadRefusals.notBegun(partition.id()));
            }
            if (original == null) {
                requireSameHistory(partition, each);
                requireSameEnds(partition, each, partition, position);
            } else {
                requireRestored(partition, original, each);
            }
            if (each.getSequence() < -1) {
                throw invalid(field + ".partitions.sequence", "is below -1");
            }
            if (relevant.contains(partition)) {
                sequences.merge(partition.id(), each.getSequence(), Math::max);
            }
            implied.forEach(ancestor ->
                    sequences.merge(ancestor.id(), lastSequenceOfEnded(ancestor), Math::max));
        }
        return sequences;
    }

    /// @param isOfOriginal whether the position is of the cluster from which this one was restored
    private Partition partitionOf(PartitionPosition position, boolean isOfOriginal) {
        PartitionId id = new PartitionId(position.getPartition());
        PartitionTable table = partitions.get();
        Partition partition = table.get(id);
        if (partition != null) {
            return partition;
        } else if (isOfOriginal) {
            throw new RefusedException(ReadRefusals.afterRestore(id, -1));
        }
        boolean isOnlyNode =
                table.all().stream().flatMap(each -> each.replicas().stream()).distinct().count()
                        <= 1;
        // A valid checkpoint must not end a subscription at a node that has missed a split.
        throw new RefusedException(
                isOnlyNode || id.isSystem() ? ReadRefusals.unknown(id) : ReadRefusals.notBegun(id));
    }

    private static long lastSequenceOfEnded(Partition parent) {
        PartitionEnd end = parent.published().end();
        if (end == null) {
            throw new RefusedException(ReadRefusals.unreadable(parent.id()));
        }
        return end.lastSequence();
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
        // Children have no origin if they were split off after the restore.
        List<Partition> served =
                selected.stream()
                        .flatMap(each -> Stream.concat(Stream.of(each), each.ancestors().stream()))
                        .filter(each -> each.parents().isEmpty() && each.servesReads())
                        .toList();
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
        if (origin == null && !partition.servesReads()) {
            return;
        } else if (origin == null) {
            // The child of the original cluster was not restored, and this one only has its number.
            throw new RefusedException(
                    state.readable()
                            ? ReadRefusals.afterRestore(partition.id(), -1)
                            : ReadRefusals.unreadable(partition.id()));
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

    /// Checks that a place in a child does not imply the end of an ancestor that a recovery has
    /// given up (E13). Before the first event of the child, its own history cannot show this.
    ///
    /// Clients write history 0 for a child of which they have seen nothing. Such a position is
    /// valid, and names the ends of the parents itself.
    ///
    /// @param descendant the child, or the ancestor of it whose parents to check
    private static void requireSameEnds(
            Partition child, PartitionPosition place, Partition descendant, Position position) {
        int history = child.published().history();
        if (place.getHistory() >= history) {
            return;
        }
        for (Partition parent : descendant.parents()) {
            PartitionView state = parent.published();
            long end = state.lastVisibleSequence();
            if (position.getPartitionsList().stream()
                    .anyMatch(each ->
                            each.getPartition() == parent.id().value()
                                    && each.getSequence() >= end)) {
                continue;
            }
            if (end >= 0
                    && state.forks().stream()
                            .anyMatch(fork ->
                                    fork.newHistory() > place.getHistory()
                                            && fork.newHistory() <= history)) {
                throw new RefusedException(ReadRefusals.otherHistory(child.id(), history));
            }
            requireSameEnds(child, place, parent, position);
        }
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

    KeyPartitions localPartitionsOfKey(String partitionKey) {
        if (partitionKey.isEmpty()) {
            throw invalid("partition_key", "is empty");
        }
        KeyPartitions ofKey =
                new KeyPartitions(partitions.get().allOfSlot(Slots.slotOf(partitionKey)));
        requireLocal(ofKey.owner());
        for (Partition ancestor : ofKey.ancestors()) {
            lastSequenceOfEnded(requireReadable(ancestor));
        }
        return ofKey;
    }

    private Partition requireReadable(Partition partition) {
        CallReadIndexes.readable(requireLocal(partition));
        return partition;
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
        if (!partition.hasBegun()) {
            throw new RefusedException(ReadRefusals.planned(partition.id()));
        } else if (!partition.servesReads()) {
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
