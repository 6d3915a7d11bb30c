package io.ridgeline.runtime.append;

import io.ridgeline.engine.request.ExecuteTransaction;
import io.ridgeline.engine.request.KeyLock;
import io.ridgeline.engine.shard.Shard;
import io.ridgeline.engine.transaction.MultiKeyTransaction;
import io.ridgeline.engine.transaction.TransactionDriver;
import io.ridgeline.engine.transaction.TransactionResult;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.shard.ShardInput;
import io.ridgeline.runtime.shard.ShardLoop;
import io.ridgeline.runtime.thread.TimerThread;
import io.ridgeline.spi.PartitionId;
import java.time.Duration;
import java.util.UUID;
import java.util.function.Consumer;
import org.jboss.logging.Logger;

/// Runs the node's [TransactionDriver], one task at a time. Thread-safe.
///
/// The driver never blocks, so a task runs on the thread that causes it. A shard thus submits the
/// next steps of all transactions that it has answered, and its next turn takes them as one batch.
/// Only pauses need a timer, whose thread exists while there are some.
final class DriverHost implements TransactionDriver.Host {
    private static final Logger LOG = Logger.getLogger(DriverHost.class);

    private final NodeContext context;

    /// Transactions in progress continue while the node stops.
    private final TimerThread timer;

    private final TransactionDriver driver;

    DriverHost(NodeContext context) {
        timer = context.threads().lastingTimer("transactions");
        this.context = context;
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
        if (context.hasPartitions()) {
            schedule(0, () -> driver.resolve(lock));
        }
    }

    private Partition partition(String key) {
        return context.partitions().ofKey(key);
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
            timer.schedule(Duration.ofNanos(delayNanos), () -> run(task));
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
