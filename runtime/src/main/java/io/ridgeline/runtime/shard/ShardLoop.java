package io.ridgeline.runtime.shard;

import io.ridgeline.engine.context.EngineEvent;
import io.ridgeline.engine.context.Ports;
import io.ridgeline.engine.context.WantedCopy;
import io.ridgeline.engine.lineage.Lineage;
import io.ridgeline.engine.request.ReadIndexRequest;
import io.ridgeline.engine.request.ReadIndexResult;
import io.ridgeline.engine.shard.Shard;
import io.ridgeline.engine.state.ClosedTime;
import io.ridgeline.engine.state.PartitionStatus;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.runtime.cluster.ClusterLayout;
import io.ridgeline.runtime.memory.MemoryShare;
import io.ridgeline.runtime.thread.EventLoops;
import io.ridgeline.runtime.thread.Threads;
import io.ridgeline.runtime.time.NodeTime;
import io.ridgeline.runtime.trace.PhaseTimes;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.BucketCopier;
import io.ridgeline.spi.storage.LogBucket;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.transport.Lane;
import io.ridgeline.spi.transport.Transport;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/// The event loop of a bucket: one thread that runs the engine on the inputs of the bucket.
///
/// Each turn takes all inputs that have arrived, passes them to the shard, answers the writes that
/// they have confirmed, syncs the log once, and answers the writes that the sync has confirmed.
/// Inputs that arrive meanwhile wait for the next turn, so batches grow with the load (decision 1).
/// On a slow disk, a turn may wait for more appends, see [GroupCommit].
public final class ShardLoop implements Ports {
    private static final Logger LOG = Logger.getLogger(ShardLoop.class);

    private static final int TURN_INPUTS_MAX = 2_048;
    private static final int TURN_BYTES_MAX = 4 << 20;
    private static final long MAINTENANCE_INTERVAL_NANOS = 50_000_000;
    private static final long IDLE_BEFORE_MAINTENANCE_NANOS = 25_000_000;
    private static final long HEALTH_INTERVAL_NANOS = 500_000_000;
    private static final long SLEEP_NANOS_MAX = 1_000_000_000;

    /// A thread that wakes up this late was paused, as by garbage collection. The engine must not
    /// take the silence of its peers during the pause for their failure.
    private static final long PAUSE_NANOS_MIN = 250_000_000;

    /// The number of turns that a calling thread runs inline. It has other connections to serve.
    private static final int INLINE_TURNS_MAX = 4;

    private final int bucketNumber;
    private final LogBucket bucket;
    private final Transport transport;
    private final ShardLoopListener listener;
    private final MemoryShare replicationMemory;
    private final NodeTime time;
    private final Timing timing;
    private final LookupThreads lookupThreads;
    private final BackgroundSync backgroundSync;

    /// One instance, so that repeated requests leave one listener.
    private final LongConsumer ceilingListener = this::onCeilingSaved;

    private final Mailbox mailbox = new Mailbox();
    private final Shard shard;
    private final BucketPartitions partitions;
    private final List<Runnable> answers = new ArrayList<>();
    private final List<Runnable> afterTurn = new ArrayList<>();
    private final CompletableFuture<@Nullable Void> started = new CompletableFuture<>();
    private final CountDownLatch ended = new CountDownLatch(1);
    private final Thread thread;
    private final WriteTraces traces;
    private final LoopActivity activity = new LoopActivity();
    private final InlineExecutionPolicy inlinePolicy = new InlineExecutionPolicy();
    private final GroupCommit groupCommit = new GroupCommit();

    // The following fields belong to the thread that holds the shard, as defined by the mailbox.
    // Names that end with `At` are times of System.nanoTime().

    private TurnTimes turnTimes = new TurnTimes();
    private Predicate<WantedCopy> copyListener = _ -> false;
    private boolean storageFailed;
    private boolean maintenanceDue;

    private long maintainedAt;
    private boolean stopping;

