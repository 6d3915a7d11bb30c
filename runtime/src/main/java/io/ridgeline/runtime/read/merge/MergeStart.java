package io.ridgeline.runtime.read.merge;

import io.ridgeline.api.v1.OrderStart;
import io.ridgeline.api.v1.Position;
import io.ridgeline.engine.order.MergeRange;
import io.ridgeline.runtime.read.position.Positions;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Ordinals;
import io.ridgeline.spi.storage.Direction;
import java.util.Collection;
import java.util.SortedMap;
import java.util.stream.LongStream;

/// The checked start of a read or subscription of several partitions.
///
/// @param sequences the last event to leave out in each partition, for a forward merge
public record MergeStart(MergeRange range, SortedMap<PartitionId, Long> sequences) {
    /// The fields of a request that say where and how to read.
    ///
    /// @param prefix the path of these fields in the request, for error messages
    public record Request(
            String prefix,
            Position after,
            OrderStart start,
            Direction direction,
            boolean ordered) {}

    /// {@return the start of a request}
    ///
    /// @throws RefusedException if it is invalid
    public static MergeStart of(
            Request request, Collection<Partition> selected, Positions positions) {

        boolean isForward = request.direction() == Direction.FORWARD;
        String field = request.prefix() + "after";
        Position after = request.after();
        if (!isForward && after.getPartitionsCount() > 0) {
            throw RefusedException.invalid(field, "works only with direction FORWARD");
        }
        OrderStart start = request.start();
        LongStream.Builder places = LongStream.builder();
        if (!start.getOpaqueCheckpoint().isEmpty()) {
            if (after.getPartitionsCount() > 0) {
                throw RefusedException.invalid(
                        field, "cannot be combined with an opaque_checkpoint");
            }
            field = request.prefix() + "start.opaque_checkpoint";
            OpaqueCheckpoint checkpoint =
                    OpaqueCheckpoint.decode(field, start.getOpaqueCheckpoint());
            after = checkpoint.position();
            if (!isForward && after.getPartitionsCount() > 0) {
                throw RefusedException.invalid(
                        field,
                        "has a place for each partition, so it works only with direction FORWARD; begin at an ordinal");
            }
            new CheckpointHistories(checkpoint, positions.originalCluster(field, after, selected))
                    .require(selected);
            places.add(checkpoint.ordinal());
        }
        if (start.hasOrdinal()) {
            if (start.getOrdinal() < 0) {
                throw RefusedException.invalid(request.prefix() + "start.ordinal", "is negative");
            }
            places.add(isForward ? start.getOrdinal() : start.getOrdinal() - 1);
        }
        if (start.hasCommitMicros()) {
            places.add(
                    isForward
                            ? Ordinals.atMicros(start.getCommitMicros()) - 1
                            : Ordinals.lastAtMicros(start.getCommitMicros()));
        }
        // Each place is the highest ordinal on its older side.
        MergeRange range =
                isForward
                        ? new MergeRange(
                                Direction.FORWARD,
                                Math.min(places.build().max().orElse(-1), Long.MAX_VALUE - 1) + 1,
                                Long.MAX_VALUE,
                                request.ordered())
                        : new MergeRange(
                                Direction.BACKWARD,
                                0,
                                places.build().min().orElse(Long.MAX_VALUE),
                                request.ordered());
        return new MergeStart(range, positions.sequences(field, after, selected));
    }

    /// {@return the last event to leave out in a partition; −1 for none}
    public long sequenceOf(Partition partition) {
        return sequences.getOrDefault(partition.id(), -1L);
    }
}
