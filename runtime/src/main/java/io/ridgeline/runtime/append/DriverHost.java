package io.ridgeline.runtime.append;

import io.ridgeline.engine.request.ExecuteTransaction;
import io.ridgeline.engine.request.KeyLock;
import io.ridgeline.engine.shard.Shard;
import io.ridgeline.engine.transaction.MultiKeyTransaction;
import io.ridgeline.engine.transaction.TransactionDriver;
import io.ridgeline.engine.transaction.TransactionResult;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.shard.PartitionTable;
import io.ridgeline.runtime.shard.ShardInput;
import io.ridgeline.runtime.shard.ShardLoop;
import io.ridgeline.spi.PartitionId;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/// Runs the node's [TransactionDriver], one task at a time. Thread-safe.
///
/// The driver never blocks, so a task runs on the thread that causes it. A shard thus submits the
/// next steps of all transactions that it has answered, and its next turn takes them as one batch.
/// Only pauses need a timer, whose thread exists while there are some.
final class DriverHost implements TransactionDriver.Host {
    private static final Logger LOG = Logger.getLogger(DriverHost.class);

    private final Supplier<@Nullable PartitionTable> partitions;
    private final ScheduledThreadPoolExecutor timer =
            new ScheduledThreadPoolExecutor(
                    1, Thread.ofPlatform().daemon().name("ridgeline-transactions").factory());
    private final TransactionDriver driver;

    /// @param partitions returns null until the node has opened its partitions
    DriverHost(Supplier<@Nullable PartitionTable> partitions) {
        this.partitions = partitions;
        timer.setKeepAliveTime(1, TimeUnit.MINUTES);
        timer.allowCoreThreadTimeOut(true);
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
        ShardLoop loop = partition(request.transaction().partitionKey()).loop();
        loop.submit(
                new Step(request.withReply(result -> loop.deliver(() -> request.answer(result)))));
    }

    @Override
    public void schedule(long delayNanos, Runnable task) {
        if (delayNanos == 0) {
            run(task);
        } else {
            var _ = timer.schedule(() -> run(task), delayNanos, TimeUnit.NANOSECONDS);
        }
    }

    private synchronized void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException e) {
            LOG.error("internal error in a transaction over several keys", e);
        }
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
