package io.ridgeline.runtime.node;

import io.ridgeline.engine.request.ReadIndexRequest;
import io.ridgeline.engine.request.ReadIndexResult;
import io.ridgeline.engine.state.Role;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.shard.PartitionTable;
import io.ridgeline.spi.PartitionId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/// Decides when a node that has started is ready: once its replicas, other than learners, know
/// their coordinators and keep up with them. A rolling restart stops the next node then, and writes
/// would otherwise wait for this one. Thread-safe.
///
/// A follower answers a linearizable read once it has all confirmed entries. So the node makes such
/// a read for all its followers, and then another one for the entries that have come meanwhile.
///
/// A node that receives events is part of a cluster in use, and waits for its [JvmWarmUp] first.
/// The next stop would otherwise move the load to a JVM that cannot carry it yet.
final class StartupReadiness {
    private static final Logger LOG = Logger.getLogger(StartupReadiness.class);

    /// After this time, partitions that can serve `LOCAL` reads are good enough: a rolling start
    /// brings up the next node only once this one is ready, and the coordinator may need that node.
    private static final long WAIT_NANOS = Duration.ofSeconds(15).toNanos();

    private static final long READ_TIMEOUT_NANOS = Duration.ofSeconds(1).toNanos();

    private final PartitionTable partitions;
    private final long startedNanos = System.nanoTime();
    private final @Nullable JvmWarmUp warmUp;

    /// The last sequence of each partition at the start.
    private final Map<PartitionId, Long> recovered = new HashMap<>();

    /// The result of the latest attempt.
    private CompletableFuture<Boolean> keepsUp = CompletableFuture.completedFuture(false);

    private boolean hasLoggedWarmUp;

    /// @param warmsUp whether it waits for the compilers
    StartupReadiness(PartitionTable partitions, boolean warmsUp) {
        warmUp = warmsUp ? JvmWarmUp.ofThisProcess() : null;
        this.partitions = partitions;
        partitions.all().forEach(each -> recovered.put(each.id(), each.published().lastSequence()));
    }

    /// {@return whether the node is ready} Does not wait for the reads, so it must be polled.
    synchronized boolean isReached() {
        List<Partition> replicas =
                partitions.all().stream().filter(Partition::servesReads).toList();
        if (System.nanoTime() - startedNanos >= WAIT_NANOS) {
            return replicas.stream()
                    .map(Partition::published)
                    .allMatch(state -> state.coordinator() != null || state.readable());
        } else if (replicas.stream().anyMatch(each -> each.published().coordinator() == null)) {
            return false;
        } else if (isWarmingUp(replicas)) {
            // It may fall behind meanwhile, so earlier reads prove nothing.
            keepsUp = CompletableFuture.completedFuture(false);
            return false;
        }
        if (keepsUp.isDone() && !keepsUp.join()) {
            keepsUp =
                    readAll(replicas)
                            .thenCompose(isLevel ->
                                    isLevel
                                            ? readAll(replicas)
                                            : CompletableFuture.completedFuture(false));
        }
        return keepsUp.getNow(false);
    }

    /// A node that coordinates is needed now, and may be the first one after an outage.
    private boolean isWarmingUp(List<Partition> replicas) {
        if (warmUp == null
                || replicas.stream().anyMatch(each -> each.published().role() == Role.COORDINATING)
                || replicas.stream().noneMatch(this::hasReceivedEvents)) {
            return false;
        }
        if (!hasLoggedWarmUp) {
            hasLoggedWarmUp = true;
            LOG.info("waiting until this node has caught up and compiled its code");
        }
        return !warmUp.isWarm(System.nanoTime());
    }

    private boolean hasReceivedEvents(Partition partition) {
        return partition.published().lastSequence() > recovered.getOrDefault(partition.id(), -1L);
    }

    private static CompletableFuture<Boolean> readAll(List<Partition> replicas) {
        return replicas.stream()
                .filter(each -> each.published().role() == Role.FOLLOWING)
                .map(each -> read(each).thenApply(StartupReadiness::needsNoWait))
                .reduce(
                        CompletableFuture.completedFuture(true),
                        (all, one) -> all.thenCombine(one, Boolean::logicalAnd));
    }

    private static boolean needsNoWait(ReadIndexResult result) {
        return result instanceof ReadIndexResult.Ready
                || result instanceof ReadIndexResult.QuorumUnavailable
                || result instanceof ReadIndexResult.Stopped;
    }

    private static CompletableFuture<ReadIndexResult> read(Partition partition) {
        return partition.submitReadIndex(
                new ReadIndexRequest.Level.Linearizable(), READ_TIMEOUT_NANOS);
    }
}
