package io.ridgeline.runtime.append;

import io.ridgeline.engine.ExecuteTransaction;
import io.ridgeline.engine.KeyLock;
import io.ridgeline.engine.shard.Shard;
import io.ridgeline.engine.transaction.MultiKeyTransaction;
import io.ridgeline.engine.transaction.TransactionDriver;
import io.ridgeline.engine.transaction.TransactionResult;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.shard.PartitionTable;
import io.ridgeline.runtime.shard.ShardInput;
import io.ridgeline.spi.PartitionId;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/// Runs the node's [TransactionDriver] on a thread that exists only while there is work.
/// Thread-safe.
final class DriverThread implements TransactionDriver.Host {
    private static final Logger LOG = Logger.getLogger(DriverThread.class);

    private final Supplier<@Nullable PartitionTable> partitions;
    private final ScheduledThreadPoolExecutor thread =
            new ScheduledThreadPoolExecutor(
                    1, Thread.ofPlatform().daemon().name("ridgeline-transactions").factory());
    private final TransactionDriver driver;

    /// @param partitions returns null until the node has opened its partitions
    DriverThread(Supplier<@Nullable PartitionTable> partitions) {
        this.partitions = partitions;
        thread.setKeepAliveTime(1, TimeUnit.MINUTES);
        thread.allowCoreThreadTimeOut(true);
        driver = new TransactionDriver(this, UUID.randomUUID().getLeastSignificantBits());
    }

    void start(
            MultiKeyTransaction transaction,
            long deadlineNanos,
            Consumer<TransactionResult> reply) {
        schedule(0, () -> driver.start(transaction, deadlineNanos, reply));
    }

    /// During the start, this does nothing, and the lock is reported again.
    void resolve(KeyLock lock) {
        if (partitions.get() != null) {
            schedule(0, () -> driver.resolve(lock));
        }
    }

    private Partition partition(String key) {
        return Objects.requireNonNull(partitions.get()).ofKey(key);
    }

    @Override
    public long nowNanos() {
        return System.nanoTime();
    }

    @Override
    public PartitionId partitionOf(String key) {
        return partition(key).id();
    }

    @Override
    public void submit(ExecuteTransaction request) {
        partition(request.transaction().partitionKey()).loop().submit(new Step(request));
    }

    @Override
    public void schedule(long delayNanos, Runnable task) {
        var _ =
                thread.schedule(
                        () -> {
                            try {
                                task.run();
                            } catch (RuntimeException e) {
                                LOG.error("internal error in a transaction over several keys", e);
                            }
                        },
                        delayNanos,
                        TimeUnit.NANOSECONDS);
    }

    private record Step(ExecuteTransaction request) implements ShardInput {
        @Override
        public void apply(Shard shard, long nowNanos) {
            shard.onExecute(request, nowNanos);
        }

        @Override
        public void prefetch(Shard shard) {
            shard.prefetch(request);
        }

        @Override
        public int bytes() {
            return request.transaction().lengthBytes();
        }
    }
}
