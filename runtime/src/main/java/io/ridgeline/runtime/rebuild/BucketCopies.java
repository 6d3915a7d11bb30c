package io.ridgeline.runtime.rebuild;

import io.ridgeline.engine.context.WantedCopy;
import io.ridgeline.engine.shard.Shard;
import io.ridgeline.runtime.cluster.PeerMessageType;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.context.PeerRequests;
import io.ridgeline.runtime.rebuild.CopyProtocol.Answer;
import io.ridgeline.runtime.rebuild.CopyProtocol.ImageRequest;
import io.ridgeline.runtime.rebuild.CopyProtocol.PartRequest;
import io.ridgeline.runtime.rebuild.CopyProtocol.Request;
import io.ridgeline.runtime.shard.ShardLoop;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.storage.BucketCopier;
import io.ridgeline.spi.storage.IncomingCopy;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.transport.Lane;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/// Copies the empty buckets of this node from other nodes, one after the other, and lets other
/// nodes copy its own. Thread-safe.
public final class BucketCopies {
    private static final Logger LOG = Logger.getLogger(BucketCopies.class);

    private static final Duration LOG_INTERVAL = Duration.ofSeconds(30);

    /// The longest time for which the start of the node waits to learn whether it copies anything.
    private static final Duration DECISION_TIME_MAX = Duration.ofSeconds(3);

    /// The longest wait before a copy notices that the node stops.
    private static final long POLL_NANOS = 50_000_000;

    private static final int ANSWERS_MAX = 32;

    /// The configuration that copies depend on.
    ///
    /// @param storage the name of the storage plugin
    /// @param bytesPerSecondMax the rate while clients use this node or the source
    /// @param isRateAlwaysLimited whether that rate applies without clients, too
    public record Settings(String storage, long bytesPerSecondMax, boolean isRateAlwaysLimited) {}

    private final NodeContext context;
    private final Settings settings;
    private final CopyServer server;
    private final PeerRequests<Answer> requests;
    private final Executor thread;

    /// The buckets whose shards wait for [Job]s.
    private final AtomicInteger jobs = new AtomicInteger();

    /// Completed once the first copy has begun, or no shard waits any more.
    private final CompletableFuture<@Nullable Void> decided = new CompletableFuture<>();

    private volatile @Nullable CopyProgress progress;

    /// Answers other nodes from now on.
    public BucketCopies(NodeContext context, Settings settings) {
        this.context = context;
        this.settings = settings;
        server = new CopyServer(settings.storage());
        thread = context.threads().queue("bucket-copy", Integer.MAX_VALUE);
        requests =
                new PeerRequests<>(
                        context,
                        PeerMessageType.BUCKET_COPY,
                        Lane.BULK,
                        PeerRequests.inThreads(
                                ANSWERS_MAX, in -> answerTo(CopyProtocol.readRequest(in))),
                        (_, in) -> CopyProtocol.readAnswer(in));
    }

    private PeerRequests.Answer answerTo(Request request) {
        return out -> {
            CopyProtocol.write(server.answer(request), out);
            return true;
        };
    }

    /// Lets other nodes wait for the start of this one, since it has been a member before.
    public void expectData() {
        server.expectData();
    }

    /// Starts the loops of all buckets. Blocks until their shards have published their replicas, or
    /// a copy has begun.
    public void start(List<ShardLoop> loops) {
        // Keeps the first job from deciding for those that have not been submitted yet.
        jobs.incrementAndGet();
        for (ShardLoop loop : loops) {
            loop.setCopyListener(_ -> submit(loop));
            loop.start();
        }
        loops.forEach(ShardLoop::awaitStart);
        server.attach(loops);
        loops.forEach(BucketCopies::discardIfUnwanted);
        endJob();
        decided.completeOnTimeout(null, DECISION_TIME_MAX.toMillis(), TimeUnit.MILLISECONDS).join();
    }

    /// Deletes an unfinished copy that no shard waits for, since it would hold up erasures.
    private static void discardIfUnwanted(ShardLoop loop) {
        loop.copier()
                .filter(copier -> copier.unfinishedSource().isPresent())
                .ifPresent(copier ->
                        loop.submit((shard, now) -> {
                            try {
                                if (!shard.awaitsCopy() && copier.unfinishedSource().isPresent()) {
                                    copier.receive().discard();
                                }
                            } catch (StorageException e) {
                                shard.onStorageFailed(e, now);
                            }
                        }));
    }

    private boolean submit(ShardLoop loop) {
        BucketCopier copier = loop.copier().orElse(null);
        if (copier == null || context.isStopping()) {
            return false;
        }
        jobs.incrementAndGet();
        thread.execute(new Job(loop, copier)::run);
        return true;
    }

