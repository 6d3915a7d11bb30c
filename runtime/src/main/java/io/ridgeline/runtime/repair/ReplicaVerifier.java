package io.ridgeline.runtime.repair;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.VerifyReplicaRequest;
import io.ridgeline.api.v1.VerifyReplicaResponse;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.shard.ShardLoop;
import io.ridgeline.spi.storage.Condition;
import io.ridgeline.spi.storage.LogReader;
import io.ridgeline.spi.storage.StorageException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// Verifies a part of a local replica, and lets the engine repair its damaged entries. Blocks.
public final class ReplicaVerifier {
    /// The time to wait for a repair. The engine keeps trying afterwards.
    private static final long REPAIR_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long SHARD_SECONDS = 10;

    private ReplicaVerifier() {}

    /// {@return the findings after all repairs}
    ///
    /// @throws RefusedException if the request is invalid, or the replica cannot be verified now
    public static VerifyReplicaResponse verify(Partition partition, VerifyReplicaRequest request) {
        long after = request.getAfter().getIndex();
        if (after < 0 || after > request.getLastIndex()) {
            throw RefusedException.invalid(
                    "last_index", "must be from the index of the cursor to 2^63 - 1");
        }
        PartitionView view = partition.published();
        requireConfirmed(partition, request.getLastIndex());
        try {
            VerifyReplicaResponse.Builder found = check(partition, request).toBuilder();
            if (request.getLastIndex() == 0 && view.readable()) {
                found.addAllProblems(
                        LogCheck.watermark(
                                partition.reader(), view.watermark(), view.lastSequence()));
            }
            if (found.getProblemsCount() > 0 || found.getDamagedIndexesCount() > 0) {
                // A log that was formatted meanwhile looks damaged. The next turn publishes that.
                report(partition, List.of());
                requireConfirmed(partition, view.watermark().index());
            }
            return found.setConfirmedIndex(view.watermark().index())
                    .setHistory(view.history())
                    .setKnowsPurgedDigest(true)
                    .build();
        } catch (StorageException e) {
            throw new RefusedException(Refusal.storageFailed(e));
        }
    }

    private static void requireConfirmed(Partition partition, long index) {
        long confirmed = partition.published().watermark().index();
        if (confirmed < index) {
            throw RefusedException.of(
                    ErrorCode.NOT_READY,
                    "this replica is confirmed up to entry %d, not %d; wait until it has caught up"
                            .formatted(confirmed, index));
        }
    }

    private static VerifyReplicaResponse check(Partition partition, VerifyReplicaRequest request) {
        LogReader reader = partition.reader();
        VerifyReplicaResponse found =
                LogCheck.entries(
                        reader,
                        request.getAfter(),
                        request.getLastIndex(),
                        request.getPurgedDigest());
        List<Long> damaged = found.getDamagedIndexesList();
        if (damaged.isEmpty() || request.getDryRun() || !report(partition, damaged)) {
            return found;
        }
        long deadline = System.nanoTime() + REPAIR_NANOS;
        int repaired = 0;
        for (long index : damaged) {
            if (awaitReadable(reader, index, deadline)) {
                repaired++;
            }
        }
        return LogCheck.entries(
                        reader,
                        request.getAfter(),
                        found.getCursor().getIndex(),
                        request.getPurgedDigest())
                .toBuilder()
                .setRepairedEntries(repaired)
                .build();
    }

    private static boolean awaitReadable(LogReader reader, long index, long deadlineNanos) {
        while (reader.storedEntries(index, index, 1).isEmpty()) {
            if (System.nanoTime() - deadlineNanos >= 0) {
                return false;
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        return true;
    }

    /// Tells the engine of damaged entries, and waits for the end of its turn.
    ///
    /// @return whether it repairs them
    private static boolean report(Partition partition, List<Long> damaged) {
        List<Condition.IndexRange> ranges =
                damaged.stream().map(index -> new Condition.IndexRange(index, index)).toList();
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        ShardLoop loop = partition.loop();
        loop.submit((shard, nowNanos) -> {
            boolean isRepairing = shard.onDamageReported(partition.id(), ranges, nowNanos);
            loop.afterTurn(() -> answer.complete(isRepairing));
        });
        return answer.completeOnTimeout(false, SHARD_SECONDS, TimeUnit.SECONDS).join();
    }
}