    /// The time at which the loop ends even if requests are still in progress.
    private long stopAt;

    /// The time until which the loop's thread sleeps.
    private long wakeAt;

    private long diskUsedAt;
    private long healthCheckedAt = System.nanoTime();
    private long bytesInUse;

    /// The highest version that a log of the bucket has had.
    private int logVersion;

    /// The input that the shard is handling.
    private @Nullable ShardInput applied;

    // The appends and bytes that waited for lookups at the end of the last turn.
    private int heldAppends;
    private int heldBytes;

    private @Nullable Throwable inlineFailure;
    private volatile @Nullable Throwable failure;

    /// The influence of real time on the choice of the thread that runs an input.
    ///
    /// @param syncClock the nanoseconds by which the disk is judged to be fast or slow
    /// @param sleepNanos turns the time until the next timer into that for which the loop's thread
    ///   sleeps
    record Timing(LongSupplier syncClock, LongUnaryOperator sleepNanos) {
        static final Timing SYSTEM = new Timing(System::nanoTime, LongUnaryOperator.identity());
    }

    /// Creates a loop that is not started yet.
    ///
    /// @param replicationMemory the budget from which the memory of the shard is taken
    /// @param makeShard creates the shard with this loop as its ports
    public ShardLoop(
            int bucketNumber,
            LogBucket bucket,
            Transport transport,
            MemoryShare replicationMemory,
            ShardLoopListener listener,
            NodeTime time,
            Function<Ports, Shard> makeShard) {
        this(
                bucketNumber,
                bucket,
                transport,
                replicationMemory,
                listener,
                time,
                Timing.SYSTEM,
                makeShard);
    }

    ShardLoop(
            int bucketNumber,
            LogBucket bucket,
            Transport transport,
            MemoryShare replicationMemory,
            ShardLoopListener listener,
            NodeTime time,
            Timing timing,
            Function<Ports, Shard> makeShard) {
        this.timing = timing;
        this.time = time;
        this.lookupThreads = new LookupThreads(bucketNumber);
        this.backgroundSync = new BackgroundSync(bucketNumber, mailbox, timing.syncClock());
        this.bucketNumber = bucketNumber;
        this.bucket = bucket;
        this.transport = transport;
        this.replicationMemory = replicationMemory;
        this.listener = listener;
        partitions = new BucketPartitions();
        traces = new WriteTraces(listener.tracer(), transport, partitions.byId());
        shard = makeShard.apply(this);
        thread = Threads.unstarted("bucket-" + bucketNumber, this::run);
    }

    /// Adds a partition of the bucket. It is local while the shard has a replica; otherwise,
    /// requests for it are forwarded. Called before the start.
    ///
    /// @param replicas the nodes that should have a replica
    public Partition add(PartitionId id, List<NodeId> replicas) {
        return partitions
                .byId()
                .computeIfAbsent(id, key -> new Partition(key, this, replicas, null));
    }

    /// Sets the receiver of the children that layouts add to this bucket. Called before the start.
    public void setChildListener(BiConsumer<Partition, Lineage> only) {
        partitions.setChildListener(only);
    }

    /// Sets the handler of [#copyBucket]. Called before the start.
    public void setCopyListener(Predicate<WantedCopy> only) {
        copyListener = only;
    }

    /// Passes the saved layout to the shard, after all partitions were added.
    public void placeBeforeStart(ClusterLayout saved) {
        partitions.place(saved, shard, System.nanoTime());
    }

    /// Passes a layout to the shard, and updates the routing hints. Repeating it keeps them fresh.
    public void place(ClusterLayout newest) {
        time.clock().onLayout(newest);
        submit((_, now) -> partitions.place(newest, shard, now));
    }

    /// Lets this node take part in the first start of an added partition, see [Shard#found].
    public void found(PartitionId id, List<NodeId> founders) {
        submit((running, now) -> running.found(id, founders, now));
    }

