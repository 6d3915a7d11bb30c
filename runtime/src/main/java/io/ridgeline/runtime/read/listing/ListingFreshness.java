package io.ridgeline.runtime.read.listing;

import io.ridgeline.api.v1.ListStreamsRequest;
import io.ridgeline.engine.request.ReadIndexRequest.Level;
import io.ridgeline.runtime.read.position.LocalPartitions;
import io.ridgeline.runtime.read.position.ReadIndex;
import io.ridgeline.runtime.read.position.ReadIndexes;
import io.ridgeline.runtime.refusal.PartitionRefusals;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Makes a list of streams linearizable.
public record ListingFreshness(ReadIndexes readIndexes, Duration timeout) {
    /// Blocks until the replicas that the listing reads show all that was acknowledged before. The
    /// listing itself deals with the partitions that it cannot read.
    ///
    /// @throws RefusedException if a partition has no quorum
    public void await(ListStreamsRequest request, LocalPartitions partitions) {
        Collection<Partition> searched =
                request.getWholeName()
                        ? partitions.allOfKey(request.getPrefix())
                        : partitions.partitions(List.of());
        List<CompletableFuture<ReadIndex>> indexes =
                searched.stream()
                        .filter(each -> canGrow(each) && !partitions.isFetched(each))
                        .map(this::request)
                        .toList();
        for (Partition each : searched) {
            if (canGrow(each) && partitions.isFetched(each)) {
                ReadIndex.UpTo _ = readIndexes.await(each, new Level.Linearizable(), timeout);
            }
        }
        for (CompletableFuture<ReadIndex> index : indexes) {
            ReadIndex.UpTo _ = index.join().orThrow();
        }
    }

    private static boolean canGrow(Partition partition) {
        return partition.hasBegun()
                && partition.servesReads()
                && partition.published().readable()
                && partition.published().end() == null;
    }

    private CompletableFuture<ReadIndex> request(Partition partition) {
        // A shard that has stopped does not answer.
        ReadIndex stopped = new ReadIndex.Refused(PartitionRefusals.unreadable(partition.id()));
        return readIndexes
                .requestPublished(partition, new Level.Linearizable(), timeout.toNanos())
                .completeOnTimeout(stopped, 2 * timeout.toNanos(), TimeUnit.NANOSECONDS);
    }
}
