package io.ridgeline.runtime.repair;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.VerifyReplicaRequest;
import io.ridgeline.api.v1.VerifyReplicaResponse;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.shard.ShardLoop;
import io.ridgeline.runtime.thread.NodeThreads;
import io.ridgeline.runtime.thread.Threads;
import io.ridgeline.runtime.thread.TimerThread;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jboss.logging.Logger;

/// Verifies all replicas of this node again and again at a low rate, so that damage in data that
/// nobody reads is repaired while other replicas still have the data. It also starts the repair of
/// damage that reads of clients have found.
public final class Scrubber {
    private static final Logger LOG = Logger.getLogger(Scrubber.class);
    private static final Duration KNOWN_DAMAGE_INTERVAL = Duration.ofSeconds(5);

    /// A pause is at least this many times as long as the work before it, so that scrubbing slows
    /// down on a busy node or a remote storage.
    private static final int PAUSE_FACTOR = 20;

    private final long bytesPerSecond;
    private final Duration pause;
    private final CountDownLatch stopped = new CountDownLatch(1);

    /// @param bytesPerSecond the highest rate; 0 to verify nothing
    /// @param pause the time before each pass
    public Scrubber(long bytesPerSecond, Duration pause) {
        this.bytesPerSecond = bytesPerSecond;
        this.pause = pause;
    }

    /// Starts the work in the background.
    ///
    /// @param partitions all partitions, of which any may be local at some time
    public void start(
            NodeThreads threads,
            List<ShardLoop> loops,
            Supplier<Collection<Partition>> partitions) {
        TimerThread timer = threads.timer("known-damage");
        loops.forEach(loop -> repairKnownDamage(loop, timer));
        if (bytesPerSecond > 0) {
            Threads.start("scrub", () -> scrubAll(partitions));
        }
    }

    /// Ends the work. Does not wait, or interrupt a read, which would close its file.
    public void stop() {
        stopped.countDown();
    }

    private static void repairKnownDamage(ShardLoop loop, TimerThread timer) {
        // Inputs must not pile up while a disk is stalled.
        AtomicBoolean isQueued = new AtomicBoolean();
        timer.repeat(
                KNOWN_DAMAGE_INTERVAL,
                KNOWN_DAMAGE_INTERVAL,
                () -> {
                    if (!isQueued.getAndSet(true)) {
                        loop.submit((shard, nowNanos) -> {
                            isQueued.set(false);
                            shard.repairKnownDamage(nowNanos);
                        });
                    }
                });
    }

    private void scrubAll(Supplier<Collection<Partition>> all) {
        while (sleep(pause.toNanos())) {
            List<Partition> partitions = new ArrayList<>(all.get());
            // A node that restarts often still gets to every partition.
            Collections.shuffle(partitions);
            for (Partition partition : partitions) {
                try {
                    scrub(partition);
                } catch (RefusedException e) {
                    // Other refusals mean that the replica has moved or is being rebuilt.
                    if (e.refusal().code() == ErrorCode.DAMAGED) {
                        report(partition, e.refusal().message());
                    }
                } catch (RuntimeException e) {
                    LOG.errorf(e, "internal error while scrubbing partition %s", partition.id());
                }
            }
        }
    }

    private void scrub(Partition partition) {
        PartitionView view = partition.published();
        long lastIndex = view.watermark().index();
        VerifyReplicaRequest.Builder request =
                VerifyReplicaRequest.newBuilder().setPartition(partition.id().value());
        boolean isReported = false;
        long pauseNanos = 0;
        while (sleep(pauseNanos)
                && partition.isLocal()
                && request.getAfter().getIndex() < lastIndex) {
            long startedAt = System.nanoTime();
            VerifyReplicaResponse found = ReplicaVerifier.verify(partition, request.build());
            if (found.getHistory() != view.history()) {
                return;
            }
            if (!isReported && found.getProblemsCount() + found.getDamagedIndexesCount() > 0) {
                isReported = true;
                report(
                        partition,
                        found.getProblemsCount() > 0
                                ? found.getProblems(0)
                                : "entry " + found.getDamagedIndexes(0) + " is damaged");
            }
            request.setAfter(found.getCursor()).setLastIndex(lastIndex);
            pauseNanos =
                    Math.max(
                            TimeUnit.SECONDS.toNanos(found.getBytes()) / bytesPerSecond,
                            (System.nanoTime() - startedAt) * PAUSE_FACTOR);
        }
    }

    private void report(Partition partition, String problem) {
        // Reads fail while the storage is being closed.
        if (stopped.getCount() > 0) {
            LOG.errorf(
                    "scrubbing found a problem in partition %s: %s; run 'ridgeline partition verify %s'",
                    partition.id(), problem, partition.id());
        }
    }

    /// {@return false if the node is stopping}
    private boolean sleep(long nanos) {
        try {
            return !stopped.await(nanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
