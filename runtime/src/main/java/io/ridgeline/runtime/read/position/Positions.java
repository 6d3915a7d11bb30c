package io.ridgeline.runtime.read.position;

import com.google.protobuf.ByteString;
import io.ridgeline.api.v1.PartitionPosition;
import io.ridgeline.api.v1.Position;
import io.ridgeline.engine.state.Origin;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.runtime.refusal.PartitionRefusals;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.shard.PartitionTable;
import io.ridgeline.runtime.wire.Uuids;
import io.ridgeline.spi.PartitionId;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks the positions in requests against the cluster and the histories of its partitions, and
/// turns them into sequences. All methods throw [RefusedException] for invalid ones. Thread-safe.
///
/// @param partitions those of this node
public record Positions(LocalPartitions partitions) {

    /// The place after which a reader of a stream or key begins.
    public record Start(Partition partition, long sequence) {}

    /// {@return the place of a position in the newest partition of the key that it names or
    /// implies}
    public Start startAfter(String field, Position position, KeyPartitions ofKey) {
        SortedMap<PartitionId, Long> sequences = sequences(field, position, ofKey.all());
        Partition newest =
                ofKey.all().reversed().stream()
                        .filter(each -> sequences.containsKey(each.id()))
                        .findFirst()
                        .orElse(ofKey.all().getFirst());
        long sequence = sequences.getOrDefault(newest.id(), -1L);
        long last = newest.published().lastSequence();
        if (!newest.equals(ofKey.owner()) && sequence > last) {
            throw new RefusedException(ReadRefusals.beyondEnd(newest.id(), sequence, last));
        }
        return new Start(newest, sequence);
    }

    /// {@return the place before an offset, which counts through all partitions of the key}
    public static Start startAt(long offset, KeyPartitions ofKey) {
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

    /// {@return the sequence that a position has in each of the given partitions}
    ///
    /// Other partitions of the position are ignored, so that a client can send one position to all
    /// nodes when it splits a read among them. But a child implies the ends of its ancestors (E11).
    ///
    /// @param field the request field of the position, for error messages
    /// @throws RefusedException if the position belongs to another cluster or history
    public SortedMap<PartitionId, Long> sequences(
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
                throw RefusedException.invalid(field + ".partitions.sequence", "is below -1");
            }
            if (relevant.contains(partition)) {
                sequences.merge(partition.id(), each.getSequence(), Math::max);
            }
            implied.forEach(ancestor ->
                    sequences.merge(
                            ancestor.id(),
                            LocalPartitions.lastSequenceOfEnded(ancestor),
                            Math::max));
        }
        return sequences;
    }

    /// {@return the sequence that a position has in one partition; -1 if it has none}
    public long sequence(String field, Position position, Partition partition) {
        return sequences(field, position, List.of(partition)).getOrDefault(partition.id(), -1L);
    }

    /// {@return an unsigned number as a signed one; numbers above 2^63 lie beyond every end}
    public static long saturated(long unsigned) {
        return unsigned < 0 ? Long.MAX_VALUE : unsigned;
    }

    /// @param isOfOriginal whether the position is of the cluster from which this one was restored
    private Partition partitionOf(PartitionPosition position, boolean isOfOriginal) {
        PartitionId id = new PartitionId(position.getPartition());
        PartitionTable table = partitions.table();
        Partition partition = partitions.find(id);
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
                isOnlyNode || id.isSystem()
                        ? PartitionRefusals.unknown(id)
                        : ReadRefusals.notBegun(id));
    }

    /// {@return the cluster of a position if this one was restored from it; null if it is this one}
    public @Nullable UUID originalCluster(
            String field, Position position, Collection<Partition> selected) {
        ByteString id = position.getClusterId();
        if (id.isEmpty()) {
            return null;
        }
        UUID given = Uuids.parse(field + ".cluster_id", id.asReadOnlyByteBuffer());
        UUID own = partitions.table().clusterId();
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
                throw new RefusedException(PartitionRefusals.unreadable(partition.id()));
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
                            : PartitionRefusals.unreadable(partition.id()));
        }
        long shared = state.lastRestoredSequence(original, position.getHistory());
        if (position.getSequence() > shared) {
            throw new RefusedException(
                    state.readable()
                            ? ReadRefusals.afterRestore(partition.id(), shared)
                            : PartitionRefusals.unreadable(partition.id()));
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
                        ? PartitionRefusals.unreadable(partition.id())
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
                                    !(fork.isOfCopy() && fork.lastSequence() >= end)
                                            && fork.newHistory() > place.getHistory()
                                            && fork.newHistory() <= history)) {
                throw new RefusedException(ReadRefusals.otherHistory(child.id(), history));
            }
            requireSameEnds(child, place, parent, position);
        }
    }
}
