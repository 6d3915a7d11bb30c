package io.ridgeline.runtime.shard;

import io.ridgeline.runtime.thread.Threads;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Waits for a sync on another thread, so that the bucket's thread can serve reads meanwhile
/// (decision 82). That costs two thread switches, so it is only done on a slow disk, and while
/// reads meet syncs.
///
/// Belongs to the thread that holds the shard.
final class BackgroundSync {
    /// On a faster disk, a read loses less by waiting than by the thread switches.
    static final long SYNC_NANOS_MIN = 1_000_000;

    /// The time after the last read that met a sync, for which further ones are expected.
    private static final long REMEMBER_NANOS = 1_000_000_000;

    /// No reads are served later in a sync. Their messages would make a node with a stalled disk
    /// look alive, and nobody would take its partitions over.
    static final long SERVING_NANOS_MAX = 50_000_000;

    private final Mailbox mailbox;
    private final ExecutorService worker;
    private final LongSupplier nanoTime;
    private long wantedUntil;

    BackgroundSync(int bucketNumber, Mailbox mailbox, LongSupplier nanoTime) {
        this.mailbox = mailbox;
        this.nanoTime = nanoTime;
        wantedUntil = nanoTime.getAsLong();
        worker = Threads.workers("sync-" + bucketNumber, 1, 1);
    }

    /// {@return whether the next sync should run in the background}
    boolean isWanted(long meanSyncNanos) {
        return meanSyncNanos >= SYNC_NANOS_MIN && nanoTime.getAsLong() - wantedUntil < 0;
    }

    /// A sync begins, in the background or not. Earlier reads have not met it.
    void onSyncBegun() {
        boolean _ = mailbox.forgetReads();
    }

    /// The sync has succeeded. If reads have arrived meanwhile, further ones are expected.
    void onSyncEnded() {
        if (mailbox.forgetReads()) {
            onRead();
        }
    }

    private void onRead() {
        wantedUntil = nanoTime.getAsLong() + REMEMBER_NANOS;
    }

    /// Has the other thread wait for the disk, and returns once it is done. Called by the owner.
    ///
    /// @param serve gets the reads that have arrived together
    void run(Runnable diskWait, Consumer<List<ShardInput>> serve) {
        Thread owner = Thread.currentThread();
        long servesUntil = nanoTime.getAsLong() + SERVING_NANOS_MAX;
        CompletableFuture<?> synced = CompletableFuture.runAsync(diskWait, worker);
        CompletableFuture<?> _ = synced.whenComplete((_, _) -> LockSupport.unpark(owner));
        try {
            while (!synced.isDone()) {
                long remaining = servesUntil - nanoTime.getAsLong();
                if (remaining <= 0) {
                    break;
                }
                List<ShardInput> reads = mailbox.takeReads();
                if (reads.isEmpty()) {
                    mailbox.awaitReads(remaining);
                } else {
                    onRead();
                    serve.accept(reads);
                }
            }
        } finally {
            synced.join();
        }
    }

    /// Lets the other thread end.
    void stop() {
        worker.shutdown();
    }
}