    private void endJob() {
        if (jobs.decrementAndGet() == 0) {
            decided.complete(null);
        }
    }

    /// {@return the progress of the running copy, as a sentence for operators}
    public Optional<String> describe() {
        return Optional.ofNullable(progress)
                .map(each -> each.describe(Math.max(0, jobs.get() - 1)));
    }

    /// Runs the copy of one bucket, and then lets its shard continue.
    private final class Job implements BucketCopy.Host {
        private final ShardLoop loop;
        private final BucketCopier copier;
        private final long requestedAt = System.nanoTime();
        private long loggedAt = requestedAt - LOG_INTERVAL.toNanos();

        Job(ShardLoop loop, BucketCopier copier) {
            this.loop = loop;
            this.copier = copier;
        }

        void run() {
            long beganAt = nanoTime();
            try {
                if (new BucketCopy(
                                this, loop.bucketNumber(), copier.unfinishedSource(), requestedAt)
                        .run()) {
                    LOG.infof(
                            "copied bucket %d in %d s; its replicas vote once they have caught up",
                            loop.bucketNumber(),
                            TimeUnit.NANOSECONDS.toSeconds(nanoTime() - beganAt));
                }
            } catch (RuntimeException e) {
                if (context.isStopping()) {
                    // The next process continues with the data that has arrived.
                    return;
                }
                // The shard discards the copy when it opens its logs, or stops if it cannot.
                LOG.errorf(e, "cannot copy bucket %d; copying event by event", loop.bucketNumber());
            } finally {
                progress = null;
            }
            CompletableFuture<@Nullable Void> published = new CompletableFuture<>();
            loop.submit((shard, now) -> {
                shard.onCopyEnded(now);
                loop.afterTurn(() -> published.complete(null));
            });
            discardIfUnwanted(loop);
            var _ = published.thenRun(BucketCopies.this::endJob);
        }

        @Override
        public WantedCopy wanted() {
            return await(loop.ask(Shard::wantedCopy));
        }

        @Override
        public CompletableFuture<Optional<Answer>> askForImage(NodeId node, WantedCopy wanted) {
            return ask(
                    node,
                    new ImageRequest(loop.bucketNumber(), settings.storage(), wanted.partitions()));
        }

        @Override
        public CompletableFuture<Optional<Answer>> askForPart(NodeId node, ByteBuffer request) {
            return ask(node, new PartRequest(loop.bucketNumber(), request));
        }

        private CompletableFuture<Optional<Answer>> ask(NodeId node, Request request) {
            return requests.ask(
                            node,
                            BucketCopy.ANSWER_TIMEOUT,
                            out -> CopyProtocol.write(request, out))
                    .handle((answer, _) -> Optional.ofNullable(answer));
        }

        @Override
        public Optional<Answer> await(
                CompletableFuture<Optional<Answer>> answer, long deadlineNanos) {
            return await(
                    answer.completeOnTimeout(
                            Optional.empty(), deadlineNanos - nanoTime(), TimeUnit.NANOSECONDS));
        }

        private <T> T await(CompletableFuture<T> result) {
            Thread waiting = Thread.currentThread();
            var _ = result.whenComplete((_, _) -> LockSupport.unpark(waiting));
            while (!result.isDone()) {
                park(POLL_NANOS);
            }
            return result.join();
        }

        @Override
        public long nanoTime() {
            return System.nanoTime();
        }

        @Override
        public void sleepUntil(long nanos) {
            do {
                park(Math.min(POLL_NANOS, nanos - nanoTime()));
            } while (nanos - nanoTime() > 0);
        }

        private void park(long nanos) {
            if (context.isStopping()) {
                throw new CancellationException("the node stops");
            }
            LockSupport.parkNanos(nanos);
        }

        @Override
        public IncomingCopy receive() {
            CompletableFuture<IncomingCopy> copy = new CompletableFuture<>();
            loop.submit((_, _) -> {
                try {
                    copy.complete(copier.receive());
                } catch (StorageException e) {
                    copy.completeExceptionally(e);
                }
            });
            return await(copy);
        }

        @Override
        public boolean isInUse() {
            return server.isInUse();
        }

        @Override
        public CopyPace newPace() {
            return new CopyPace(
                    settings.bytesPerSecondMax(), settings.isRateAlwaysLimited(), nanoTime());
        }

        @Override
        public void onProgress(CopyProgress latest, long receivedBytes) {
            progress = latest;
            loop.activity().addCopiedBytes(receivedBytes);
            decided.complete(null);
            if (nanoTime() - loggedAt >= LOG_INTERVAL.toNanos()) {
                loggedAt = nanoTime();
                describe().ifPresent(LOG::info);
            }
        }
    }
}
