package io.ridgeline.runtime.read.listing;

import io.ridgeline.api.v1.ListStreamsRequest;
import io.ridgeline.engine.request.ReadIndexRequest.Level;
import io.ridgeline.runtime.read.position.CallReadIndexes;
import io.ridgeline.runtime.read.position.LocalPartitions;
import io.ridgeline.runtime.read.position.ReadIndex;
import io.ridgeline.runtime.read.position.ReadIndexes;
import io.ridgeline.runtime.refusal.PartitionRefusals;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Makes a list of streams linearizable. All partitions are asked at once.
///
/// @param fetches the threads that may block on the replicas of other nodes
public record ListingFreshness(ReadIndexes readIndexes, Executor fetches, Duration timeout) {
    /// Blocks until the replicas that the listing reads show all that was acknowledged before. The
    /// listing itself deals with the partitions that it cannot read.
    ///
    /// @throws RefusedException if a partition has no quorum
    public void await(ListStreamsRequest request, LocalPartitions partitions) {
        Collection<Partition> searched =
                request.getWholeName()
                        ? partitions.allOfKey(request.getPrefix())
                        : partitions.partitions(List.of());
        List<CompletableFuture<ReadIndex>> fetched =
                searched.stream()
                        .filter(each -> canGrow(each) && partitions.isFetched(each))
                        .map(this::fetch)
                        .toList();
        try {
            awaitLocal(
                    searched.stream()
                            .filter(each -> canGrow(each) && !partitions.isFetched(each))
                            .toList());
            for (CompletableFuture<ReadIndex> index : fetched) {
                ReadIndex.UpTo _ = index.join().orThrow();
            }
        } finally {
            // After a refusal, the fetches that have not begun would only occupy the threads.
            fetched.forEach(index -> index.cancel(false));
        }
    }

    private void awaitLocal(List<Partition> asked) {
        Semaphore answers = new Semaphore(0);
        CallReadIndexes local = new CallReadIndexes(readIndexes, answers::release);
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        asked.forEach(each -> local.requireLatest(each, null, -1, deadlineNanos));
        while (!local.areKnown()) {
            // The engine answers by the deadline, unless its shard has stopped.
            if (!acquire(answers, deadlineNanos + timeout.toNanos())) {
                Partition silent =
                        asked.stream()
                                .filter(each -> !local.knows(each))
                                .findFirst()
                                .orElse(asked.getFirst());
                throw new RefusedException(PartitionRefusals.unreadable(silent.id()));
            }
        }
    }

    private static boolean acquire(Semaphore answers, long untilNanos) {
        try {
            return answers.tryAcquire(untilNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new RefusedException(Refusal.stopping());
        }
    }

    private static boolean canGrow(Partition partition) {
        return partition.hasBegun()
                && partition.servesReads()
                && partition.published().readable()
                && partition.published().end() == null;
    }

    private CompletableFuture<ReadIndex> fetch(Partition partition) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return readIndexes.await(partition, new Level.Linearizable(), timeout);
                    } catch (RefusedException e) {
                        return new ReadIndex.Refused(e.refusal());
                    }
                },
                this::start);
    }

    private void start(Runnable fetch) {
        try {
            fetches.execute(fetch);
        } catch (RejectedExecutionException _) {
            throw new RefusedException(Refusal.stopping());
        }
    }
}
