package io.ridgeline.runtime.node;

import io.ridgeline.engine.request.ReadIndexRequest;
import io.ridgeline.engine.state.Role;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.shard.PartitionTable;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Decides when a node that has started is ready: once its replicas, other than learners, know
/// their coordinators and keep up with them. A rolling restart stops the next node then, and writes
/// would otherwise wait for this one. Thread-safe.
///
/// A follower answers a linearizable read once it has all confirmed entries. So the node repeats
/// such reads for all its followers, until one round is quick.
final class Readiness {
    /// After this time, partitions that can serve `LOCAL` reads are good enough: a rolling start
    /// brings up the next node only once this one is ready, and the coordinator may need that node.
    private static final long WAIT_NANOS = Duration.ofSeconds(15).toNanos();

    private static final long QUICK_NANOS = Duration.ofMillis(250).toNanos();

    private final PartitionTable partitions;
    private final long startedNanos = System.nanoTime();

    /// Whether the latest round was quick; null before the first one.
    private @Nullable CompletableFuture<Boolean> round;

    Readiness(PartitionTable partitions) {
        this.partitions = partitions;
    }

    /// {@return whether the node is ready} Does not wait for a round, so it must be polled.
    synchronized boolean isReached() {
        List<Partition> replicas =
                partitions.all().stream().filter(Partition::servesReads).toList();
        if (System.nanoTime() - startedNanos >= WAIT_NANOS) {
            return replicas.stream()
                    .map(Partition::published)
                    .allMatch(state -> state.coordinator() != null || state.readable());
        } else if (replicas.stream().anyMatch(each -> each.published().coordinator() == null)) {
            return false;
        }
        if (round == null || (round.isDone() && !round.join())) {
            round = beginRound(replicas);
        }
        return round.getNow(false);
    }

    private static CompletableFuture<Boolean> beginRound(List<Partition> replicas) {
        long beganNanos = System.nanoTime();
        return CompletableFuture.allOf(
                        replicas.stream()
                                .filter(each -> each.published().role() == Role.FOLLOWING)
                                .map(Readiness::read)
                                .toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> System.nanoTime() - beganNanos < QUICK_NANOS);
    }

    /// A prompt refusal counts, too: waiting would not help a partition without a quorum.
    private static CompletableFuture<?> read(Partition partition) {
        CompletableFuture<Object> answer = new CompletableFuture<>();
        partition
                .loop()
                .submit((shard, now) ->
                        shard.onReadIndex(
                                new ReadIndexRequest(
                                        partition.id(),
                                        new ReadIndexRequest.Level.Linearizable(),
                                        now + 4 * QUICK_NANOS,
                                        answer::complete),
                                now));
        return answer;
    }
}