    /// Waits until the shard has published its replicas.
    ///
    /// @throws RuntimeException the reason why it could not start
    public void awaitStart() {
        try {
            started.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    /// Starts the thread.
    public void start() {
        thread.start();
    }

    /// Submits an input to the shard.
    public void submit(ShardInput input) {
        if (enqueue(input)) {
            mailbox.wake();
        }
    }

    /// Submits an input, and runs it on the calling thread if the shard is idle and inputs have
    /// arrived one at a time lately. That saves two thread switches (decision 1).
    public void submitOrRun(ShardInput input) {
        if (enqueue(input)) {
            runOrWake();
        }
    }

    /// Does the same once an event loop has handled the other requests that it has received. Their
    /// appends then share a sync, and wake the shard's thread only once.
    public void submitOrRunLater(ShardInput input, Executor eventLoop) {
        if (enqueue(input)) {
            eventLoop.execute(this::runOrWake);
        }
    }

    /// {@return whether the input needs a turn now}
    private boolean enqueue(ShardInput input) {
        mailbox.add(input);
        return input.appends() == 0 || groupCommit.onArrived(input.appends());
    }

    private void runOrWake() {
        if (!mailbox.tryAcquire()) {
            mailbox.wakeForReads();
            return;
        }
        ShardInput only = mailbox.only();
        if (only != null && mayRunInline(only)) {
            runInline(Objects.requireNonNull(mailbox.poll()));
        } else {
            mailbox.release(false);
        }
    }

    /// {@return whether no thread holds the shard, and the loop's thread is parked}
    boolean isAsleep() {
        return mailbox.isFree() && thread.getState() == Thread.State.TIMED_WAITING;
    }

    /// Inputs without a size, such as a stop, need the owner awake.
    private boolean mayRunInline(ShardInput input) {
        return !bucket.isRemote()
                && !stopping
                && !storageFailed
                && input.bytes() > 0
                && inlinePolicy.admits(input)
                && !(input.isReadOnly() && bucket.isDirty())
                && !groupCommit.isGathering(System.nanoTime())
                && !mailbox.hasSetAside();
    }

    private void runInline(ShardInput first) {
        boolean wakeOwner = true;
        try {
            int turns = 0;
            ShardInput input = first;
            while (input != null) {
                long startedAt = System.nanoTime();
                apply(input, startedAt);
                if (input.isReadOnly() && bucket.isDirty()) {
                    // It has told of a new epoch. The owner ends this turn, as the disk may be
                    // slow.
                    mailbox.add((_, _) -> {});
                    return;
                }
                finishTurn(startedAt, input.appends(), input.bytes());
                turns++;
                // Inputs that arrived during the sync, mostly the acknowledgement of a peer.
                ShardInput next = mailbox.peek();
                boolean runNext =
                        turns < INLINE_TURNS_MAX
                                && next != null
                                && next.appends() == 0
                                && mayRunInline(next);
                input = runNext ? mailbox.poll() : null;
            }
            wakeOwner = nextWakeAt() - wakeAt < 0;
        } catch (Throwable e) {
            // Wakes the owner, which stops the bucket.
            inlineFailure = e;
        } finally {
            mailbox.release(wakeOwner);
        }
    }

    /// Runs a task at the end of the current turn, once everything that the turn has answered is
    /// durable. Called on the shard's thread.
    public void afterTurn(Runnable task) {
        afterTurn.add(task);
    }

    /// Runs a task that delivers results, once the shard has published its watermarks. A result
    /// does not depend on the next sync, so it does not wait for it. Called on the shard's thread.
    public void deliver(Runnable task) {
        answers.add(task);
    }

    /// Passes a request to the shard. The engine answers in the middle of a turn, but reads also
    /// use the published state, as for trims and skips. So a read index waits until that includes
    /// it.
    public void requestReadIndex(ReadIndexRequest request) {
        ReadIndexRequest published =
                new ReadIndexRequest(
                        request.partition(),
                        request.level(),
                        request.deadlineNanos(),
                        result -> answerOncePublished(request, result));
        ShardInput input = new ReadIndexInput(published);
        Executor eventLoop = bucket.isRemote() ? null : EventLoops.current();
        if (eventLoop == null) {
            submit(input);
        } else {
            submitOrRunLater(input, eventLoop);
        }
    }

    private record ReadIndexInput(ReadIndexRequest request) implements ShardInput {
        @Override
        public void apply(Shard shard, long nowNanos) {
            shard.onReadIndex(request, nowNanos);
        }

        /// Only an input with a size may run inline.
        @Override
        public int bytes() {
            return 1;
        }

        @Override
        public boolean isReadOnly() {
            return true;
        }
    }

    private void answerOncePublished(ReadIndexRequest request, ReadIndexResult result) {
        Partition partition = partitions.byId().get(request.partition());
        if (result instanceof ReadIndexResult.Ready ready
                && partition != null
                && !partition.hasPublished(ready)) {
            deliver(() -> request.answer(result));
        } else {
            request.answer(result);
        }
    }

    /// Reports the latency of answered appends to the listener. Called on the shard's thread.
    ///
    /// @see ShardLoopListener#onAnswered
    public void onAnswered(int appends, PhaseTimes times) {
        listener.onAnswered(this, appends, times);
    }

    /// {@return the times of the current turn} Called on the shard's thread.
    public TurnTimes turnTimes() {
        return turnTimes;
    }

    /// {@return the traced writes} Called on the shard's thread.
    public WriteTraces traces() {
        return traces;
    }

    /// {@return the syncs and the traffic, for any thread}
    public LoopActivity activity() {
        return activity;
    }

    /// {@return the processor time of the loop's thread so far; -1 if it has ended, or the platform
    /// cannot tell} Any thread may ask. Turns that ran inline are not included.
    public long cpuNanos() {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        return threads.isThreadCpuTimeSupported()
                ? threads.getThreadCpuTime(thread.threadId())
                : -1;
    }

    /// {@return whether the events are stored on another machine}
    public boolean isStorageRemote() {
        return bucket.isRemote();
    }

    /// {@return whether the loop handles no inputs until its storage has space; any thread may ask}
    public boolean isBlockedByFullDisk() {
        return bucket.isBlockedByFullDisk();
    }

    /// {@return the background work of the storage that waits for space; any thread may ask}
    public List<String> workWithoutSpace() {
        return bucket.workWithoutSpace();
    }

    /// {@return the status of all partitions of this bucket}
    ///
    /// The stage completes on the shard's thread, and never if the loop has failed.
    public CompletableFuture<SortedMap<PartitionId, PartitionStatus>> status() {
        return ask(Shard::status);
    }

    /// {@return the answer of the shard to a question} Completes like [#status].
    public <T> CompletableFuture<T> ask(Function<Shard, T> question) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        submit((running, _) -> answer.complete(question.apply(running)));
        return answer;
    }

    /// {@return the means to copy the bucket as a whole; empty if its storage has none}
    public Optional<BucketCopier> copier() {
        return bucket.copier();
    }

    /// {@return whether old events arrive faster than the storage can pack them; any thread may
    /// ask}
    public boolean isPackingBehind() {
        return bucket.isPackingBehind();
    }

    /// {@return whether the storage can destroy erased content}
    public boolean canErase() {
        return bucket.canErase();
    }

    /// Has the storage destroy what is left of removed logs, and continue with erasures.
    ///
    /// @return whether nothing is left of such logs; completes like [#status]
    public CompletableFuture<Boolean> eraseRemoved() {
        return ask(_ -> {
            maintenanceDue = !storageFailed;
            return !storageFailed && bucket.eraseRemoved();
        });
    }

    /// {@return the number of the bucket}
    public int bucketNumber() {
        return bucketNumber;
    }

    /// {@return the internal error that ended the loop; null if there was none}
    public @Nullable Throwable failure() {
        return failure;
    }

    /// Finishes the requests in progress, and ends the thread.
    ///
    /// @param graceNanos the time after which it ends in any case
    public void stop(long graceNanos) {
        submit((running, now) -> {
            stopping = true;
            stopAt = now + graceNanos;
            running.stop(now);
        });
    }

    /// Waits until the thread ends.
    ///
    /// @return whether it ended in time
    public boolean awaitEnd(long timeoutNanos) throws InterruptedException {
        return ended.await(timeoutNanos, TimeUnit.NANOSECONDS);
    }

    private void run() {
        mailbox.setOwner(Thread.currentThread());
        try {
            shard.start(System.nanoTime());
            finishTurn(System.nanoTime(), 0, 0);
            started.complete(null);
            while (!isDone()) {
                turn();
                Throwable failed = inlineFailure;
                if (failed != null) {
                    throw failed;
                }
            }
            bucket.close();
        } catch (Throwable e) {
            // The state of the shard may be inconsistent, so the bucket must stop.
            failure = e;
            partitions.byId().values().forEach(each -> each.setStandingReadIndex(null));
            LOG.errorf(e, "internal error, bucket %d stopped; restart the node", bucketNumber);
            listener.onLoopFailed(this, e);
            started.completeExceptionally(e);
        } finally {
            lookupThreads.stop();
            backgroundSync.stop();
            ended.countDown();
        }
    }

    private boolean isDone() {
        return stopping
                && ((shard.isDrained() && !mailbox.hasKept()) || System.nanoTime() - stopAt >= 0);
    }

    private void turn() {
        long startedAt = System.nanoTime();
        int inputs = 0;
        int appends = 0;
        int bytes = 0;
        boolean isGathering = groupCommit.isGathering(startedAt) && !stopping;
        if (!isGathering) {
            mailbox.restore();
        }
        // Inputs that arrive later would need a lookup each.
        int inputsMax = bucket.isRemote() && !isGathering ? prefetch() : TURN_INPUTS_MAX;
        while (inputs < inputsMax && bytes < TURN_BYTES_MAX) {
            ShardInput input = mailbox.poll();
            if (input == null) {
                break;
            }
            if (isGathering && input.appends() > 0) {
                mailbox.setAside(input);
                continue;
            }
            inputs++;
            bytes += input.bytes();
            appends += input.appends();
            apply(input, startedAt);
            if (isGathering && (stopping || bucket.isDirty())) {
                isGathering = false;
                groupCommit.cancel();
                mailbox.restore();
            }
        }
        boolean timer = shard.nextTimerNanos() - startedAt <= 0;
        if (timer) {
            shard.onTimer(startedAt);
            checkHealth(startedAt);
        }
        if (inputs > 0 || timer) {
            finishTurn(startedAt, appends, bytes);
        }
        if (maintenanceDue && System.nanoTime() - maintainedAt >= MAINTENANCE_INTERVAL_NANOS) {
            maintain();
        }
        if (mailbox.isEmpty()
                && (!mailbox.hasSetAside() || groupCommit.isGathering(System.nanoTime()))) {
            sleep();
        }
    }

    private void apply(ShardInput input, long nowNanos) {
        applied = input;
        input.apply(shard, nowNanos);
        applied = null;
    }

    private void checkHealth(long now) {
        if (now - healthCheckedAt >= HEALTH_INTERVAL_NANOS) {
            healthCheckedAt = now;
            activity.setBehind(shard.isBehind());
            activity.setInUse(shard.isInUse());
            activity.setDiskFull(shard.isDiskFull());
        }
    }

    /// Announces what the inputs of this turn will look up.
    ///
    /// @return their number
    private int prefetch() {
        int inputs = 0;
        int bytes = 0;
        for (ShardInput input : mailbox.waiting()) {
            if (inputs >= TURN_INPUTS_MAX || bytes >= TURN_BYTES_MAX) {
                break;
            }
            inputs++;
            bytes += input.bytes();
            input.prefetch(shard);
        }
        return inputs;
    }

    private void finishTurn(long now, int arrivedAppends, int arrivedBytes) {
        turnTimes.startedAt = now;
        turnTimes.orderedAt = System.nanoTime();
        shard.endTurn(now);
        // An input that waits for lookups counts in the turn in which it runs.
        int appends = Math.max(0, arrivedAppends + heldAppends - shard.heldAppends());
        int bytes = Math.max(0, arrivedBytes + heldBytes - shard.heldBytes());
        heldAppends = shard.heldAppends();
        heldBytes = shard.heldBytes();
        transport.flush();
        turnTimes.sentAt = System.nanoTime();
        turnTimes.syncedAt = turnTimes.sentAt;
        boolean writes = !storageFailed && bucket.isDirty();
        if (writes) {
            // Acknowledgements in this turn have confirmed earlier writes.
            answerBeforeSync();
            activity.addDiskBytes(shard.takeAppendedBytes());
            sync(appends);
            maintenanceDue = true;
        }
        long used = shard.bytesInUse();
        if (used != bytesInUse) {
            replicationMemory.take(used - bytesInUse);
            bytesInUse = used;
        }
        partitions.finishTurn(shard, storageFailed);
        if (partitions.takeHasClosed()) {
            time.waiters().onClosed();
        }
        runAll(answers);
        runAll(afterTurn);
        traces.afterTurn(turnTimes, writes && !storageFailed);
        turnTimes = new TurnTimes();
        if (writes) {
            inlinePolicy.onWrote(appends, bytes);
        }
        if (appends > 0) {
            listener.onTurn(this, appends, bytes);
        }
    }

    private static void runAll(List<Runnable> tasks) {
        // These tasks add none, since the shard gives no answers while they run.
        for (int i = 0; i < tasks.size(); i++) {
            tasks.get(i).run();
        }
        tasks.clear();
    }

    private void sync(int appends) {
        long startedAt = timing.syncClock().getAsLong();
        activity.beginDiskWork(System.nanoTime());
        backgroundSync.onSyncBegun();
        try {
            if (thread.equals(Thread.currentThread())
                    && backgroundSync.isWanted(groupCommit.meanSyncNanos())) {
                bucket.beginSync().ifPresent(diskWait -> backgroundSync.run(diskWait, this::serve));
            }
            bucket.sync();
        } catch (StorageException e) {
            activity.endSync(System.nanoTime());
            onStorageFailed(e);
            return;
        }
        long syncNanos = timing.syncClock().getAsLong() - startedAt;
        long now = System.nanoTime();
        activity.endSync(now);
        diskUsedAt = now;
        turnTimes.syncedAt = now;
        backgroundSync.onSyncEnded();
        inlinePolicy.onSynced(syncNanos);
        groupCommit.onSynced(appends, syncNanos, now);
        listener.onSynced(this, syncNanos);
        shard.onSynced(now);
        shard.endTurn(now);
        transport.flush();
    }

    /// Serves reads during a sync. They share their rounds.
    private void serve(List<ShardInput> reads) {
        long now = System.nanoTime();
        reads.forEach(read -> apply(read, now));
        shard.endTurn(now);
        transport.flush();
        answerBeforeSync();
    }

    /// Readers must learn of a new child before anybody gets a result from it.
    private void answerBeforeSync() {
        if (!partitions.hasNewChild()) {
            runAll(answers);
        }
    }

    private void maintain() {
        maintainedAt = System.nanoTime();
        activity.beginDiskWork(maintainedAt);
        try {
            maintenanceDue = !storageFailed && bucket.maintain();
            diskUsedAt = System.nanoTime();
        } catch (StorageException e) {
            onStorageFailed(e);
            finishTurn(System.nanoTime(), 0, 0);
        } finally {
            activity.endMaintenance(System.nanoTime());
        }
    }

    private void onStorageFailed(StorageException failed) {
        storageFailed = true;
        maintenanceDue = false;
        shard.onStorageFailed(failed, System.nanoTime());
        shard.endTurn(System.nanoTime());
        transport.flush();
    }

    private void sleep() {
        long now = System.nanoTime();
        wakeAt = nextWakeAt();
        if (wakeAt - now > 0) {
            long awakeAt = mailbox.await(timing.sleepNanos().applyAsLong(wakeAt - now));
            // A thread that ran the shard inline wakes this one if it must wake earlier.
            long late = awakeAt - wakeAt;
            if (late > PAUSE_NANOS_MIN) {
                shard.onPaused(late, System.nanoTime());
            }
        }
        if (inlineFailure == null
                && maintenanceDue
                && mailbox.isEmpty()
                && System.nanoTime() - maintenanceAt() >= 0) {
            maintain();
        }
    }

    /// {@return the time for maintenance that is due: after a pause in the writes, or at the latest
    /// after the maintenance interval}
    private long maintenanceAt() {
        long latest = maintainedAt + MAINTENANCE_INTERVAL_NANOS;
        long idle = diskUsedAt + IDLE_BEFORE_MAINTENANCE_NANOS;
        return idle - latest < 0 ? idle : latest;
    }

    private long nextWakeAt() {
        long now = System.nanoTime();
        long nanos = Math.min(SLEEP_NANOS_MAX, groupCommit.remainingNanos(now));
        long timer = shard.nextTimerNanos();
        if (timer != Long.MAX_VALUE) {
            nanos = Math.min(nanos, timer - now);
        }
        if (stopping) {
            nanos = Math.min(nanos, stopAt - now);
        }
        if (maintenanceDue) {
            nanos = Math.min(nanos, maintenanceAt() - now);
        }
        return now + nanos;
    }

    @Override
    public boolean send(NodeId to, Lane lane, ByteBuffer message) {
        activity.addNetworkBytes(message.remaining());
        if (lane == Lane.BULK) {
            activity.addDiskBytes(message.remaining());
        }
        return transport.send(to, lane, message);
    }

    @Override
    public void published(PartitionId id, PartitionView state) {
        partitions.onPublished(id, state);
        if (state.logVersion() > logVersion) {
            logVersion = state.logVersion();
            bucket.allowFormatsOf(logVersion);
            maintenanceDue = !storageFailed;
        }
    }

    @Override
    public void readIndexAnnounced(PartitionId id, ReadIndexResult.@Nullable Ready index) {
        Partition partition = partitions.byId().get(id);
        if (partition != null) {
            partition.setStandingReadIndex(index);
        }
    }

    @Override
    public void closed(ClosedTime closed) {
        partitions.onClosed(closed);
    }

    @Override
    public void saveCeiling(long wanted) {
        time.ceiling().raise(wanted, ceilingListener);
    }

    private void onCeilingSaved(long saved) {
        submit((running, now) -> running.onCeilingSaved(saved, now));
    }

    @Override
    public void lookUp(List<Runnable> lookups, long ticket) {
        listener.onColdLookups(lookups.size());
        // A peer's frame must not stay in memory for as long as the disk takes.
        ShardInput held = applied != null && applied.appends() > 0 ? applied : null;
        ShardInput resumption =
                (running, now) -> {
                    if (held != null) {
                        held.onResumed();
                    }
                    running.onLookedUp(ticket, now);
                };
        lookupThreads.run(lookups, () -> submit(resumption));
    }

    @Override
    public boolean copyBucket(WantedCopy wanted) {
        return copyListener.test(wanted);
    }

    @Override
    public void record(EngineEvent event) {
        partitions.onEvent(event);
        listener.onEvent(this, event);
    }
}
